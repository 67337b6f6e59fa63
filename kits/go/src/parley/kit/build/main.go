// Command build is `go build` with a deterministic runtime and a virtual clock. It takes the same arguments.
//
// It edits copies of a few files of the standard library, and passes them as an overlay. It also instruments copies of
// the library under test. Neither the installation of Go nor the library is changed.
package main

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

var (
	//go:embed runtime.go.txt
	runtimeAddition string
	//go:embed time.go.txt
	virtualTimers string
	//go:embed rand.go.txt
	randAddition string
	//go:embed crypto.go.txt
	cryptoAddition string
	//go:embed schedule.go.txt
	scheduleAddition string
	//go:embed trie.go.txt
	trieAddition string
	//go:embed syscall.go.txt
	syscallAddition string
	//go:embed instrument.go
	instrumenterSource []byte
)

const (
	mapFiles   = "runtime/map*.go internal/runtime/maps/*.go"
	randFiles  = "math/rand/rand.go math/rand/v2/rand.go"
	lockFiles  = "sync/mutex.go sync/rwmutex.go"
	lockMethod = `func \((\w+) \*(?:RW)?Mutex\) `
	intercepts = " if result, failure, isDone := parleyIntercept(trap, [6]*uintptr{&a1, &a2, &a3, &a4, &a5, &a6}); isDone {" +
		" return result, 0, failure };"
	wholeFile = `(?s)\A.*\z`
	trieFile  = "internal/sync/hashtriemap.go" // before Go 1.24, a sync.Map is made of plain maps
)

// Each purpose must match somewhere, so that a release of Go that differs is refused.
var edits = []struct{ purpose, files, pattern, replacement string }{
	{"the seed of a map", mapFiles, `, (uintptr\(h\.hash0\)|(it\.)?m\.seed)\)`, ", 0)"},
	{"the start of a map's iteration", mapFiles, `(\br :?= uintptr\()(fast)?rand(64)?\(\)`, "${1}parleyMapStart(uint64(h.count))"},
	{"the start of a map's iteration", mapFiles, `(?s)Offset = rand\(\)(.*)Offset = rand\(\)(.*)`,
		"Offset = parleyMapStart(m.used)${1}Offset = it.entryOffset >> 32$2\n//go:linkname parleyMapStart\nfunc parleyMapStart(uint64) uint64\n"},
	{"the seed of a sync.Map", trieFile, `(\.seed = )uintptr\(runtime_rand\(\)\)`, "${1}0"},
	{"the start of a sync.Map's iteration", trieFile, `(?s)(\) iter\([^\n]*\{)(\s*for j := range i\.children \{\s*n := i\.children)\[j\](.*)`,
		"$1 first := i.parleyFirst();$2[(first+j)%nChildren]$3" + trieAddition},
	{"the key of the hash function", "runtime/alg.go",
		`\b(getRandomData|bootstrapRand)\(`, "parley_${1}("},
	{"the order of select", "runtime/select.go", `(fast|cheap)randn\(`, "parleySelectBelow("},
	{"the start of select", "runtime/select.go", `func selectgo\(.*\{`, "$0 parleyBeginSelect(cas0, nsends, nrecvs);"},
	{"the next goroutine", "runtime/proc.go", `func runqget\((\w+) \*p\).*\{`, "$0 parleyPick($1);"},
	{"the number of a goroutine", "runtime/runtime2.go", `(?m)^\tgoid {2,}u?int64$`, "$0; parleyTurn ParleyTurn"},
	{"the turn of a goroutine", "runtime/proc.go", `func execute\(gp \*g.*\{`, "$0 gp.parleyTurn = ParleyNow;"},
	{"a woken goroutine", "runtime/proc.go", `func runqput\(.*next bool\) \{`, "$0 next = next && parleyHandsOff();"},
	{"Syscall", "syscall/syscall_linux.go", `func Syscall\(.*\{`, "$0 var a4, a5, a6 uintptr;" + intercepts},
	{"Syscall6", "syscall/syscall_linux.go", `func Syscall6\(.*\{`, "$0" + intercepts},
	{"the end of syscall", "syscall/syscall_linux.go", `\z`, syscallAddition},
	{"the names of temporary files", "os/tempfile.go", `(?s)\npackage os(.*\()(?:fastrand|runtime_rand)\(\)`,
		"\npackage os; import parleyruntime \"runtime\"${1}uint32(parleyruntime.ParleyDraw())"},
	{"Once", "sync/once.go", `func \(o \*Once\) doSlow\(.*\{`, "var ParleyOnce = func(int) {}; $0 ParleyOnce(1); defer ParleyOnce(-1);"},
	{"preemption", "runtime/proc.go", `func retake\(now int64\) uint32 \{`, "$0 if true { return 0 };"},
	{"Gosched", "runtime/proc.go", `func Gosched\(\) \{`, "$0 parleyYields();"},
	{"the end of a step", "runtime/select.go", `\z`, runtimeAddition + scheduleAddition},
	{"the runtime's sleep", "runtime/time.go", `//go:linkname timeSleep time.Sleep`, "//"},
	{"the poller", "runtime/netpoll.go", `func poll_runtime_pollWait\(.*\{`, "$0 ParleyOnPoll();"},
	{"the imports of rand", randFiles + " crypto/rand/util.go", `(?m)^package rand$`, `$0; import parleyruntime "runtime"`},
	{"the global source", randFiles, `\bglobalRand(\(\))?(\.\w+\()`, "New(parleySource{})$2"},
	{"the seed of a source", "math/rand/rng.go", `func \(rng \*rngSource\) Seed\(seed int64\) \{`, "$0 seed = parleyOwnSeed(seed);"},
	{"the end of rand", randFiles, `\z`, randAddition},
	{"the end of crypto/rand", "crypto/rand/util.go", `\z`, cryptoAddition},
	{"the end of sync", "sync/mutex.go", `\z`, "func parleyNop(any) {}; var ParleyWaits, ParleyHolds, ParleyFrees = parleyNop, parleyNop, parleyNop"},
	{"Lock", lockFiles, lockMethod + `R?Lock\(\) \{`, "$0 ParleyWaits($1); defer ParleyHolds($1);"},
	{"TryLock", lockFiles, `(` + lockMethod + `TryR?Lock\(\)) bool \{`, "$1 (ok bool) { defer func() { if ok { ParleyHolds($2) } }();"},
	{"Unlock", lockFiles, lockMethod + `R?Unlock\(\) \{`, "$0 ParleyFrees($1);"},
	{"the real time that a lock waits", "sync/mutex.go internal/sync/mutex.go", `(starvationThresholdNs =) 1e6`, "$1 1e18"},
	{"the clock", "time/time.go", `func Now\(\) Time \{`, "$0 if true { return parleyNow() };"},
	{"timers", "time/sleep.go", wholeFile, virtualTimers},
	{"tickers", "time/tick.go", wholeFile, "package time\n"},
}

