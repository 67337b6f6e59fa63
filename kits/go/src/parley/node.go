// Package parley runs deterministic nodes for `parley attack --bin`.
//
// Parley asks for a new Handler at every start and restart. Keep all state in it, take the time from Node.Now, and draw
// from Node.Random. Start no goroutines, and sort a map's keys before their order can reach a message. Everything a
// step does takes effect together when it returns. A panic is a finding.
package parley

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math/rand"
	"os"
	"runtime"
	"time"
)

// Maelstrom's error codes. After all but Crash, the operation must never take effect.
const (
	TemporarilyUnavailable = 11
	Crash                  = 13
	KeyDoesNotExist        = 20
	PreconditionFailed     = 22
)

// A Handler is one life of a node.
type Handler interface {
	OnMessage(message Message)
	OnTimer(name string)
}

// A Describer is a Handler that summarises its state. Traces show the summary, and campaigns build on runs in which its
// first six members compare in a new way between the nodes.
type Describer interface {
	Describe() any
}

// Body is a JSON object.
type Body = map[string]any

// A Message comes from a node, a client or a service.
type Message struct {
	Src  string
	Type string
	ID   int64 // msg_id, or 0
	Body json.RawMessage
}

// Decode reads the body into a value, as json.Unmarshal does, and panics if it does not fit.
func (m Message) Decode(into any) {
	must(json.Unmarshal(m.Body, into))
}

// A Node is a Handler's only way to the outside.
type Node struct {
	ID     string
	IDs    []string // of all nodes
	Random *rand.Rand
	Now    time.Duration // on this node's own clock, which advances when its timers fire

	storage map[string]json.RawMessage
	out     *json.Encoder
	done    endOfStep
}

type envelope struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body any    `json:"body"`
}

type endOfStep struct {
	Type   string                     `json:"type"`
	State  any                        `json:"state,omitempty"`
	Timers map[string]json.RawMessage `json:"timers,omitempty"`
	Writes map[string]json.RawMessage `json:"writes,omitempty"`
	Claims map[string]json.RawMessage `json:"claims,omitempty"`
}

// Send sends a value that encodes as a JSON object. Faults are aimed by its member "type".
func (n *Node) Send(dest string, body any) {
	must(n.out.Encode(envelope{n.ID, dest, body}))
}

// Reply answers with the request's type plus "_ok", and with the given fields, which may be nil.
func (n *Node) Reply(request Message, fields Body) {
	body := Body{"type": request.Type + "_ok", "in_reply_to": request.ID}
	for name, value := range fields {
		body[name] = value
	}
	n.Send(request.Src, body)
}

// Fail answers with an error code.
func (n *Node) Fail(request Message, code int) {
	n.Reply(request, Body{"type": "error", "code": code})
}

// SetTimer replaces a timer of the same name.
func (n *Node) SetTimer(name string, after time.Duration) {
	n.SetTimerBetween(name, after, after)
}

// SetTimerBetween lets Parley choose the delay.
func (n *Node) SetTimerBetween(name string, least, most time.Duration) {
	put(&n.done.Timers, name, [2]int64{least.Milliseconds(), most.Milliseconds()})
}

// CancelTimer does nothing if the timer is not set.
func (n *Node) CancelTimer(name string) {
	put(&n.done.Timers, name, nil)
}

// Persist makes a value durable before this step's messages leave. Nil deletes the key.
func (n *Node) Persist(key string, value any) {
	n.storage[key] = put(&n.done.Writes, key, value)
}

// Load reads a persisted value, and reports whether there is one.
func (n *Node) Load(key string, into any) bool {
	text, found := n.storage[key]
	if !found || string(text) == "null" {
		return false
	}
	must(json.Unmarshal(text, into))
	return true
}

// Claim asserts that no node ever claims another value for this key, such as another leader for a term.
func (n *Node) Claim(key string, value any) {
	earlier, found := n.done.Claims[key]
	if text := put(&n.done.Claims, key, value); found && !bytes.Equal(earlier, text) {
		panic(fmt.Sprintf("one step claims both %s and %s for %s", earlier, text, key))
	}
}

// Run serves standard input, and calls start for the first step of each life. From here on, os.Stdout is standard error.
func Run(start func(*Node) Handler) {
	runtime.GOMAXPROCS(1) // idle threads would spin between steps
	in, out := bufio.NewReaderSize(os.Stdin, 1<<16), bufio.NewWriterSize(os.Stdout, 1<<16)
	os.Stdout = os.Stderr
	r := runner{start: start, out: json.NewEncoder(out)}
	for {
		line, err := in.ReadBytes('\n')
		if err == io.EOF {
			return
		}
		must(err)
		r.step(line)
		if in.Buffered() == 0 {
			must(out.Flush())
		}
	}
}

type runner struct {
	start   func(*Node) Handler
	out     *json.Encoder
	node    *Node
	handler Handler
}

func (r *runner) step(line []byte) {
	var input struct {
		Src  string          `json:"src"`
		Dest string          `json:"dest"`
		Now  int64           `json:"now"`
		Body json.RawMessage `json:"body"`
	}
	var head struct {
		Type string `json:"type"`
		ID   int64  `json:"msg_id"`
		Name any    `json:"name"`
	}
	must(json.Unmarshal(line, &input))
	must(json.Unmarshal(input.Body, &head))
	if input.Src == "c0" && head.Type == "init" {
		must(r.out.Encode(envelope{input.Dest, input.Src, Body{"type": "init_ok", "in_reply_to": head.ID, "parley": 1}}))
		return
	}
	starts := input.Src == "parley" && head.Type == "start"
	if starts {
		r.node = newNode(input.Body, r.out)
	}
	r.node.Now = time.Duration(input.Now) * time.Millisecond
	r.node.done = endOfStep{Type: "done"}
	switch {
	case starts:
		r.handler = r.start(r.node)
	case input.Src == "parley":
		r.handler.OnTimer(head.Name.(string))
	default:
		r.handler.OnMessage(Message{input.Src, head.Type, head.ID, input.Body})
	}
	if describer, ok := r.handler.(Describer); ok {
		r.node.done.State = describer.Describe()
	}
	r.node.Send("parley", &r.node.done)
}

func newNode(body []byte, out *json.Encoder) *Node {
	var start struct {
		ID      string                     `json:"node_id"`
		IDs     []string                   `json:"node_ids"`
		Seed    int64                      `json:"seed"`
		Storage map[string]json.RawMessage `json:"storage"`
	}
	must(json.Unmarshal(body, &start))
	random := rand.New(rand.NewSource(start.Seed))
	return &Node{ID: start.ID, IDs: start.IDs, Random: random, storage: start.Storage, out: out}
}

// put encodes at once, so that a later change of the value has no effect.
func put(section *map[string]json.RawMessage, key string, value any) json.RawMessage {
	text, err := json.Marshal(value)
	must(err)
	if *section == nil {
		*section = map[string]json.RawMessage{}
	}
	(*section)[key] = text
	return text
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
