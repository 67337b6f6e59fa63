// A process sends each offered request to the others, and all commit it at the height of its number.
package main

import "parley/kit"

type OfferedRequest struct {
	Number  uint64
	Payload []byte
}

type relay struct{ *kit.Context }

func (relay) View() Ping { return Ping{} }

func (n relay) OnMessage(from kit.ID, message any) {
	request := message.(OfferedRequest)
	if from == n.ID {
		n.Broadcast(request)
	}
	n.Emit(kit.Committed[OfferedRequest]{Height: request.Number, Value: request})
}

func serveRelay() {
	kit.Serve(kit.Protocol[Rules, Ping]{
		Name: "relay", Messages: []any{OfferedRequest{}},
		Monitor: kit.Log[OfferedRequest](func(Rules) uint64 { return 0 }),
		Start:   func(c *kit.Context, _ Rules) kit.Node[Ping] { return relay{c} },
	})
}
