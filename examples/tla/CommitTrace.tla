---- MODULE CommitTrace ----
\* Maps runs of the built-in two-phase commit to Commit.tla.
EXTENDS Commit, ParleyEvents, Integers, Sequences

TraceNode == 0 .. TraceRun.n - 1

TraceVars == <<vote, decision>>
TraceInit == Init

\* Each record that a step makes durable is one action.
TraceActions(event) == [i \in DOMAIN event.records |-> [node |-> event.process, record |-> event.records[i]]]

TraceTake(action) ==
  LET fields == action.record.value
  IN CASE action.record.tag = "Voted" -> Vote(action.node, IF fields.yes THEN "yes" ELSE "no")
       [] action.record.tag = "Decided" -> Decide(action.node, IF fields.commit THEN "commit" ELSE "abort")
       [] action.record.tag = "Begun" -> UNCHANGED TraceVars

\* A process outputs only what it has decided.
TraceMatches(event) ==
  \A i \in DOMAIN event.outputs :
    event.outputs[i].tag = "TransactionDecided" =>
      decision[event.process] = IF event.outputs[i].value.commit THEN "commit" ELSE "abort"
====
