package retention

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// MinOutlined is how many bytes a content must have to be left out: the hash takes some room too.
const MinOutlined = 64

// Outline encodes an op of the store without its content. It returns nil for an op that stays whole: one that is no
// message, a short one, a pinned one or one of the system, which a model is always shown, or one that was put twice, which the
// session's conflicts may show.
func Outline(r session.Reader, op session.Op) ([]byte, error) {
	if !outlinable(&op) {
		return nil, nil
	}
	if twice, err := r.Get(session.NamedKey(op.Space, op.Session, session.RecPuts, session.MessageID(&op))); twice != nil || err != nil {
		return nil, err
	}
	put := op.Body.(session.Put)
	if modelapi.Pinned(put.Metadata) {
		return nil, nil
	}
	put.Content = nil
	op.Body, op.Salt = put, session.Salt{}
	return op.Append(nil)
}

func outlinable(op *session.Op) bool {
	put, ok := op.Body.(session.Put)
	return ok && len(put.Content) >= MinOutlined && modelapi.RoleFor(put.Role) != modelapi.System
}

// noteLeftOut records the files of an op, if an edge can leave the op's content at the core.
func noteLeftOut(tx session.Tx, op *session.Op) error {
	if !outlinable(op) {
		return nil
	}
	return session.ChangeFileRecords(tx, op.Space, op.Session, session.FilesOfOp(op), func(rec *session.FileRecord) {
		msg := session.LeftOutMessage{Dot: op.Dot, ID: session.MessageID(op)}
		if !slices.Contains(rec.LeftOut, msg) {
			rec.LeftOut = append(rec.LeftOut, msg)
		}
	})
}

// IdleSince reports whether a session was last written to before a time, in milliseconds since 1970.
func IdleSince(r session.Reader, space, sessionID string, before uint64) (bool, error) {
	m, err := session.HeadAt(r, space, sessionID)
	return idleSince(m, before), err
}

func idleSince(m *session.Head, before uint64) bool {
	return m != nil && !m.Gone() && m.Active().Wall < before
}

// Outlinable returns the version of a session that has work for [LeaveOut] and was neither written to nor fetched since a time.
// Otherwise the version is empty.
func Outlinable(r session.Reader, space, sessionID string, before uint64) (vclock.Vector, error) {
	m, err := session.HeadAt(r, space, sessionID)
	if err != nil || !idleSince(m, before) {
		return vclock.Vector{}, err
	}
	h, err := session.OutlinedAt(r, space, sessionID)
	if err != nil || h.Through >= m.Slots || h.Fetched >= before {
		return vclock.Vector{}, err
	}
	return m.Vector, nil
}

// LeaveOut replaces up to limit ops of a session by their outlines, and reports whether there are more. The core must
// have all that version covers. It does nothing unless [Outlinable] still gives that version.
func LeaveOut(tx session.Tx, space, sessionID string, version vclock.Vector, before uint64, limit int) (more bool, err error) {
	return shrink(tx, space, sessionID, version, before, limit, false)
}

// Shed is [LeaveOut], but makes stubs where it can. [FillIn] does not bring the messages of a stub back; [merge.FillStubs] does.
func Shed(tx session.Tx, space, sessionID string, version vclock.Vector, before uint64, limit int) (more bool, err error) {
	return shrink(tx, space, sessionID, version, before, limit, true)
}

func shrink(tx session.Tx, space, sessionID string, version vclock.Vector, before uint64, limit int, withStubs bool) (more bool, err error) {
	now, err := Outlinable(tx, space, sessionID, before)
	if err != nil || now.IsEmpty() || !version.Includes(now) {
		return false, err
	}
	m, err := session.HeadAt(tx, space, sessionID)
	if err != nil {
		return false, err
	}
	h, err := session.OutlinedAt(tx, space, sessionID)
	if err != nil {
		return false, err
	}
	first := h.Through + 1
	h.Through = min(h.Through+uint64(max(limit, 0)), m.Slots)
	kept, err := shed(tx, space, sessionID, m, first, h.Through, withStubs)
	for i := 0; err == nil && i < len(kept); i++ {
		err = leaveOut(tx, kept[i])
	}
	if err != nil {
		return false, fmt.Errorf("leave out the history of session %s: %w", sessionID, err)
	}
	return h.Through < m.Slots, h.Put(tx, space, sessionID)
}

func leaveOut(tx session.Tx, op *session.Op) error {
	rec, _, err := session.RecordAt(tx, op.Space, op.Dot)
	if err != nil {
		return err
	}
	if rec.Outline, err = Outline(tx, *op); rec.Outline == nil || err != nil {
		return err
	}
	rec.Hash, rec.Bytes = sha256.Sum256(rec.Bytes), nil
	return session.PutRecord(tx, op.Space, op.Dot, rec)
}

// OutlinesNear lists an op that is only an outline, and then the outlines within reach slots of it, nearest first. The list is empty
// if the op is whole.
func OutlinesNear(r session.Reader, space string, dot vclock.Dot, reach uint64) ([]vclock.Dot, error) {
	op, rec, err := session.OutlineAt(r, space, dot)
	if err != nil || rec.Outline == nil {
		return nil, err
	}
	list := []vclock.Dot{dot}
	m, err := session.HeadAt(r, space, op.Session)
	if err != nil || m == nil || m.Erased || rec.Slot == 0 {
		return list, err
	}
	for i := uint64(1); i <= reach; i++ {
		for _, slot := range [...]uint64{rec.Slot - min(i, rec.Slot), rec.Slot + i} {
			if slot == 0 || slot > m.Slots {
				continue
			}
			e, row, err := session.EntryOrRow(r, space, op.Session, slot)
			if err != nil {
				return nil, err
			}
			if row != nil {
				continue
			}
			near, _, err := session.RecordAt(r, space, e.Dot)
			if err != nil {
				return nil, err
			}
			if near.Outline != nil {
				list = append(list, e.Dot)
			}
		}
	}
	return list, nil
}

// FillIn puts an encoded op of a space in place of its outline; now is the time in milliseconds since 1970. It ignores
// bytes whose hash is not that of an outline here.
func FillIn(tx session.Tx, space string, encoded []byte, now uint64) error {
	op, malformed := session.DecodeStoredOp(encoded)
	if malformed != nil {
		return nil
	}
	rec, _, err := session.RecordAt(tx, space, op.Dot)
	if err != nil || rec.Outline == nil || rec.Hash != sha256.Sum256(encoded) {
		return err
	}
	rec.Outline, rec.Bytes = nil, encoded
	if err := session.PutRecord(tx, space, op.Dot, rec); err != nil || rec.Slot == 0 {
		return err
	}
	// An edit of the message may have a large value, which the session shows only from now on.
	if e, err := session.LogEntryAt(tx, space, op.Session, rec.Slot); err == nil && e.Edited { // a damaged log is rebuilt, with notices
		if err := tx.Put(session.FileNoticeKey(space, op.Session), nil); err != nil {
			return err
		}
	}
	return session.Outlined{Fetched: now}.Put(tx, space, op.Session)
}
