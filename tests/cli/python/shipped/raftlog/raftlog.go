package raftlog

import "sync/atomic"

// Count can lose an update within a single statement.
func Count(votes *atomic.Uint64) { votes.Store(votes.Load() + 1) }

// Await blocks in a package other than main.
func Await(done chan bool) { <-done }
