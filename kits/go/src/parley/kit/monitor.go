package kit

import "reflect"

// Monitor checks properties on the outputs of correct processes. Watch and Log make one.
type Monitor[Config any] struct {
	problem       string // Parley times the operations of a standard problem by its name
	state, output reflect.Type
	properties    []object
	isUniform     bool
	seesRestarted bool
	call          func(Config, request)
}

// Watch makes a monitor. All that it remembers must be in State, which Parley copies.
func Watch[Config, State, Output any](
	start func(config Config, correct []ID) State, observe func(*State, ID, Output), properties ...Property[State],
) Monitor[Config] {
	m := Monitor[Config]{problem: "Monitor", state: typeOf[State](), output: typeOf[Output](), properties: []object{}}
	for _, property := range properties {
		m.properties = append(m.properties, property.entry)
	}
	m.call = func(config Config, r request) {
		var state State
		if r.call == callMonitor {
			state = start(config, load[[]ID](r.input))
		} else {
			state = load[State](r.fields[0])
			observe(&state, ID(r.number), load[Output](r.input))
		}
		var areTrue uint64
		for index, property := range properties {
			areTrue |= bit(property.isTrue(&state)) << index
		}
		reply.add(itemWrite, 0, 0, Encode(state))
		reply.add(itemResult, areTrue, 0, nil)
	}
	return m
}

// Uniform also shows the monitor the outputs of servers that later stop for good.
func (m Monitor[Config]) Uniform() Monitor[Config] {
	m.isUniform = true
	return m
}

// SeesRestarted also shows the monitor the outputs of all faulty processes that do not lie.
func (m Monitor[Config]) SeesRestarted() Monitor[Config] {
	m.seesRestarted = true
	return m
}

func (m Monitor[Config]) named(problem string) Monitor[Config] {
	m.problem = problem
	return m
}

// Property is a named condition on a monitor's state.
type Property[State any] struct {
	entry  object
	isTrue func(*State) bool
}

func entryOf(kind, name, formula string) object {
	return object{"kind": kind, "name": name, "formula": formula}
}

// Always must be true after every output.
func Always[State any](name, formula string, isTrue func(*State) bool) Property[State] {
	return Property[State]{entryOf("always", name, formula), isTrue}
}

// Sometimes must be true in some run.
func Sometimes[State any](name, formula string, isTrue func(*State) bool) Property[State] {
	return Property[State]{entryOf("sometimes", name, formula), isTrue}
}

// Eventually must become true once the network is healthy.
func Eventually[State any](name, formula string, isTrue func(*State) bool) Property[State] {
	return Property[State]{entryOf("eventually", name, formula), isTrue}
}

// EventuallyAlways must become true and stay true once the network is healthy.
func EventuallyAlways[State any](name, formula string, isTrue func(*State) bool) Property[State] {
	return Property[State]{entryOf("eventually_always", name, formula), isTrue}
}

// Invariant is a named condition on the views of correct processes that are up.
type Invariant[View any] struct {
	entry object
	holds func([]View) bool
}

// EachProcess must hold of every view.
func EachProcess[View any](name, formula string, holds func(View) bool) Invariant[View] {
	return Invariant[View]{entryOf("each_process", name, formula), func(v []View) bool { return holds(v[0]) }}
}

// EachPair must hold of every two views.
func EachPair[View any](name, formula string, holds func(one, other View) bool) Invariant[View] {
	return Invariant[View]{entryOf("each_pair", name, formula), func(v []View) bool { return holds(v[0], v[1]) }}
}

// EachStep must hold of every step on a message or timer.
func EachStep[View any](name, formula string, holds func(before, after View) bool) Invariant[View] {
	return Invariant[View]{entryOf("each_step", name, formula), func(v []View) bool { return holds(v[1], v[0]) }}
}

// AllProcesses must hold of all views together.
func AllProcesses[View any](name, formula string, holds func([]View) bool) Invariant[View] {
	return Invariant[View]{entryOf("all_processes", name, formula), holds}
}

// Committed is the output that Log checks. A process may repeat it.
type Committed[Value any] struct {
	Height uint64
	Value  Value
}

type logState[Value any] struct {
	Goal      uint64
	Reached   map[ID]bool // by correct server
	Values    map[uint64]Value
	HasForked bool
}

func (log *logState[Value]) isDone() bool {
	for _, hasReached := range log.Reached {
		if !hasReached {
			return false
		}
	}
	return true
}

// Log is the monitor of consensus on a sequence of values. Every correct process must reach the height that goal gives.
func Log[Value, Config any](goal func(Config) uint64) Monitor[Config] {
	return logMonitor[Value](goal, false)
}

// ConvergingLog is Log for a workload that may overshoot its goal. What one correct server reaches, all must reach.
func ConvergingLog[Value, Config any](goal func(Config) uint64) Monitor[Config] {
	return logMonitor[Value](goal, true)
}

func logMonitor[Value, Config any](goal func(Config) uint64, converges bool) Monitor[Config] {
	start := func(config Config, correct []ID) logState[Value] {
		log := logState[Value]{Goal: goal(config), Reached: map[ID]bool{}}
		for _, id := range serversAmong(correct, config) {
			log.Reached[id] = false
		}
		return log
	}
	observe := func(log *logState[Value], who ID, output Committed[Value]) {
		if first, isKnown := log.Values[output.Height]; isKnown {
			log.HasForked = log.HasForked || string(Encode(first)) != string(Encode(output.Value))
		} else {
			log.Values[output.Height] = output.Value
		}
		if _, isCorrect := log.Reached[who]; !isCorrect || output.Height < log.Goal {
			return
		}
		if converges && output.Height > log.Goal {
			for id := range log.Reached {
				log.Reached[id] = false
			}
			log.Goal = output.Height
		}
		log.Reached[who] = true
	}
	return Watch(start, observe,
		Always("agreement", "no two values are committed at one height",
			func(log *logState[Value]) bool { return !log.HasForked }),
		Sometimes("commit", "a value is committed",
			func(log *logState[Value]) bool { return len(log.Values) > 0 }),
		Eventually("termination", "every correct server reaches the last height", (*logState[Value]).isDone),
	).Uniform()
}
