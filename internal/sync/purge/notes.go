package purge

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Note says that records were deleted whose bytes may still be on the disk. The note is written in the commit of the
// deletion, and removed after the next compaction, so a crash cannot make a node overlook the bytes.
type Note struct {
	// Gone is the session that was erased, or that had removed ops. A note without a space stands for many sessions: see forgottenRemains and
	// [session.RemainsKey].
	replica.Gone
	// Since is when the deletion was asked for, in milliseconds since 1970; 0 if that is not known.
	Since uint64
	times uint64 // how often the note was written
}

var (
	forgottenRemains = replica.Gone{Session: "forgotten"} // sessions that were forgotten or cleared
	unknownRemains   = replica.Gone{Session: "unknown"}   // see NoteUnknownRemains
)

// Forgotten reports whether the note is about sessions that were forgotten or cleared, and not erased on request.
func (n Note) Forgotten() bool { return n.Gone == forgottenRemains }

// Unknown reports whether the note is about bytes that only a copy of the whole store is sure to leave behind.
func (n Note) Unknown() bool { return n.Gone == unknownRemains }

// Request returns the space, if the note is that of a request to erase by label.
func (n Note) Request() (space string, ok bool) {
	space, _, ok = strings.Cut(n.Session, " ")
	return space, ok && n.Space == ""
}

// DeletedSpace returns the space, if the note is that of [NoteSpaceRemains].
func (n Note) DeletedSpace() (space string, ok bool) {
	space, ok = strings.CutPrefix(n.Session, spaceRemains("").Session)
	return space, ok && n.Space == ""
}

func spaceRemains(space string) replica.Gone { return replica.Gone{Session: "\x01" + space} }

// NoteSpaceRemains notes that all records of a space were deleted.
func NoteSpaceRemains(tx session.Tx, space string) error {
	return noteRemains(tx, spaceRemains(space), 0)
}

// SpacesWithRemains lists the spaces that have the note of [NoteSpaceRemains].
func SpacesWithRemains(r session.Reader) (spaces []string, _ error) {
	prefix := remainsKey(spaceRemains(""))
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("list the remains of deleted spaces: %w", err)
		}
		spaces = append(spaces, string(e.Key[len(prefix):]))
	}
	return spaces, nil
}

const remainsPrefix = session.RemainsPrefix

func remainsKey(g replica.Gone) []byte { return []byte(remainsPrefix + g.Space + "\x00" + g.Session) }

// remainsOf decodes a note. The note is empty after a repair.
func remainsOf(g replica.Gone, value []byte) Note {
	if len(value) < 16 {
		return Note{Gone: g}
	}
	return Note{Gone: g, Since: binary.BigEndian.Uint64(value), times: binary.BigEndian.Uint64(value[8:])}
}

func noteRemains(tx session.Tx, g replica.Gone, since uint64) error {
	value, err := tx.Get(remainsKey(g))
	if _, err := storeread.SplitDamage(err); err != nil { // a damaged note is replaced
		return err
	}
	was := remainsOf(g, value)
	return tx.Put(remainsKey(g), session.RemainsValue(cmp.Or(was.Since, since), was.times+1))
}

// NoteFreedRemains notes that replaced values were freed. Their bytes leave together with those of forgotten sessions.
func NoteFreedRemains(tx session.Tx, now uint64) error { return noteRemains(tx, forgottenRemains, now) }

// NoteUnknownRemains notes that the disk may have bytes of any erased session.
func NoteUnknownRemains(tx session.Tx) error { return noteRemains(tx, unknownRemains, 0) }

// noteIfErased notes the remains of a session, if the session is erased.
func noteIfErased(tx session.Tx, g replica.Gone) error {
	at, erased, forgotten, err := session.ErasedAt(tx, g.Space, g.Session)
	if _, err := storeread.SplitDamage(err); err != nil || !erased { // a damaged session is built again, and purged then
		return err
	}
	if forgotten {
		g = forgottenRemains
	}
	return noteRemains(tx, g, at)
}

// NoteUnstored notes the erased sessions of ops that the store had already, or has refused. Their content is in a stream
// again, or is kept as evidence.
func NoteUnstored(tx session.Tx, space string, entries []protocol.Entry) error {
	last := ""
	for _, e := range entries {
		op, ok := withContent(e)
		if ok && !e.Hollow {
			if err := noteIfRemoved(tx, space, &op); err != nil {
				return err
			}
		}
		if !ok || op.Session == last {
			continue
		}
		last = op.Session
		if err := noteIfErased(tx, replica.Gone{Space: space, Session: last}); err != nil {
			return err
		}
	}
	return nil
}

// noteIfRemoved notes the remains of an op's session, if the store has emptied that op after a removal.
func noteIfRemoved(tx session.Tx, space string, op *session.Op) error {
	stored, _, err := session.OutlineAt(tx, space, op.Dot)
	if _, err := storeread.SplitDamage(err); err != nil || stored.Fate == session.Intact {
		return err
	}
	return noteRemains(tx, replica.Gone{Space: space, Session: stored.Session}, 0)
}

