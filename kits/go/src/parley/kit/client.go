package kit

// A client on each node, which does not ask who leads.

import "time"

// Writer is the node of a protocol with a WriteEvery.
type Writer interface {
	// Write runs in a goroutine of its own, and may block. No two writes of a run have the same value.
	Write(value uint64)
	// WantsWrites is false once the node has come far enough. The client then ends.
	WantsWrites() bool
}

const writeTimer = "client writes"

func (c *Context) awaitWrite(pause time.Duration) { c.SetTimer(writeTimer, ticking.ticks(pause)) }

func (c *Context) write(node any, pause time.Duration) {
	writer, isWriter := node.(Writer)
	if !isWriter {
		refuse("with Protocol.WriteEvery, %T needs the methods Write(value uint64) and WantsWrites() bool", node)
	} else if !writer.WantsWrites() {
		return
	}
	const mostProcesses = 1000
	if c.awaitWrite(pause); c.ID >= mostProcesses {
		refuse("Protocol.WriteEvery supports up to %d processes", mostProcesses)
	}
	bursts := [...]int{1, 1, 1, 1, 1, 1, 3, 10} // which leave a deposed leader with a long tail
	for left := bursts[c.Choose(uint64(len(bursts)))]; left > 0; left-- {
		c.writes++
		go writer.Write(c.unique(c.writes)*mostProcesses + uint64(c.ID))
	}
}
