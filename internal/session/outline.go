package session

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/format/fileindex"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/vclock"
)

// An edge may keep the messages of idle sessions as outlines: ops without their content, beside the hash of the whole
// op. Applying an op does not look at its content, so such a session is listed, merged and written to like any other.
// A read that needs a content gets a [CorruptError] around [ErrHistoryAway]. The op is then fetched, as a damaged one
// is, and its hash proves it. Most old messages take less room still; see [Stub].

// ErrHistoryAway says that a node has left out the content of a message, and that the core has it.
var ErrHistoryAway = errors.New("the content of older messages is at the core, and could not be fetched")

// MinOutlined is how many bytes a content must have to be left out: the hash takes some room too.
const MinOutlined = 64

// Outline encodes an op of the store without its content. It returns nil for an op that stays whole: one that is no
// message, a short one, one of the system, which a model is always shown, or one that was put twice, which the
// session's conflicts may show.
func Outline(r Reader, op Op) ([]byte, error) {
	if !outlinable(&op) {
		return nil, nil
	}
	if twice, err := r.Get(namedKey(op.Space, op.Session, recPuts, MessageID(&op))); twice != nil || err != nil {
		return nil, err
	}
	put := op.Body.(Put)
	put.Content = nil
	op.Body = put
	return op.Append(nil)
}

func outlinable(op *Op) bool {
	put, ok := op.Body.(Put)
	return ok && len(put.Content) >= MinOutlined && modelapi.RoleFor(put.Role) != modelapi.System
}

// Known gives the bytes that a record has of its op: the outline, if that is all.
func (rec *Record) Known() []byte {
	if rec.Outline != nil {
		return rec.Outline
	}
	return rec.Bytes
}

// Away returns an error around [ErrHistoryAway] if the record of an op has only its outline, or is that of a gap.
func (rec *Record) Away(space string, dot vclock.Dot) error {
	if rec.Outline == nil && !rec.InGap() {
		return nil
	}
	return away(space, dot)
}

func away(space string, dot vclock.Dot) error {
	return &CorruptError{Key: OpKey(space, dot.Origin, dot.Seq), Err: ErrHistoryAway, Hint: awayHint}
}

const awayHint = "try again when the edge is attached"

// IdleSince reports whether a session was last written to before a time, in milliseconds since 1970.
func IdleSince(r Reader, space, session string, before uint64) (bool, error) {
	m, err := metaAt(r, space, session)
	return m.idleSince(before), err
}

func (m *meta) idleSince(before uint64) bool {
	return m != nil && !m.gone() && m.active().Wall < before
}

// outlined is what a node notes of the outlines of a session.
type outlined struct {
	through uint64 // slot up to which all are outlines that can be
	fetched uint64 // when a content was fetched last, in milliseconds since 1970
}

// outlinedKey is not the key that releases without stubs used, so their sessions are looked at again.
func outlinedKey(space, session string) []byte { return namedKey(space, session, recOutlined, "2") }

func outlinedAt(r Reader, space, session string) (outlined, error) {
	key := outlinedKey(space, session)
	b, err := r.Get(key)
	if err != nil || b == nil {
		return outlined{}, err
	}
	p := packed{rest: b}
	h := outlined{through: p.uint(), fetched: p.uint()}
	return h, p.end(key)
}

// put is called whenever contents have left or come back, so it drops the search records, which must follow them.
func (h outlined) put(tx Tx, space, session string) error {
	if err := DropSearch(tx, space, session); err != nil {
		return err
	}
	return tx.Put(outlinedKey(space, session), binary.AppendUvarint(binary.AppendUvarint(nil, h.through), h.fetched))
}

// Outlinable gives the version of a session if [LeaveOut] has something to look at in it, and it was neither written
// to nor fetched since a time. Else the version is empty.
func Outlinable(r Reader, space, session string, before uint64) (vclock.Vector, error) {
	m, err := metaAt(r, space, session)
	if err != nil || !m.idleSince(before) {
		return vclock.Vector{}, err
	}
	h, err := outlinedAt(r, space, session)
	if err != nil || h.through >= m.slots || h.fetched >= before {
		return vclock.Vector{}, err
	}
	return m.vector, nil
}

