package kit

// What package time does in a program of kit/build.

import (
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"time"
)

const libraryTimerPrefix = "time.Timer "

type libraryTimer struct {
	fire  func()
	maker callers
}

var firing *libraryTimer

type clock struct{ tick time.Duration }

var ticking clock

func (k clock) ticks(delay time.Duration) uint64 {
	if delay <= 0 {
		return 0
	}
	return uint64((delay-1)/k.tick) + 1
}

func (k clock) elapsed() (seconds, nanoseconds int64) {
	if step.isViewing {
		refuse("a view or fingerprint reads the clock, which only a step has; keep the time or the deadline in a field")
	} else if step.node == nil {
		return 0, 0
	}
	const giga = int64(time.Second) // a Duration would overflow after 292 years
	ticks, tick := int64(step.node.Now()), int64(k.tick)
	return ticks/giga*tick + ticks%giga*(tick/giga), ticks % giga * (tick % giga)
}

// A goroutine that polls with runtime.Gosched may wait for a timer or a message, which only a later step can bring.
func onYield() {
	const mostYields = 256
	if step.node == nil || goroutine() == handlerGoroutine {
		return
	}
	if step.yields++; step.yields > mostYields {
		time.Sleep(ticking.tick)
	}
}

// Whether Stop and Reset take back a value that nobody has received. Go does so from 1.23 on, unless go.mod is older.
func drainsTimers() bool {
	info, hasInfo := debug.ReadBuildInfo()
	return runtime.Version() >= "go1.23" && hasInfo && !strings.Contains(info.String(), "asynctimerchan=1")
}

// A timer that no node has armed never fires.
func requireIdle(callers []uintptr, idle []string) {
	frames := runtime.CallersFrames(callers)
	maker, more := frames.Next()
	for more && hasAnyPrefix(maker.Function, "time.", "context.") {
		maker, more = frames.Next()
	}
	if !hasAnyPrefix(maker.Function, idle...) {
		refuse("%s:%d arms a timer before kit.Serve, which would never fire; arm it in Start, or, if no node depends on it, "+
			"add %q to Protocol.IdleTimers", maker.File, maker.Line, maker.Function)
	}
}

func hasAnyPrefix(text string, prefixes ...string) bool {
	for _, prefix := range prefixes {
		if strings.HasPrefix(text, prefix) {
			return true
		}
	}
	return false
}

// A timer takes the first free number, so that a node can return to an earlier state.
func (k clock) after(delay time.Duration, fire func()) (stop func() bool) {
	c, timer, number := step.node, &libraryTimer{fire: fire}, 0
	if step.isClosing {
		return func() bool { return true }
	} else if c == nil {
		refuse("a view, fingerprint or monitor arms a timer, which would never fire")
	}
	for number < len(c.timers) && c.timers[number] != nil {
		number++
	}
	if number == len(c.timers) {
		c.timers = append(c.timers, nil)
	}
	c.timers[number] = timer
	name, ticks := Encode(libraryTimerPrefix+strconv.Itoa(number)), k.ticks(delay)
	if firing != nil { // a ticker
		timer.maker = firing.maker
	} else if isExplaining { // then so is every step of the run, and walking a stack is slow
		timer.maker = callersHere()
	}
	c.act(itemSetTimer, ticks, ticks, name)
	return func() bool {
		isArmed := c.timers[number] == timer
		if isArmed {
			c.timers[number] = nil
			c.act(itemCancelTimer, 0, 0, name)
		}
		return isArmed
	}
}

func (c *Context) fireLibraryTimer(name string) {
	number, _ := strconv.Atoi(name[len(libraryTimerPrefix):])
	if number < len(c.timers) {
		c.fire(number)
	}
}

func (c *Context) fire(number int) {
	if timer := c.timers[number]; timer != nil {
		c.timers[number] = nil
		explain("timer", "set at %v", &timer.maker)
		firing = timer
		timer.fire()
		firing = nil
	}
}

// Calls the node, and waits until every goroutine is blocked. If the call itself blocks, the node's timers fire,
// without effects. A call that then returns has only waited for time; for any other, Go reports a deadlock.
func (c *Context) run(call func()) {
	const mostRounds = 1000
	caller, place, hasEnded, watched := goroutine(), "", false, make(chan struct{})
	step.awaitsWatcher = true
	go func() {
		defer close(watched)
		step.awaitsWatcher = false
		if settle(); !hasEnded && c.hasHeld() {
			releaseHeld()
			settle()
		}
		if hasEnded || len(c.timers) == 0 {
			return
		}
		place, step = placeOf(caller), stepState{node: c, now: new(uint64), forbidsHolds: true}
		for round := 0; round < mostRounds && !hasEnded; round++ {
			for number := range c.timers {
				c.fire(number)
			}
			settle()
		}
	}()
	defer func() {
		if !hasEnded { // it panics
			hasEnded, step = true, stepState{isClosing: true}
		}
		if <-watched; place != "" {
			refuse("a handler or view waits at %s until a timer fires, but no time passes within a step; "+
				"make that call in a goroutine", place)
		}
		settle()
	}()
	call()
	hasEnded = true
}
