package merge

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Rebuild computes a session's records from its ops in one transaction, after damage or when a new release knows more kinds of ops. It
// finds the ops through the session's log. Use [RebuildFrom] if the log is incomplete, as after a partial purge, or if a dependency
// was forgotten. A fully purged session has nothing to rebuild.
func Rebuild(tx session.Tx, space, sessionID string) error {
	if m, err := session.HeadAt(tx, space, sessionID); err == nil && m != nil && m.Erased && m.Purged == m.Slots {
		return nil
	}
	waiting, err := rebuild(tx, space, sessionID, logged(tx, space, sessionID))
	if err == nil && len(waiting) > 0 { // they were applied: what they depend on was forgotten since, or is in no log
		w := waiting[0]
		return &session.CorruptError{Key: session.LogKey(space, sessionID, max(w.rec.Slot, 1)), Err: fmt.Errorf("op %v depends on ops that are gone", w.op.Dot)}
	}
	return err
}

// RebuildFrom is [Rebuild] with the dots of the ops to consider, in any order:
// all those of the space will do. Ops of other sessions and ops whose
// dependencies are missing are left alone. If the session turns out to be
// erased, Purge is due again.
func RebuildFrom(tx session.Tx, space, sessionID string, feed iter.Seq2[vclock.Dot, error]) error {
	_, err := rebuild(tx, space, sessionID, feed)
	return err
}

// rebuild rebuilds a session, and returns the ops whose dependencies are missing. A session with holes applies those too, so that
// nothing visible disappears.
func rebuild(tx session.Tx, space, sessionID string, feed iter.Seq2[vclock.Dot, error]) ([]rebuilt, error) {
	var force bool
	ops, err := opsOf(tx, space, sessionID, feed)
	if err == nil {
		err = nothingLeftOut(tx, space, sessionID, ops)
	}
	if err == nil {
		force, err = hadHoles(tx, space, sessionID)
	}
	if err == nil {
		err = forget(tx, space, sessionID)
	}
	if err == nil {
		ops, err = applyAll(tx, space, ops, force)
	}
	if err != nil {
		return nil, fmt.Errorf("rebuild session %s: %w", sessionID, err)
	}
	return ops, nil
}

// opsOf reads the ops in feed that belong to a session.
func opsOf(r session.Reader, space, sessionID string, feed iter.Seq2[vclock.Dot, error]) ([]rebuilt, error) {
	var ops []rebuilt
	for dot, err := range feed {
		if err != nil {
			return nil, err
		}
		op, rec, err := session.OutlineAt(r, space, dot)
		if err != nil {
			return nil, err
		}
		if op.Session == sessionID {
			ops = append(ops, rebuilt{op, rec})
		}
	}
	// In their former order the ops get their former slots, so few records change. Slot 0, of an op that waits, sorts last.
	slices.SortStableFunc(ops, func(a, b rebuilt) int { return cmp.Compare(a.rec.Slot-1, b.rec.Slot-1) })
	return ops, nil
}

// applyAll applies ops of one session, and returns those whose dependencies are missing. With force it applies those too.
func applyAll(tx session.Tx, space string, ops []rebuilt, force bool) ([]rebuilt, error) {
	for erase := false; len(ops) > 0; {
		waiting, err := reapply(tx, space, ops, erase)
		switch stuck := len(waiting) == len(ops); {
		case err != nil:
			return nil, err
		case stuck && erase && force:
			return nil, applyOverHoles(tx, space, waiting)
		case stuck && erase:
			return waiting, nil
		case stuck: // erasures may need less than other ops, see [Ready]
			if err := shelve(tx, space, waiting); err != nil {
				return nil, err
			}
		}
		erase, ops = len(waiting) == len(ops), waiting
	}
	return nil, nil
}

type rebuilt struct {
	op  session.Op
	rec session.Record
}

// reapply applies the ops that are ready and returns the others; erasures only if erase
// is set.
func reapply(tx session.Tx, space string, ops []rebuilt, erase bool) ([]rebuilt, error) {
	var waiting []rebuilt
	for _, o := range ops {
		if _, is := o.op.Body.(session.Erase); is && !erase {
			waiting = append(waiting, o)
			continue
		}
		if err := o.apply(tx, space, false); errors.Is(err, session.ErrNotReady) {
			waiting = append(waiting, o)
		} else if err != nil {
			return nil, err
		}
	}
	return waiting, nil
}

// apply applies the op, and stores its record with its new slot.
func (o rebuilt) apply(tx session.Tx, space string, force bool) error {
	done, err := apply(tx, o.op, force)
	switch {
	case err != nil:
		return err
	case done.Forgotten():
		return session.FoldOp(tx, space, o.op.Dot, o.rec)
	case done.Duplicate:
		return nil
	}
	o.rec.Slot = done.Slot
	return session.PutRecord(tx, space, o.op.Dot, o.rec)
}

