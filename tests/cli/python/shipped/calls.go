package main

import (
	"errors"
	"time"

	"parley/kit"
)

// A reply must be that to its own request, whatever is late, repeated or restarted.
func echoes(n *node) {
	n.onCall = func(request any) (any, error) {
		if round := request.(*Ask).Round; round > 0 && n.Fixed {
			return Grant{round}, nil
		}
		return nil, errors.New("refused")
	}
	go func() {
		for {
			round := n.Choose(3)
			if reply, err := kit.Call[Grant](n.Context, 0, &Ask{round}, time.Second); err == nil {
				n.decide(reply.Round - round)
				return
			}
			time.Sleep(time.Second) // the loop's timer
		}
	}()
}

func (n *node) WantsWrites() bool { return n.decisions < 3 }

// Two writes of one value would disagree.
func (n *node) Write(value uint64) {
	n.decisions++
	n.Emit(kit.Committed[uint64]{Height: value, Value: n.Choose(1 << 20)})
}

func init() {
	kinds["echoes"], kinds["idles"] = echoes, func(*node) {}
	kinds["calls_in_handler"] = func(n *node) { must(kit.Call[Grant](n.Context, 0, &Ask{}, 0)) }
}
