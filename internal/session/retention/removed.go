package retention

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/vclock"
)

// Scrubbed tells what [Scrub] has emptied.
type Scrubbed struct {
	Ops    int
	Since  uint64 // when the first of them was removed, in milliseconds since 1970
	Values bool   // some of them may have been shown in the session's context or conflicts
	More   bool   // the limit has ended the work
}

// ScrubCauses returns the ops that have caused the first notes of a session, up to limit. It ends before the first op that
// holds refuses. ready is false if [Scrub] would do nothing with them.
func ScrubCauses(r session.Reader, space, sessionID string, holds func(vclock.Dot) bool, limit int) (held vclock.Vector, ready bool, _ error) {
	notes, err := session.ScrubsFrom(r, session.ScrubPrefix(space, sessionID), nil, limit)
	m, unread := session.HeadAt(r, space, sessionID)
	if err = cmp.Or(err, unread); err != nil {
		return held, false, err
	}
	for _, n := range notes {
		if !outdated(&n, m) {
			e, _, err := session.EntryOrRow(r, space, sessionID, n.Cause)
			if err != nil || !holds(e.Dot) {
				return held, ready, err
			}
			held = held.With(e.Dot)
		}
		ready = true
	}
	return held, ready, nil
}

// outdated reports whether an erasure or a rebuild has made a note useless.
func outdated(n *session.Scrub, m *session.Head) bool {
	return m == nil || m.Gone() || n.Cause > m.Slots
}

// Scrub empties the removed and redacted ops of a session. It stops after about limit records, and at a cause that held does not
// cover. The core must have the cause first, or else emptied ops could reach other nodes while their cause is lost with this node.
func Scrub(tx session.Tx, space, sessionID string, held vclock.Vector, limit int) (Scrubbed, error) {
	notes, err := session.ScrubsFrom(tx, session.ScrubPrefix(space, sessionID), nil, limit)
	m, unread := session.HeadAt(tx, space, sessionID)
	if err = cmp.Or(err, unread); err != nil {
		return Scrubbed{}, err
	}
	s := scrubbing{Reader: tx, Space: space, Session: sessionID, Head: m, tx: tx, held: held, left: limit}
	for _, n := range notes {
		if !outdated(&n, m) {
			cause, err := s.OpInSlot(n.Cause)
			if err != nil || !held.Covers(cause.Dot) {
				return s.done, err
			}
			if waits, err := s.awaitsCarrying(&cause, &cause); err != nil {
				return s.done, err
			} else if waits { // the note stays, and holds up no other
				continue
			}
			if err := s.follow(&n, &cause); err != nil {
				return s.done, fmt.Errorf("empty what op %v has removed in session %s: %w", cause.Dot, sessionID, err)
			}
			s.done.More = n.From <= n.To
			if s.done.More {
				return s.done, tx.Put(n.Key(), n.Value())
			}
		}
		if err := tx.Delete(n.Key()); err != nil {
			return s.done, err
		}
	}
	s.done.More = len(notes) == limit
	return s.done, nil
}

// scrubbing is one step of [Scrub].
type scrubbing struct {
	session.Source
	tx   session.Tx
	held vclock.Vector
	left int // records
	done Scrubbed
}

