package kit

// The nodes that Parley keeps in this process, and their steps.

import (
	"reflect"
	"runtime"
	"runtime/metrics"
	"strings"
)

type slot[View any] struct {
	context *Context
	node    Node[View]
}

func (s *slot[View]) close() {
	if s.context == nil || s.context.hasHeld() { // what such a goroutine did next, even a panic, would belong to no run
		return
	}
	step, diskOwner = stepState{isClosing: true}, s.context
	if s.context.chain != nil {
		s.context.chain.endHeight()
	}
	if !reflect.ValueOf(s.node).MethodByName("Close").IsValid() {
		return
	}
	go s.callClose() // it may wait for its calls
	settle()
	for key := range s.context.calls {
		s.context.endCall(key, nil)
	}
	settle()
}

func (s *slot[View]) callClose() {
	defer func() { _ = recover() }() // a crash would not have called it
	switch node := s.node.(type) {
	case interface{ Close() }:
		node.Close()
	case interface{ Close() error }:
		_ = node.Close()
	}
}

// An optional method of another type would never be called.
func requireMethod(node any, name string, types ...reflect.Type) {
	method := reflect.ValueOf(node).MethodByName(name)
	for _, t := range types {
		if !method.IsValid() || method.Type() == t {
			return
		}
	}
	refuse("the method %s of %T must be a %v, found %v", name, node, types[0], method.Type())
}

func (s *slot[View]) admits(input any) bool {
	return s.context.chain == nil || s.context.chain.admits(input)
}

// A message stays in its queue until its handler has returned.
func (s *slot[View]) enqueue(from ID, message any) {
	c, node := s.context, s.node
	if c.queues == nil {
		c.queues = map[ID][]any{}
	}
	if c.queues[from] = append(c.queues[from], message); len(c.queues[from]) > 1 {
		return
	}
	go func() {
		for ; len(c.queues[from]) > 0 && !step.isClosing; c.queues[from] = c.queues[from][1:] {
			node.OnMessage(from, c.queues[from][0])
		}
		delete(c.queues, from)
	}()
}

func (s *slot[View]) onTimer(name string) {
	if strings.HasPrefix(name, libraryTimerPrefix) {
		s.context.fireLibraryTimer(name)
	} else if handler, hasTimers := s.node.(interface{ OnTimer(string) }); hasTimers {
		handler.OnTimer(name)
	} else {
		refuse("%T sets a timer, so it needs the method OnTimer(name string)", s.node)
	}
}

func (s *slot[View]) state() []byte {
	var fingerprint []byte
	c := s.context
	isAtRest := !c.hasHeld() && len(c.calls)+len(c.queues)+c.served == 0 // no fingerprint sees a goroutine's stack
	if node, hasFingerprint := s.node.(interface{ Fingerprint() Digest }); hasFingerprint && isAtRest {
		own, chain := node.Fingerprint(), HashMemory(s.context.chain)
		sum := hasher{}.bytes(own[:]).bytes(chain[:]).word(s.context.entropy)
		if c.seeded != 0 {
			sum = sum.word(c.seeded)
		}
		for number, timer := range s.context.timers {
			if timer != nil {
				sum = sum.word(uint64(number))
			}
		}
		if c.hasCountedStart || c.starts > 0 || savesStarts {
			counts := HashMemory([]any{c.starts, c.writes, c.callCounts, c.persisted})
			sum = sum.bytes(counts[:])
		}
		fingerprint = c.disk.addTo(sum).appendTo(nil)
	}
	return appendBlob(Encode(s.node.View()), fingerprint)
}

