package kit

// Lines of the source, for findings.

import (
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
)

type callers [10]uintptr

func callersHere() (stack callers) {
	runtime.Callers(3, stack[:])
	return stack
}

// The first two frames of the user's code, since the first is often a helper.
func (stack callers) String() string {
	var places []string
	frames := runtime.CallersFrames(stack[:])
	for frame, _ := frames.Next(); frame.File != "" && len(places) < 2; frame, _ = frames.Next() {
		if !hasAnyPrefix(frame.Function, "runtime.", "time.", "context.", "os.", "syscall.", "internal/", "parley/kit.") {
			places = append(places, fmt.Sprintf("%s:%d", filepath.Base(frame.File), frame.Line))
		}
	}
	if len(places) == 0 {
		return "a line of the kit"
	}
	return strings.Join(places, ", called from ")
}

// Adds a line to the step's log. Parley gathers those of one topic (docs/hosted.md).
func explain(topic, format string, values ...any) {
	if isExplaining && step.isNew {
		reply.add(itemLog, 0, 0, fmt.Appendf([]byte(topic+": "), format, values...))
	}
}
