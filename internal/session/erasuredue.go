package session

import (
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// A request, and a write of a label that has a request, each leave a note in their commit. [EraseDue] checks the
// sessions of the notes and deletes the notes. So a crash loses no work, and an old request costs nothing.

// EraseDue erases one batch of the sessions that requests to erase by label cover; see [erase.DueErasures]. If it erases
// none, it reports [Written.Replayed].
type EraseDue struct {
	// Arrived includes the requests and sessions that came from other nodes. Without it, the node only finishes the
	// requests of its own clients.
	//
	// HAZARD: a node that is behind may lack the op that removed a label long ago.
	Arrived bool
	// Through, unless nil, leaves those sessions for later that have the label by a write which it does not cover.
	// See [erase.DueWrites].
	Through *vclock.Vector
}

func (EraseDue) isAction() {}

// DuePrefixAll begins the key of each [DueNote].
const DuePrefixAll = "d/"

// Kinds of notes, in the order in which they are settled.
const (
	DueAsked      = '1' // a client of this node made the request
	DueArrived    = '2'
	DueEverywhere = '3' // the space is to get the cluster's request; see [erase.Everywhere]
	DueTurns      = '4' // turns of an asker may have missed her departure; the note has her [ReceiptLabel]
)

// DueNote says that sessions with a label are to be checked.
type DueNote struct {
	Kind    byte
	Label   Digest
	Session string // the one to check; empty: all with the label
	// After is the value of the record. With all sessions, it is the last one that was checked. With one session, it is empty
	// or says how far an asker's turns are erased.
	After string
}

func DuePrefix(space string) []byte { return append([]byte(DuePrefixAll+space), 0) }

func DueKey(space string, kind byte, label Digest, session string) []byte {
	return append(append(append(DuePrefix(space), kind), label[:]...), session...)
}

// DueNotes lists the notes of a space: all if arrived is set, otherwise only those for requests of this node's clients.
func DueNotes(r Reader, space string, arrived bool) (notes []DueNote, _ error) {
	prefix := DuePrefix(space)
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("scan due erasures: %w", err)
		}
		rest := e.Key[len(prefix):]
		if len(rest) <= LabelBytes {
			return nil, &CorruptError{Key: e.Key, Err: ErrPacked, Hint: RepairHint}
		}
		if rest[0] != DueAsked && !arrived {
			break
		}
		notes = append(notes, DueNote{rest[0], Digest(rest[1:]), string(rest[1+LabelBytes:]), string(e.Value)})
	}
	return notes, nil
}

// Read returns the requests of a note, and up to limit of its sessions (0: all).
func (n DueNote) Read(r Reader, space string, limit int) (requests []ErasureRequest, ids []string, err error) {
	if requests, err = ErasureRequestsFor(r, space, n.Label); n.Session != "" || err != nil {
		return requests, []string{n.Session}, err
	}
	ids, err = SessionsToCheck(r, space, n.Label, n.After, limit)
	return requests, ids, err
}

// SessionsToCheck lists up to limit sessions (0: all) by name, starting after the given one. It includes all that have the label, and
// may include others.
func SessionsToCheck(r Reader, space string, label Digest, after string, limit int) (ids []string, err error) {
	if listed, err := HasLabels(r); err != nil {
		return nil, err
	} else if !listed {
		return SessionNames(r, space, after, limit)
	}
	prefix := LabelPrefix(space, label)
	for e, err := range r.Scan(prefix, append(LabelKey(space, label, after), 0), false) {
		if err != nil {
			return nil, fmt.Errorf("scan labels: %w", err)
		}
		ids = append(ids, string(e.Key[len(prefix):]))
		if len(ids) == limit {
			break
		}
	}
	late, err := lateLabelWrites(r, append([]byte(LatePrefixAll+space), 0))
	for i := range late {
		if late[i].Session > after && slices.Contains(LabelHashesOf(&late[i]), label) {
			ids = append(ids, late[i].Session)
		}
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	if limit > 0 {
		ids = ids[:min(len(ids), limit)]
	}
	return ids, err
}

// MayHaveLabel reports whether a session of a space may have a label. In doubt, as with a damaged index, it says yes.
func MayHaveLabel(r Reader, space string, label Digest) (bool, error) {
	ids, err := SessionsToCheck(r, space, label, "", 1)
	if errors.Is(err, ErrCorrupt) {
		return true, nil
	}
	return len(ids) > 0, err
}

// Writes is [erase.DueWrites] for one note.
func (n DueNote) Writes(r Reader, space string) (all vclock.Vector, _ error) {
	requests, ids, err := n.Read(r, space, 0)
	if err != nil {
		return all, err
	}
	for _, id := range ids {
		var writes []Op
		due, err := ErasureDue(r, space, id, requests)
		if due != nil {
			writes, err = LabelWrites(r, space, id, n.Label)
		}
		if err != nil {
			return all, err
		}
		for i := range writes {
			all = all.Merge(vclock.Of(writes[i].Dot))
		}
	}
	return all, nil
}

// HasWork reports whether the command would check any session of a space.
func (do EraseDue) HasWork(r Reader, space string) (bool, error) {
	notes, err := NotesFor(do, r, space, 1)
	return len(notes) > 0, err
}

// NotesFor lists up to limit notes that the command settles.
func NotesFor(do EraseDue, r Reader, space string, limit int) (notes []DueNote, _ error) {
	all, err := DueNotes(r, space, do.Arrived)
	for i := 0; i < len(all) && len(notes) < limit; i++ {
		if later, err := LeavesForLater(do, r, space, all[i]); err != nil {
			return nil, err
		} else if !later {
			notes = append(notes, all[i])
		}
	}
	return notes, err
}

// LeavesForLater reports whether the note is for one session, and the command leaves that session for later. It does so
// with a session that is hidden and awaits a change of the label, and with one that [EraseDue.Through] does not cover.
func LeavesForLater(do EraseDue, r Reader, space string, note DueNote) (bool, error) {
	if note.Kind == DueAsked || note.Session == "" {
		return false, nil
	}
	awaited, err := AwaitedFor(r, space, note.Session, note.Label)
	if err != nil {
		return false, err
	}
	if len(awaited) > 0 {
		return note.isHidden(r, space)
	}
	if do.Through == nil {
		return false, nil
	}
	writes, err := note.Writes(r, space)
	return !do.Through.Includes(writes), err
}

// isHidden reports whether a request covers the one session of a note, and clients no longer see that session.
func (n DueNote) isHidden(r Reader, space string) (bool, error) {
	due, err := dueFor(r, space, n.Session, n.Label)
	if due == nil || err != nil {
		return false, err
	}
	m, err := HeadAt(r, space, n.Session)
	return err == nil && !m.Visible(), err
}
