package protocol

import (
	"maps"
	"math"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// An [Edge] knows the heads of a space as a checkpoint, the space's baseline, and a list of the heads that differ from it.
// A head that is not listed is looked up in the checkpoint, whose content never changes. The store's own heads would not
// do, because a commit may have moved them before the machine was told.

// Checkpoints reads the checkpoints in a node's store.
type Checkpoints interface {
	// Latest names the latest few checkpoints of a space with at most so many ops, the latest first.
	Latest(space string, ops uint64) []session.CheckpointID
	// Read returns a checkpoint, or the zero value if it cannot be read. The machine does not change it.
	Read(space string, id session.CheckpointID) Checkpoint
}

// Idle tells the machine of the feeds of a space that have no work. Such a feed is released if it is this node's, and
// otherwise needs no confirmation. Heads lists those that differ from Baseline, as [Checkpoint.Shorten] does. Idle
// follows the [Persisted] of the other feeds of the space, at the start or after [Edge.Incomplete].
type Idle struct {
	Space    string
	Baseline session.CheckpointID // zero: none
	Heads    []OriginHead         // ascending by origin
}

func (Idle) isEdgeInput() {}

func (e *Edge) idle(in Idle) {
	s := e.space(in.Space)
	delete(e.incomplete, in.Space)
	if !e.dropBaseline(s) {
		return
	}
	s.baseline = in.Baseline
	if !s.hasBaseline() { // the store may have a checkpoint all the same
		e.moved[in.Space] = true
	}
	s.listed = slices.Grow(s.listed, len(in.Heads))
	for _, h := range in.Heads {
		if _, told := FindHead(s.listed, h.Origin); !told {
			s.setHead(h)
		}
	}
}

// Incomplete returns the spaces whose baselines could not be read. The machine has forgotten the feeds that were not
// listed, and does not attach until the driver has told it of each space again: all feeds as at a start, then [Idle].
func (e *Edge) Incomplete() []string { return slices.Sorted(maps.Keys(e.incomplete)) }

// Held returns how far the machine was told that the store holds a feed.
func (e *Edge) Held(feed Feed) vclock.Seq { return e.headOf(feed).Seq }

func (e *Edge) headOf(feed Feed) Head {
	if f := e.feeds[feed]; f != nil {
		return f.head
	}
	s := e.spaces[feed.Space]
	if s == nil {
		return Head{}
	}
	if i, listed := FindHead(s.listed, feed.Origin); listed {
		return s.listed[i].Head
	}
	c, _ := e.readBaseline(s)
	return c.HeadOf(feed.Origin)
}

// setHead lists a head. A zero head is listed only to override the baseline.
func (s *upSpace) setHead(h OriginHead) {
	i, listed := FindHead(s.listed, h.Origin)
	needed := h.Seq > 0 || s.hasBaseline()
	switch {
	case listed && needed:
		s.listed[i].Head = h.Head
	case listed:
		s.listed = slices.Delete(s.listed, i, i+1)
	case needed:
		s.listed = slices.Insert(s.listed, i, h)
	}
}

func (s *upSpace) hasBaseline() bool { return s.baseline != session.CheckpointID{} }

// readBaseline returns the baseline of a space, which is the zero value if the space has none. It reports false if the
// space is incomplete.
func (e *Edge) readBaseline(s *upSpace) (Checkpoint, bool) {
	if !s.hasBaseline() {
		return Checkpoint{}, !e.incomplete[s.name]
	}
	c := e.cfg.Checkpoints.Read(s.name, s.baseline)
	if c.ID == s.baseline {
		return c, true
	}
	e.incomplete[s.name] = true
	s.setBaseline(Checkpoint{}, withoutEmpty(s.listed))
	for _, f := range s.feeds {
		s.setHead(OriginHead{Origin: f.Origin, Head: f.head})
	}
	return Checkpoint{}, false
}

func (s *upSpace) setBaseline(c Checkpoint, listed []OriginHead) {
	s.baseline, s.known, s.listed = c.ID, c.Known(), listed
}

func withoutEmpty(heads []OriginHead) []OriginHead {
	return slices.DeleteFunc(heads, func(h OriginHead) bool { return h.Seq == 0 })
}

// allHeads returns a new list of the heads of all feeds of a space. It reports false if the space is incomplete.
func (e *Edge) allHeads(s *upSpace) ([]OriginHead, bool) {
	c, complete := e.readBaseline(s)
	return withoutEmpty(c.Expand(s.listed)), complete
}

// dropBaseline lists all heads of a space. It reports false if the space is incomplete.
func (e *Edge) dropBaseline(s *upSpace) bool {
	if !s.hasBaseline() {
		return !e.incomplete[s.name]
	}
	all, complete := e.allHeads(s)
	s.setBaseline(Checkpoint{}, all)
	return complete
}

// rebase makes the latest checkpoint of a space its baseline, unless that makes the list longer.
func (e *Edge) rebase(s *upSpace) {
	if e.cfg.Checkpoints == nil || e.incomplete[s.name] {
		return
	}
	ops := uint64(math.MaxUint64)
	if !s.hasBaseline() {
		ops = OpsOf(s.listed)
	}
	for _, id := range e.cfg.Checkpoints.Latest(s.name, ops) {
		if id == s.baseline {
			return
		}
		if id == s.useless {
			continue
		}
		c := e.cfg.Checkpoints.Read(s.name, id)
		if c.ID != id {
			continue
		}
		all, complete := e.allHeads(s)
		if !complete {
			return
		}
		if short := c.Shorten(all); len(short) < len(all) && len(short) <= len(s.listed) {
			s.setBaseline(c, short)
		} else {
			s.useless = id
		}
		return
	}
}

// shortHeads returns what an attach says of all feeds of a carried space. The caller must not keep the list.
func (e *Edge) shortHeads(s *upSpace) SpaceHeads {
	s.useless = session.CheckpointID{}
	e.rebase(s)
	if s.hasBaseline() && s.known == nil {
		c, _ := e.readBaseline(s)
		s.known = c.Known()
	}
	return SpaceHeads{Space: s.name, Feeds: s.listed, Checkpoint: s.baseline, Known: s.known}
}

// statesToCompare takes what the answer to a part says of a space. It loads each feed that the core holds otherwise than we
// do, and returns the core's states of the loaded feeds, and of those that we do not hold. It reports false if a
// checkpoint cannot be read.
func (e *Edge) statesToCompare(p Part, answer SpaceState) (SpaceState, bool) {
	s := e.spaces[answer.Space]
	if s == nil {
		s = &upSpace{name: answer.Space}
	}
	states, ok := e.againstBaseline(s, p, answer)
	if !ok {
		return answer, false
	}
	states = e.withListed(s, p, states)
	differing := SpaceState{Space: s.name}
	for _, theirs := range states {
		feed := Feed{Space: s.name, Origin: theirs.Origin}
		if e.feeds[feed] == nil && theirs == agreed(OriginHead{Origin: feed.Origin, Head: e.headOf(feed)}) {
			continue
		}
		e.load(feed)
		differing.Feeds = append(differing.Feeds, theirs)
	}
	return differing, !e.incomplete[s.name]
}

// againstBaseline returns the states of an answer as if the core had shortened them by our baseline.
func (e *Edge) againstBaseline(s *upSpace, p Part, answer SpaceState) ([]FeedState, bool) {
	states := answer.Feeds
	if answer.Checkpoint == s.baseline {
		return states, true
	}
	if answer.Checkpoint != (session.CheckpointID{}) {
		if e.cfg.Checkpoints == nil {
			return nil, false
		}
		theirs := e.cfg.Checkpoints.Read(s.name, answer.Checkpoint)
		if theirs.ID != answer.Checkpoint {
			return nil, false
		}
		states = p.Checkpoint(s.name, theirs).ExpandStates(states)
	}
	ours, complete := e.readBaseline(s)
	return p.Checkpoint(s.name, ours).ShortenStates(states), complete
}

// withListed adds the states that an answer has left out of the feeds that are listed or loaded here. The core holds these
// as the baseline has them.
func (e *Edge) withListed(s *upSpace, p Part, states []FeedState) []FeedState {
	var omitted []vclock.Origin
	note := func(o vclock.Origin) {
		if _, stated := slices.BinarySearchFunc(states, o, compareOrigin); !stated {
			omitted = append(omitted, o)
		}
	}
	for _, h := range p.Heads(s.name, s.listed) {
		note(h.Origin)
	}
	for _, f := range inPart(p, s.name, s.feeds) {
		note(f.Origin)
	}
	if len(omitted) == 0 {
		return states
	}
	c, _ := e.readBaseline(s)
	states = slices.Clone(states)
	slices.Sort(omitted)
	for _, o := range slices.Compact(omitted) {
		states = append(states, agreed(OriginHead{Origin: o, Head: c.HeadOf(o)}))
	}
	slices.SortFunc(states, func(a, b FeedState) int { return compareOrigin(a, b.Origin) })
	return states
}
