---- MODULE bcastByzTrace ----
\* Maps runs of the built-in Bracha, with n = 3t + 1, to bcastByz.tla of tlaplus/Examples. That module has one kind of
\* message and no values. Its ECHO is Bracha's Ready, and its INIT is a quorum of Bracha's echoes.
EXTENDS bcastByz, ParleyEvents, Sequences

TraceN == TraceRun.n
TraceT == TraceRun.t
TraceF == Len(TraceRun.faulty)
TraceIds(list) == {list[i] + 1 : i \in DOMAIN list}

TraceVars == vars
\* V1 allows every step that V0 does.
TraceInit == Corr = Proc \ TraceIds(TraceRun.faulty) /\ pc = [p \in Proc |-> "V1"] /\ Init

\* Whose Ready for this value the process has counted.
TraceHeard(event, value) ==
  LET tallies == event.state.readies
  IN UNION {TraceIds(tallies[i].from) : i \in {j \in DOMAIN tallies : tallies[j].value = value}}

TraceActions(event) ==
  LET p == event.process + 1
      readies == SelectSeq(event.sent, LAMBDA s : s.message.tag = "Ready")
      Ready(value) == IF event.kind # "start" /\ event.message.tag = "Ready"
                      THEN [name |-> "join", p |-> p, heard |-> TraceHeard(event, value) \ {p}]
                      ELSE [name |-> "begin", p |-> p, heard |-> {}]
      Accept(value) == [name |-> "accept", p |-> p, heard |-> TraceHeard(event, value)]
  IN IF p \in Faulty THEN <<>>
     ELSE [i \in DOMAIN readies |-> Ready(readies[i].message.value.value)]
          \o [i \in DOMAIN event.outputs |-> Accept(event.outputs[i].value.value)]

TraceTake(action) ==
  /\ rcvd' = [rcvd EXCEPT ![action.p] = action.heard \X M]
  /\ ReceiveFromAnySender(action.p) = TRUE
  /\ CASE action.name = "begin" -> UponV1(action.p)
       [] action.name = "join" -> UponNonFaulty(action.p)
       [] action.name = "accept" -> UponAcceptSentBefore(action.p)

TraceMatches(event) ==
  event.process + 1 \in Corr =>
    pc[event.process + 1] = IF event.state.delivered.tag = "Some" THEN "AC"
                            ELSE IF event.state.readied.tag = "Some" THEN "SE" ELSE "V1"
====
