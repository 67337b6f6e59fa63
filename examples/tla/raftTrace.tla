---- MODULE raftTrace ----
\* Maps the elections of examples/python/raft.py to raft.tla of ongardie/raft.tla. The specification's logs stay empty,
\* so a message of replication stands only for its term. Its terms begin at 1, and the code's at 0.
EXTENDS raft, ParleyEvents

TraceName(p) == "n" \o ToString(p)
TraceServer == {TraceName(p) : p \in 0 .. TraceRun.n - 1}
TraceVars == vars
TraceInit == Init
TraceOneLeader == \A a, b \in elections : a.eterm = b.eterm => a.eleader = b.eleader

TraceIf(condition, actions) == IF condition THEN actions ELSE <<>>
TraceStored(event, key, default) == IF key \in DOMAIN event.durable THEN event.durable[key] ELSE default

TraceActions(event) ==
  LET i == TraceName(event.process)
      Act(name, j, term) == <<[name |-> name, i |-> i, j |-> j, term |-> term]>>
      Sent(tag) == SelectSeq(event.sent, LAMBDA s : s.message.tag = tag)
      asked == Sent("request_vote")
      next == currentTerm[i] + 1
      \* A crash within the step may come before the term is stored, or before any message leaves.
      advances == TraceStored(event, "term", 0) + 1 > currentTerm[i]
      campaign == Act("ask", i, next) \o Act("grant", i, next) \o Act("count", i, next)
                  \o [k \in DOMAIN asked |-> Act("ask", TraceName(asked[k].to[1]), next)[1]]
      Receipt(j, tag, term) ==
        TraceIf(advances, Act("update", j, term))
        \* The network may deliver a message again, so the specification keeps a copy.
        \o TraceIf(Len(Sent("vote")) > 0, Act("copy request", j, term) \o Act("grant", j, term))
        \o TraceIf(term = currentTerm[i] /\ state[i] = Candidate,
                   TraceIf(tag = "vote", Act("copy vote", j, term) \o Act("count", j, term))
                   \o TraceIf(tag = "append", Act("yield", j, term)))
  IN IF i \notin Server THEN <<>>
     ELSE IF event.kind = "crash" THEN Act("restart", i, 0)
     ELSE TraceIf(event.kind = "timer" /\ advances, Act("timeout", i, next))
          \o TraceIf(Len(asked) > 0, campaign)
          \o TraceIf(event.kind = "deliver" /\ event.from < TraceRun.n,
                     Receipt(TraceName(event.from), event.message.tag, event.message.value.term + 1))
          \o TraceIf(event.state.role = Leader /\ state[i] # Leader, Act("lead", i, 0))

TraceTake(a) ==
  LET InFlight(type) == {m \in DOMAIN messages : m.mtype = type /\ m.msource = a.j /\ m.mdest = a.i /\ m.mterm = a.term}
  IN /\ CASE a.name = "restart" -> Restart(a.i)
          [] a.name = "timeout" -> Timeout(a.i)
          [] a.name = "ask" -> RequestVote(a.i, a.j)
          [] a.name = "update" -> a.term <= currentTerm[a.j] /\ UpdateTerm(a.i, a.j, [mterm |-> a.term])
          [] a.name = "copy request" -> \E m \in InFlight(RequestVoteRequest) : DuplicateMessage(m)
          [] a.name = "copy vote" -> \E m \in InFlight(RequestVoteResponse) : DuplicateMessage(m)
          [] a.name = "grant" -> \E m \in InFlight(RequestVoteRequest) :
                                   Receive(m) /\ a.term = currentTerm[a.i] /\ votedFor'[a.i] = a.j
          [] a.name = "count" -> \E m \in InFlight(RequestVoteResponse) : Receive(m)
          [] a.name = "lead" -> BecomeLeader(a.i)
          [] a.name = "yield" -> /\ \E e \in elections : e.eterm = a.term /\ e.eleader = a.j
                                 /\ HandleAppendEntriesRequest(a.i, a.j, [mterm |-> a.term])
     /\ allLogs' = allLogs \cup {log[i] : i \in Server}

\* Restart keeps votedFor, so a vote that was cast must be durable.
TraceMatches(event) ==
  LET i == TraceName(event.process)
  IN i \in Server /\ event.kind # "crash" /\ "cut" \notin DOMAIN event =>
       /\ state[i] = event.state.role
       /\ currentTerm[i] = event.state.term + 1
       /\ votedFor[i] \in {Nil, TraceStored(event, "vote", Nil)}
====
