package main

// The twin of declared.py.

import (
	"fmt"

	"parley/kit"
)

type Say struct {
	Word   string
	Amount int64
}

type DeclaredConfig struct {
	N, T  uint64
	Kind  string
	Stake kit.Stake
	Links kit.Topology
}

type DeclaredView struct {
	Shares []kit.Signed[kit.CommonCoinName]
	Count  uint64
}

type declaredNode struct {
	*kit.Context
	DeclaredView
	kind string
}

type Decided struct{ Values map[int64]struct{} }

func (d *Decided) Measures() map[string]float64 {
	sum := 0.0
	for value := range d.Values {
		sum += float64(value)
	}
	return map[string]float64{"decided": sum}
}

var theCoin = kit.CommonCoinName{Round: 1}

func startDeclared(c *kit.Context, config DeclaredConfig) kit.Node[DeclaredView] {
	node := &declaredNode{Context: c, kind: config.Kind}
	switch config.Kind {
	case "coin":
		c.Broadcast(kit.Sign(c, theCoin))
		node.OnMessage(c.ID, kit.Sign(c, theCoin))
	case "degree":
		c.Emit(int64(-1))
		c.Emit(int64(len(config.Links[c.ID])))
	case "counts":
		c.Send(c.ID, Say{"hello", 1})
	default:
		c.Emit(int64(0))
		c.Broadcast(Say{"hello", 1})
	}
	return node
}

func (n *declaredNode) View() DeclaredView      { return n.DeclaredView }
func (n *declaredNode) Fingerprint() kit.Digest { return kit.Digest{} }

func (n *declaredNode) OnMessage(from kit.ID, message any) {
	switch m := message.(type) {
	case kit.Signed[kit.CommonCoinName]:
		isKnown := count(n.Shares, func(one kit.Signed[kit.CommonCoinName]) bool { return one == m }) > 0
		if n.kind == "coin" && m.Body == theCoin && !isKnown {
			n.Shares = append(n.Shares, m)
			if coin, ok := n.TossCoin(theCoin, n.Shares); ok {
				n.Emit(int64(coin))
			}
		}
	case Say:
		if n.kind == "counts" {
			n.Count++
			n.Send(n.ID, m)
		}
		if n.kind == fmt.Sprint("trusts_", from) && m.Amount != 1 || n.kind == "word" && m.Word == "sesame" ||
			n.kind == "amount" && kit.Compare(m.Amount, 123456789) == 0 {
			n.Emit(int64(1))
		}
	}
}

func serveDeclared() {
	kit.Serve(kit.Protocol[DeclaredConfig, DeclaredView]{
		Name: "declared", Start: startDeclared, Messages: []any{kit.Signed[kit.CommonCoinName]{}, Say{}}, Resilience: 2,
		Monitor: kit.Watch(func(DeclaredConfig, []kit.ID) Decided { return Decided{} },
			func(d *Decided, _ kit.ID, value int64) { d.Values[value] = struct{}{}; delete(d.Values, -1) },
			kit.Always("agreement", "", func(d *Decided) bool { return len(d.Values) <= 1 })),
		Fallible:     func(config DeclaredConfig) []kit.ID { return config.Links[0] },
		WithinBounds: func(_ DeclaredConfig, view DeclaredView) bool { return view.Count < 4 },
		Alphabet: func(_ DeclaredConfig, domain kit.Domain) []any {
			all := []any{Say{"", 123456789}}
			for _, share := range kit.Seen[kit.CommonCoinName](domain) {
				all = append(all, share)
			}
			return all
		},
		OperationOf: func(output any) *kit.Operation { return &kit.Operation{Ends: output.(int64) >= 0} },
		Words:       []string{"sesame"}, Compares: true,
	})
}