func (p *Protocol[Config, View]) handle(s *slot[View], r request) {
	switch r.call {
	case callStart:
		config := load[Config](r.config)
		s.context.seeds = seedsOf(config)
		s.context.recoverDurable()
		s.node = p.Start(s.context, config)
		if p.WriteEvery > 0 {
			s.context.awaitWrite(p.WriteEvery)
		}
		requireMethod(s.node, "Close", typeOf[func()](), typeOf[func() error]())
		requireMethod(s.node, "Fingerprint", typeOf[func() Digest]())
	case callMessage:
		in := &reader{data: r.input}
		if message := read[anyMessage](in); in.isImpossible || in.failed || !s.admits(message) {
			return
		} else if sealed, isSealed := message.(envelope); isSealed {
			s.context.onEnvelope(s.node, ID(r.number), sealed)
		} else if p.QueuesMessages {
			s.enqueue(ID(r.number), message)
		} else {
			s.node.OnMessage(ID(r.number), message)
		}
	default:
		if name := load[string](r.input); s.context.endHold(name) || !s.admits(name) {
			return
		} else if name == writeTimer && p.WriteEvery > 0 {
			s.context.write(s.node, p.WriteEvery)
		} else {
			s.onTimer(name)
		}
	}
}

var nodesStarted uint64

// A step lasts until every goroutine is blocked.
func (p *Protocol[Config, View]) take(s *slot[View], r request, isNew bool) (checksum uint64) {
	if setTurn(0, 0); r.call == callStart {
		s.close()
		nodesStarted++
		*s = slot[View]{context: &Context{ID: ID(r.number), serial: nodesStarted, saved: r.input}}
	}
	collectGarbage()
	s.context.steps++
	setTurn(s.context.serial, s.context.steps)
	step = stepState{node: s.context, isNew: isNew, answers: r.answers, schedule: r.number >> 32}
	diskOwner = s.context
	setSchedule(step.schedule)
	if isNew {
		forgetCoverage()
	}
	if isNew && isDebugged {
		runtime.Breakpoint()
	}
	s.context.run(func() { p.handle(s, r) })
	step.forbidsHolds = true
	if s.context.advanceChain(); s.context.hasHeld() { // if the view waits for one, that must go on within the step
		s.context.run(func() { s.node.View() })
		s.context.advanceChain()
	}
	if lowestChoice := setSchedule(0); isNew {
		reportSchedule(lowestChoice)
	}
	if step.failure != "" {
		panic(step.failure)
	}
	s.context.requireNoDeadlock(p.Locks)
	if isNew && isExplaining {
		explainBlocked()
	}
	checksum, step, s.context.saved = step.checksum.low, stepState{}, nil
	return checksum
}

func (p *Protocol[Config, View]) takeSteps(slots map[uint64]*slot[View], r request) {
	s := slots[r.number]
	if s == nil {
		s = new(slot[View])
	}
	delete(slots, r.number) // a node that panics may hold its locks, so it is never closed
	for index, one := range r.fields {
		isNew := r.flags&flagEndsWithNew != 0 && index == len(r.fields)-1
		effects := p.take(s, requestOf(one), isNew)
		if isNew {
			reportCoverage() // before the view runs, whose lines are no part of the step
		}
		var state []byte
		if isNew || r.flags&flagRechecks != 0 {
			step.isViewing = true
			s.context.run(func() { state = s.state() })
			step.isViewing = false
		}
		if isNew {
			reply.add(itemState, 0, 0, state)
		}
		reply.add(itemChecksums, effects, hasher{}.bytes(state).low, nil)
	}
	slots[r.number], diskOwner = s, nil
}

var (
	heap         = []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	liveBytes    uint64
	chancesToRun int
)

// The collector would reorder goroutines, so it runs only between steps.
func collectGarbage() {
	const chancesPerLook, leastGarbage = 16, 16 << 20
	if chancesToRun++; chancesToRun%chancesPerLook != 0 {
		return
	}
	if metrics.Read(heap); heap[0].Value.Uint64() > 2*liveBytes+leastGarbage {
		step, diskOwner = stepState{isClosing: true}, nil // for finalizers
		runtime.GC()
		settle()
		metrics.Read(heap)
		liveBytes, step = heap[0].Value.Uint64(), stepState{}
	}
}
