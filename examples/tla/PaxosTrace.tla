---- MODULE PaxosTrace ----
\* Maps runs of the built-in Paxos to Lamport's Paxos.tla, which tlaplus/Examples has.
EXTENDS Paxos, ParleyEvents, FiniteSets, Sequences

TraceAcceptor == 0 .. TraceRun.n - 1
TraceValue == 1 .. TraceRun.n
TraceQuorum == {Q \in SUBSET TraceAcceptor : 2 * Cardinality(Q) > TraceRun.n}

TraceVars == vars
TraceInit == Init

\* The code's ballot is a round and a proposer, and round 0 stands for none.
Number(ballot) == IF ballot.round = 0 THEN -1 ELSE ballot.round * TraceRun.n + ballot.proposer
VotedBallot(voted) == IF voted.tag = "Some" THEN Number(voted.value.ballot) ELSE -1
VotedValue(voted) == IF voted.tag = "Some" THEN voted.value.value ELSE None

Tagged(list, tag) == SelectSeq(list, LAMBDA item : item.tag = tag)
Each(list, Map(_)) == [i \in DOMAIN list |-> Map(list[i].value)]
Sent(event) == [i \in DOMAIN event.sent |-> event.sent[i].message]

\* One handler may start a ballot, promise, propose and vote. A crash may keep a proposer's messages from leaving, so
\* its own records also count as phases 1a and 2a.
TraceActions(event) ==
  LET Starts(name, body) == [name |-> name, acc |-> event.process, bal |-> Number(body.ballot)]
      Carries(name, body) == [name |-> name, acc |-> event.process, bal |-> Number(body.proposal.ballot),
                              val |-> body.proposal.value]
      promises == Tagged(event.records, "Promised")
      votes2b == Tagged(event.records, "Voted")
      ownPromises == SelectSeq(promises, LAMBDA record : record.value.ballot.proposer = event.process)
      ownVotes == SelectSeq(votes2b, LAMBDA record : record.value.proposal.ballot.proposer = event.process)
  IN Each(Tagged(Sent(event), "Prepare") \o ownPromises, LAMBDA body : Starts("1a", body))
     \o Each(promises, LAMBDA body : Starts("1b", body))
     \o Each(Tagged(Sent(event), "Propose") \o ownVotes, LAMBDA body : Carries("2a", body))
     \o Each(votes2b, LAMBDA body : Carries("2b", body))

TraceTake(action) ==
  CASE action.name = "1a" -> Phase1a(action.bal)
    [] action.name = "1b" -> Phase1b(action.acc) /\ maxBal'[action.acc] = action.bal
    [] action.name = "2a" -> IF [type |-> "2a", bal |-> action.bal, val |-> action.val] \in msgs THEN UNCHANGED vars
                             ELSE Phase2a(action.bal, action.val)
    [] action.name = "2b" -> Phase2b(action.acc) /\ maxVBal'[action.acc] = action.bal /\ maxVal'[action.acc] = action.val

HasVoted(a, b, v) == [type |-> "2b", acc |-> a, bal |-> b, val |-> v] \in msgs
IsChosen(v) == \E m \in msgs : m.type = "2a" /\ \E Q \in Quorum : \A a \in Q : HasVoted(a, m.bal, v)

IsBacked(a, tag, body) ==
  CASE tag = "Promise" -> [type |-> "1b", acc |-> a, bal |-> Number(body.ballot), mbal |-> VotedBallot(body.voted),
                           mval |-> VotedValue(body.voted)] \in msgs
    [] tag = "Accepted" -> HasVoted(a, Number(body.proposal.ballot), body.proposal.value)
    [] tag = "Decision" -> IsChosen(body.value)
    [] OTHER -> TRUE

TraceMatches(event) ==
  /\ maxBal[event.process] = Number(event.durable.promised)
  /\ maxVBal[event.process] = VotedBallot(event.durable.voted)
  /\ maxVal[event.process] = VotedValue(event.durable.voted)
  /\ \A i \in DOMAIN event.sent : IsBacked(event.process, event.sent[i].message.tag, event.sent[i].message.value)
  /\ \A i \in DOMAIN event.outputs : IsChosen(event.outputs[i].value.value)
====
