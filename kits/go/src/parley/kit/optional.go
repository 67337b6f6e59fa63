package kit

// What a protocol may declare beyond its handlers and properties.

import (
	"fmt"
	"reflect"
	"sort"
)

// Stake is the type of a parameter with a weight for each server, 1 by default. T is then an amount of stake.
type Stake []uint64

// Topology is the type of a parameter that Parley fills with the neighbours of each server.
type Topology [][]ID

// CommonCoinName names a coin. A signature on it is a share of that coin.
type CommonCoinName struct{ Instance, Round uint64 }

// TossCoin needs shares of that coin by distinct servers, which together outweigh T.
func (c *Context) TossCoin(name CommonCoinName, shares []Signed[CommonCoinName]) (coin uint32, ok bool) {
	if len(shares) == 0 || shares[0].Body != name {
		return 0, false
	}
	answer := c.ask(itemToss, 0, Encode(shares))
	return uint32(answer - 1), answer != 0
}

// Compare returns -1, 0 or 1. The adversary sees both numbers, and moves those of its messages to the bound.
func Compare[T ~int | ~int32 | ~int64 | ~uint | ~uint32 | ~uint64](a, b T) int {
	if step.node != nil && step.isNew {
		step.comparisons++
		reply.add(itemCompared, step.comparisons, 0, append(Encode(fmt.Sprintf("%d", a)), Encode(fmt.Sprintf("%d", b))...))
	}
	return int(bit(a > b)) - int(bit(a < b))
}

type knownStatement struct {
	Type  uint64
	Bytes []byte
}

// Domain is what the adversary of explore makes its messages from. It may sign in the name of each of the Signers.
type Domain struct {
	Values  []uint64
	Signers []ID
	known   []knownStatement
}

// Seen gives the statements that Byzantine processes have been sent.
func Seen[T any](domain Domain) (seen []Signed[T]) {
	for _, one := range domain.known {
		if int(one.Type) == codecOf(typeOf[Signed[T]]()).index {
			seen = append(seen, load[Signed[T]](one.Bytes))
		}
	}
	return seen
}

// Operation is one end of what a client has asked for. Its ID need only be unique within its process.
type Operation struct {
	ID   uint64
	Ends bool
}

// A monitor's state may have this method, for the metrics of a simulation.
type measured interface{ Measures() map[string]float64 }

func (p *Protocol[Config, View]) declareOptions(schema object) {
	calls := []string{}
	state := reflect.New(p.Monitor.state).Interface()
	_, hasMeasures := state.(measured)
	for name, isGiven := range map[string]bool{
		"fallible": p.Fallible != nil, "within_bounds": p.WithinBounds != nil, "alphabet": p.Alphabet != nil,
		"operation_of": p.OperationOf != nil, "measures": hasMeasures,
	} {
		if isGiven {
			calls = append(calls, name)
		}
	}
	sort.Strings(calls)
	schema["calls"], schema["words"], schema["compares"] = calls, append([]string{}, p.Words...), p.Compares
	if typeOf[Config]().Kind() != reflect.Struct {
		return
	}
	for _, field := range reflect.VisibleFields(typeOf[Config]()) {
		if field.Type == typeOf[Stake]() || field.Type == typeOf[Topology]() {
			schema[snakeCase(field.Type.Name())] = snakeCase(field.Name)
		}
	}
}

func (p *Protocol[Config, View]) answerOptional(config Config, r request, fields []byte) {
	var number, other uint64
	var blob []byte
	switch r.call {
	case callFallible:
		blob = Encode(p.Fallible(config))
	case callBounds:
		number = bit(p.WithinBounds(config, load[View](fields)))
	case callAlphabet:
		in := &reader{data: r.input}
		for _, message := range p.Alphabet(config, Domain{read[[]uint64](in), read[[]ID](in), read[[]knownStatement](in)}) {
			reply.add(itemBroadcast, 0, 0, Encode[anyMessage](message))
		}
	case callOperation:
		if operation := p.OperationOf(decodeAs(outputType, r.input).Elem().Interface()); operation != nil {
			number, other = 1+bit(operation.Ends), operation.ID
		}
	default:
		for name, value := range decodeAs(p.Monitor.state, fields).Interface().(measured).Measures() {
			blob = fmt.Appendln(blob, name, value)
		}
	}
	reply.add(itemResult, number, other, blob)
}

func decodeAs(t reflect.Type, data []byte) (pointer reflect.Value) {
	pointer = reflect.New(t)
	codecOf(t).decode(&reader{data: data}, pointer.Elem())
	return pointer
}
