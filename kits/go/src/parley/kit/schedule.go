package kit

// The schedule within a step. Parley gives it as a level and a seed. The runtime draws orders from that seed, and here
// goroutines are preempted, or held while the node takes further inputs.

import (
	"runtime"
	_ "unsafe" // for linkname
)

const (
	levelGoroutines = 3
	levelHolds      = 4
	levelUnreached  = 5
	seedBits        = 16

	pointsPerTimeSlice = 4096
)

// A held goroutine goes on when its timer fires.
var holdTimers = [2]string{"held goroutine 0", "held goroutine 1"}

var handlerGoroutine uint64

//go:linkname beginRange
func beginRange(statement uint64) {
	if step.onces == 0 {
		setRange(statement)
	}
}

// The function of a global sync.Once runs in one step of a process, and not in the repetitions of that step.
func noteOnce(change int) {
	if step.onces+change >= 0 {
		step.onces += change
	}
}

//go:linkname schedulingPoint
func schedulingPoint() {
	c := step.node
	if c == nil || step.onces > 0 {
		return
	}
	if step.points++; step.points%pointsPerTimeSlice == 0 { // it may spin until another has run
		runtime.Gosched()
	}
	rarity := uint32(2) << (step.schedule % 6) // a step may have two points or a hundred
	if number, ok := c.freeHold(); ok && varies(levelHolds) && vary(rarity) == 0 {
		explain("schedule", "a goroutine is held at %v", callersHere())
		step.forbidsHolds, c.held[number] = true, make(chan struct{})
		c.SetTimer(holdTimers[number], 1)
		<-c.held[number]
	} else if runnable() > uint32(bit(step.awaitsWatcher)) && varies(levelGoroutines) && vary(rarity) == 0 {
		if isExplaining {
			explain("schedule", "a goroutine yields at %v", callersHere())
		}
		yield()
	}
}

// None is held with a mutex, which other nodes may share.
func (c *Context) freeHold() (number uint64, ok bool) {
	self := goroutine()
	for _, one := range c.claims {
		if one.goroutine == self {
			return 0, false
		}
	}
	number = bit(c.held[0] != nil)
	return number, self != handlerGoroutine && !step.forbidsHolds && c.held[number] == nil
}

func (c *Context) hasHeld() bool { return c.held[0] != nil || c.held[1] != nil }

// Reports whether it is the timer of a held goroutine.
func (c *Context) endHold(timer string) bool {
	number := bit(timer == holdTimers[1])
	if timer != holdTimers[number] || c.held[number] == nil {
		return timer == holdTimers[number] // the checksums show that this repetition has diverged
	}
	if varies(levelHolds) && vary(4) != 0 {
		c.SetTimer(timer, 1)
	} else {
		close(c.held[number])
		c.held[number] = nil
	}
	return true
}

// For when something within this step waits for them.
func releaseHeld() {
	step.forbidsHolds = true
	for number, timer := range holdTimers {
		if c := step.node; c != nil && c.held[number] != nil {
			c.CancelTimer(timer)
			close(c.held[number])
			c.held[number] = nil
		}
	}
}

func reportSchedule(lowestChoice uint64) {
	if lowestChoice < levelUnreached {
		reply.add(itemResult, lowestChoice, 0, nil)
	}
	if lowestChoice < levelHolds && lowestChoice <= step.schedule>>seedBits {
		explain("schedule", "another order of %s", [...]string{1: "a select", "a map", "goroutines"}[lowestChoice])
	}
}
