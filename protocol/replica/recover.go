package replica

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Recover puts the first op of a frame in the place of the stand-in that this store has for it; see [Replica.GiveUp].
// The stand-in's hash proves the op. Recover returns the sessions that were rebuilt, and none if the store has not
// applied a stand-in for the op.
//
// It returns a *[ForkError] for another op than the lost one, also for a stand-in, and [session.ErrNotReady] if the
// op depends on ops that have not come yet: it would have to wait, and so would all that is shown behind it.
func Recover(tx session.Tx, f *protocol.Frame) (sessions []string, err error) {
	held, rec, err := opAt(tx, f.Feed, f.From)
	if err != nil || !held.StandsIn() {
		return nil, err
	}
	if applied, err := session.StandsInAt(tx, f.Space, held.Dot); !applied || err != nil {
		return nil, err
	}
	if len(f.Entries) == 0 || f.Entries[0].Hash != rec.Hash || f.Entries[0].Outline {
		return nil, &ForkError{Feed: f.Feed, At: f.From}
	}
	op, err := session.DecodeOp(f.Entries[0].Bytes)
	if err != nil {
		return nil, err
	}
	if op.StandsIn() {
		return nil, &ForkError{Feed: f.Feed, At: f.From}
	}
	ready, err := merge.Ready(tx, op)
	if err != nil {
		return nil, err
	}
	if !ready && !session.ShowsErasure(&op) { // an op that was emptied shows nothing, and what it follows may be forgotten
		return nil, fmt.Errorf("op %v of %s: %w", op.Dot, f.Space, session.ErrNotReady)
	}
	var stale staleSessions
	if err := restoreTold(tx, f.Feed, held.Dot, rec.Chain, f.Entries[0], &stale); err != nil {
		return nil, err
	}
	return slices.Sorted(maps.Keys(stale)), stale.rebuild(tx, f.Space)
}

// LoseContent puts a stand-in or the rest of a removed op in the place of the outline that this store has of the same op. An edge leaves out a
// content because the core holds the op, and cannot see that the core has only a stand-in. LoseContent ignores any other
// entry.
func LoseContent(tx session.Tx, space string, e protocol.Entry) error {
	op, malformed := session.DecodeOp(e.Bytes)
	if malformed != nil || !session.IsHollow(&op) || session.ShowsErasure(&op) {
		return nil
	}
	rec, _, err := session.RecordAt(tx, space, op.Dot)
	if err != nil || rec.Outline == nil || rec.Hash != e.Hash {
		return err
	}
	var stale staleSessions
	if err := restoreTold(tx, protocol.Feed{Space: space, Origin: op.Dot.Origin}, op.Dot, rec.Chain, e, &stale); err != nil {
		return err
	}
	return stale.rebuild(tx, space)
}

// staleSessions are the sessions of a space that must be rebuilt, because an op and its stand-in have changed places.
// The value says that the session's log does not name all of its ops.
type staleSessions map[string]bool

// add notes the session of an op that was just stored.
func (s *staleSessions) add(r session.Reader, at protocol.FeedSeq, id string) error {
	rec, err := record(r, at.Feed, at.Seq)
	if err != nil {
		return err
	}
	s.logged(id)
	if rec.Slot == 0 {
		(*s)[id] = true
	}
	return nil
}

// logged notes a session in whose log the op has a place.
func (s *staleSessions) logged(id string) {
	if *s == nil {
		*s = make(staleSessions)
	}
	if _, noted := (*s)[id]; !noted {
		(*s)[id] = false
	}
}

// addIfSwapped notes the sessions that change if an op that was just stored is a stand-in, and the op itself was applied
// here, or the reverse.
func (s *staleSessions) addIfSwapped(tx session.Tx, op *session.Op) error {
	stoodIn, err := session.StandsInAt(tx, op.Space, op.Dot)
	if err != nil || stoodIn == op.StandsIn() || op.Freed() { // a freed op has the effect of the whole one
		return err
	}
	if stoodIn {
		err = session.DropStandIn(tx, op.Space, op.Dot)
	}
	if err != nil {
		return err
	}
	applied, err := session.Recall(tx, op.Space, op.Dot)
	if err != nil {
		return err
	}
	if applied.Session != "" {
		s.logged(applied.Session)
	}
	if applied.Session == op.Session && erased(tx, op.Space, op.Session) {
		return nil // its log may be purged, and it shows nothing either way
	}
	return s.add(tx, protocol.FeedSeq{Space: op.Space, Origin: op.Dot.Origin, Seq: op.Dot.Seq}, op.Session)
}

// rebuild rebuilds the sessions, from their logs where that is possible: that reads far less than the whole space.
func (s staleSessions) rebuild(tx session.Tx, space string) error {
	for _, id := range slices.Sorted(maps.Keys(s)) {
		var err error
		if !s[id] {
			err = merge.Rebuild(tx, space, id)
		}
		if s[id] || errors.Is(err, session.ErrCorrupt) {
			err = Rebuild(tx, space, id)
		} else if err == nil {
			err = purgeIfErased(tx, space, id)
		}
		if err != nil {
			return fmt.Errorf("rebuild session %s of %s: %w", id, space, err)
		}
	}
	return nil
}

// purgeIfErased has a session that was rebuilt purged again.
func purgeIfErased(tx session.Tx, space, id string) error {
	if erased(tx, space, id) {
		return tx.Put(goneKey(space, id), nil)
	}
	return nil
}

// erased reports whether a session is known to be erased.
func erased(r session.Reader, space, id string) bool {
	_, err := views.View(r, space, id)
	return errors.Is(err, session.ErrSessionErased)
}

// Sought reports whether the store has a stand-in at a dot for which [Recover] could still get something: its session
// is not erased, and it has the hash of another op. The stand-ins of earlier releases have their own hash, and so have those
// that [Replica.Reissue] made.
func Sought(r session.Reader, space string, dot vclock.Dot) (bool, error) {
	f := protocol.Feed{Space: space, Origin: dot.Origin}
	head, err := HeadOf(r, f)
	if err != nil || head.Seq < dot.Seq {
		return false, err
	}
	op, rec, err := opAt(r, f, dot.Seq)
	if err != nil || !op.StandsIn() || rec.Hash == protocol.HashOp(rec.Bytes) {
		return false, err
	}
	if op.Freed() {
		if wanted, err := retention.WantedBack(r, space, dot); !wanted || err != nil {
			return false, err
		}
	}
	return !erased(r, space, op.Session), nil
}
