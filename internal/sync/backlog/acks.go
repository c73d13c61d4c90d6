package backlog

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// An op is "at the core" when the core can show it: the core's quorum has the op, its causes and its large values.
// Levels, the backlog and retirement all go by [Acks] for the ops.

// Acks is how far the core's quorum is known to hold feeds.
type Acks struct {
	// Near says that the ops of other nodes need a confirmation too, as at every edge with a core. A core node has them
	// from the stream. See [protocol.EdgeConfig.Confirms].
	Near bool
	held map[protocol.Feed]vclock.Seq
}

// Note records that the quorum holds a feed through seq. It returns false if that was known.
func (a *Acks) Note(f protocol.Feed, seq vclock.Seq) bool {
	if a.held[f] >= seq {
		return false
	}
	if a.held == nil {
		a.held = make(map[protocol.Feed]vclock.Seq)
	}
	a.held[f] = seq
	return true
}

// Lower takes back what was noted of a feed behind seq.
func (a *Acks) Lower(f protocol.Feed, seq vclock.Seq) {
	if a.held[f] > seq {
		a.held[f] = seq
	}
}

// Through is how far the quorum is known to hold a feed.
func (a *Acks) Through(f protocol.Feed) vclock.Seq { return a.held[f] }

// Holds reports whether the core's quorum is known to hold op d of a space. node is the name of this node.
func (a *Acks) Holds(node, space string, d vclock.Dot) bool {
	return a.Stored(node, protocol.Feed{Space: space, Origin: d.Origin}, protocol.MaxSeq) >= d.Seq
}

// Stored returns the number behind which the ops of a feed are in the backlog. The node's own ops stay there until the
// outbox has released them too.
func (a *Acks) Stored(node string, f protocol.Feed, released vclock.Seq) vclock.Seq {
	switch {
	case f.Origin.Node() == node:
		return min(a.held[f], released)
	case a.Near:
		return a.held[f]
	}
	return protocol.MaxSeq
}

// HoldsAll reports whether the core's quorum is known to hold all ops of a version.
func (a *Acks) HoldsAll(node, space string, version vclock.Vector) bool {
	return HoldsAll(space, version, func(space string, d vclock.Dot) bool { return a.Holds(node, space, d) })
}

// Lacking returns the entries of a version that the core's quorum is not known to hold.
func (a *Acks) Lacking(node, space string, version vclock.Vector) vclock.Vector {
	var dots []vclock.Dot
	for origin, seq := range version.All() {
		if d := (vclock.Dot{Origin: origin, Seq: seq}); !a.Holds(node, space, d) {
			dots = append(dots, d)
		}
	}
	return vclock.Of(dots...)
}

// HeldVersion returns the version of a session, without the ops that an erasure covers and that the store never got.
func HeldVersion(r session.Reader, space, id string) (vclock.Vector, error) {
	version, err := session.Vector(r, space, id)
	if err != nil {
		return version, err
	}
	if _, erased, _, err := session.ErasedAt(r, space, id); !erased || err != nil {
		return version, err
	}
	var dots []vclock.Dot
	for origin, seq := range version.All() {
		head, err := replica.HeadOf(r, protocol.Feed{Space: space, Origin: origin})
		if err != nil {
			return version, err
		}
		dots = append(dots, vclock.Dot{Origin: origin, Seq: min(seq, head.Seq)})
	}
	return vclock.Of(dots...), nil
}

// AtCore tells which ops of one session the core's quorum has together with their causes.
type AtCore struct {
	r                  session.Reader
	space              string
	applied, confirmed vclock.Vector // the session's version, and the part of it that the core has
	lacking            vclock.Vector // applied beyond confirmed
	whole              vclock.Vector // the ops found so far whose causes the core has
}

// Session returns what the core has now of a session whose version is applied.
func (a *Acks) Session(r session.Reader, node, space string, applied vclock.Vector) *AtCore {
	c := &AtCore{r: r, space: space, applied: applied, confirmed: applied, lacking: a.Lacking(node, space, applied)}
	for origin := range c.lacking.All() {
		c.confirmed = cut(c.confirmed, origin, a.held[protocol.Feed{Space: space, Origin: origin}])
	}
	return c
}

// Has reports whether the core has an op of the session, and its causes. A cause beyond the session's version does not
// count: it is lost, and the session is shown without it.
func (c *AtCore) Has(d vclock.Dot) (bool, error) {
	switch {
	case !c.confirmed.Covers(d):
		return false, nil
	case c.lacking.IsEmpty(), c.lacking.Len() == 1 && c.lacking.At(d.Origin) > 0, c.whole.Covers(d):
		return true, nil
	}
	causes, err := session.Causes(c.r, c.space, d)
	if err != nil || !c.confirmed.Includes(Within(causes, c.applied)) {
		return false, err
	}
	c.whole = c.whole.Merge(causes).With(d)
	return true, nil
}

// Within returns a part of a version that covers only ops which the core has with their causes, and none of the listed ops.
func (c *AtCore) Within(version vclock.Vector, but []vclock.Dot) (vclock.Vector, error) {
	part := version
	for origin := range version.All() {
		if c.lacking.At(origin) > 0 && c.lacking.Len() == 1 {
			continue
		}
		has, err := c.Has(vclock.Dot{Origin: origin, Seq: c.applied.At(origin)})
		if err != nil {
			return part, err
		}
		if !has {
			part = part.Without(origin)
		}
	}
	for _, d := range but {
		part = cut(part, d.Origin, d.Seq-1)
	}
	return part, nil
}

// cut returns v without the ops of an origin behind a number.
func cut(v vclock.Vector, origin vclock.Origin, seq vclock.Seq) vclock.Vector {
	return v.Without(origin).Merge(vclock.Of(vclock.Dot{Origin: origin, Seq: min(seq, v.At(origin))}))
}

// Within returns the part of v that limit covers.
func Within(v, limit vclock.Vector) vclock.Vector {
	for origin := range v.Beyond(limit).All() {
		v = cut(v, origin, limit.At(origin))
	}
	return v
}

// HoldsAll reports whether holds is true for the last op of each origin in a version.
func HoldsAll(space string, version vclock.Vector, holds func(string, vclock.Dot) bool) bool {
	for o, seq := range version.All() {
		if !holds(space, vclock.Dot{Origin: o, Seq: seq}) {
			return false
		}
	}
	return true
}
