// Each process signs its id for the others. The parameter `kind` says what a process commits on such a vote.
package main

import (
	"context"
	crypto "crypto/rand"
	"fmt"
	"math"
	"math/rand"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"parley/kit"
)

type Config struct {
	N, T        uint64
	Kind        string
	Merges      bool
	RandomSeeds uint64
}
type Proof struct{ Votes []kit.Signed[Vote] }
type Colour uint8
type Shape interface{}
type Tree struct{ Children []Tree }

func (Colour) Names() []string { return []string{"Red", "Green"} }

type View struct {
	Small  int8
	Byte   uint8
	Short  int16
	Least  int64
	Most   uint64
	Text   string
	Colour Colour
	Pair   [2]uint32
	Shape  Shape
	ByID   map[kit.ID]*bool
}

var view = View{-3, 200, -300, math.MinInt64, math.MaxUint64, "é", 1, [2]uint32{7, 8}, Vote{9}, map[kit.ID]*bool{2: nil}}
var global, registry uint64
var shared = rand.New(rand.NewSource(1))

type probe struct {
	*kit.Context
	kind   string
	next   func() uint64 // counts, where no fingerprint sees it
	lock   sync.RWMutex
	hidden atomic.Pointer[int]
}
type merging struct{ *probe }
type misnamed struct{ *probe }

func (misnamed) Close(bool) {}

func (n merging) Fingerprint() kit.Digest { return kit.HashMemory(n.probe) }
func (n *probe) commit(value uint64)      { n.Emit(kit.Committed[uint64]{Value: value}) }

func (n *probe) View() View {
	if n.kind == "timed_view" {
		return View{Least: time.Now().UnixMilli()}
	}
	return view
}

func (n *probe) OnTimer(name string) {
	if n.next() < 20 {
		n.SetTimer(name, 5)
	} else {
		n.commit(0)
	}
}

// The order of goroutines, of select and of a map.
func orders() (sum uint64) {
	table, left, right := map[string]uint64{}, make(chan uint64), make(chan uint64)
	for at := uint64(0); at < 20; at++ {
		table[fmt.Sprint(at)] = at
	}
	for _, value := range table {
		go func(value uint64) { left <- value; right <- value + uint64(len(make([]byte, value<<8))) }(value)
	}
	for at := 0; at < 40; at++ {
		select {
		case value := <-left:
			sum = sum*31 + value
		case value := <-right:
			sum = sum*37 + value
		}
	}
	return sum
}

func (n *probe) wait() {
	begin, ticker := time.Now(), time.NewTicker(7*time.Millisecond)
	<-ticker.C
	<-ticker.C
	ticker.Stop()
	time.Sleep(time.Second)
	limited, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	<-limited.Done()
	n.commit(uint64(time.Since(begin).Milliseconds()))
}

// Decode must not panic, nor accept another spelling.
func decodesDamaged() (wrong uint64) {
	for at := 0; at < 256*len(kit.Encode(view)); at += 5 {
		damaged := kit.Encode(view)
		damaged[at/256] ^= byte(at)
		kit.Decode[View](damaged[:at/256])
		if again, ok := kit.Decode[View](damaged); (ok && string(kit.Encode(again)) == string(kit.Encode(view))) != (at%256 == 0) {
			wrong++
		}
	}
	return wrong
}

