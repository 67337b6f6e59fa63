// Two-phase commit with cooperative termination, crashes and restarts. Node 0 coordinates. A message that was sent may
// arrive any number of times, or never. A node votes yes when it is asked in time.
module commit {
  type Option[a] = Some(a) | None
  type Body = VoteRequest | Vote({ yes: bool }) | DecisionRequest | Decision({ commit: bool })
  type Message = { src: int, dst: int, body: Body }

  pure val NODES = 0.to(2)

  var vote: int -> Option[bool]      // durable
  var decision: int -> Option[bool]  // durable
  var agreed: Set[int]               // the yes votes that the coordinator has counted since it started
  var up: Set[int]
  var sent: Set[Message]

  pure def broadcast(src: int, body: Body): Set[Message] =
    NODES.exclude(Set(src)).map(dst => { src: src, dst: dst, body: body })

  pure def reply(m: Message, body: Body): Set[Message] = Set({ src: m.dst, dst: m.src, body: body })

  def isUndecided(n: int): bool = decision.get(n) == None
  def isIdle(n: int): bool = vote.get(n) == None and isUndecided(n)

  action init = all {
    vote' = NODES.mapBy(n => if (n == 0) Some(true) else None),
    decision' = NODES.mapBy(_ => None),
    agreed' = Set(0),
    up' = NODES,
    sent' = broadcast(0, VoteRequest),
  }

  action send(messages: Set[Message]): bool = sent' = sent.union(messages)

  action announce(outcome: bool): bool = all {
    decision' = decision.set(0, Some(outcome)),
    send(broadcast(0, Decision({ commit: outcome }))),
  }

  action refuse(n: int): bool = all { vote' = vote.set(n, Some(false)), decision' = decision.set(n, Some(false)) }

  action onVoteRequest(m: Message): bool = {
    val yes = isIdle(m.dst) or vote.get(m.dst) == Some(true)
    all {
      vote' = if (isIdle(m.dst)) vote.set(m.dst, Some(true)) else vote,
      send(reply(m, Vote({ yes: yes }))),
      decision' = decision,
      agreed' = agreed,
    }
  }

  action onVote(m: Message, yes: bool): bool = {
    val counted = if (isUndecided(0) and yes) agreed.union(Set(m.src)) else agreed
    all {
      if (isUndecided(0) and (not(yes) or counted == NODES)) announce(yes)
      else all { decision' = decision, sent' = sent },
      agreed' = counted,
      vote' = vote,
    }
  }

  action onDecisionRequest(m: Message): bool = all {
    if (isIdle(m.dst)) all { refuse(m.dst), send(reply(m, Decision({ commit: false }))) }
    else all {
      send(match decision.get(m.dst) {
        | Some(outcome) => reply(m, Decision({ commit: outcome }))
        | None => Set()
      }),
      vote' = vote,
      decision' = decision,
    },
    agreed' = agreed,
  }

  action onDecision(m: Message, outcome: bool): bool = all {
    decision' = if (isUndecided(m.dst)) decision.set(m.dst, Some(outcome)) else decision,
    vote' = vote,
    agreed' = agreed,
    sent' = sent,
  }

  action receive = {
    nondet m = sent.filter(candidate => up.contains(candidate.dst)).oneOf()
    all {
      match m.body {
        | VoteRequest => onVoteRequest(m)
        | Vote(v) => onVote(m, v.yes)
        | DecisionRequest => onDecisionRequest(m)
        | Decision(d) => onDecision(m, d.commit)
      },
      up' = up,
    }
  }

  action timeout = {
    nondet node = NODES.oneOf()
    all {
      up.contains(node) and isUndecided(node),
      if (node == 0) all { announce(false), vote' = vote }
      else if (isIdle(node)) all { refuse(node), sent' = sent }
      else all { send(broadcast(node, DecisionRequest)), vote' = vote, decision' = decision },
      agreed' = agreed,
      up' = up,
    }
  }

  action crash = {
    nondet node = NODES.oneOf()
    all {
      up.contains(node),
      up' = up.exclude(Set(node)),
      agreed' = if (node == 0) Set() else agreed,
      vote' = vote,
      decision' = decision,
      sent' = sent,
    }
  }

  // The coordinator repeats its decision. Without one it aborts, because the votes are lost.
  action restart = {
    nondet node = NODES.exclude(up).oneOf()
    all {
      if (node == 0) announce(decision.get(0) == Some(true)) else all { decision' = decision, sent' = sent },
      up' = up.union(Set(node)),
      vote' = vote,
      agreed' = agreed,
    }
  }

  // Receiving is listed several times, so that random traces also get as far as a commit.
  action step = any { receive, receive, receive, receive, receive, receive, timeout, crash, restart }

  val agreement = not(Set(Some(true), Some(false)).subseteq(NODES.map(n => decision.get(n))))
}
