package sim

import (
	"errors"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/sim/outage"
	"github.com/causeway-sync/causeway/vclock"
)

// metered implements [outage.Cluster].
//
// HAZARD: recorded seeds depend on the order of events. Measuring must plan no event, draw no number and start no repair.
type metered struct{ w *world }

func (m metered) Online(edge int) bool {
	n := m.w.nodes[edge]
	return n.up && !n.paused && n.link.up && n.half.loop != nil && n.half.loop.AttachedTo() != ""
}

func (m metered) Carries(node int, space string) bool {
	n := m.w.nodes[node]
	return n.configured(space) && n.serves(space)
}

func (m metered) Traffic(edge int) (sent, received uint64) {
	for _, p := range m.w.net.order {
		switch m.w.nodes[edge] {
		case p.from:
			sent += p.carried
		case p.to:
			received += p.carried
		}
	}
	return sent, received
}

func (m metered) Holds(node int) *outage.Holdings {
	n := m.w.nodes[node]
	h := &outage.Holdings{Heads: n.heads()}
	for _, f := range n.files.disk {
		if f.waits {
			h.Unsent = append(h.Unsent, f.File)
		}
	}
	return h
}

// heads returns the length of each feed on the node's disk. While a record is damaged, it returns its previous result.
func (n *node) heads() map[protocol.Feed]vclock.Seq {
	found := map[protocol.Feed]vclock.Seq{}
	err := n.disk.mem.View(func(r session.Reader) error {
		spaces, err := replica.Spaces(r)
		for _, space := range spaces {
			heads, unread := replica.Heads(r, space)
			err = errors.Join(err, unread)
			for _, h := range heads {
				found[h.Feed] = h.Seq
			}
		}
		return err
	})
	if err == nil {
		n.lastHeads = found
	}
	return n.lastHeads
}

// measureBacklog is called when a node has written.
func (n *node) measureBacklog() {
	if n.w.meter == nil || n.core != nil || n.lane != n.name {
		return
	}
	var ops vclock.Seq
	for feed, seq := range n.heads() {
		if own(n.name, feed.Origin) {
			ops += seq - min(seq, n.outOfBacklog(feed))
		}
	}
	n.w.meter.Backlog(slices.Index(n.w.nodes, n), int(ops))
}

// stillCatchingUp reports whether ops have arrived recently, or are queued at a thin link. Writes that some node lacks
// are then on their way, and must not be reported as lost.
func (w *world) stillCatchingUp() bool {
	arriving := w.ingested > max(w.history.Healed, w.now-w.scale(time.Minute))
	queued := slices.ContainsFunc(w.net.order, (*path).busy)
	return w.meter != nil && (arriving || queued)
}
