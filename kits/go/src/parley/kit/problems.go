package kit

// Monitors of elections and payment channels.

import (
	"math/big"
	"reflect"
)

func serversAmong(correct []ID, config any) (servers []ID) {
	for _, id := range correct {
		if uint64(id) < reflect.ValueOf(config).Field(0).Uint() {
			servers = append(servers, id)
		}
	}
	return servers
}

func isAmong(who ID, ids []ID) bool {
	for _, id := range ids {
		if id == who {
			return true
		}
	}
	return false
}

// Elected is the output that Election checks: the leader that a process has learned, or nil if it is in doubt.
type Elected struct{ Leader *ID }

type electionState struct {
	Correct    []ID
	Servers    []ID // among those
	Known      map[ID]ID
	HasChanged bool
}

func (e *electionState) leaders() (count uint64) {
	for _, id := range e.Servers {
		leader, isKnown := e.Known[id]
		count += bit(isKnown && leader == id)
	}
	return count
}

// Election is the monitor of a leader election. With isReplaced, leaders may fail and others take their place.
func Election[Config any](isReplaced bool) Monitor[Config] {
	// Parley reads the leader from the same output in every language.
	As(func(e Elected) *ID { return e.Leader }, func(leader *ID) (Elected, bool) { return Elected{leader}, true })
	start := func(config Config, correct []ID) electionState {
		return electionState{Correct: correct, Servers: serversAmong(correct, config)}
	}
	observe := func(e *electionState, who ID, output Elected) {
		if !isAmong(who, e.Correct) { // with durable state, faulty processes are observed too
			return
		}
		for other, leader := range e.Known {
			differs := output.Leader == nil && other == who || output.Leader != nil && *output.Leader != leader
			e.HasChanged = e.HasChanged || !isReplaced && differs
		}
		if delete(e.Known, who); output.Leader != nil {
			e.Known[who] = *output.Leader
		}
	}
	return Watch(start, observe,
		Always("one_leader", "no two correct processes lead at a time", func(e *electionState) bool { return e.leaders() <= 1 }),
		Always("agreement", "unless leaders can be replaced, correct processes learn the same leader, and keep it",
			func(e *electionState) bool { return !e.HasChanged }),
		Sometimes("election", "some correct process leads", func(e *electionState) bool { return e.leaders() > 0 }),
		EventuallyAlways("termination", "a correct process leads, and all correct servers know it", func(e *electionState) bool {
			for _, id := range e.Servers {
				if leader, isKnown := e.Known[id]; !isKnown || leader != e.Known[e.Servers[0]] {
					return false
				}
			}
			return e.leaders() == 1
		})).named("LeaderElection")
}

// The outputs that Channel checks. The chain emits ChannelSettled, with a payout for each party.
type (
	PaymentSigned   struct{ Amount uint64 }
	PaymentAccepted struct{ Amount uint64 }
	ChannelSettled  struct{ Payouts []uint64 }
	channelOutput   interface{}
)

type channelState struct {
	Deposits    []uint64
	Owed        map[ID]*big.Int // to each correct party
	Payments    uint64
	Settlements [][]uint64 // the first and the last
}

func (c *channelState) Measures() map[string]float64 {
	return map[string]float64{"payments": float64(c.Payments)}
}

func total(amounts ...uint64) *big.Int {
	sum := new(big.Int)
	for _, amount := range amounts {
		sum.Add(sum, new(big.Int).SetUint64(amount))
	}
	return sum
}

func (c *channelState) observe(who ID, output channelOutput) {
	gain := total()
	switch output := output.(type) {
	case PaymentSigned:
		gain.Neg(total(output.Amount))
	case PaymentAccepted:
		gain, c.Payments = total(output.Amount), c.Payments+1
	case ChannelSettled:
		c.Settlements = append(c.Settlements[:bit(len(c.Settlements) > 0)], output.Payouts)
	}
	if owed := c.Owed[who]; owed != nil {
		owed.Add(owed, gain)
	}
}

func (c *channelState) conserves() bool {
	paid := c.Settlements
	return len(paid) == 0 || len(paid) == 1 && len(paid[0]) == len(c.Deposits) && total(paid[0]...).Cmp(total(c.Deposits...)) == 0
}

func (c *channelState) paysWhatIsOwed() bool {
	for _, payouts := range c.Settlements {
		for party, paid := range payouts {
			if owed := c.Owed[ID(party)]; owed != nil && total(paid).Cmp(owed) < 0 {
				return false
			}
		}
	}
	return true
}

// Channel is the monitor of a payment channel. The parties are the first processes, one for each deposit.
func Channel[Config any](deposits func(Config) []uint64) Monitor[Config] {
	unions[typeOf[channelOutput]()] = []reflect.Type{typeOf[PaymentSigned](), typeOf[PaymentAccepted](), typeOf[ChannelSettled]()}
	bySettlement := func(property Property[channelState]) Property[channelState] {
		property.entry["tested_by"] = len(unions[typeOf[channelOutput]()]) - 1
		return property
	}
	start := func(config Config, correct []ID) channelState {
		c := channelState{Deposits: deposits(config), Owed: map[ID]*big.Int{}}
		for _, id := range correct {
			if int(id) < len(c.Deposits) {
				c.Owed[id] = total(c.Deposits[id])
			}
		}
		return c
	}
	return Watch(start, (*channelState).observe,
		bySettlement(Always("conservation", "the chain pays out once, and exactly the sum of all deposits", (*channelState).conserves)),
		bySettlement(Always("no_honest_loss", "a correct party is paid at least its deposit, minus what it signed away, plus what it accepted",
			(*channelState).paysWhatIsOwed)),
		Sometimes("payment", "some correct party accepts a payment", func(c *channelState) bool { return c.Payments > 0 }),
		bySettlement(Eventually("settlement", "the channel is settled, if a party is correct",
			func(c *channelState) bool { return len(c.Settlements) > 0 || len(c.Owed) == 0 })),
	).named("PaymentChannel")
}
