package kit

// Lines of the source, for findings.

import (
	"fmt"
	"path/filepath"
	"runtime"
	"sort"
	"strings"
)

type callers [10]uintptr

func callersHere() (stack callers) {
	runtime.Callers(3, stack[:])
	return stack
}

func (stack callers) String() string { return placesIn(stack[:]) }

const placeInKit = "a line of the kit"

// The first two frames of the user's code, since the first is often a helper.
func placesIn(stack []uintptr) string {
	var places []string
	frames := runtime.CallersFrames(stack)
	for frame, _ := frames.Next(); frame.File != "" && len(places) < 2; frame, _ = frames.Next() {
		if !hasAnyPrefix(frame.Function, "runtime.", "sync.", "time.", "context.", "os.", "syscall.", "internal/", "parley/kit.") {
			name := filepath.Base(frame.File)
			if !strings.HasPrefix(frame.Function, "main.") { // packages often have files of one name
				name = filepath.Base(filepath.Dir(frame.File)) + "/" + name
			}
			places = append(places, fmt.Sprintf("%s:%d", name, frame.Line))
		}
	}
	if len(places) == 0 {
		return placeInKit
	}
	return strings.Join(places, ", called from ")
}

// Adds a line to the step's log. Parley gathers those of one topic (docs/hosted.md).
func explain(topic, format string, values ...any) {
	if isExplaining && step.isNew {
		reply.add(itemLog, 0, 0, fmt.Appendf([]byte(topic+": "), format, values...))
	}
}

// Of the goroutines that are blocked at one place, it gives the one that has been so for the most steps.
func explainBlocked() {
	ages, places := map[string]uint64{}, []string{}
	forEachBlocked(func(age uint64, reason string, stack []uintptr) {
		if place := placesIn(stack); place != placeInKit {
			place = fmt.Sprintf("a goroutine at %s (%s)", place, reason)
			if oldest, isKnown := ages[place]; !isKnown {
				places, ages[place] = append(places, place), age
			} else if age > oldest {
				ages[place] = age
			}
		}
	})
	sort.Strings(places)
	for _, place := range places {
		explain("blocked", "%d %s", ages[place], place)
	}
}
