package delivery

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// If an attach names the store's baseline of a space, both sides hold each feed that neither of them lists exactly as
// that checkpoint has it. So only the listed feeds are compared.

// differences is the heads of the same feeds at both sides, ascending by origin. Neither list has a zero head.
type differences struct {
	origins      []vclock.Origin
	ours, theirs []protocol.OriginHead
}

// namesBaseline reports whether the differences are enough to answer what an attach shows of a space. They are not if
// the node lacks a feed of the checkpoint altogether, which no vector can say.
func namesBaseline(r session.Reader, part protocol.Part, shown *protocol.SpaceHeads) (bool, error) {
	divided := part.From.Space == shown.Space && part.From.Origin != "" || part.To.Space == shown.Space
	lacksFeed := slices.ContainsFunc(shown.Feeds, func(h protocol.OriginHead) bool { return h.Seq == 0 })
	if shown.Checkpoint == (session.CheckpointID{}) || shown.Left || divided || lacksFeed {
		return false, nil
	}
	baseline, err := replica.Baseline(r, shown.Space)
	return baseline == shown.Checkpoint, err
}

// differencesOf returns the heads of the feeds that either side lists, and of the one that the node writes. It returns
// nil if the whole lists have to be compared.
func (k *Reads) differencesOf(r session.Reader, ask *protocol.Attach, shown *protocol.SpaceHeads) (d *differences, damage, err error) {
	if named, err := namesBaseline(r, ask.Part, shown); !named || err != nil {
		return nil, nil, err
	}
	_, indexed, err := replica.Differing(r, shown.Space)
	if err != nil {
		return nil, nil, err
	}
	d = &differences{}
	var listed protocol.Checkpoint
	for _, h := range indexed {
		listed.Heads = append(listed.Heads, protocol.OriginHead{Origin: h.Origin, Head: h.Head})
	}
	var baseline protocol.Checkpoint
	if !slices.Equal(listed.Heads, shown.Feeds) { // a delivery needs it too
		baseline, damage, err = k.checkpoints.First(r, shown.Space, shown.Checkpoint)
		if baseline.ID != shown.Checkpoint {
			return nil, damage, err
		}
	}
	for _, h := range slices.Concat(listed.Heads, shown.Feeds) {
		d.origins = append(d.origins, h.Origin)
	}
	if ask.Origin != "" {
		d.origins = append(d.origins, ask.Origin)
	}
	slices.Sort(d.origins)
	d.origins = slices.Compact(d.origins)
	for _, origin := range d.origins {
		ours, theirs := listed.HeadOf(origin), baseline.HeadOf(origin)
		if _, differs := protocol.FindHead(listed.Heads, origin); !differs {
			ours, err = replica.HeadOf(r, protocol.Feed{Space: shown.Space, Origin: origin})
			if err != nil {
				return nil, nil, err
			}
			theirs = ours // the store holds a covered feed as the checkpoint does
		}
		if i, found := protocol.FindHead(shown.Feeds, origin); found {
			theirs = shown.Feeds[i].Head
		}
		d.ours, d.theirs = appendHeld(d.ours, origin, ours), appendHeld(d.theirs, origin, theirs)
	}
	return d, damage, nil
}

func appendHeld(heads []protocol.OriginHead, origin vclock.Origin, h protocol.Head) []protocol.OriginHead {
	if h.Seq == 0 {
		return heads
	}
	return append(heads, protocol.OriginHead{Origin: origin, Head: h})
}

// answer returns what the node is told: the states of the store's feeds, and a zero state for each feed that the store
// lacks and the node holds. Without that, the node would take the checkpoint's head for the store's.
func (d *differences) answer(held []protocol.FeedState) (states []protocol.FeedState) {
	for _, origin := range d.origins {
		if len(held) > 0 && held[0].Origin == origin {
			states, held = append(states, held[0]), held[1:]
		} else if _, theirs := protocol.FindHead(d.theirs, origin); theirs {
			states = append(states, protocol.FeedState{Origin: origin})
		}
	}
	return states
}

// expansion is the last result of [Reads.expand]. Nodes that share a space mostly hold the same.
type expansion struct {
	space        string
	baseline     session.CheckpointID
	short, whole vclock.Vector
}

// expand adds the feeds of its baseline to the vector of a read. It reports false if that checkpoint cannot be read.
func (k *Reads) expand(r session.Reader, m *protocol.ReadMissing) (ok bool, damage, err error) {
	if m.Baseline == (session.CheckpointID{}) {
		return true, nil, nil
	}
	last := &k.expanded
	if last.space != m.Space || last.baseline != m.Baseline || last.short.Compare(m.After) != vclock.Equal {
		c, damage, err := k.checkpoints.First(r, m.Space, m.Baseline)
		if c.ID != m.Baseline {
			return false, damage, err
		}
		dots := make([]vclock.Dot, 0, len(c.Heads))
		for _, h := range c.Heads {
			if m.After.At(h.Origin) == 0 {
				dots = append(dots, vclock.Dot{Origin: h.Origin, Seq: h.Seq})
			}
		}
		*last = expansion{space: m.Space, baseline: m.Baseline, short: m.After, whole: vclock.Of(dots...).Merge(m.After)}
	}
	m.After, m.Baseline = last.whole, session.CheckpointID{}
	return true, nil, nil
}
