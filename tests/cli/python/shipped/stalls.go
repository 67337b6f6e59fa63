package main

import (
	"time"

	"parley/kit"
)

// A worker hands its result to a manager, who may already wait for the worker's end. Rarely, the worker
// blocks elsewhere.
func handsOver(n *node) {
	stop, result, ended := make(chan bool, 1), make(chan bool), make(chan bool)
	idle := make(chan bool)
	go func() { <-idle }() // idle from the start
	go func() {
		select {
		case <-result:
		case <-stop:
			if n.Fixed {
				<-result
			}
			<-ended // the manager blocks
		}
		n.decide(0)
	}()
	n.Send(n.ID, Ask{})
	n.Send(n.ID, Grant{})
	n.onMessage = func(_ kit.ID, message any) {
		if message == (Grant{}) {
			stop <- true
			return
		}
		isRare := n.Choose(8) == 7
		go func() {
			defer close(ended)
			if isRare && !n.Fixed {
				idle <- true
				idle <- false // the rare worker blocks
			}
			result <- true // the worker blocks
		}()
	}
}

// It asks again at once. With the fix, a timer brings the answer just before the bound of 600 seconds.
func asksAgain(n *node) {
	hasAnswer := false
	time.AfterFunc(599_990*time.Millisecond, func() { hasAnswer = n.Fixed })
	n.Send(n.ID, Ask{})
	n.onMessage = func(kit.ID, any) {
		if hasAnswer {
			n.decide(0)
		} else {
			n.Send(n.ID, Ask{})
		}
	}
}

// A long transfer, whose messages all differ.
func transfers(n *node) {
	n.Send(n.ID, Ask{})
	n.onMessage = func(_ kit.ID, message any) {
		if round := message.(Ask).Round; round < 1500 {
			n.Send(n.ID, Ask{round + 1})
		} else {
			n.decide(0)
		}
	}
}

// It looks for a result every tick, and with the fix finds one after 1,500 ticks, which is beyond the derived bound.
// Of several nodes, each may instead decide at once, on a value of its own.
func polls(n *node) {
	if n.N > 1 && n.Choose(2) == 1 {
		n.decide(uint64(n.ID))
		return
	}
	go func() {
		for looks := 0; !n.Fixed || looks < 1500; looks++ {
			time.Sleep(time.Millisecond)
		}
		n.decide(0)
	}()
}

// It gets both kinds of message, and then repeats one of them for ever.
func twoLoops(n *node) {
	repeated := []any{Ask{}, Grant{}}[n.Choose(2)]
	n.Send(n.ID, Ask{})
	n.Send(n.ID, Grant{})
	n.onMessage = func(_ kit.ID, message any) {
		if message == repeated {
			time.AfterFunc(time.Second, func() { n.Send(n.ID, repeated) })
		}
	}
}

// Three stalls that differ only in a draw, which shrinking would change.
func stallsApart(n *node) {
	never := make(chan bool)
	time.AfterFunc(time.Millisecond, func() {
		switch n.Choose(3) {
		case 0:
			<-never
		case 1:
			never <- true
		default:
			select {}
		}
	})
}

func init() {
	kinds["stalls_apart"] = stallsApart
	kinds["polls"], kinds["two_loops"] = polls, twoLoops
	kinds["hands_over"], kinds["asks_again"], kinds["transfers"] = handsOver, asksAgain, transfers
}
