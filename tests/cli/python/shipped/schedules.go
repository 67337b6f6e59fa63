package main

import (
	"sync"
	"sync/atomic"
	"time"

	"parley/kit"
)

// p0 and p1 stand for election, and the others vote as mayGrant says.
func (n *node) elect(mayGrant func() bool) {
	if n.ID < 2 {
		n.Send(2, Ask{})
	}
	n.onMessage = func(from kit.ID, message any) {
		go func() {
			if message == (Grant{}) {
				n.decide(uint64(n.ID))
			} else if mayGrant() {
				n.Send(from, Grant{})
			}
		}()
	}
}

func onRequest(work func(*node)) func(*node) {
	return func(n *node) {
		n.Send(n.ID, Ask{})
		n.onMessage = func(kit.ID, any) { work(n) }
	}
}

func mapOrder(n *node) {
	root := uint64(0)
	for account := range map[uint64]bool{1: true, 2: true, 3: true} {
		if root += account; !n.Fixed {
			root *= 31
		}
	}
	n.decide(root)
}

func syncMapOrder(n *node) {
	var accounts sync.Map
	for account := uint64(1); account <= 3; account++ {
		accounts.Store(account, true)
	}
	root := uint64(0)
	accounts.Range(func(account, _ any) bool {
		n.Send(n.ID, Grant{account.(uint64)})
		if root += account.(uint64); !n.Fixed {
			root *= 31
		}
		return account != nil
	})
	n.onMessage = func(kit.ID, any) {}
	n.decide(root)
}

func takesSecondCase() bool {
	one, other := make(chan bool), make(chan bool)
	close(one)
	close(other)
	select {
	case <-one:
		return false
	case <-other:
		return true
	}
}

// It needs both outcomes of a select. Without the fix it tries only twice.
func selects(n *node) {
	go func() {
		for first := takesSecondCase(); first == takesSecondCase(); time.Sleep(time.Second) {
			if !n.Fixed {
				return
			}
		}
		n.decide(0)
	}()
}

// It waits for the outcome that the usual order never gives.
func retriesSelect(n *node) {
	go func() {
		for seen := map[bool]bool{}; len(seen) < 2; seen[takesSecondCase()] = true {
			time.Sleep(time.Second)
		}
		n.decide(0)
	}()
}

func firstResult(n *node) {
	results := make(chan uint64, 2)
	go func() { results <- 1 }()
	go func() { results <- 2 }()
	if first, second := <-results, <-results; n.Fixed {
		n.decide(first + second)
	} else {
		n.decide(first)
	}
}

func twice(work func()) {
	done := make(chan bool)
	for i := 0; i < 2; i++ {
		go func() { work(); done <- true }()
	}
	<-done
	<-done
}

func successor(count uint64) uint64 { return count + 1 }

func storesResult(n *node) {
	var count atomic.Uint64
	twice(func() {
		if n.Fixed {
			count.Add(1)
		} else {
			count.Store(successor(count.Load()))
		}
	})
	n.decide(count.Load())
}

// Each takes a number under the lock, and may use it only after unlocking.
func afterUnlock(n *node) {
	var lock sync.Mutex
	taken, digits := uint64(0), uint64(0)
	take := func() uint64 {
		lock.Lock()
		defer lock.Unlock()
		if taken++; n.Fixed {
			digits = 10*digits + taken
		}
		return taken
	}
	twice(func() {
		if next := take(); !n.Fixed {
			digits = 10*digits + next
		}
	})
	n.decide(digits)
}

func deletesTwice(n *node) {
	var pending sync.Map
	pending.Store(1, true)
	taken := uint64(0)
	twice(func() {
		if _, isThere := pending.Load(1); isThere {
			if _, wasThere := pending.LoadAndDelete(1); wasThere || !n.Fixed {
				taken++
			}
		}
	})
	n.decide(taken)
}

func lockOrder(n *node) {
	var a, b sync.Mutex
	both := func(first, second *sync.Mutex) {
		first.Lock()
		defer first.Unlock()
		second.Lock()
		defer second.Unlock()
		n.decide(0)
	}
	go both(&a, &b)
	if !n.Fixed {
		go both(&b, &a)
	}
}

func checkThenVote(n *node) {
	var hasVoted atomic.Bool
	n.elect(func() bool {
		if hasVoted.Load() {
			return false
		}
		return !hasVoted.Swap(true) || !n.Fixed // held here
	})
}

// The flag has the name of a global.
func shadowed(n *node) {
	var tables atomic.Bool
	n.elect(func() bool {
		wasSet := tables.Load()
		return !tables.Swap(true) || !wasSet && !n.Fixed
	})
}

// Two goroutines wake each other, and one spins, until a fourth stops them.
func busy(n *node) {
	var isStopped atomic.Bool
	work := make(chan bool)
	go func() {
		for range work {
		}
		n.decide(0)
	}()
	go func() {
		for !isStopped.Load() {
		}
	}()
	go func() { isStopped.Store(true) }()
	go func() {
		for !isStopped.Load() {
			work <- true
		}
		close(work)
	}()
}

// The handler and the view wait for a loop, which may be held.
func eventLoop(n *node) {
	inbox := make(chan bool)
	go func() {
		for {
			if <-inbox {
				n.decide(0)
			}
		}
	}()
	n.Broadcast(Ask{})
	if n.onMessage = func(kit.ID, any) { inbox <- true }; n.Fixed {
		n.onView = func() { inbox <- false }
	}
}

var tables struct {
	once  sync.Once
	sizes sync.Map
}

// What runs only on a process's first use must not shift the schedule.
func lazyGlobal(n *node) {
	go func() {
		tables.once.Do(func() {
			for range map[int]bool{1: true, 2: true} {
				new(atomic.Bool).Store(true)
			}
		})
		if _, isKnown := tables.sizes.Load(n.Now()); !isKnown {
			tables.sizes.Store(n.Now(), 1)
		}
		firstResult(n)
	}()
}

// All reach the goal, and later one goes further.
func overshoots(n *node) {
	if n.decide(0); n.ID == 0 || n.Fixed {
		time.AfterFunc(time.Second, func() { n.Emit(kit.Committed[uint64]{Height: 2}) })
	}
}

func init() {
	kinds["check_then_vote"], kinds["event_loop"] = checkThenVote, eventLoop
	kinds["shadowed"] = shadowed
	for name, work := range map[string]func(*node){
		"map_order": mapOrder, "selects": selects, "retries_select": retriesSelect, "first_result": firstResult,
		"lock_order": lockOrder, "busy": busy, "lazy_global": lazyGlobal, "overshoots": overshoots,
		"stores_result": storesResult, "deletes_twice": deletesTwice, "sync_map_order": syncMapOrder,
		"after_unlock": afterUnlock,
	} {
		kinds[name] = onRequest(work)
	}
}
