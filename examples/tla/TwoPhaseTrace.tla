---- MODULE TwoPhaseTrace ----
\* Maps runs of the built-in two-phase commit to TwoPhase.tla of Gray and Lamport, which tlaplus/Examples has.
\* Every process is a resource manager, and the coordinator is also the transaction manager.
EXTENDS TwoPhase, ParleyEvents, Integers, Sequences

TraceRM == 0 .. TraceRun.n - 1
Coordinator == IF "coordinator" \in DOMAIN TraceRun.parameters THEN TraceRun.parameters.coordinator ELSE 0

TraceVars == <<rmState, tmState, tmPrepared, msgs>>
TraceInit == TPInit

Step(name, rm) == << [name |-> name, rm |-> rm] >>
When(condition, steps) == IF condition THEN steps ELSE << >>

\* A participant may learn of an abort from one that voted no, before the coordinator does. TwoPhase has no such
\* message, so the first no also counts as the transaction manager's abort.
RecordActions(rm, record) ==
  CASE record.tag = "Begun" -> << >>
    [] record.tag = "Voted" ->
         IF record.value.yes THEN Step("prepare", rm) \o When(rm = Coordinator, Step("count", rm))
         ELSE Step("refuse", rm) \o Step("abort", rm)
    [] record.tag = "Decided" ->
         IF record.value.commit THEN When(rm = Coordinator, Step("commit", rm)) \o Step("learn commit", rm)
         ELSE When(rm = Coordinator, Step("abort", rm)) \o Step("learn abort", rm)

TraceActions(event) ==
  LET Upto[i \in 0 .. Len(event.records)] ==
        IF i = 0 THEN << >> ELSE Upto[i - 1] \o RecordActions(event.process, event.records[i])
      getsYes == event.kind = "deliver" /\ event.message.tag = "Vote" /\ event.message.value.yes
  IN When(getsYes, Step("count", event.from)) \o Upto[Len(event.records)]

TraceTake(action) ==
  CASE action.name = "prepare" -> RMPrepare(action.rm)
    [] action.name = "refuse" -> RMChooseToAbort(action.rm)
    [] action.name = "count" -> IF tmState = "init" THEN TMRcvPrepared(action.rm) ELSE UNCHANGED TraceVars
    [] action.name = "commit" -> TMCommit
    [] action.name = "abort" -> IF tmState = "aborted" THEN UNCHANGED TraceVars ELSE TMAbort
    [] action.name = "learn commit" -> RMRcvCommitMsg(action.rm)
    [] action.name = "learn abort" -> RMRcvAbortMsg(action.rm)

StateOf(disk) ==
  IF disk.decision.tag = "Some" THEN (IF disk.decision.value THEN "committed" ELSE "aborted")
  ELSE IF disk.vote.tag = "Some" THEN (IF disk.vote.value THEN "prepared" ELSE "aborted")
  ELSE "working"

IsAnnounced(commit) == [type |-> IF commit THEN "Commit" ELSE "Abort"] \in msgs

TraceMatches(event) ==
  /\ rmState[event.process] = StateOf(event.durable)
  /\ \A i \in DOMAIN event.sent :
       LET message == event.sent[i].message
       IN /\ message.tag = "Vote" /\ message.value.yes => [type |-> "Prepared", rm |-> event.process] \in msgs
          /\ message.tag = "Decision" => IsAnnounced(message.value.commit)
  /\ \A i \in DOMAIN event.outputs :
       event.outputs[i].tag = "TransactionDecided" => IsAnnounced(event.outputs[i].value.commit)
====
