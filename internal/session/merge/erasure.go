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
	return errors.Join(a.Tx.Put(session.InForceKey(space, x.Label), b), a.Tx.Put(session.DueKey(space, session.DueArrived, x.Label, ""), nil))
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

// lateBytesEach is how many bytes of late ops count in a purge as one record.
const lateBytesEach = 1 << 10

// clearLate deletes up to limit late ops that known covers.
func clearLate(tx session.Tx, space, sessionID string, known vclock.Vector, limit int) (int, error) {
	var seen []vclock.Dot
	for l, err := range session.EachLate(tx, session.LatePrefix(space, sessionID), nil) {
		if err != nil {
			return 0, err
		}
		if known.Covers(l.Dot) && len(seen) < limit {
			seen = append(seen, l.Dot)
		}
	}
	for _, dot := range seen {
		if err := tx.Delete(session.LateKey(space, sessionID, dot)); err != nil {
			return 0, fmt.Errorf("clear late op %v: %w", dot, err)
		}
	}
	return len(seen), nil
}

// listOver updates the index of sessions that are over after an op: the session is listed as not yet noticed, or not at all.
func listOver(tx session.Tx, space, sessionID string, m *session.Head) error {
	var at uint64
	if m.IsOver() {
		at = 1
	}
	return session.MoveOver(tx, space, sessionID, m, at)
}
