package kit

// Blocking calls between nodes. A request and its reply travel as messages with one more field, the call's number.

import (
	"encoding/binary"
	"errors"
	"reflect"
	"time"
)

// ErrTimeout is the error of a call that got no reply in time. Its request may still arrive.
var ErrTimeout = errors.New("the call has timed out")

// CallFailed is the reply when OnCall returns an error.
type CallFailed struct{ Error string }

type envelope struct {
	body    any
	number  uint64
	isReply bool
}

type callKey struct {
	peer   ID
	number uint64
}

type callee interface {
	OnCall(from ID, request any) (reply any, err error)
}

// Call sends one of Protocol.Requests, and waits for what the receiver's method OnCall returns. Only a goroutine can wait.
// A timeout of 0 is none.
func Call[Reply any](c *Context, to ID, request any, timeout time.Duration) (reply Reply, err error) {
	answer := c.call(to, request, timeout)
	if failure, hasFailed := answer.(CallFailed); hasFailed {
		return reply, errors.New(failure.Error)
	} else if answer == nil {
		return reply, ErrTimeout
	} else if reply, isExpected := answer.(Reply); isExpected {
		return reply, nil
	}
	return reply, errors.New("the reply is a " + reflect.TypeOf(answer).String())
}

func (c *Context) call(to ID, request any, timeout time.Duration) any {
	if step.isClosing {
		select {} // an error would let it retry for ever
	} else if goroutine() == handlerGoroutine {
		refuse("a handler waits for a call at %v, but no message arrives within a step; make it in a goroutine", callersHere())
	}
	if c.calls == nil {
		c.calls, c.callCounts = map[callKey]chan any{}, map[ID]uint64{}
	}
	c.callCounts[to]++
	key, answer := callKey{to, c.unique(c.callCounts[to])}, make(chan any, 1)
	c.calls[key] = answer
	if timeout > 0 {
		defer ticking.after(timeout, func() { c.endCall(key, nil) })()
	}
	c.Send(to, envelope{request, key.number, false})
	reply := <-answer
	schedulingPoint()
	return reply
}

func (c *Context) endCall(key callKey, reply any) {
	if answer := c.calls[key]; answer != nil {
		delete(c.calls, key)
		answer <- reply
	}
}

func (c *Context) onEnvelope(node any, from ID, message envelope) {
	server, serves := node.(callee)
	if message.isReply {
		c.endCall(callKey{from, message.number}, message.body)
		return
	} else if !serves {
		refuse("%T gets a request, so it needs the method OnCall(from kit.ID, request any) (any, error)", node)
	}
	c.served++
	go func() {
		reply, err := server.OnCall(from, message.body)
		if c.served--; err != nil {
			reply = CallFailed{err.Error()}
		}
		if !step.isClosing {
			c.Send(from, envelope{reply, message.number, true})
		}
	}()
}

// Makes a count differ from those before a restart, so that a late reply meets no new call.
func (c *Context) unique(count uint64) uint64 {
	if !c.hasCountedStart {
		if c.hasCountedStart = true; c.disk != nil {
			c.journal(diskChange{Action: diskStart})
		} else {
			c.persist(c.persisted)
		}
	}
	const perStart = 1_000_000_000
	return c.starts*perStart + count
}

// Declares the union of all messages, requests and replies.
func declareMessages(messages, requests, replies []any) {
	if len(requests) > 0 {
		replies = append(replies[:len(replies):len(replies)], CallFailed{})
	}
	var all []alternative
	for group, values := range [][]any{messages, requests, replies} {
		for _, value := range values {
			for _, one := range alternativesOf(value) {
				if group > 0 {
					one = inEnvelope(one, group == 2)
				}
				all = append(all, one)
			}
		}
	}
	codecs[typeOf[anyMessage]()] = ofAlternatives(all)
}

func inEnvelope(plain alternative, isReply bool) alternative {
	field := map[bool]string{false: "call_number", true: "answers_call"}[isReply]
	return alternative{
		plain.held,
		func(v reflect.Value) bool {
			sealed, isSealed := v.Interface().(envelope)
			return isSealed && sealed.isReply == isReply && sealed.body != nil && plain.takes(reflect.ValueOf(sealed.body))
		},
		withField(plain.codec, field, codecOf(typeOf[uint64]())).with(
			func(out []byte, v reflect.Value) []byte {
				sealed := v.Interface().(envelope)
				return binary.AppendUvarint(plain.encode(out, reflect.ValueOf(sealed.body)), sealed.number)
			},
			func(in *reader, v reflect.Value) {
				sealed := envelope{isReply: isReply}
				plain.decode(in, reflect.ValueOf(&sealed.body).Elem())
				sealed.number = in.number()
				v.Set(reflect.ValueOf(sealed))
			}),
	}
}
