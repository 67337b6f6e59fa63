package kit

// Seeds that a library gives to package math/rand.

import "time"

// Nodes that give rand.Seed the same number get the same values, as when they draw a leader from a view. But all would
// take the same seed from the clock, so a large one in a step that has read the clock brings back the node's own stream.
func onSeed(seed int64) {
	const leastTime = 1 << 20
	if c := step.node; c != nil && step.now != nil && seed >= leastTime {
		c.seeded = 0
	} else if c != nil {
		c.seeded = hasher{}.word(uint64(seed)).low | 1
	}
}

func drawSeeded() uint64 {
	c := step.node
	if c == nil || c.seeded == 0 {
		return draw()
	}
	c.seeded += 2
	return hasher{}.word(c.seeded).word(1).low
}

// For rand.NewSource. Real clocks never agree to the nanosecond, and nodes with equal timeouts could tie for ever.
func ownSeed(seed int64) int64 {
	if step.node != nil && step.now != nil && seed == time.Now().UnixNano() {
		return seed + int64(step.node.ID)
	}
	return seed
}
