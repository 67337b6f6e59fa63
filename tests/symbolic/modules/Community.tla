---- MODULE Community ----
\* The built-in community operators, against their definitions or values worked out by hand.
EXTENDS Graphs, Bitwise, IOUtils, CSV
VARIABLE s
Init == s = {}
Next == \E e \in 1..3 : s' = s \cup {e}

Sets == /\ Permutations(s) = {f \in [s -> s] : Range(f) = s}
        /\ SetToSeqs(s) = Bijection(1..Cardinality(s), s)
        /\ \A k \in -1..4 : kSubset(k, s) = {t \in SUBSET s : Cardinality(t) = k}
        /\ Choices({{1, 2}, {2, 3}}) = {{1, 2}, {1, 3}, {2}, {2, 3}}
        /\ ExistsSurjection(s, {1, 2}) = (Surjection(s, {1, 2}) # {})

Large == /\ Cardinality(Permutations(1..8)) = 40320
         /\ Cardinality(kSubset(2, 1..40)) = 780
         /\ \A k \in {-1, 0, 3, 11, 13, 14} : kSubset(k, 1..13) = {t \in SUBSET (1..13) : Cardinality(t) = k}

Lists == /\ ToBag(<<7, 8, 7>>) = (7 :> 2 @@ 8 :> 1)
         /\ AllSubSeqs(<<1, 2, 3>>) \ SubSeqs(<<1, 2, 3>>) = {<<1, 3>>}
         /\ ReplaceAllSubSeqs(<<9>>, <<1, 1>>, <<1, 1, 1, 2, 1, 1>>) = <<9, 1, 2, 9>>
         /\ ReplaceFirstSubSeq(<<>>, <<2>>, <<1, 2, 2>>) = <<1, 2>>
         /\ FoldRightDomain(Snoc, <<7, 8>>, <<>>) = <<2, 1>>
         /\ IsSorted(<<1, 1, 2>>, <=) /\ ~IsSorted(<<1, 1, 2>>, <)

Edges == LET line == [node |-> 1..4, edge |-> {<<n, n + 1>> : n \in 1..3}]
             ring == [line EXCEPT !.edge = @ \cup {<<4, 1>>}]
         IN /\ IsDag(line) /\ IsTreeWithRoot(line, 4) /\ ~IsStronglyConnected(line)
            /\ HasCycle(ring) /\ Roots(ring) = {} /\ IsStronglyConnected(ring)
            /\ Ancestors(line, 3) = {1, 2}
            /\ TransitiveClosure([a, b \in 1..4 |-> b = a + 1], 1..4) = [a, b \in 1..4 |-> a < b]
            /\ IsTotallyOrderedUnder(<=, s) /\ ~IsTransitiveUnder(LAMBDA a, b : b = a + 1, 1..3)

Bits == <<12 & 10, 12 | 10, 12 ^^ 10, (-4) & 7, Not(10), shiftR(13, 2)>> = <<8, 14, 6, 4, 5, 3>>
====
