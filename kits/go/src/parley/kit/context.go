package kit

import (
	"reflect"
	"strings"
)

// Context is all that a node may use of the world. Its goroutines may use it too.
type Context struct {
	ID ID

	serial  uint64 // among the nodes of this program
	steps   uint64
	saved   []byte
	timers  []*libraryTimer // nil where none is armed
	entropy uint64          // 0 until the first draw
	seeds   uint64
	seeded  uint64 // the state of math/rand after rand.Seed, or 0
	claims  []claim
	chain   anyChain // nil except in a ChainProtocol
	held    [len(holdTimers)]chan struct{}
	disk    *disk // nil with Protocol.Durable

	calls      map[callKey]chan any
	callCounts map[ID]uint64
	served     int // calls that it has yet to answer
	writes     uint64
	queues     map[ID][]any // by sender, with Protocol.QueuesMessages

	persisted       []byte
	starts          uint64 // before this one, that have numbered a call or a write
	hasCountedStart bool
}

type anyMessage interface{}

var outputType, durableType reflect.Type

// Whether Context.starts follows the durable value.
var savesStarts bool

// The step that is being taken.
type stepState struct {
	node      *Context // nil outside handlers
	isClosing bool
	isViewing bool
	isNew     bool // and not a repetition
	answers   [][]byte
	now       *uint64
	checksum  hasher

	comparisons uint64
	yields      uint64
	failure     verbatim // of the first Fail

	schedule      uint64
	points        uint64
	onces         int // calls of sync.Once that are under way
	forbidsHolds  bool
	awaitsWatcher bool // the goroutine of Context.run has yet to start
}

var step stepState

func (c *Context) act(kind byte, number, other uint64, blob []byte) {
	if step.isClosing {
		return
	}
	if step.node == nil {
		refuse("only a handler may have effects, draw or read the clock")
	} else if step.node != c {
		refuse("a step of p%d used the Context of another node; look for a global that nodes share", step.node.ID)
	}
	step.checksum = step.checksum.word(uint64(kind)).word(number).word(other).bytes(blob)
	if step.isNew {
		reply.add(kind, number, other, blob)
	}
}

// A repetition that lacks an answer has diverged, and its checksum shows that.
func (c *Context) ask(kind byte, number uint64, blob []byte) uint64 {
	c.act(kind, number, 0, blob)
	var answer []byte
	if len(step.answers) > 0 {
		answer, step.answers = step.answers[0], step.answers[1:]
	} else if step.isNew {
		reply.send()
		answer = receive()
	}
	return load[uint64](answer)
}

func encodeAs(t reflect.Type, value any, method string) []byte {
	if value == nil || !reflect.TypeOf(value).AssignableTo(t) {
		refuse("%s expects the type %v, found %T", method, t, value)
	}
	held := reflect.New(t).Elem()
	held.Set(reflect.ValueOf(value))
	return codecOf(t).encode(nil, held)
}

// Sign signs in this node's name.
func Sign[T any](c *Context, body T) Signed[T] { return Signed[T]{body, c.ID} }

// Send takes a value of one of the types of Protocol.Messages.
func (c *Context) Send(to ID, message any) {
	c.act(itemSend, uint64(to), 0, Encode[anyMessage](message))
	schedulingPoint()
}

// Broadcast sends to every other server.
func (c *Context) Broadcast(message any) {
	c.act(itemBroadcast, 0, 0, Encode[anyMessage](message))
	schedulingPoint()
}

// Emit tells the monitor.
func (c *Context) Emit(output any) { c.act(itemEmit, 0, 0, encodeAs(outputType, output, "Emit")) }

// SetTimer arms a timer, or arms it anew.
func (c *Context) SetTimer(name string, ticks uint64) { c.SetTimerBetween(name, ticks, ticks) }

// SetTimerBetween lets Parley choose the delay.
func (c *Context) SetTimerBetween(name string, least, most uint64) {
	if strings.HasPrefix(name, libraryTimerPrefix) || least > most {
		refuse("the timer %q needs least <= most, and a name that does not begin with %q", name, libraryTimerPrefix)
	}
	c.act(itemSetTimer, least, most, Encode(name))
}

// CancelTimer does nothing if the timer is not armed.
func (c *Context) CancelTimer(name string) { c.act(itemCancelTimer, 0, 0, Encode(name)) }

// Persist replaces what survives a crash. Later effects wait until it is on disk.
func (c *Context) Persist(value any) {
	if durableType == nil {
		refuse("Persist needs Protocol.Durable")
	}
	c.persist(encodeAs(durableType, value, "Persist"))
	schedulingPoint()
}

func (c *Context) persist(value []byte) {
	if savesStarts {
		c.persisted, value = value, append(value[:len(value):len(value)], Encode(c.starts+1)...)
	}
	c.act(itemPersist, 0, 0, value)
}

func (c *Context) recoverDurable() {
	if durableType == nil {
		c.recoverDisk(c.saved)
	} else if savesStarts {
		in := &reader{data: c.saved}
		codecOf(durableType).decode(in, reflect.New(durableType).Elem())
		c.persisted = c.saved[:len(c.saved)-len(in.data)]
		c.starts = in.number()
	}
}

// Saved gives Start what was last persisted, or the zero value.
func Saved[Durable any](c *Context) Durable {
	if c.saved == nil || typeOf[Durable]() != durableType {
		refuse("only Start may call Saved, with the type of Protocol.Durable")
	}
	return load[Durable](c.saved)
}

// Choose gives a number below bound. The simulator samples it, and the explorer tries each.
func (c *Context) Choose(bound uint64) uint64 {
	if bound == 0 {
		panic("Choose needs a positive bound")
	}
	return c.ask(itemChoose, bound, nil) % bound
}

// Now is this process's own clock, in ticks. It stands still during a step.
func (c *Context) Now() uint64 {
	if step.now == nil {
		now := c.ask(itemClock, 0, nil)
		step.now = &now
	}
	return *step.now
}

// Fail violates handlers_return, even if the library recovers from its panic.
func Fail(why string) {
	if step.failure == "" {
		step.failure = verbatim("panic: " + why + " at " + callersHere().String() + ", which was recovered")
	}
	panic(why)
}

// IsExplaining tells whether a finding will show what this step prints. A logger can save its work otherwise.
func IsExplaining() bool { return isExplaining }

const seedsParameter = "RandomSeeds"

func seedsOf(config any) uint64 {
	if field := reflect.ValueOf(config).FieldByName(seedsParameter); field.IsValid() && field.Uint() > 0 {
		return field.Uint()
	}
	return 1 << 32
}

var outsideSteps = Context{entropy: 1}

// For math/rand and crypto/rand. Each node has its own stream, whose seed Parley draws.
func draw() uint64 {
	c := step.node
	if c == nil {
		c = &outsideSteps
	} else if c.entropy == 0 { // the streams differ even when shrinking has set every draw to 0
		c.entropy = hasher{}.word(c.Choose(c.seeds)).word(uint64(c.ID)).low | 1
	}
	c.entropy += 2
	return hasher{}.word(c.entropy).word(0).low
}