func (n *probe) OnMessage(from kit.ID, message any) {
	vote, isVote := message.(kit.Signed[Vote])
	if !isVote {
		n.commit(0)
		return
	}
	switch n.kind {
	case "forwards":
		n.Broadcast(kit.Sign(n.Context, Proof{[]kit.Signed[Vote]{vote}}))
	case "mints":
		n.Broadcast(kit.Sign(n.Context, Proof{[]kit.Signed[Vote]{{Body: Vote{9}, Signer: from}}}))
	case "counts":
		n.commit(n.next() / 2)
	case "waits":
		n.SetTimer("wait", 5)
	case "global":
		global++
		n.commit(global / 4)
	case "random":
		n.commit(shared.Uint64())
	case "rand":
		n.commit(rand.Uint64())
	case "seeded":
		rand.Seed(7)
		n.commit(rand.Uint64())
	case "seeded_by_clock":
		n.commit(rand.New(rand.NewSource(time.Now().UnixNano())).Uint64())
	case "recovers":
		defer func() { _ = recover() }()
		kit.Fail("planted")
	case "socket":
		socket, _ := syscall.Socket(syscall.AF_INET, syscall.SOCK_DGRAM, 0)
		_ = syscall.Bind(socket, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}})
	case "yields":
		var isDue atomic.Bool
		time.AfterFunc(3*time.Millisecond, func() { isDue.Store(true) })
		go func() {
			for !isDue.Load() {
				runtime.Gosched()
			}
			n.commit(0)
		}()
	case "registry":
		n.commit(1 - registry)
	case "unsafe":
		n.hidden.Store(new(int))
	case "pipe":
		in, out, _ := os.Pipe()
		go func() { _, _ = in.Read([]byte{0}); out.Close() }()
	case "stale":
		timer := time.NewTimer(time.Millisecond)
		time.AfterFunc(time.Second, func() { timer.Stop(); n.commit(40 + uint64(len(timer.C))) })
	case "process":
		n.commit(uint64(os.Getpid()))
	case "orders":
		n.commit(orders())
	case "draws":
		n.commit(n.Choose(2) * n.Choose(3) / 2)
	case "entropy":
		var bytes [1]byte
		_, _ = crypto.Read(bytes[:])
		n.commit(uint64(bytes[0]))
	case "time":
		go n.wait()
	case "decodes":
		n.commit(decodesDamaged())
	case "panics":
		fmt.Println("last words")
		panic("planted")
	case "panics_aside":
		fmt.Print(strings.Repeat("a long log\n", 100))
		go func() { panic("planted") }()
	case "exits":
		os.Exit(7)
	case "blocks":
		select {}
	case "maps":
		a, b := map[int]bool{1: true, 2: true}, map[int]bool{2: true, 1: true}
		if kit.HashMemory(a) == kit.HashMemory(b) && kit.HashMemoryInOrder(a) != kit.HashMemoryInOrder(b) {
			n.commit(0)
		}
	case "elapsed":
		begin := time.Now()
		time.AfterFunc(50*time.Millisecond, func() { n.commit(uint64(n.ID) * uint64(time.Since(begin).Milliseconds())) })
	case "sleeps":
		time.Sleep(time.Second)
	case "relocks":
		go func() { n.lock.RLock(); n.lock.Lock() }()
	case "crosses":
		var a, b sync.Mutex
		both := make(chan bool)
		go func() { a.Lock(); both <- true; b.Lock() }()
		go func() { b.Lock(); <-both; a.Lock() }()
	case "abandons":
		go func() { n.lock.Lock() }()
	case "contends":
		go func() { n.lock.Lock(); defer n.lock.Unlock(); time.Sleep(time.Second); n.commit(0) }()
	case "queues":
		n.lock.Lock()
		defer n.lock.Unlock()
		go func() { n.lock.Lock(); defer n.lock.Unlock(); time.Sleep(time.Second); n.commit(0) }()
	case "awaits":
		<-time.After(time.Second)
	case "ticks":
		for range time.Tick(time.Second) {
		}
	case "memory":
		n.commit(uint64(len(make([]byte, 3<<30+from))))
	case "undeclared":
		n.Broadcast(Ping{})
	}
}

func serveProbe() {
	kit.OneOf[Shape](Ping{}, Vote{})
	p := kit.Protocol[Config, View]{
		Name: "probe", Messages: []any{kit.Signed[Vote]{}, kit.Signed[Proof]{}},
		Monitor: kit.Log[uint64](func(Config) uint64 { return 0 }),
		Validate: func(config Config) (string, string) {
			return map[bool]string{true: "Kind"}[config.Kind == ""], "must be given"
		},
		Start: func(c *kit.Context, config Config) kit.Node[View] {
			var count uint64
			n := &probe{Context: c, kind: config.Kind, next: func() uint64 { count++; return count }}
			if c.ID == 0 {
				registry = 1
			}
			if c.Broadcast(kit.Sign(c, Vote{uint64(c.ID)})); config.Merges {
				return merging{n}
			}
			if n.kind == "misnamed" {
				return misnamed{n}
			}
			return n
		},
	}
	if strings.HasSuffix(os.Args[0], "recursive") {
		p.Durable = Tree{}
	}
	if strings.HasSuffix(os.Args[0], "limited") {
		p.IdleTimers, p.Locks = []string{"main.serveProbe"}, kit.OwnedLocks
	}
	if early := time.NewTimer(time.Second); p.IdleTimers == nil && !strings.HasSuffix(os.Args[0], "early") {
		early.Stop()
	}
	if strings.HasSuffix(os.Args[0], "chain") {
		kit.Serve(kit.ChainProtocol("chain", startVoter, Seal{}, kit.Signed[Seal]{}))
	}
	kit.Serve(p)
}
