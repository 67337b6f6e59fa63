//go:build parley_runtime

package kit

import (
	"runtime"
	"sync"
	"syscall"
	"time"
)

func takeOverRuntime(k clock) (earlyTimers map[*[]uintptr]bool) {
	settle()
	time.ParleyElapsed, time.ParleyAfter, time.ParleyDrains = k.elapsed, k.after, drainsTimers()
	runtime.ParleyDraw, runtime.ParleyDrawSeeded, runtime.ParleyOnSeed = draw, drawSeeded, onSeed
	runtime.ParleyOwnSeed, runtime.ParleyOnYield = ownSeed, onYield
	runtime.ParleyOnPoll = func() {
		if step.node != nil {
			refuse("a step waits for a pipe or socket, which Parley cannot schedule")
		}
	}
	sync.ParleyWaits, sync.ParleyHolds, sync.ParleyFrees = noteWaiting, noteHolding, noteFreeing
	sync.ParleyOnce, runtime.ParleyOnBusy, syscall.ParleyCall = noteOnce, releaseHeld, onSystemCall
	handlerGoroutine = goroutine()
	time.ParleyOnSleep = func() {
		if goroutine() == handlerGoroutine {
			refuse("a handler sleeps, but no time passes within a step; make that call in a goroutine")
		}
	}
	return time.ParleyEarlyTimers
}

func goroutine() uint64        { return runtime.ParleyGoroutine() }
func isBlocked(id uint64) bool { return runtime.ParleyIsBlocked(id) }
func settle()                  { runtime.ParleySettle() }
func varies(level uint64) bool { return runtime.ParleyVaries(level) }
func vary(bound uint32) uint32 { return runtime.ParleyVary(bound) }
func runnable() uint32         { return runtime.ParleyRunnable() }
func yield()                   { runtime.ParleyYield() }
func setRange(number uint64)   { runtime.ParleyRange = number }

// Gives the lowest level at which there was a choice since the last call.
func setSchedule(schedule uint64) (lowestChoice uint64) {
	lowestChoice, runtime.ParleyMatters = runtime.ParleyMatters, levelUnreached
	runtime.ParleyLevel, runtime.ParleySeed, runtime.ParleyStream, runtime.ParleyRange = schedule>>seedBits, schedule, 0, 0
	return lowestChoice
}

func setTurn(node, step uint64) { runtime.ParleyNow = runtime.ParleyTurn{Node: node, Step: step} }

func forEachBlocked(visit func(age uint64, reason string, callers []uintptr)) {
	runtime.ParleyBlocked(visit)
}
