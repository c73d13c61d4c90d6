package sim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/sim/trace"
)

// nearHalf is how an edge reaches the others of its site; it implements [neighbours.Transport].
// Who is there is known: gossip is not simulated.
type nearHalf struct{ n *node }

// pullSlack is how much longer than the neighbour waits an answer may take.
const pullSlack = 5 * time.Second

// hasSite reports whether a node is to sync with neighbours.
func (n *node) hasSite() bool { return n.core == nil && n.plan.Site != "" }

// startNear begins a run of an edge that syncs with neighbours.
func (n *node) startNear(cfg *uplink.Config) {
	if !n.near {
		return
	}
	who := peers.NewNeighbours(n.name, plan.Rand(n.w.seed, "near", n.lane, fmt.Sprint(n.boots)))
	who.Wait = n.w.scale(who.Wait)
	cfg.Near, cfg.Neighbours = nearHalf{n}, who
}

func (h nearHalf) Neighbours() (names []string) {
	for _, e := range h.n.w.nodes {
		if e.core == nil && !e.gone && e.plan.Site == h.n.plan.Site && e.name != h.n.name {
			names = append(names, e.name)
		}
	}
	return names
}

var errNoAnswer = errors.New("sim: the neighbour does not answer")

func (h nearHalf) Pull(name string, question []byte, alone bool, then func(answer []byte, err error)) {
	n, over := h.n, false
	done := func(answer []byte, err error) {
		if !over {
			over = true
			then(answer, err)
		}
	}
	fail := func(string) { n.run(func() { done(nil, errNoAnswer) }) }
	i := slices.IndexFunc(n.w.byName[name], func(e *node) bool { return e.half.loop != nil && e.near })
	if i < 0 {
		n.later(time.Millisecond, func() { done(nil, errNoAnswer) })
		return
	}
	other := n.w.byName[name][i]
	if !n.admits(other) || !other.admits(n) {
		n.later(time.Millisecond, func() { done(nil, errNoAnswer) })
		return
	}
	n.later(n.w.scale(peers.PullWait)+pullSlack, func() { done(nil, errNoAnswer) })
	h.carry(other, question, "pull", fail, func(data []byte) {
		if other.half.loop == nil {
			return
		}
		n.w.judged["a question is answered once"]++
		answered := false
		_, err := other.half.loop.Neighbours.Hear(data, alone, func(answer []byte) {
			if answered {
				n.w.problem("a question is answered once", other.lane, "%s gets another answer", n.lane)
			}
			answered = true
			nearHalf{other}.carry(n, answer, "pulled", fail, func(answer []byte) { done(answer, nil) })
		})
		if errors.Is(err, protocol.ErrMalformed) {
			n.w.facts["message_dropped"]++
		}
	})
}

func (h nearHalf) Pulled(_ string, ops int, err error) {
	switch {
	case errors.Is(err, protocol.ErrMalformed):
		h.n.w.facts["message_dropped"]++
	case err == nil && ops > 0:
		h.n.w.facts["neighbour_gave"]++
	}
}

// carry brings a message to a neighbour.
func (h nearHalf) carry(to *node, data []byte, what string, lost func(string), then func([]byte)) {
	n, w := h.n, h.n.w
	cause := w.say(trace.Event{Kind: trace.EvSend, Node: n.lane, Peer: to.lane, What: what})
	life := [2]int{n.boots, to.boots}
	w.net.send(n, to, parcel{
		data:  data,
		alive: func() bool { return n.boots == life[0] && to.boots == life[1] },
		arrive: func(data []byte) {
			to.run(func() {
				w.cause = cause
				w.say(trace.Event{Kind: trace.EvArrive, Node: to.lane, Peer: n.lane, What: what, Cause: cause})
				then(data)
			})
		},
		lost: func(why string) {
			w.bus.dropped(n, to, what, why, cause)
			lost(why)
		},
	})
}
