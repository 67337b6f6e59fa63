package kit

// Finds deadlocked goroutines in the wait-for graph of a node's sync.Mutex and sync.RWMutex.

import (
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
)

// Locks says who may unlock a mutex. Go lets any goroutine do so, so Parley asks once it meets what looks like a deadlock.
type Locks int

const (
	// OwnedLocks are unlocked by the goroutine or handler that locked them. A deadlock is a finding.
	OwnedLocks Locks = iota + 1
	// PassedLocks may be unlocked by another. A deadlock shows only as a lack of progress.
	PassedLocks
)

type claim struct {
	lock      any
	goroutine uint64
	isHeld    bool // and not awaited
}

// Prefers the claim of this goroutine. Another's is dropped only if it is held.
func (c *Context) dropClaim(lock any, isHeld bool) {
	found, self := -1, goroutine()
	for at, one := range c.claims {
		if one.lock == lock && one.isHeld == isHeld && (one.goroutine == self || isHeld && found < 0) {
			found = at
		}
	}
	if found >= 0 {
		c.claims = append(c.claims[:found], c.claims[found+1:]...)
	}
}

func noteWaiting(lock any) {
	if c := step.node; c != nil {
		c.claims = append(c.claims, claim{lock, goroutine(), false})
	}
}

func noteHolding(lock any) {
	if c := step.node; c != nil {
		c.dropClaim(lock, false)
		c.claims = append(c.claims, claim{lock, goroutine(), true})
	}
}

func noteFreeing(lock any) {
	if c := step.node; c != nil {
		c.dropClaim(lock, true)
	}
}

// Whether a goroutine has returned, or waits in a cycle or for one that has returned. All others are blocked after a step.
func (c *Context) isStuck(id uint64, path map[uint64]bool) bool {
	if path[id] || !isBlocked(id) {
		return true
	}
	path[id] = true
	defer delete(path, id)
	for _, awaited := range c.claims {
		if awaited.isHeld || awaited.goroutine != id {
			continue
		}
		for _, held := range c.claims {
			if held.isHeld && held.lock == awaited.lock && c.isStuck(held.goroutine, path) {
				return true
			}
		}
	}
	return false
}

// The first frame outside the standard library's locks.
func placeOf(id uint64) string {
	stacks := make([]byte, 4<<20)
	_, stack, _ := strings.Cut(string(stacks[:runtime.Stack(stacks, true)]), fmt.Sprintf("\ngoroutine %d [", id))
	for lines := strings.Split(stack, "\n")[1:]; len(lines) > 1; lines = lines[2:] {
		if !hasAnyPrefix(lines[0], "runtime.", "sync.", "internal/") {
			place, _, _ := strings.Cut(filepath.Base(lines[1]), " +0x")
			return place
		}
	}
	return "an unknown place"
}

func (c *Context) requireNoDeadlock(locks Locks) {
	for _, one := range c.claims {
		if locks == PassedLocks || one.isHeld || !c.isStuck(one.goroutine, map[uint64]bool{}) {
			continue
		}
		text := "a goroutine waits at " + placeOf(one.goroutine) + " for a mutex whose holder can never unlock it"
		if locks == OwnedLocks {
			panic(verbatim("a deadlock: " + text))
		}
		refuse("%s; set Protocol.Locks to kit.OwnedLocks to get this deadlock as a finding, "+
			"or to kit.PassedLocks if another goroutine may unlock it", text)
	}
}