func editedFiles(source string) (map[string][]byte, error) {
	edited, hasMatched := map[string][]byte{}, map[string]bool{}
	for _, edit := range edits {
		pattern := regexp.MustCompile(edit.pattern)
		for _, glob := range strings.Fields(edit.files) {
			files, _ := filepath.Glob(filepath.Join(source, glob))
			for _, file := range files {
				text, err := os.ReadFile(file)
				if err != nil {
					return nil, err
				}
				if earlier, isEdited := edited[file]; isEdited {
					text = earlier
				}
				if !strings.HasSuffix(file, "_test.go") && pattern.Match(text) {
					edited[file], hasMatched[edit.purpose] = pattern.ReplaceAll(text, []byte(edit.replacement)), true
				}
			}
		}
	}
	for _, edit := range edits {
		if _, absent := os.Stat(filepath.Join(source, trieFile)); edit.files == trieFile && absent != nil {
			continue
		}
		if !hasMatched[edit.purpose] {
			return nil, fmt.Errorf("cannot find %s in %s; Go 1.19 and 1.26 are known to work", edit.purpose, source)
		}
	}
	return edited, nil
}

func writeOverlay(overlay string, edited map[string][]byte) error {
	replace := map[string]string{}
	for file, text := range edited {
		replace[file] = fmt.Sprintf("%s.%d", overlay, len(replace))
		if err := os.WriteFile(replace[file], text, 0o600); err != nil {
			return err
		}
	}
	text, _ := json.Marshal(map[string]any{"Replace": replace})
	return os.WriteFile(overlay, text, 0o600)
}

// Of several options -tags, Go takes only the last.
func withTag(arguments []string) []string {
	const tag = "parley_runtime"
	for at, word := range arguments {
		if strings.HasPrefix(word, "-tags=") || at > 0 && arguments[at-1] == "-tags" {
			arguments[at] = strings.ReplaceAll(word, " ", ",") + "," + tag
		}
	}
	return append([]string{"-tags=" + tag}, arguments...)
}

func build() error {
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return err
	}
	edited, err := editedFiles(filepath.Join(strings.TrimSpace(string(root)), "src"))
	if err != nil {
		return err
	}
	folder, err := os.MkdirTemp("", "parley-overlay")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	overlay := filepath.Join(folder, "overlay.json")
	if err := writeOverlay(overlay, edited); err != nil {
		return err
	}
	arguments := withTag(os.Args[1:])
	flags, err := instrumentingFlags(arguments)
	if err != nil {
		return err
	}
	command := exec.Command("go", append([]string{"build", "-overlay", overlay}, withFlags(arguments, flags)...)...)
	command.Stdout, command.Stderr = os.Stdout, os.Stderr
	return command.Run()
}

func main() {
	work := build
	if len(os.Args) > 2 && os.Args[1] == asTool {
		work = func() error { return runTool(os.Args[2:]) }
	}
	if err := work(); err != nil {
		fmt.Fprintln(os.Stderr, "parley/kit/build:", err)
		os.Exit(1)
	}
}
