//go:build library

package main

import (
	"sync/atomic"
	"time"

	"example.org/raftlog"
)

func lostUpdate(n *node) {
	var votes atomic.Uint64
	done := make(chan bool)
	count := func() {
		if n.Fixed {
			votes.Add(1)
		} else {
			raftlog.Count(&votes)
		}
		done <- true
	}
	go count()
	go count()
	<-done
	<-done
	n.decide(votes.Load())
}

func init() {
	kinds["lost_update"] = onRequest(lostUpdate)
	kinds["awaits_library"] = func(*node) { time.AfterFunc(time.Millisecond, func() { raftlog.Await(nil) }) }
}