// shelve clears the slots of ops that still wait.
func shelve(tx session.Tx, space string, waiting []rebuilt) error {
	for _, o := range waiting {
		if o.rec.Slot == 0 {
			continue
		}
		o.rec.Slot = 0
		if err := session.PutRecord(tx, space, o.op.Dot, o.rec); err != nil {
			return err
		}
	}
	return nil
}

// logged yields the dots of the session's log. If the
// head record can be read, it checks against it that the log is whole.
func logged(r session.Reader, space, sessionID string) iter.Seq2[vclock.Dot, error] {
	return func(yield func(vclock.Dot, error) bool) {
		var dots []vclock.Dot
		for e, err := range r.Scan(session.NamedKey(space, sessionID, session.RecLog, ""), nil, false) {
			if err != nil {
				yield(vclock.Dot{}, err)
				return
			}
			at, err := session.DecodeLogEntry(e.Key, e.Value)
			if err != nil {
				yield(vclock.Dot{}, err)
				return
			}
			if want := session.LogKey(space, sessionID, uint64(len(dots)+1)); !bytes.Equal(e.Key, want) {
				yield(vclock.Dot{}, session.MissingError(want))
				return
			}
			dots = append(dots, at.Dot)
		}
		m, err := session.HeadAt(r, space, sessionID)
		unknown := err != nil && len(dots) == 0 // the log may have been purged
		if unknown || err == nil && m != nil && m.Slots > uint64(len(dots)) {
			yield(vclock.Dot{}, session.MissingError(session.LogKey(space, sessionID, uint64(len(dots)+1))))
			return
		}
		for _, dot := range dots {
			if !yield(dot, nil) {
				return
			}
		}
	}
}

// forget deletes all derived records of a session, the index entries too.
func forget(tx session.Tx, space, sessionID string) error {
	m, err := session.HeadAt(tx, space, sessionID)
	switch {
	case errors.Is(err, session.ErrCorrupt):
		if err := forgetIndexed(tx, space, sessionID); err != nil {
			return err
		}
	case err != nil:
		return err
	case m != nil:
		if err := session.MoveKey(tx, m.Bucket, 0, func(n uint64) []byte { return session.ActivityKey(space, n, sessionID) }); err != nil {
			return err
		}
		if err := session.MoveKey(tx, m.ExpiryIndex, 0, func(n uint64) []byte { return session.ExpiryKey(n, space, sessionID) }); err != nil {
			return err
		}
		if err := session.MoveKey(tx, m.OverIndex, 0, func(n uint64) []byte { return session.OverKey(n, space, sessionID) }); err != nil {
			return err
		}
		if err := unlistLabels(tx, space, sessionID, m.IndexHashes()); err != nil {
			return err
		}
	}
	kept, err := session.SoundFileRecords(tx, space, sessionID) // the ops cannot give these again
	if err == nil {
		_, err = session.ClearPrefix(tx, session.Prefix(space, sessionID), -1)
	}
	for i := 0; i < len(kept) && err == nil; i++ {
		err = tx.Put(kept[i].Key, kept[i].Value)
	}
	return err
}

// forgetIndexed looks for the index entries of a session whose head record is
// damaged.
func forgetIndexed(tx session.Tx, space, sessionID string) error {
	var keys [][]byte
	for e, err := range tx.Scan(session.ActivityPrefix(space), nil, false) {
		if err != nil {
			return fmt.Errorf("scan activity: %w", err)
		}
		if _, name, err := session.ParseActivityKey(space, e.Key); err == nil && name == sessionID {
			keys = append(keys, e.Key)
		}
	}
	labels := session.LabelsPrefix(space)
	for e, err := range tx.Scan(labels, nil, false) {
		if err != nil {
			return fmt.Errorf("scan labels: %w", err)
		}
		if at := len(labels) + session.LabelBytes; len(e.Key) > at && string(e.Key[at:]) == sessionID {
			keys = append(keys, e.Key)
		}
	}
	for _, prefix := range [...]string{session.ExpiryPrefix, session.OverPrefix} {
		for e, err := range tx.Scan([]byte(prefix), nil, false) {
			if err != nil {
				return fmt.Errorf("scan %s: %w", prefix, err)
			}
			if d, err := session.ParseTimedKey(prefix, e.Key); err == nil && d.Space == space && d.Session == sessionID {
				keys = append(keys, e.Key)
			}
		}
	}
	for _, key := range keys {
		if err := tx.Delete(key); err != nil {
			return fmt.Errorf("delete %q: %w", key, err)
		}
	}
	return nil
}
