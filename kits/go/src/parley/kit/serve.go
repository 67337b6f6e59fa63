package kit

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
	"time"
)

const interfaceVersion = 3

var isDebugged = len(os.Args) == 3 && os.Args[1] == "--debug"

// Serve answers Parley's requests until Parley ends. Call it from main.
func Serve[Config, View any](p Protocol[Config, View]) {
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(1 << 30) // a step with that much garbage is collected after all
	greeting, slots := p.greeting(), map[uint64]*slot[View]{}
	settle()
	if isDebugged {
		frame, err := os.ReadFile(os.Args[2])
		if err != nil {
			panic(err)
		}
		p.takeSteps(slots, requestOf(frame))
		return
	}
	if !isStartedByParley() {
		fmt.Fprintf(os.Stderr, "Parley runs this program: parley attack experiment.json --source %s\n", os.Args[0])
		os.Exit(2)
	}
	hasGreeted = true
	for send(greeting); ; reply.send() {
		reply = items{data: reply.data[:0]}
		p.answer(slots, requestOf(receive()))
	}
}

func (p *Protocol[Config, View]) greeting() (text []byte) {
	defer func() {
		if failure := recover(); failure != nil {
			text, _ = json.Marshal(object{"interface": interfaceVersion, "error": fmt.Sprint(failure)})
		}
	}()
	if p.Start == nil || len(p.Messages)+len(p.Requests) == 0 || p.Monitor.call == nil {
		refuse("a kit.Protocol needs Start, Messages and Monitor")
	}
	if p.Tick <= 0 {
		p.Tick = time.Millisecond
	}
	if p.Files && p.Durable != nil {
		refuse("a kit.Protocol has either Files or Durable")
	}
	limits := "goroutines switch only where they synchronise, mostly early in a step, and are held only in untimed campaigns"
	limits += "; within a step, one range statement has one order; " + describeTested()
	if p.OneSchedule {
		limits = "one schedule of goroutines within a step, and one order of each map"
	}
	ticking = clock{p.Tick}
	for callers := range takeOverRuntime(ticking) {
		requireIdle(*callers, p.IdleTimers)
	}
	if len(p.IdleTimers) > 0 {
		limits += "; trusts that no node depends on the timers of " + strings.Join(p.IdleTimers, ", ")
	}
	if p.Locks == PassedLocks {
		limits += "; no check for deadlocked goroutines (PassedLocks)"
	}
	if field, exists := typeOf[Config]().FieldByName(seedsParameter); exists {
		if field.Type != typeOf[uint64]() {
			refuse("the parameter %s must be a uint64", seedsParameter)
		}
		limits += "; random_seeds, if set, limits the random streams"
	}
	declareMessages(p.Messages, p.Requests, p.Replies)
	outputType, durableType = p.Monitor.output, reflect.TypeOf(p.Durable)
	text, err := json.Marshal(p.schema(limits))
	if err != nil {
		refuse("Ranges: %v", err)
	}
	return text
}

func (p *Protocol[Config, View]) schema(limits string) object {
	defaults, invariants, ranges := []int{}, []object{}, object{}
	for _, one := range Encode(p.Defaults) {
		defaults = append(defaults, int(one))
	}
	for _, one := range p.Invariants {
		invariants = append(invariants, one.entry)
	}
	for name, values := range p.Ranges {
		ranges[snakeCase(name)] = values
	}
	schema := object{
		"interface": interfaceVersion, "keeps_nodes": true, "name": p.Name,
		"limits": limits, "schedules": !p.OneSchedule,
		"config": codecOf(typeOf[Config]()).index, "defaults": defaults, "ranges": ranges,
		"state": codecOf(typeOf[View]()).index, "message": codecOf(typeOf[anyMessage]()).index,
		"output":     codecOf(outputType).index,
		"timer":      declare("struct", codecOf(typeOf[string]())).named("Timer", []string{"name"}).index,
		"monitor":    declare("struct", codecOf(p.Monitor.state)).named(p.Monitor.problem, []string{"state"}).index,
		"properties": p.Monitor.properties, "invariants": invariants, "uniform": p.Monitor.isUniform,
		"resilience": p.Resilience, "tolerates_byzantine": !p.CrashOnly, "sees_restarted": p.Monitor.seesRestarted,
	}
	p.declareStorage(schema)
	declareFunctions(schema)
	p.declareOptions(schema)
	schema["types"] = declared
	return schema
}

func (p *Protocol[Config, View]) declareStorage(schema object) {
	if durableType == nil {
		os.Setenv("TMPDIR", ownTempDir)
		if schema["journal"] = codecOf(typeOf[[]diskChange]()).index; p.Files {
			schema["durable"] = schema["journal"]
		}
	} else if savesStarts = len(p.Requests) > 0 || p.WriteEvery > 0; savesStarts {
		schema["durable"] = withField(codecOf(durableType), "node_starts", codecOf(typeOf[uint64]())).index
	} else {
		schema["durable"] = codecOf(durableType).index
	}
}

func (p *Protocol[Config, View]) answer(slots map[uint64]*slot[View], r request) {
	defer func() {
		if failure := recover(); failure != nil {
			reportPanic(failure)
		}
	}()
	isExplaining = r.flags&flagExplains != 0
	if r.call == callSteps {
		p.takeSteps(slots, r)
		return
	}
	collectGarbage()
	for index := range r.fields {
		reply.add(itemRead, uint64(index), 0, nil)
	}
	switch r.call {
	case callValidate:
		p.validate(load[Config](r.config))
	case callInvariant:
		var views []View
		for in := (reader{data: bytes.Join(r.fields, nil)}); len(in.data) > 0; in.blob() {
			views = append(views, read[View](&in))
		}
		reply.add(itemResult, bit(p.Invariants[r.number].holds(views)), 0, nil)
	case callFallible, callBounds, callAlphabet, callOperation, callMeasures:
		p.answerOptional(load[Config](r.config), r, bytes.Join(r.fields, nil))
	default:
		p.Monitor.call(load[Config](r.config), r)
	}
}

func (p *Protocol[Config, View]) validate(config Config) {
	var parameter, expectation string
	if p.Validate != nil {
		parameter, expectation = p.Validate(config)
	}
	isNamed := func(field string) bool { return snakeCase(field) == snakeCase(parameter) }
	if parameter == "" {
		reply.add(itemResult, 0, 0, nil)
	} else if field, exists := typeOf[Config]().FieldByNameFunc(isNamed); exists {
		reply.add(itemResult, uint64(1+field.Index[0]), 0, []byte(expectation))
	} else {
		refuse("Validate names %q, which is no parameter", parameter)
	}
}

// The whole text of a failure, with its place.
type verbatim string

func reportPanic(failure any) {
	callers := make([]uintptr, 32)
	frames, where := runtime.CallersFrames(callers[:runtime.Callers(0, callers)]), ""
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		if hasAnyPrefix(frame.Function, "runtime.", typeOf[ID]().PkgPath()+".") {
			continue
		}
		if where == "" {
			where = fmt.Sprintf(" at %s:%d", filepath.Base(frame.File), frame.Line)
		}
		if isExplaining {
			fmt.Fprintf(os.Stderr, "in %s at %s:%d\n", frame.Function, frame.File, frame.Line)
		}
	}
	text := fmt.Sprintf("panic: %v%s", failure, where)
	if own, isWhole := failure.(verbatim); isWhole {
		text = string(own)
	}
	reply.add(itemThrow, 0, 0, []byte(text))
	step = stepState{isClosing: true}
	setSchedule(0)
	settle()
	step, diskOwner = stepState{}, nil
}
