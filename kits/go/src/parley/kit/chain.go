package kit

// What a BFT library leaves to its caller: the sequence of heights, and block sync.

import "context"

// ChainConfig is the config of a ChainProtocol or a LedgerProtocol. Its heights are 1 to Heights.
type ChainConfig struct{ N, T, Heights, RandomSeeds uint64 }

// Seal is the vote that commits a block.
type Seal[Block any] interface {
	comparable
	IsFor(height uint64, block Block) bool
}

// Sealed is the message of block sync.
type Sealed[Block, Vote any] struct {
	Height uint64
	Block  Block
	Seals  []Signed[Vote]
}

// ChainNode is a node that decides one height at a time. It gets no input after the last.
type ChainNode[View any] interface {
	Node[View]
	// Begin starts the library on Chain.Height, and never runs within a call of the library. ctx ends with that height.
	Begin(ctx context.Context)
}

// Chain is one node's ledger. Embed it in the node.
type Chain[Block any, Vote Seal[Block]] struct {
	*Context
	ChainConfig
	Height uint64 // which is being decided
	Last   Block  // of the height before

	sealed map[uint64]Sealed[Block, Vote]
	begin  func(context.Context)
	cancel func()
}

type anyChain interface {
	admits(input any) bool
	advance()
	endHeight()
}

func (c *Context) advanceChain() {
	if c.chain != nil {
		c.chain.advance()
	}
}

// ChainProtocol describes a library that tolerates t < n/3, with the monitor Log and two heights by default.
func ChainProtocol[Block any, Vote Seal[Block], View any](
	name string, start func(*Chain[Block, Vote]) ChainNode[View], messages ...any,
) Protocol[ChainConfig, View] {
	p := protocolOfBlocks[Block, View](name, append(messages, Sealed[Block, Vote]{}))
	p.Start = func(c *Context, config ChainConfig) Node[View] {
		chain := &Chain[Block, Vote]{Context: c, ChainConfig: config, Height: 1, sealed: map[uint64]Sealed[Block, Vote]{}}
		node := start(chain)
		c.chain, chain.begin = chain, node.Begin
		return node
	}
	return p
}

func protocolOfBlocks[Block, View any](name string, messages []any) Protocol[ChainConfig, View] {
	return Protocol[ChainConfig, View]{
		Name: name, Resilience: 3, Defaults: ChainConfig{Heights: 2}, Messages: messages,
		Monitor: Log[Block](func(config ChainConfig) uint64 { return config.Heights }),
		Validate: func(config ChainConfig) (parameter, expectation string) {
			if config.Heights == 0 {
				return "Heights", "must be positive"
			}
			return "", ""
		},
	}
}

// Commit takes the library's decision for the current height. The monitor sees it whether or not the seals are valid.
func (c *Chain[Block, Vote]) Commit(block Block, seals []Signed[Vote]) {
	if earlier, exists := c.sealed[c.Height]; exists {
		c.Emit(Committed[Block]{c.Height, earlier.Block})
	}
	// A copy, since the library may reuse its buffers before the step ends.
	c.sealed[c.Height] = load[Sealed[Block, Vote]](Encode(Sealed[Block, Vote]{c.Height, block, BySigner(seals)}))
}

func (c *Chain[Block, Vote]) admits(input any) bool {
	s, isSealed := input.(Sealed[Block, Vote])
	if isSealed && c.Height <= s.Height && s.Height <= c.Heights {
		if vote, ok := Certified(s.Seals, c.N); ok && vote.IsFor(s.Height, s.Block) {
			c.sealed[s.Height] = s
		}
	}
	return !isSealed && c.Height <= c.Heights
}

func (c *Chain[Block, Vote]) advance() {
	if c.cancel == nil {
		c.beginHeight()
	}
	for s, ok := c.sealed[c.Height]; ok; s, ok = c.sealed[c.Height] {
		c.endHeight()
		s = c.sealed[c.Height] // the library may have decided while it stopped
		c.Emit(Committed[Block]{s.Height, s.Block})
		c.Broadcast(s)
		delete(c.sealed, c.Height)
		c.Height, c.Last = c.Height+1, s.Block
		c.beginHeight()
	}
}

func (c *Chain[Block, Vote]) beginHeight() {
	if c.Height <= c.Heights {
		ctx, cancel := context.WithCancel(context.Background())
		c.cancel = cancel
		c.run(func() { c.begin(ctx) })
	}
}

func (c *Chain[Block, Vote]) endHeight() {
	releaseHeld() // or they would decide at the next height
	c.cancel()
	settle()
}
