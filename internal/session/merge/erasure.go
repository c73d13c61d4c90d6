package merge

import (
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

func (a *applier) storeErasure(x session.LabelErasure) error {
	space := a.Op.Space
	if a.Op.Session != session.ErasureSession {
		return nil
	}
	if known, err := a.Tx.Get(session.KnownErasureKey(space, x.ID)); known != nil || err != nil { // it was made again after a fork
		return err
	}
	list, err := session.InForceAt(a.Tx, space, x.Label)
	if err != nil {
		return err
	}
	list = append(without(list, func(e session.InForce) bool { return slices.Contains(x.Follows, e.ID) }), session.InForce{ID: x.ID, Dot: a.Op.Dot})
	slices.SortFunc(list, func(e, f session.InForce) int { return e.Dot.Compare(f.Dot) })
	var b []byte
	for _, e := range list {
		b = session.PackDot(append(b, e.ID[:]...), e.Dot)
	}
	for _, id := range append([]session.ErasureID{x.ID}, x.Follows...) {
		if err := a.Tx.Put(session.KnownErasureKey(space, id), []byte{1}); err != nil {
			return fmt.Errorf("store erasure by label: %w", err)
		}
	}
	if err := a.Tx.Put(session.InForceKey(space, x.Label), b); err != nil {
		return err
	}
	if x.Departed != "" { // this node may have turns that the receipt's author lacked
		return a.Tx.Put(session.DueKey(space, session.DueTurns, x.Label, x.Departed), nil)
	}
	// Most spaces have no session with the label, and a session that gets it later leaves a note of its own.
	if labelled, err := session.MayHaveLabel(a.Tx, space, x.Label); !labelled || err != nil {
		return err
	}
	return a.Tx.Put(session.DueKey(space, session.DueArrived, x.Label, ""), nil)
}

// ofNode returns what a vector covers of one node.
func ofNode(v vclock.Vector, node string) vclock.Vector {
	var own []vclock.Dot
	for o, seq := range v.All() {
		if o.Node() == node {
			own = append(own, vclock.Dot{Origin: o, Seq: seq})
		}
	}
	return vclock.Of(own...)
}

// noteLabelled leaves a note for each label of a session that has a request.
func noteLabelled(tx session.Tx, space, sessionID string, labels []session.Digest) error {
	for _, label := range labels {
		requests, err := tx.Get(session.InForceKey(space, label))
		if requests == nil && err == nil {
			requests, err = tx.Get(session.EverywhereKey(label))
		}
		if requests != nil || errors.Is(err, session.ErrCorrupt) { // whoever settles the note has the record repaired
			err = tx.Put(session.DueKey(space, session.DueArrived, label, sessionID), nil)
		}
		if err != nil {
			return fmt.Errorf("note a label of session %s: %w", sessionID, err)
		}
	}
	return nil
}

// IndexAskers lists a session under the names of its askers, and has it checked if one of them is to be erased. It returns
// the number of those names.
func IndexAskers(tx session.Tx, space, sessionID string) (int, error) {
	m, err := session.HeadAt(tx, space, sessionID)
	if err != nil || m == nil {
		return 0, err
	}
	names := m.AskerHashes()
	return len(names), errors.Join(session.ListLabels(tx, space, sessionID, names), noteLabelled(tx, space, sessionID, names))
}

// noteEmptied applies an op whose content another node has removed.
func (a *applier) noteEmptied() error {
	if a.Op.Freed() {
		return nil
	}
	if a.Op.StandsIn() {
		return a.Tx.Put(session.StandInKey(a.Op.Space, a.Op.Dot), nil)
	}
	a.Head.Emptied = true
	return nil
}

// erase resets the head, and keeps only which ops were applied. [Purge] deletes the other records.
func (a *applier) erase(x session.Erase) error {
	m := a.Head
	if err := unlistLabels(a.Tx, a.Op.Space, a.Op.Session, m.IndexHashes()); err != nil {
		return err
	}
	if m.Replacing {
		if err := (session.Replacement{Space: a.Op.Space, Session: a.Op.Session}).Drop(a.Tx); err != nil {
			return err
		}
	}
	m.CoverAll(vclock.Vector{}) // Purge leaves only the head record
	bare := session.Head{Vector: m.Vector, Firsts: m.Firsts, Slots: m.Slots, Latest: m.Latest, Erased: true}
	bare.Bucket, bare.ExpiryIndex, bare.OverIndex = m.Bucket, m.ExpiryIndex, m.OverIndex // saveHead removes the index entries
	bare.Forgotten = x.Forget
	if x.Forget {
		bare.Known, bare.Cleared, bare.Erasing = a.Op.Deps, x.Cleared, x.More
	}
	*m = bare
	return nil
}

// noteOtherTurns keeps the [session.OtherTurns] of a session up to date, before an erasure changes the head. The first erasure
// leaves that note if this node has ops which the erasure had not seen. A further one can only take more.
func (a *applier) noteOtherTurns(x session.Erase) error {
	m, key := a.Head, session.OtherTurnsKey(a.Op.Space, a.Op.Session)
	note := &session.OtherTurns{Seen: a.Op.Deps, Askers: x.Askers}
	switch {
	case x.Forget:
		return nil
	case m.ErasedOnRequest():
		earlier, err := session.OtherTurnsAt(a.Tx, a.Op.Space, a.Op.Session)
		if earlier == nil && err == nil {
			return nil
		}
		if x.Askers == "" {
			return a.Tx.Delete(key)
		}
		if err != nil {
			return err
		}
		note.Seen, note.Askers = earlier.Seen, earlier.Askers+" "+x.Askers
	case x.Askers == "" || !m.Forgotten && a.Op.Deps.Includes(a.before):
		return nil
	case m.Forgotten: // late writes cannot be redacted, so the erasure takes the session also if it has seen other askers
		note.Seen = m.Known
	}
	return a.Tx.Put(key, note.AppendBinary(nil))
}

// eraseAgain applies a further erasure to a session that was forgotten. With Forget
// it comes from another node that forgot the session, or from [session.ClearLate]: the ops
// that it covers did not come late. Without Forget nothing of the session is to be
// left.
//
// In a session that was cleared, an erasure without Cleared covers the writes of its
// own node only: other nodes carry theirs to the next session, see [session.CarryLate].
func eraseAgain(m *session.Head, x session.Erase, op *session.Op) {
	m.Erasing = x.Forget && x.More
	m.Forgotten = x.Forget
	if x.Forget {
		deps := op.Deps
		if m.Cleared && !x.Cleared {
			deps = ofNode(deps, op.Dot.Origin.Node())
		}
		m.Known, m.Cleared = m.Known.Merge(deps), m.Cleared || x.Cleared
		return
	}
	m.Known, m.Cleared = vclock.Vector{}, false
}