// withContent decodes an op, unless it is one that an erasure leaves as it is. Bytes that are no op belong to no session.
func withContent(e protocol.Entry) (op session.Op, ok bool) {
	op, err := session.DecodeOp(e.Bytes)
	_, erases := op.Body.(session.Erase)
	return op, err == nil && (!e.Hollow || op.Key != "") && !erases
}

// ListNotes returns up to limit notes, in the order of their keys. It leaves out the note of a request while a session
// that was forgotten before still has its records, since a compaction would leave those. Likewise it leaves out the note of a
// receipt (see [session.Receipts]) until the redacted turns are emptied.
func ListNotes(r session.Reader, limit int) (notes []Note, err error) {
	unpurged, err := oldestForgotten(r)
	if err != nil {
		return nil, err
	}
	for e, err := range r.Scan([]byte(remainsPrefix), nil, false) {
		if err != nil {
			return nil, fmt.Errorf("list the remains of erasures: %w", err)
		}
		space, id, _ := strings.Cut(string(e.Key[len(remainsPrefix):]), "\x00")
		note := remainsOf(replica.Gone{Space: space, Session: id}, e.Value)
		askedIn, request := note.Request()
		if at, waits := unpurged[askedIn]; request && waits && at <= note.Since {
			continue
		}
		if full, err := turnsNotEmptied(r, note); err != nil {
			return nil, err
		} else if full {
			continue
		}
		notes = append(notes, note)
		if len(notes) == limit {
			break
		}
	}
	return notes, nil
}

// turnsNotEmptied reports whether a note is that of a receipt whose session has redactions that wait or are not carried out.
func turnsNotEmptied(r session.Reader, n Note) (bool, error) {
	space, request := n.Request()
	dot, err := vclock.ParseDot(strings.TrimPrefix(n.Session, space+" "))
	if !request || err != nil {
		return false, nil
	}
	rec, held, err := session.RecordAt(r, space, dot)
	if damage, err := storeread.SplitDamage(err); damage != nil || err != nil || !held || rec.Fold != nil {
		return damage != nil, err
	}
	op, err := session.DecodeOp(rec.Known())
	receipt, _ := op.Body.(session.LabelErasure)
	if err != nil || receipt.Departed == "" {
		return false, err
	}
	for _, prefix := range [][]byte{session.WaitPrefix(space, receipt.Departed), session.ScrubPrefix(space, receipt.Departed)} {
		for _, err := range r.Scan(prefix, nil, false) {
			_, err = storeread.SplitDamage(err)
			return true, err
		}
	}
	return false, nil
}

// oldestForgotten returns by space the time of the oldest session that is forgotten and not purged yet.
func oldestForgotten(r session.Reader) (map[string]uint64, error) {
	oldest := map[string]uint64{}
	_, err := replica.Unpurged(r, 1, func(g replica.Gone) (bool, error) {
		at, _, forgotten, err := session.ErasedAt(r, g.Space, g.Session)
		if forgotten {
			oldest[g.Space] = min(at, cmp.Or(oldest[g.Space], at))
		}
		_, err = storeread.SplitDamage(err) // the purge has a damaged session repaired
		return false, err
	})
	return oldest, err
}

// ClearNotes removes the notes that were listed before a compaction. A note that was written again since stays.
func ClearNotes(tx session.Tx, notes []Note) error {
	for _, n := range notes {
		key := remainsKey(n.Gone)
		value, err := tx.Get(key)
		switch now := remainsOf(n.Gone, value); {
		case err != nil || value == nil:
		case now == n:
			err = tx.Delete(key)
		default: // without its time, which was that of the removed bytes
			err = tx.Put(key, session.RemainsValue(0, now.times))
		}
		if err != nil {
			return fmt.Errorf("clear the remains of erasures: %w", err)
		}
	}
	return nil
}

// HasRemains reports whether this node may still have bytes of a session that it has erased.
func HasRemains(r session.Reader, space, id string) (bool, error) {
	g := replica.Gone{Space: space, Session: id}
	return storeread.HasAny(r, replica.GoneKey(g), remainsKey(g), remainsKey(unknownRemains), DeletionKey(space), remainsKey(spaceRemains(space)))
}

// HasRequestRemains reports whether this node may still have bytes of sessions that were forgotten before a request to erase by label.
func HasRequestRemains(r session.Reader, space string, request vclock.Dot) (bool, error) {
	return storeread.HasAny(r, session.RemainsKey(space, request), DeletionKey(space), remainsKey(spaceRemains(space)))
}

// HasNumberedRemains reports whether a session of a name, from generation 1 to last, has remains or waiting ops. The cost
// does not grow with last, which a client can choose.
func HasNumberedRemains(r session.Reader, space, name string, last uint64) (bool, error) {
	all, stem := replica.Gone{Space: space}, strings.TrimSuffix(session.SessionOf(name, 1), "1")
	for _, prefix := range [][]byte{replica.GoneKey(all), remainsKey(all), session.WaitsPrefix(space)} {
		for e, err := range r.Scan(append(prefix, stem...), nil, false) {
			if damage, err := storeread.SplitDamage(err); damage != nil || err != nil {
				return true, err
			}
			id, _, _ := strings.Cut(string(e.Key[len(prefix):]), "\x00")
			if called, generation := session.NameOf(id); called == name && generation <= last {
				return true, nil
			}
		}
	}
	return false, nil
}
