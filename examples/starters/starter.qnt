// Each process votes once. A value is chosen when a quorum has voted for it.
module starter {
  pure val VOTERS = Set(1, 2, 3)
  pure val VALUES = Set("a", "b")
  // Two quorums share a voter. Lower this to see a counterexample.
  pure val QUORUM = VOTERS.size() / 2 + 1

  var votes: str -> Set[int]
  var chosen: Set[str]

  action init = all { votes' = VALUES.mapBy(v => Set()), chosen' = Set() }

  action cast(p, v) = all {
    VALUES.forall(w => not(votes.get(w).contains(p))),
    votes' = votes.set(v, votes.get(v).union(Set(p))),
    chosen' = chosen,
  }

  action choose(v) = all { votes.get(v).size() >= QUORUM, chosen' = chosen.union(Set(v)), votes' = votes }

  action step = {
    nondet p = VOTERS.oneOf()
    nondet v = VALUES.oneOf()
    any { cast(p, v), choose(v) }
  }

  val agreement = chosen.size() <= 1
}
