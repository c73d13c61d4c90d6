package changelog

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// List lists what since does not cover of a session, or of the whole space if id is
// empty, within bounds; more says that these ended it. Those of a space have no versions:
// because those are long with many origins.
func List(r session.Reader, space, id string, since vclock.Vector, b session.Bounds) (
	changes []session.Change, next vclock.Vector, more bool, err error,
) {
	if id == "" {
		return SpaceChanges(r, space, since, b, views.ChangesIn(r))
	}
	if changes, next, more, err = views.ChangesWithin(r, space, id, since, b); err != nil {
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

// SpaceChanges is [SpacePage] for a caller without a [sweep.Sweep]: no op is held back for a cause that the store lacks.
func SpaceChanges(r session.Reader, space string, since vclock.Vector, b session.Bounds,
	shown func(*session.Op) (session.Change, error),
) ([]session.Change, vclock.Vector, bool, error) {
	p, err := SpacePage(r, space, since, b, shown, false)
	return p.Changes, p.Next, p.More, err
}

// Page is some changes of a space.
type Page struct {
	Changes []session.Change // without versions
	Next    vclock.Vector    // the cursor behind them
	More    bool             // the next page may have more at once
}

// SpacePage is [List] for a whole space; shown gives the change of an op.
//
// The order is that of arrival, but an op stands behind its causes: the ops that its author had seen in the session.
// If the store lacks a cause, the op is held back, and so is the rest of its feed, since a cursor has no gaps. The cause
// may be lost, or lie behind a cut link, and the followers must not lose the feed's other sessions with it. So after
// [sweep.CauseWait] the [sweep.Sweep] has the op listed as [session.Change.Early]. An op that this node wrote ahead of its space is listed
// so at once, and without patient every op is.
func SpacePage(r session.Reader, space string, since vclock.Vector, b session.Bounds,
	shown func(*session.Op) (session.Change, error), patient bool,
) (Page, error) {
	l := lister{r: r, space: space, since: since, shown: shown, patient: patient, listed: map[vclock.Origin]vclock.Seq{}}
	var err error
	if l.repeats, err = repeatsIn(r, space); err != nil {
		return Page{Next: since}, err
	}
	for {
		before := l.skipped
		frames, _, more, err := replica.Missing(r, space, since.Merge(before), replica.Budget{Ops: b.Count, Bytes: b.Bytes, Local: true})
		for i := 0; i < len(frames) && err == nil; i++ {
			err = l.take(frames[i])
		}
		stuck := l.skipped.Len() == before.Len()
		switch {
		case err != nil:
			return Page{Next: since}, err
		case len(l.changes) > 0 || l.skipped.IsEmpty():
			return Page{l.changes, l.next(), more || !l.skipped.IsEmpty()}, nil
		case stuck && l.held:
			return Page{Next: since}, nil
		case stuck: // after a fork, ops can name each other as causes
			l.skipped, l.anyOrder = vclock.Vector{}, true
		}
	}
}

// repeatsIn returns what marks the repeats in one page of a space. A follower may have been given ops that still wait.
func repeatsIn(r session.Reader, space string) (*views.Repeats, error) {
	waits, err := replica.Waiting(r, space, "", func(vclock.Origin) bool { return true })
	if err != nil || !waits {
		return views.NewRepeats(r, nil), err
	}
	return views.NewRepeats(r, func(id string) ([]vclock.Dot, error) {
		return replica.WaitingDots(r, space, id, vclock.Vector{})
	}), nil
}

// lister makes one page of the changes of a space.
type lister struct {
	r       session.Reader
	space   string
	since   vclock.Vector
	shown   func(*session.Op) (session.Change, error)
	patient bool
	repeats *views.Repeats

	changes  []session.Change
	listed   map[vclock.Origin]vclock.Seq
	skipped  vclock.Vector // covers the feeds that go on in a later page
	held     bool          // an op was held back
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
		c, due, err := l.change(&op)
		if !due || err != nil {
			l.skipped = l.skipped.With(vclock.Dot{Origin: f.Origin, Seq: protocol.MaxSeq})
			return err
		}
		l.changes, l.listed[f.Origin] = append(l.changes, c), op.Dot.Seq
		if err := l.name(); err != nil {
			return err
		}
	}
	return nil
}

// change returns the change of an op, or false if the op belongs in a later page.
func (l *lister) change(op *session.Op) (c session.Change, due bool, err error) {
	lacks, stored, err := l.causes(op)
	if err != nil || stored && !l.anyOrder {
		return c, false, err
	}
	if c, err = l.shown(op); err != nil {
		return c, false, err
	}
	early := lacks && c.Type != "erase" && c.Type != "erased" // nothing of these causes will be shown
	if early {
		if held, err := l.hold(op); held || err != nil {
			return c, false, err
		}
	}
	c.Early = early
	return c, true, l.repeats.Mark(&c, op, l.given)
}

// given reports whether the follower has the named op, with this page so far.
func (l *lister) given(d vclock.Dot) bool { return d.Seq <= l.through(d.Origin) }

func (l *lister) through(origin vclock.Origin) vclock.Seq {
	return max(l.listed[origin], l.since.At(origin))
}

// causes reports whether the follower lacks a cause of an op, and whether the store has more of such a cause's feed.
func (l *lister) causes(op *session.Op) (lacks, stored bool, err error) {
	wide := *op
	if err := session.Widen(l.r, &wide); err != nil {
		return false, false, err
	}
	for origin, seq := range wide.Deps.All() {
		if seq <= l.through(origin) {
			continue
		}
		head, err := replica.HeadOf(l.r, protocol.Feed{Space: l.space, Origin: origin})
		lacks = true
		if err != nil || head.Seq > l.through(origin) {
			return true, err == nil, err
		}
	}
	return lacks, false, nil
}

// hold reports whether an op whose cause the store lacks is still held back.
func (l *lister) hold(op *session.Op) (bool, error) {
	came, waits, err := replica.WaitsSince(l.r, protocol.Feed{Space: l.space, Origin: op.Dot.Origin}, op.Session)
	held := l.patient && waits && came != 0
	l.held = l.held || held
	return held, err
}

func (l *lister) next() vclock.Vector {
	dots := make([]vclock.Dot, 0, len(l.listed))
	for origin, seq := range l.listed { // in any order: Of sorts them
		dots = append(dots, vclock.Dot{Origin: origin, Seq: seq})
	}
	return l.since.Merge(vclock.Of(dots...))
}
