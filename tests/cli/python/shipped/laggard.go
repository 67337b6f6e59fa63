package main

import (
	"time"

	"parley/kit"
)

// p0 announces the decision. Each minute begins a new term, and a node that recovers in a late one takes the term for
// the decision.
func lags(n *node) {
	term, decided := kit.Saved[Grant](n.Context).Round/2, kit.Saved[Grant](n.Context).Round%2
	value, began := uint64(1), time.Now()
	if !n.Fixed && term >= 2 {
		value = term
	}
	n.onMessage = func(_ kit.ID, message any) {
		if ask, isAsk := message.(Ask); isAsk && ask.Round > term {
			term = ask.Round
		} else if !isAsk && decided == 0 {
			decided = 1
			defer n.decide(value)
		}
		n.Persist(Grant{2*term + decided})
	}
	var poll func()
	poll = func() {
		if time.Since(began) >= time.Minute {
			began = time.Now()
			n.Broadcast(Ask{term + 1})
		}
		time.AfterFunc(time.Second, poll)
	}
	poll()
	if n.ID == 0 {
		for _, to := range kit.Servers(n.N, kit.ID(0)) {
			n.Send(to, Grant{})
		}
	}
}

func init() { kinds["lags"] = lags }
