---- MODULE Commit ----
\* Atomic commitment: a node votes once and decides once, and commits only if all have voted yes.
CONSTANT Node
VARIABLES vote, decision

Init ==
  /\ vote = [n \in Node |-> "none"]
  /\ decision = [n \in Node |-> "none"]

Vote(n, choice) ==
  /\ vote[n] = "none"
  /\ vote' = [vote EXCEPT ![n] = choice]
  /\ UNCHANGED decision

Decide(n, outcome) ==
  /\ decision[n] = "none"
  /\ \A other \in Node : decision[other] \in {"none", outcome}
  /\ outcome = "commit" => \A other \in Node : vote[other] = "yes"
  /\ decision' = [decision EXCEPT ![n] = outcome]
  /\ UNCHANGED vote

Next == \E n \in Node : Vote(n, "yes") \/ Vote(n, "no") \/ Decide(n, "commit") \/ Decide(n, "abort")

Spec == Init /\ [][Next]_<<vote, decision>>
====
