package node

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/vclock"
)

// mostOrigins is about how many origins the checkpoints of a space can cover: 256 parts, which are at least half full. Each start of
// a node that writes adds an origin.
const mostOrigins = 600_000

// lookAtAllSpaces has the sweep look for checkpoints also in spaces that do not change: the last run may have ended before
// it wrote them.
func (n *Node) lookAtAllSpaces(ctx context.Context) {
	spaces, err := n.storedSpaces()
	if err != nil {
		sweepHost{n, ctx}.PutOff(err)
	}
	n.idle.mu.Lock()
	defer n.idle.mu.Unlock()
	for _, space := range spaces {
		n.idle.decide.Changed(n.running(), space, session.CheckpointSession)
	}
}

// spaceVersion gives the version of a space as the status shows it. It is short only if it names more origins than every
// release takes in a long one.
func (n *Node) spaceVersion(space string, held vclock.Vector) string {
	if held.Len() > vclock.MaxWidth {
		return n.Shorten(space, "", []vclock.Vector{held})[0].String()
	}
	return held.String()
}

// census has what the status knows of the origins of each space.
type census struct {
	mu     sync.Mutex // guards decide; held while a status counts
	decide health.Census
}

// countOrigins renews the count of a space whose vector the status has read anyway.
func (n *Node) countOrigins(s *service.SpaceStatus, held vclock.Vector) error {
	n.census.mu.Lock()
	defer n.census.mu.Unlock()
	space := health.SpaceOps{Space: s.Space, Ops: s.Ops}
	if !n.census.decide.Outdated(space) {
		return nil
	}
	return n.noteCount(space, held)
}

// noteCount keeps what a vector tells of the origins of its space. The caller holds n.census.mu.
func (n *Node) noteCount(s health.SpaceOps, held vclock.Vector) error {
	count := health.Origins{All: held.Len()}
	if count.All >= session.WideVersion {
		count.Unsure = n.Behind(s.Space) // checkpoints may be on their way
	}
	if count.All < session.WideVersion || count.Unsure {
		n.census.decide.Note(s, count)
		return nil
	}
	err := n.ViewAround(func(r session.Reader) (damage, err error) {
		known := session.CheckpointsOf(r, s.Space)
		count.Exhausted, err = session.CheckpointsExhausted(known, held, n.clock.Now().Wall)
		count.Unsure = err != nil
		return storeread.SplitDamage(err)
	})
	n.census.decide.Note(s, count)
	return err
}

// recount counts the origins of some of the spaces that have changed. The caller holds n.census.mu.
func (n *Node) recount(spaces []service.SpaceStatus) error {
	var large []health.SpaceOps
	for i := range spaces {
		if s := &spaces[i]; s.Ops >= session.WideVersion { // each origin has an op
			large = append(large, health.SpaceOps{Space: s.Space, Ops: s.Ops})
		}
	}
	for _, s := range n.census.decide.Begin(large) {
		if !n.census.decide.MayRead() {
			break
		}
		held, err := n.heldOf(s.Space)
		n.census.decide.Read(held.Len())
		if errors.Is(err, session.ErrCorrupt) { // the read has it repaired
			last := n.census.decide.Of(s.Space)
			last.Unsure = true
			n.census.decide.Note(s, last)
			continue
		}
		if err != nil {
			return err
		}
		if err := n.noteCount(s, held); err != nil {
			return err
		}
	}
	return nil
}

// reportOrigins marks the spaces that can get no further checkpoint, and keeps the degraded modes about origins.
func (n *Node) reportOrigins(spaces []service.SpaceStatus) error {
	n.census.mu.Lock()
	defer n.census.mu.Unlock()
	if err := n.recount(spaces); err != nil {
		return err
	}
	var widest string
	var exhausted []string
	origins := 0
	for i := range spaces {
		s := &spaces[i]
		count := n.census.decide.Of(s.Space)
		if count.All > origins {
			widest, origins = s.Space, count.All
		}
		if count.Exhausted {
			s.CheckpointsExhausted = true
			exhausted = append(exhausted, s.Space)
		}
	}
	n.noteWidest(widest, origins)
	n.noteExhausted(exhausted)
	return nil
}

// noteWidest keeps the degraded mode of a node that has a space with nearly too many origins for a checkpoint.
func (n *Node) noteWidest(space string, origins int) {
	n.modes.Note("origins_near_limit", health.Near(origins, mostOrigins),
		"the space %s has %d origins, and checkpoints may cover no more than %d", space, origins, mostOrigins)
}

// noteExhausted keeps the degraded mode of a node with spaces that can get no further checkpoint.
func (n *Node) noteExhausted(spaces []string) {
	var which string
	if len(spaces) > 0 {
		which = "the space " + spaces[0]
	}
	if len(spaces) > 1 {
		which += fmt.Sprintf(" and %d more", len(spaces)-1)
	}
	n.modes.Note("checkpoints_exhausted", len(spaces) > 0,
		"%s can get no further checkpoint, so versions and attaches grow with each origin that writes there", which)
}
