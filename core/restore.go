package core

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/erasures"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// quorumWait is how long a restored core node expects the other core nodes after its start, before [completeness.RestoreWait] begins.
const quorumWait = 10 * time.Second

// returning is what the edges have that attach to a restored core node.
type returning struct {
	mu    sync.Mutex // guards what follows
	edges completeness.Returning
	goals map[protocol.Feed]vclock.Seq
	// unheard names the edges that have not given back all that they have, and settled says that there is none. See
	// [Core.trackUnheardEdges].
	unheard []string
	settled bool
}

func (c *Core) running() protocol.Instant { return protocol.Instant(time.Since(c.started)) }

// noteHeads takes note of what a node can give back, by one part of its attach. Unless the core node is ready, the part
// was not read in full, and comes again.
func (c *Core) noteHeads(a protocol.Attach, ready bool) {
	if !c.node.Restored() || a.Part.N == 0 { // an edge that is too old is refused, and gives nothing back
		return
	}
	writes := func(string) bool { return true }
	if c.gate != nil {
		if edge, ok := c.gate.Node(a.Node); ok {
			writes = edge.Who.Writes
		}
	}
	r := &c.returning
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.edges.Hear(c.running(), a.Node, a.Part, ready) {
		return
	}
	if r.goals == nil {
		r.goals = map[protocol.Feed]vclock.Seq{}
	}
	for _, s := range a.Spaces {
		if s.Left || !writes(s.Space) || !c.placed().Holds(c.region(), s.Space) {
			continue
		}
		for _, h := range s.Feeds {
			f := protocol.Feed{Space: s.Space, Origin: h.Origin}
			r.goals[f] = max(r.goals[f], h.Seq)
		}
	}
}

// RestoreProgress says how far a restored core node is from showing nothing that was erased since the backup.
func (c role) RestoreProgress() completeness.CatchUp {
	fetched := c.fetchedSinceRestore()
	if left := c.requestsToTakeUp(); fetched.Level && left > 0 {
		return completeness.CatchUp{Reached: true, Lacks: left}
	}
	return fetched
}

// fetchedSinceRestore says how far a restored core node is from having what the other core nodes, its edges and the other regions have.
func (c *Core) fetchedSinceRestore() completeness.CatchUp {
	if !c.admits("") || c.node.Unread() {
		quorum := !c.cutOff.Load() && c.noQuorumSince(c.bus.Streams(), time.Now()).IsZero()
		return completeness.CatchUp{Busy: quorum || time.Since(c.started) < quorumWait}
	}
	all := completeness.CatchUp{Level: true}
	if c.regions != nil {
		all = c.regions.CatchUp()
	}
	if edges := c.lacksOfEdges(); !edges.Level {
		edges.Lacks += all.Lacks
		return edges
	}
	return all
}

// lacksOfEdges counts the ops that edges have yet to give back. It is level if there are none, and no further edge is
// expected.
func (c *Core) lacksOfEdges() completeness.CatchUp {
	r := &c.returning
	r.mu.Lock()
	defer r.mu.Unlock()
	open := c.placed() == nil || c.regions.TakesEdges() // edges that have failed over return no sooner
	r.edges.Look(c.running(), open, c.knownEdges)
	var lacks uint64
	err := c.node.View(func(v session.Reader) error {
		for f, goal := range r.goals {
			head, err := replica.HeadOf(v, f)
			if err != nil {
				return err
			}
			lacks += uint64(goal - min(goal, head.Seq))
			if head.Seq >= goal {
				delete(r.goals, f)
			}
		}
		return nil
	})
	if err != nil {
		c.log.Warn("not known what the edges have yet to give back", slog.Any("error", err))
	}
	expected := r.edges.Expects(c.running()) || !r.settled && !r.edges.Over(c.running())
	level := err == nil && lacks == 0 && !expected
	return completeness.CatchUp{Level: level, Reached: true, Busy: expected && r.edges.Opened(), Lacks: lacks}
}

// knownEdges names the edges that have reported to this region, or whose certificates lead them here.
func (c *Core) knownEdges() (names []string) {
	for _, e := range c.reports.Edges() {
		names = append(names, e.Node)
	}
	for _, m := range c.members() {
		if m.Role == peers.Edge && erasures.Expects(c.placed(), c.region(), &m) {
			names = append(names, m.Name)
		}
	}
	revoked := c.revokedNodes()
	return slices.DeleteFunc(names, func(name string) bool { return revoked[name] })
}

// fillEvery is the pause between two looks at whether the region is being refilled.
const fillEvery = 500 * time.Millisecond

// absentEdgesWait is how long after a start the core expects an absent edge, which may have messages that the core has lost.
const absentEdgesWait = 24 * time.Hour

// tellFill keeps the edges informed about the refill until ctx ends.
func (c *Core) tellFill(ctx context.Context) error {
	tell := func() {
		fill := c.node.Fill()
		if fill == protocol.Filled && time.Since(c.started) < absentEdgesWait && c.reports.SilentSince(c.started) {
			fill = 0
		}
		c.delivery.input(ctx, fill)
	}
	tell()
	return lifecycle.Every(ctx, fillEvery, tell)
}
