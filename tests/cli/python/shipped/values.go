package main

import (
	"fmt"
	"math/big"
	"net/netip"
	"reflect"
	"sync"
	"time"

	"parley/kit"
)

// As the generators of Protobuf write them.
type (
	Generated struct {
		state            func()
		Parts            []*Generated
		Sum              isSum `protobuf_oneof:"sum"`
		XXX_unrecognized []byte
	}
	isSum         interface{ isSum() }
	GeneratedText struct{ Text string }
	GeneratedLeaf struct {
		Leaf *Leaf `protobuf:"bytes,2,opt,name=leaf,proto3,oneof"`
	}
	Leaf struct {
		Present []byte `protobuf:"bytes,1,opt,name=present,proto3,oneof"`
		Absent  []byte `protobuf:"bytes,2,opt,name=absent"`
	}
)

type Embedding struct {
	Leaf
	state, payload uint64
}

func (*Generated) ProtoMessage() {}
func (*Generated) XXX_OneofWrappers() []any {
	return []any{(*GeneratedText)(nil), (*GeneratedLeaf)(nil)}
}
func (*GeneratedText) isSum() {}
func (*GeneratedLeaf) isSum() {}
func (*Leaf) ProtoMessage()   {}

type even uint64

type Entry struct {
	term           uint64
	lock           sync.Mutex
	cache          chan int
	Amounts        []*big.Int
	Written, Never time.Time
	Share          float32
	Address        netip.Addr
	Even           even
	Generated      *Generated
	Embedding      Embedding
}

func declareTypes() []any {
	kit.Omit[Entry]("cache")
	kit.Nested[Generated](2)
	kit.As(func(e even) uint64 { return uint64(e) }, func(form uint64) (even, bool) { return even(form), form%2 == 0 })
	return []any{&Entry{}}
}

func ownTypes(n *node) {
	sent := &Entry{
		term: 3, Amounts: []*big.Int{big.NewInt(-7), new(big.Int).Lsh(big.NewInt(1), 70)}, Written: time.Unix(17, 5), Share: -1.5,
		Address: netip.MustParseAddr("127.0.0.1"), Generated: &Generated{Parts: []*Generated{{Sum: &GeneratedText{"inner"}}}},
		Embedding: Embedding{Leaf{Present: []byte{}}, 1, 2},
	}
	sent.Generated.Sum = &GeneratedLeaf{&Leaf{}}
	if !n.Fixed {
		sent.Generated = &Generated{Parts: []*Generated{sent.Generated}}
	}
	n.Broadcast(sent)
	n.onMessage = func(_ kit.ID, message any) {
		if entry := message.(*Entry); entry.Even%2 != 0 || n.T == 0 && !reflect.DeepEqual(entry, sent) {
			panic(fmt.Sprint("it has changed: ", entry))
		} else if entry.Generated != nil {
			if sum, isLeaf := entry.Generated.Sum.(*GeneratedLeaf); isLeaf && sum.Leaf == nil {
				panic("no decoder leaves this nil")
			}
		}
		n.decide(0)
	}
}

type Vote struct{ Value uint64 }
type Certificate struct{ Votes []kit.Claimed[Vote] }

// All vote for 7. Each kind forgets to verify in one place.
func votes(n *node) {
	var all []kit.Claimed[Vote]
	count := func(votes []kit.Claimed[Vote], place string) {
		quorums, seen := map[Vote][]kit.Claimed[Vote]{}, map[kit.ID]bool{}
		for _, v := range votes {
			isValid := kit.Verify(v.Signer, v.Body, kit.Encode(v)) || !n.Fixed && n.Kind == place
			if !isValid || seen[v.Signer] || uint64(v.Signer) >= n.N || n.decisions > 0 {
				continue
			}
			if quorums[v.Body], seen[v.Signer] = append(quorums[v.Body], v), true; uint64(len(quorums[v.Body])) == n.N-n.T {
				n.decide(v.Body.Value)
				n.Broadcast(Certificate{quorums[v.Body]})
			}
		}
	}
	n.onMessage = func(_ kit.ID, message any) {
		if vote, isVote := message.(kit.Claimed[Vote]); isVote {
			all = append(all, vote)
			count(all, "unverified_vote")
		} else {
			count(message.(Certificate).Votes, "unverified_certificate")
		}
	}
	n.Broadcast(kit.Claim(n.Context, Vote{7}))
	n.onMessage(n.ID, kit.Claim(n.Context, Vote{7}))
}

// The twin of SCRIPTED in shipped_test.py.
func scripted(n *node) {
	for _, line := range n.Script {
		if leader := kit.ID(line[2]); kit.ID(line[0]) == n.ID {
			n.Emit([]any{kit.Elected{}, kit.Elected{Leader: &leader}, kit.PaymentSigned{Amount: line[2]},
				kit.PaymentAccepted{Amount: line[2]}, kit.ChannelSettled{Payouts: line[2:]}}[line[1]])
		}
	}
}

func init() {
	kinds["own_types"], kinds["unverified_vote"], kinds["unverified_certificate"], kinds["scripted"] = ownTypes, votes, votes, scripted
}
