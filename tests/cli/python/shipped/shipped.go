// Everyday mistakes of libraries. The parameter `kind` chooses one, and `fixed` corrects it.
package main

import (
	"os"
	"path/filepath"

	"parley/kit"
)

type Config struct {
	N, T   uint64
	Kind   string
	Fixed  bool
	Script [][]uint64 // each is a process, and what it emits
}

type Ask struct{ Round uint64 }
type Grant struct{ Round uint64 }
type View struct{ Decisions uint64 }

type node struct {
	*kit.Context
	Config
	onMessage func(from kit.ID, message any)
	onCall    func(request any) (any, error)
	onView    func()
	decisions uint64
}

var kinds = map[string]func(*node){}

func (n *node) OnMessage(from kit.ID, message any)        { n.onMessage(from, message) }
func (n *node) OnCall(_ kit.ID, request any) (any, error) { return n.onCall(request) }

func (n *node) View() View {
	n.onView()
	return View{n.decisions}
}

func (n *node) decide(value uint64) {
	n.decisions++
	n.Emit(kit.Committed[uint64]{Height: 1, Value: value})
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	p := kit.Protocol[Config, View]{
		Name: "shipped", Messages: []any{Ask{}, Grant{}}, Requests: []any{&Ask{}}, Replies: []any{Grant{}},
		CrashOnly: true, Locks: kit.OwnedLocks, Monitor: kit.Log[uint64](func(Config) uint64 { return 1 }),
		Start: func(c *kit.Context, config Config) kit.Node[View] {
			n := &node{Context: c, Config: config, onView: func() {}}
			kinds[config.Kind](n)
			return n
		},
	}
	switch filepath.Base(os.Args[0]) {
	case "ledger", "ledger_twice", "ledger_raw":
		serveLedger()
	case "files":
		p.Files = true
	case "durable":
		p.Durable = Grant{}
	case "unscheduled":
		p.OneSchedule = true
	case "written":
		p.WriteEvery = 1
	case "typed":
		p.Messages, p.CrashOnly = declareTypes(), false
	case "signed":
		p.Messages, p.CrashOnly, p.Resilience = []any{kit.Claimed[Vote]{}, Certificate{}}, false, 3
	case "logged":
		p.Messages, p.CrashOnly, p.Durable = []any{kit.Claimed[Vote]{}, Certificate{}}, false, Log{}
	case "proved":
		kit.OneOf[Proof](Tally{})
		p.Messages, p.CrashOnly = []any{Skip{}}, false
	case "wide":
		p.Messages, p.CrashOnly = []any{envelopeKinds()}, false
	case "converging":
		p.Monitor = kit.ConvergingLog[uint64](func(Config) uint64 { return 1 })
	case "election":
		p.Monitor = kit.Election[Config](false)
	case "durable_election":
		p.Monitor, p.Durable = kit.Election[Config](false), Grant{}
	case "replaced":
		p.Monitor = kit.Election[Config](true)
	case "channel":
		p.Monitor = kit.Channel(func(Config) []uint64 { return []uint64{2, 2} })
	}
	if !p.CrashOnly {
		p.Requests, p.Replies = nil, nil
	}
	kit.Serve(p)
}