// follow works through the slots of a note, and moves its beginning.
func (s *scrubbing) follow(n *session.Scrub, cause *session.Op) error {
	removal, _ := cause.Body.(session.Remove)
	takes := removal.Takes()
	for ; n.From <= n.To && s.left > 0; n.From++ {
		s.left--
		op, err := s.OpInSlot(n.From)
		if err != nil {
			return err
		}
		if op.Session == "" { // it is in a gap
			continue
		}
		fate, err := s.fateBy(cause, takes, &op)
		if err != nil {
			return err
		}
		if fate <= op.Fate {
			continue
		}
		waits, err := s.awaitsCarrying(cause, &op)
		if waits { // the edit becomes the cause of a note, so the core must hold it first
			own := session.Scrub{Space: s.Space, Session: s.Session, Cause: n.From, From: n.From, To: n.From}
			err = s.tx.Put(own.Key(), own.Value())
		} else if err == nil {
			s.done.Since = cmp.Or(s.done.Since, cause.Made().Wall)
			err = s.empty(op, fate)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// awaitsCarrying reports whether an op is an edit of a removed copy that may not have reached the original yet; see package copies.
// The edit does not wait if a client has redacted or removed the original, or if the cause is a client's request.
func (s *scrubbing) awaitsCarrying(cause, op *session.Op) (bool, error) {
	x, edits := op.Body.(session.Edit)
	removal, _ := cause.Body.(session.Remove)
	if !edits || op.Fate != session.Intact || !removal.Settles && cause.Dot != op.Dot {
		return false, nil
	}
	original, err := s.Survivor(x.Message)
	if original == x.Message || err != nil {
		return false, err
	}
	if _, live, err := session.LocateMessage(s.tx, s.Space, s.Session, s.Head, original); !live || err != nil {
		return false, err
	}
	if changes, err := session.EditsAt(s.tx, s.Space, s.Session, original); changes.Redacted || err != nil {
		return false, err
	}
	unsettled, err := s.tx.Get(session.Unsettled{Space: s.Space, Session: s.Session}.Key())
	return err == nil && (unsettled != nil || !s.held.Covers(op.Dot)), err
}

// fateBy returns the fate of an op, as far as cause has brought it about.
func (s *scrubbing) fateBy(cause *session.Op, takes func(id string) bool, op *session.Op) (session.Fate, error) {
	fate, err := s.FateOf(op)
	if err != nil || fate <= op.Fate {
		return op.Fate, err
	}
	id, err := s.MessageOf(op)
	if err != nil {
		return op.Fate, err
	}
	caused := cause.Dot == op.Dot
	if x, redacts := cause.Body.(session.Redact); redacts {
		caused, fate = x.Message == id, session.Blanked
	} else if x, removes := cause.Body.(session.Remove); removes {
		caused = takes(id)
		if caused && x.Scope != session.OnlyMessages && !followsMessage(op) {
			caused, err = session.CoversWrite(s.tx, cause.Deps, op)
			if !caused && err == nil {
				caused, err = s.RemovesOnlyCleared(op, cause.Deps)
			}
		}
	}
	if _, completes := op.Body.(session.Complete); caused && !completes && id != "" && s.Head.PutAgain {
		var hidden []vclock.Dot
		hidden, err = s.HiddenPuts(id)
		waits := func(put vclock.Dot) bool { return put == op.Dot || followsMessage(op) && op.Deps.Covers(put) }
		caused = !slices.ContainsFunc(hidden, waits)
	}
	if !caused || err != nil {
		return op.Fate, err
	}
	if fate == session.Removed {
		if missing, err := s.mayEditMissingMessage(op, id); missing || err != nil {
			return op.Fate, err
		}
	}
	return fate, nil
}

// mayEditMissingMessage reports whether an op is an edit whose message may be in a hole of the session. An edit stays for as long
// as its message does, and no removal here has seen a message that is missing. So such an edit only looks removed, and takes
// effect when the hole is filled. The message is not missing if the log has a put of it that the edit had seen.
func (s *scrubbing) mayEditMissingMessage(op *session.Op, id string) (bool, error) {
	if _, edits := op.Body.(session.Edit); !edits || !s.Head.HasHoles {
		return false, nil
	}
	rec, _, err := session.RecordAt(s.tx, s.Space, op.Dot)
	if err != nil {
		return false, err
	}
	for slot := rec.Slot; slot > 0; slot-- {
		s.left--
		other, err := s.OpInSlot(slot)
		if err != nil {
			return false, err
		}
		if session.MessageID(&other) == id && op.Deps.Covers(other.Dot) {
			return false, nil
		}
	}
	return true, nil
}

// followsMessage reports whether an op goes with its message, even if the remover had not seen the op.
func followsMessage(op *session.Op) bool {
	_, edits := op.Body.(session.Edit)
	_, completes := op.Body.(session.Complete)
	return edits || completes
}

func (s *scrubbing) empty(op session.Op, fate session.Fate) error {
	rec, _, err := session.RecordAt(s.tx, s.Space, op.Dot)
	if err != nil {
		return err
	}
	s.left -= len(rec.Bytes) / freeBytesEach
	if x, edits := op.Body.(session.TextEdit); edits {
		if err := texts.DropSaved(s.tx, s.Space, s.Session, x.Name); err != nil {
			return err
		}
	}
	if err := s.unlistWriter(&op); err != nil {
		return err
	}
	_, puts := op.Body.(session.Put)
	s.done.Ops++
	s.done.Values = s.done.Values || !puts || s.Head.PutAgain || fate == session.Removed
	return storeHollow(s.tx, session.Reduced(op, fate), rec)
}

// unlistWriter takes an op off the lists that [FreeReplaced] keeps, whose keys have the op's paths.
func (s *scrubbing) unlistWriter(op *session.Op) error {
	places, _ := placesOf(op)
	if examined, err := freeingCursor(s.tx, s.Space, s.Session); examined == 0 || len(places) == 0 {
		return err
	}
	f, self := freeing{tx: s.tx}, session.Op{Space: s.Space, Session: s.Session, Deps: vclock.Of(op.Dot)}
	for _, place := range places {
		if _, err := f.replaceWriters(&self, place, false); err != nil {
			return err
		}
	}
	s.left -= len(places)
	return s.tx.Delete(partlyKey(op))
}

// releaseExpired makes the note of the removal at a slot due, if it has waited for retention.
func releaseExpired(tx session.Tx, space, sessionID string, slot uint64) error {
	n := session.Scrub{Space: space, Session: sessionID, Cause: slot}
	value, err := tx.Get(n.ExpiredKey())
	if value == nil {
		return err
	}
	return errors.Join(tx.Put(n.Key(), value), tx.Delete(n.ExpiredKey()))
}
