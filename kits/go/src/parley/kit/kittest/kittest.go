// Package kittest runs Parley under `go test`, on the main package in the test's folder. The program is $PARLEY, or else
// `parley` on the path. Traces go to out/NAME_OF_THE_TEST.
package kittest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"sync"
	"testing"
	"time"
)

const program = "out/program"

var build struct {
	once   sync.Once
	output []byte
	err    error
}

func buildProgram() {
	if build.output, build.err = exec.Command("go", "run", "parley/kit/build", "-o", program).CombinedOutput(); build.err != nil {
		return
	}
	// The linker drops main from a test, so an edit need not change it. Go caches no result that read so new a file.
	later := time.Now().Add(24 * time.Hour)
	if build.err = os.Chtimes(program, later, later); build.err == nil {
		_, build.err = os.ReadFile(program)
	}
}

// Run gives the exit status and the output of a command, such as "attack", "experiment.json", "--budget", "200".
func Run(t testing.TB, words ...string) (status int, output string) {
	t.Helper()
	if build.once.Do(buildProgram); build.err != nil {
		t.Fatalf("cannot build the program: %v\n%s", build.err, build.output)
	}
	parley := os.Getenv("PARLEY")
	if parley == "" {
		parley = "parley"
	}
	command := exec.Command(parley, words...)
	command.Args = append(command.Args, "--source", program, "--out", filepath.Join("out", t.Name()))
	text, err := command.CombinedOutput()
	if command.ProcessState == nil {
		t.Fatalf("%v; put parley on the path, or name it in PARLEY", err)
	}
	return command.ProcessState.ExitCode(), string(text)
}

// Holds fails the test unless every property holds, and so also if one is unknown.
func Holds(t testing.TB, words ...string) {
	t.Helper()
	if status, output := Run(t, words...); status != 0 {
		t.Fatalf("parley exited with %d:\n%s", status, output)
	}
}

// Violates fails the test unless that property is violated.
func Violates(t testing.TB, property string, words ...string) {
	t.Helper()
	verdict := regexp.MustCompile(`(?m)^\s*` + regexp.QuoteMeta(property) + `\s+violated`)
	if status, output := Run(t, words...); status != 1 || !verdict.MatchString(output) {
		t.Fatalf("expected a violation of %s; parley exited with %d:\n%s", property, status, output)
	}
}
