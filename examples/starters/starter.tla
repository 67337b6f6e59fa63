---- MODULE starter ----
\* Each process votes once. A value is chosen when a quorum has voted for it.
EXTENDS Naturals, FiniteSets
CONSTANTS Voters, Values
VARIABLES votes, chosen

\* Two quorums share a voter. Lower this to see a counterexample.
Quorum == Cardinality(Voters) \div 2 + 1

Init == votes = [v \in Values |-> {}] /\ chosen = {}

Vote(p, v) == /\ \A w \in Values : p \notin votes[w]
              /\ votes' = [votes EXCEPT ![v] = @ \cup {p}]
              /\ UNCHANGED chosen

Choose(v) == /\ Cardinality(votes[v]) >= Quorum
             /\ chosen' = chosen \cup {v}
             /\ UNCHANGED votes

Next == \E v \in Values : Choose(v) \/ \E p \in Voters : Vote(p, v)

Agreement == Cardinality(chosen) <= 1
====
