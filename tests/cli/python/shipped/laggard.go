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

// A round hands its decision to the manager. After a minute the manager aborts the round, and waits for its end.
func abortsARound(n *node) {
	const quorum = 6
	votes, aborts, ended := make(chan bool, 100), make(chan bool), make(chan bool)
	decisions := make(chan bool)
	if n.Fixed {
		decisions = make(chan bool, 1)
	}
	n.onMessage = func(kit.ID, any) { votes <- true }
	go func() {
		defer close(ended)
		for count := 0; count < quorum; count++ {
			select {
			case <-votes:
			case <-aborts:
				return
			}
		}
		decisions <- true // the round blocks
	}()
	go func() {
		ticks, began := time.NewTicker(time.Second), time.Now()
		defer ticks.Stop()
		for time.Since(began) < time.Minute {
			select {
			case <-decisions:
				n.decide(1)
				return
			case <-ticks.C:
			}
		}
		close(aborts)
		<-ended
		n.decide(1)
	}()
	for count := 0; count < quorum; count++ {
		n.Send(n.ID, Grant{uint64(count)})
	}
}

func viewsAlone(n *node) {
	n.onView = func() {
		_ = n.decisions // only the view runs this
	}
	n.decide(1)
}

func init() {
	kinds["lags"], kinds["aborts_a_round"], kinds["views_alone"] = lags, abortsARound, viewsAlone
}
