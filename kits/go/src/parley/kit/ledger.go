package kit

// What a BFT library that counts the heights itself leaves to its caller: stored blocks, a write-ahead log, block sync
// and a client.

import (
	"fmt"
	"time"
)

// Decision is a block with its proof.
type Decision[Block, Vote any] struct {
	Height uint64
	Block  Block
	Seals  []Claimed[Vote]
}

// FetchBlock asks for the Decision of a height. The reply has the height 0 if the server lacks it.
type FetchBlock struct{ Height uint64 }

// Stored is what a Ledger keeps across a restart.
type Stored[Block, Vote any] struct {
	Decisions []Decision[Block, Vote] // from height 1
	Entries   [][]byte                // of the write-ahead log
}

// Ledger is one node's storage. Embed it in the node.
type Ledger[Block any, Vote Seal[Block]] struct {
	*Context
	ChainConfig
	Stored[Block, Vote]
}

// LedgerNode is a node whose library orders the values of a client.
type LedgerNode[View any] interface {
	Node[View]
	Writer
}

// LedgerProtocol describes a library that tolerates t < n/3, with the monitor Log and two heights by default. Each node
// has a client that writes every second, and OnMessage may block.
func LedgerProtocol[Block any, Vote Seal[Block], View any](
	name string, start func(*Ledger[Block, Vote]) LedgerNode[View], messages ...any,
) Protocol[ChainConfig, View] {
	p := protocolOfBlocks[Block, View](name, messages)
	p.Requests, p.Replies = []any{FetchBlock{}}, []any{Decision[Block, Vote]{}}
	p.Durable, p.WriteEvery, p.QueuesMessages = Stored[Block, Vote]{}, time.Second, true
	p.Start = func(c *Context, config ChainConfig) Node[View] {
		return start(&Ledger[Block, Vote]{c, config, Saved[Stored[Block, Vote]](c)})
	}
	return p
}

// Height is that of the last block, or 0.
func (l *Ledger[Block, Vote]) Height() uint64 { return uint64(len(l.Decisions)) }

// Last is zero before the first block.
func (l *Ledger[Block, Vote]) Last() (last Decision[Block, Vote]) {
	if l.Height() > 0 {
		last = load[Decision[Block, Vote]](Encode(l.Decisions[l.Height()-1])) // a copy, which the library may change
	}
	return last
}

// Commit takes the library's decision. It fails unless that is of the next height.
func (l *Ledger[Block, Vote]) Commit(height uint64, block Block, seals []Claimed[Vote]) {
	if height <= l.Height() {
		Fail(fmt.Sprintf("height %d is committed again", height))
	} else if height > l.Height()+1 {
		Fail(fmt.Sprintf("height %d is committed before height %d", height, l.Height()+1))
	}
	l.Decisions = append(l.Decisions, load[Decision[Block, Vote]](Encode(Decision[Block, Vote]{height, block, seals})))
	// No goroutine may come between these two, or the monitor could miss a block that the node has.
	l.persist(encodeAs(durableType, l.Stored, "Persist"))
	l.Emit(Committed[Block]{height, block})
	schedulingPoint()
}

// Append saves an entry of the write-ahead log. If it truncates, the earlier ones are dropped. The error is always nil.
func (l *Ledger[Block, Vote]) Append(entry []byte, truncates bool) error {
	if truncates {
		l.Entries = nil
	}
	l.Entries = append(l.Entries, append([]byte(nil), entry...))
	l.Persist(l.Stored)
	return nil
}

// CatchUp asks each other server in turn for the next blocks, and commits those that a quorum has sealed. Only a
// goroutine can call it. The timeout is for each request.
func (l *Ledger[Block, Vote]) CatchUp(timeout time.Duration) {
	for offset := uint64(1); offset < l.N; {
		wanted := l.Height() + 1
		got, err := Call[Decision[Block, Vote]](l.Context, ID((uint64(l.ID)+offset)%l.N), FetchBlock{wanted}, timeout)
		if err != nil || got.Height != wanted || !l.isSealed(got) {
			offset++
		} else if wanted > l.Height() { // the library may have decided meanwhile
			l.Commit(wanted, got.Block, got.Seals)
		}
	}
}

// Any two such sets of signers share a correct one.
func (l *Ledger[Block, Vote]) isSealed(d Decision[Block, Vote]) bool {
	signers := map[ID]bool{}
	for _, seal := range d.Seals {
		if !seal.IsValid() || uint64(seal.Signer) >= l.N || signers[seal.Signer] || !seal.Body.IsFor(d.Height, d.Block) {
			return false // the library will take all of them for verified
		}
		signers[seal.Signer] = true
	}
	return 2*uint64(len(signers)) > l.N+l.T
}

// OnCall serves CatchUp.
func (l *Ledger[Block, Vote]) OnCall(_ ID, request any) (reply any, err error) {
	if fetch, isFetch := request.(FetchBlock); isFetch && fetch.Height-1 < l.Height() {
		return l.Decisions[fetch.Height-1], nil
	}
	return Decision[Block, Vote]{}, nil
}

// WantsWrites ends the client at the last height.
func (l *Ledger[Block, Vote]) WantsWrites() bool { return l.Height() < l.Heights }