// LeaveOut replaces up to limit ops of a session by their outlines, and reports whether there are more. The core must
// have all that version covers. It does nothing unless [Outlinable] still gives that version.
func LeaveOut(tx Tx, space, session string, version vclock.Vector, before uint64, limit int) (more bool, err error) {
	return shrink(tx, space, session, version, before, limit, false)
}

// Shed is [LeaveOut], but makes stubs where it can. [FillIn] does not bring the messages of a stub back; [FillStubs] does.
func Shed(tx Tx, space, session string, version vclock.Vector, before uint64, limit int) (more bool, err error) {
	return shrink(tx, space, session, version, before, limit, true)
}

func shrink(tx Tx, space, session string, version vclock.Vector, before uint64, limit int, withStubs bool) (more bool, err error) {
	now, err := Outlinable(tx, space, session, before)
	if err != nil || now.IsEmpty() || !version.Includes(now) {
		return false, err
	}
	m, err := metaAt(tx, space, session)
	if err != nil {
		return false, err
	}
	h, err := outlinedAt(tx, space, session)
	if err != nil {
		return false, err
	}
	first := h.through + 1
	h.through = min(h.through+uint64(max(limit, 0)), m.slots)
	kept, err := shed(tx, space, session, m, first, h.through, withStubs)
	for i := 0; err == nil && i < len(kept); i++ {
		err = leaveOut(tx, kept[i])
	}
	if err != nil {
		return false, fmt.Errorf("leave out the history of session %s: %w", session, err)
	}
	return h.through < m.slots, h.put(tx, space, session)
}

func leaveOut(tx Tx, op *Op) error {
	rec, _, err := RecordAt(tx, op.Space, op.Dot)
	if err != nil {
		return err
	}
	if rec.Outline, err = Outline(tx, *op); rec.Outline == nil || err != nil {
		return err
	}
	rec.Hash, rec.Bytes = sha256.Sum256(rec.Bytes), nil
	return PutRecord(tx, op.Space, op.Dot, rec)
}

// OutlinesNear lists an op of which there is only the outline, and then those near it in its session, nearest first.
// It looks at up to reach ops before it and behind it. The list is empty if the op is whole.
func OutlinesNear(r Reader, space string, dot vclock.Dot, reach uint64) ([]vclock.Dot, error) {
	op, rec, err := outlineAt(r, space, dot)
	if err != nil || rec.Outline == nil {
		return nil, err
	}
	list := []vclock.Dot{dot}
	m, err := metaAt(r, space, op.Session)
	if err != nil || m == nil || m.erased || rec.Slot == 0 {
		return list, err
	}
	for i := uint64(1); i <= reach; i++ {
		for _, slot := range [...]uint64{rec.Slot - min(i, rec.Slot), rec.Slot + i} {
			if slot == 0 || slot > m.slots {
				continue
			}
			e, row, err := entryOrRow(r, space, op.Session, slot)
			if err != nil {
				return nil, err
			}
			if row != nil {
				continue
			}
			near, _, err := RecordAt(r, space, e.dot)
			if err != nil {
				return nil, err
			}
			if near.Outline != nil {
				list = append(list, e.dot)
			}
		}
	}
	return list, nil
}

// FillIn puts an encoded op of a space in place of its outline; now is the time in milliseconds since 1970. It ignores
// bytes whose hash is not that of an outline here.
func FillIn(tx Tx, space string, encoded []byte, now uint64) error {
	op, malformed := decodeOp(encoded)
	if malformed != nil {
		return nil
	}
	rec, _, err := RecordAt(tx, space, op.Dot)
	if err != nil || rec.Outline == nil || rec.Hash != sha256.Sum256(encoded) {
		return err
	}
	rec.Outline, rec.Bytes = nil, encoded
	if err := PutRecord(tx, space, op.Dot, rec); err != nil || rec.Slot == 0 {
		return err
	}
	// An edit of the message may have a large value, which the session shows only from now on.
	if e, err := entryAt(tx, space, op.Session, rec.Slot); err == nil && e.edited { // a damaged log is rebuilt, with notices
		if err := tx.Put(fileindex.Notice(space, op.Session), nil); err != nil {
			return err
		}
	}
	return outlined{fetched: now}.put(tx, space, op.Session)
}
