package drive

import (
	"fmt"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Changes lists what since does not cover of a session, or of the whole space if id is
// empty, within bounds; more says that these ended it. Those of a space have no versions:
// see [Number].
func Changes(r session.Reader, space, id string, since vclock.Vector, b session.Bounds) (
	changes []session.Change, next vclock.Vector, more bool, err error,
) {
	if id == "" {
		return SpaceChanges(r, space, since, b, session.ChangesIn(r))
	}
	if changes, next, more, err = session.ChangesWithin(r, space, id, since, b); err != nil {
		return nil, since, false, err
	}
	return changes, next, more, NameChanges(r, space, changes)
}

// NameChanges has changes say what clients call their sessions. The end of a session is told under its name,
// since those who follow the space know it by that.
func NameChanges(r session.Reader, space string, changes []session.Change) (err error) {
	for i := range changes {
		c := &changes[i]
		switch c.Type {
		case "erase", "erased", "expire":
			c.Session, _ = session.NameOf(c.Session)
		default:
			if c.Session, err = session.ShownName(r, space, c.Session); err != nil {
				return err
			}
		}
	}
	return nil
}

// Number gives each change its version. With many origins that is long, so
// [Changes] leaves it out: some readers make their own.
func Number(changes []session.Change, since vclock.Vector) error {
	for i := range changes {
		dot, err := vclock.ParseDot(changes[i].Dot)
		if err != nil {
			return fmt.Errorf("change %s: %w", changes[i].Dot, err)
		}
		since = since.With(dot)
		changes[i].Version = since.String()
	}
	return nil
}

// SpaceChanges is [Changes] for a whole space; shown gives the change of an op. The order is that of arrival, but an op
// that came before its causes stands behind them as soon as the store has them.
func SpaceChanges(r session.Reader, space string, since vclock.Vector, b session.Bounds,
	shown func(*session.Op) (session.Change, error),
) ([]session.Change, vclock.Vector, bool, error) {
	l := lister{r: r, space: space, since: since, shown: shown, listed: map[vclock.Origin]vclock.Seq{}}
	for {
		before := l.skipped
		frames, _, more, err := replica.Missing(r, space, since.Merge(before), replica.Budget{Ops: b.Count, Bytes: b.Bytes})
		for i := 0; i < len(frames) && err == nil; i++ {
			err = l.take(frames[i])
		}
		switch {
		case err != nil:
			return nil, since, false, err
		case len(l.changes) > 0 || l.skipped.IsEmpty():
			return l.changes, l.next(), more || !l.skipped.IsEmpty(), NameChanges(r, space, l.changes)
		case l.skipped.Len() == before.Len(): // after a fork, ops can name each other as causes
			l.skipped, l.anyOrder = vclock.Vector{}, true
		}
	}
}

// lister makes one page of the changes of a space.
type lister struct {
	r     session.Reader
	space string
	since vclock.Vector
	shown func(*session.Op) (session.Change, error)

	changes  []session.Change
	listed   map[vclock.Origin]vclock.Seq
	skipped  vclock.Vector // covers the feeds that go on in a later page
	anyOrder bool
}

func (l *lister) take(f *protocol.Frame) error {
	if l.skipped.At(f.Origin) > 0 {
		return nil
	}
	if f.Folded > 0 {
		last := vclock.Dot{Origin: f.Origin, Seq: f.To()}
		l.changes = append(l.changes, session.Change{Type: "forgotten", Dot: last.String(), Origin: string(f.Origin), Ops: f.Folded})
		l.listed[f.Origin] = last.Seq
	}
	for _, e := range f.Entries {
		op, err := session.DecodeOp(e.Bytes)
		if err != nil {
			return fmt.Errorf("op of %s of %s: %w", f.Origin, l.space, err)
		}
		if early, err := l.early(&op); early || err != nil {
			l.skipped = l.skipped.With(vclock.Dot{Origin: f.Origin, Seq: protocol.MaxSeq})
			return err
		}
		c, err := l.shown(&op)
		if err != nil {
			return err
		}
		l.changes, l.listed[f.Origin] = append(l.changes, c), op.Dot.Seq
	}
	return nil
}

// early reports whether the store has a cause of an op that is not listed yet.
func (l *lister) early(op *session.Op) (bool, error) {
	for origin, seq := range op.Deps.All() {
		through := max(l.listed[origin], l.since.At(origin))
		if seq <= through || l.anyOrder {
			continue
		}
		head, err := replica.HeadOf(l.r, protocol.Feed{Space: l.space, Origin: origin})
		if err != nil || head.Seq > through {
			return err == nil, err
		}
	}
	return false, nil
}

func (l *lister) next() vclock.Vector {
	dots := make([]vclock.Dot, 0, len(l.listed))
	for origin, seq := range l.listed { // in any order: Of sorts them
		dots = append(dots, vclock.Dot{Origin: origin, Seq: seq})
	}
	return l.since.Merge(vclock.Of(dots...))
}
