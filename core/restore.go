package core

import (
	"context"
	"log/slog"
	"maps"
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

// edgesWait is how long it expects the edges that it knows: their longest pause between two tries to connect (10 s), and
// the time that a try may take (5 s). An edge that has failed over asks its usual region more often than that.
const edgesWait = 15 * time.Second

// returning is what the edges have that attach to a restored core node. If the whole core was restored, only the edges have
// the later erasures.
type returning struct {
	mu      sync.Mutex           // guards what follows
	opened  time.Time            // when edges could first attach
	edges   map[string]bool      // that have listed all that they hold
	listing map[string]time.Time // edges that have begun to, and when their last part came
	goals   map[protocol.Feed]vclock.Seq
}

// over reports whether the time for edges to attach has passed.
func (r *returning) over() bool { return !r.opened.IsZero() && time.Since(r.opened) > edgesWait }

// expects reports whether an edge is in the middle of its list. One that has sent nothing for edgesWait counts as absent.
func (r *returning) expects() bool {
	maps.DeleteFunc(r.listing, func(_ string, last time.Time) bool { return time.Since(last) > edgesWait })
	return len(r.listing) > 0
}

// noteHeads takes note of what a node can give back, by one part of its attach. Unless the core node is ready, the part
// was not read in full, and comes again.
func (c *Core) noteHeads(a protocol.Attach, ready bool) {
	if !c.node.Restored() {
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
	if r.goals == nil {
		r.edges, r.listing, r.goals = map[string]bool{}, map[string]time.Time{}, map[protocol.Feed]vclock.Seq{}
	}
	_, begun := r.listing[a.Node]
	if r.over() && (!begun || a.Part.N <= 1) { // or a busy fleet would keep the gate closed
		return
	}
	r.listing[a.Node] = time.Now()
	if ready && a.Part.Last() {
		r.edges[a.Node] = true
		delete(r.listing, a.Node)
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

// RestoreProgress says how far a restored core node is from having what the other core nodes, its edges and the other regions have.
func (c role) RestoreProgress() completeness.CatchUp {
	if !c.admits("") || c.node.Unread() {
		quorum := !c.cutOff.Load() && c.noQuorumSince(c.bus.Streams(), time.Now()).IsZero()
		return completeness.CatchUp{Busy: quorum || time.Since(c.started) < quorumWait}
	}
	all := completeness.CatchUp{Level: true}
	if c.regions != nil {
		all = c.regions.CatchUp()
	}
	if lacks, expected := c.lacksOfEdges(); lacks > 0 || expected {
		return completeness.CatchUp{Reached: true, Lacks: all.Lacks + lacks}
	}
	return all
}

// lacksOfEdges counts the ops that edges have yet to give back, and reports whether further edges are waited for.
func (c *Core) lacksOfEdges() (lacks uint64, expected bool) {
	known, r := c.knownEdges(), &c.returning
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.opened.IsZero() && (c.placed() == nil || c.regions.TakesEdges()) { // edges that have failed over return no sooner
		r.opened = time.Now()
	}
	err := c.node.View(func(v session.Reader) error {
		for f, goal := range r.goals {
			head, err := replica.HeadOf(v, f)
			if err != nil {
				return err
			}
			if lacks += uint64(goal - min(goal, head.Seq)); head.Seq >= goal {
				delete(r.goals, f)
			}
		}
		return nil
	})
	if err != nil {
		c.log.Warn("not known what the edges have yet to give back", slog.Any("error", err))
		return lacks, true
	}
	return lacks, r.expects() || !r.over() && slices.ContainsFunc(known, func(name string) bool { return !r.edges[name] })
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
