//go:build !parley_runtime

package kit

// This lets go vet, go test and editors read a program.

func takeOverRuntime(clock) map[*[]uintptr]bool {
	refuse("build this program with `go run parley/kit/build`, which makes goroutines, maps and time deterministic")
	return nil
}

func goroutine() uint64         { return 0 }
func isBlocked(uint64) bool     { return false }
func settle()                   {}
func varies(uint64) bool        { return false }
func vary(uint32) uint32        { return 0 }
func runnable() uint32          { return 0 }
func yield()                    {}
func setRange(uint64)           {}
func setSchedule(uint64) uint64 { return levelUnreached }
func setTurn(uint64, uint64)    {}

func forEachBlocked(func(uint64, string, []uintptr)) {}
