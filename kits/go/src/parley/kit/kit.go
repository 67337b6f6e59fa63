// Package kit gives a library in Go Parley's adversary and model checker (docs/kits.md). The library's state is never
// copied: Parley restores a node by repeating its inputs. Build the program with `go run parley/kit/build`.
package kit

import (
	"crypto/sha256"
	"reflect"
	"time"
)

// ID names a process. The servers are 0 to N-1.
type ID uint32

// Digest is a hash.
type Digest = [32]byte

// Signed is a struct with a verified signature. An adapter may build one freely, but Parley refuses a node that sends
// one of another process without having received it.
type Signed[T any] struct {
	Body   T
	Signer ID
}

// Node is one process. It may also have these methods:
//
//	OnTimer(name string)  // for the timers of Context.SetTimer
//	Fingerprint() Digest  // nodes with equal views and fingerprints must behave alike for ever
//	Close()               // ends its goroutines when it is dropped; it may return an error
//	OnCall(from ID, request any) (reply any, err error) // answers a Call, in a goroutine of its own
type Node[View any] interface {
	OnMessage(from ID, message any)
	// View is a struct of what guides the search, what findings show and what invariants read. It must change nothing.
	View() View
}

// Protocol describes what to check. Config is a struct that begins with `N, T uint64`. Its other fields are parameters.
// If it has a positive `RandomSeeds uint64`, each node draws its random stream from so many, and otherwise from 2^32.
type Protocol[Config, View any] struct {
	Name       string
	Start      func(*Context, Config) Node[View] // at the start, and after each restart
	Messages   []any                             // a value of each type
	Monitor    Monitor[Config]
	Invariants []Invariant[View]
	Durable    any  // a value of the type that Context.Persist takes
	Files      bool // in place of Durable: the node recovers from its files, also under `up`

	Requests, Replies []any         // a value of each type that Call sends, and of each that OnCall returns
	WriteEvery        time.Duration // if set, each node is a Writer with a client of its own
	QueuesMessages    bool          // OnMessage runs in a goroutine for each sender, as with a connection, and may block

	Defaults   Config
	Ranges     map[string][]any                             // values from which campaigns draw parameters
	Validate   func(Config) (parameter, expectation string) // empty if the config is supported
	Resilience int                                          // it needs N > Resilience*T
	CrashOnly  bool                                         // faulty processes are not Byzantine

	Tick        time.Duration // how long a tick is for package time; a millisecond by default
	IdleTimers  []string      // packages or functions that arm timers before Serve, on which no node depends
	Locks       Locks
	OneSchedule bool // goroutines, select and maps keep one order

	Fallible     func(Config) []ID           // the only processes that may be faulty
	WithinBounds func(Config, View) bool     // explore does not go on from a state in which it is false of a process
	Alphabet     func(Config, Domain) []any  // what the adversary of explore may send
	OperationOf  func(output any) *Operation // nil unless the output begins or ends a client's operation
	Words        []string                    // that mean something to the handlers, for the adversary to try
	Compares     bool                        // the handlers call Compare
}

// OneOf lets messages, outputs and views hold the interface I, with values of these types. Within another value it
// may also be nil. Call it before Serve.
func OneOf[I any](alternatives ...I) {
	for _, one := range alternatives {
		unions[typeOf[I]()] = append(unions[typeOf[I]()], reflect.TypeOf(one))
	}
}

// Encode gives the bytes of a value, for a library that takes blocks or signatures as bytes.
func Encode[T any](value T) []byte {
	return codecOf(typeOf[T]()).encode(nil, reflect.ValueOf(&value).Elem())
}

// Decode is the inverse of Encode. It reports false for any other bytes.
func Decode[T any](data []byte) (value T, ok bool) {
	in := reader{data: data}
	value = read[T](&in)
	return value, !in.failed && !in.isImpossible && string(Encode(value)) == string(data)
}

// MustDecode is for bytes that the adapter itself has encoded. It panics on others.
func MustDecode[T any](data []byte) T {
	value, ok := Decode[T](data)
	if !ok {
		panic("these bytes encode no " + typeOf[T]().String())
	}
	return value
}

// Hash is SHA-256 of a value. The adversary sees it being computed, and can fit its messages to it.
func Hash[T any](value T) Digest {
	return Computed(sha256.Sum256(append([]byte(codecOf(typeOf[T]()).name+" "), Encode(value)...)))
}

// Computed shows the adversary a digest of the library's own hash function, and returns it.
func Computed(digest Digest) Digest {
	if step.node != nil && step.isNew {
		reply.add(itemDigest, 0, 0, digest[:])
	}
	return digest
}
