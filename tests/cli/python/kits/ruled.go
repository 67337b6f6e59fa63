// The protocols of ruled_protocols.py, whose rules are a parameter. Under another name the program is probe.go.
package main

import (
	"fmt"
	"os"
	"strings"

	"parley/kit"
)

type Rules struct {
	N, T  uint64
	Rules []string
}
type Ping struct{ Value uint64 }
type Vote Ping
type Ruled struct {
	Level, Queued int
	Kept          uint64
}
type Decisions struct {
	Correct []kit.ID
	Decided map[kit.ID]bool
	Values  map[uint64]struct{}
}

type ruled struct {
	*kit.Context
	Ruled
	rules []string
	sent  int
	heard map[kit.ID]bool
	noted map[kit.ID]uint64
	queue []uint64
	vote  *kit.Signed[Vote]
}

func (n *ruled) allows(guard string, operand uint64, sender kit.ID, value uint64) bool {
	noted, hasNoted := n.noted[sender]
	return map[string]bool{
		"always": true, "self": uint64(n.ID) == operand, "value": value == operand, "level": n.Level == int(operand),
		"heard": len(n.heard) > int(operand), "kept": n.Kept == operand,
		"first": len(n.queue) > 0 && n.queue[0] == operand, "noted": hasNoted && noted == operand,
	}[guard]
}

func (n *ruled) act(act string, sender kit.ID, value uint64) {
	switch act {
	case "set":
		n.Level = int(value)
	case "turn":
		n.Level = (n.Level+2)%3 - 1
	case "draw":
		n.Level = -int(n.Choose(2))
	case "hear":
		n.heard[sender] = true
	case "note":
		n.noted[sender] = value
	case "queue":
		if n.Queued == 0 || n.Queued == 1 && n.queue[0] != value {
			n.queue, n.Queued = append(n.queue, value), n.Queued+1
		}
	case "keep":
		n.Kept = value
	case "persist":
		n.Persist(&n.Kept)
	case "arm":
		n.SetTimer(fmt.Sprint(value), 5)
	case "cancel":
		n.CancelTimer(fmt.Sprint(value))
	case "emit":
		n.Emit(value)
	default:
		if n.sent == 2 {
			return
		}
		switch n.sent++; {
		case act == "answer":
			n.Send(sender, Ping{1 - value})
		case act == "ping":
			n.Broadcast(Ping{value})
		case act == "vote":
			n.Broadcast(kit.Sign(n.Context, Vote{value}))
		case n.vote != nil:
			n.Send(sender, *n.vote)
		}
	}
}

func (n *ruled) follow(event string, sender kit.ID, value uint64) {
	for _, rule := range n.rules {
		if w := strings.Fields(rule); w[0] == event && n.allows(w[1], uint64(w[2][0]-'0'), sender, value%2) {
			n.act(w[3], sender, value%2)
		}
	}
}

func (n *ruled) OnMessage(from kit.ID, message any) {
	if vote, isVote := message.(kit.Signed[Vote]); isVote {
		n.vote = &vote
		n.follow("vote", vote.Signer, vote.Body.Value)
	} else {
		n.follow("ping", from, message.(Ping).Value)
	}
}
func (n *ruled) OnTimer(name string)     { n.follow("timer", n.ID, uint64(name[0]-'0')) }
func (n *ruled) View() Ruled             { return n.Ruled }
func (n *ruled) Fingerprint() kit.Digest { return kit.HashMemory(n) }

func startRuled(c *kit.Context, config Rules) kit.Node[Ruled] {
	n := &ruled{Context: c, rules: config.Rules, heard: map[kit.ID]bool{}, noted: map[kit.ID]uint64{}}
	if saved := kit.Saved[*uint64](c); saved != nil {
		n.Kept = *saved
	}
	n.follow("start", c.ID, uint64(c.ID))
	return n
}

func count[T any](all []T, counts func(T) bool) (sum int) {
	for _, one := range all {
		if counts(one) {
			sum++
		}
	}
	return sum
}

func main() {
	if strings.HasSuffix(os.Args[0], "declared") {
		serveDeclared()
		return
	}
	if strings.HasSuffix(os.Args[0], "relay") {
		serveRelay()
		return
	}
	if !strings.HasSuffix(os.Args[0], "ruled") {
		serveProbe()
		return
	}
	kit.Serve(kit.Protocol[Rules, Ruled]{
		Name: "ruled", Start: startRuled, Messages: []any{Ping{}, kit.Signed[Vote]{}}, Durable: new(uint64),
		Monitor: kit.Watch(func(_ Rules, correct []kit.ID) Decisions { return Decisions{Correct: correct} },
			func(d *Decisions, who kit.ID, value uint64) { d.Decided[who], d.Values[value] = true, struct{}{} },
			kit.Always("agreement", "", func(d *Decisions) bool { return len(d.Values) <= 1 }),
			kit.Sometimes("decision", "", func(d *Decisions) bool { return len(d.Values) > 0 }),
			kit.EventuallyAlways("termination", "", func(d *Decisions) bool {
				return count(d.Correct, func(id kit.ID) bool { return !d.Decided[id] }) == 0
			})),
		Invariants: []kit.Invariant[Ruled]{
			kit.EachProcess("is_short", "", func(v Ruled) bool { return v.Queued < 2 }),
			kit.EachPair("are_close", "", func(one, other Ruled) bool { return one.Level-other.Level < 2 }),
			kit.EachStep("grows", "", func(before, after Ruled) bool { return after.Kept >= before.Kept }),
			kit.AllProcesses("are_few", "", func(all []Ruled) bool {
				return count(all, func(v Ruled) bool { return v.Level == 1 }) < 2
			})},
	})
}
