package erase

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// An erasure takes only one asker's turns from a session that others keep; see [session.Departure]. The node goes through the
// session's log in batches, and redacts her messages. The last batch removes her names and writes a receipt for the report.
// Until then the request still covers the session, so a crash loses no work.

// slotBatch bounds the slots of logs that one commit looks at.
const slotBatch = 512

// turnsDone says how far the node has gone through a log. It is the value of the session's [session.DueNote].
type turnsDone struct {
	slot   uint64
	dot    vclock.Dot // of the op in that slot; a repair may fill the slots anew
	others bool       // a turn of another asker lies behind, or may do so
	away   bool       // messages lie behind that only the core has
}

func (t turnsDone) encode() []byte {
	flags := []byte{byte(session.BoolNumber(t.others)), byte(session.BoolNumber(t.away))}
	return session.PackDot(binary.AppendUvarint(flags, t.slot), t.dot)
}

// takeTurns does the next batch of a departure. It leaves a note if more is to be done.
func (e *erasing) takeTurns(q *session.ErasureRequest, note session.DueNote, m *session.Head, d *session.Departure) error {
	src := &session.Source{Reader: e.tx, Space: e.space, Session: note.Session, Head: m}
	done, err := resume(src, note.After)
	if err != nil {
		return err
	}
	var bodies []session.Body
	for ; done.slot < m.Slots && e.slots < slotBatch; e.slots++ {
		id, err := done.next(src, d)
		if err != nil {
			return err
		}
		if id != "" {
			bodies = append(bodies, session.Redact{Message: id})
		}
	}
	cmd := session.Command{Space: e.space, Session: note.Session, Actor: q.Op.Actor, Subject: q.Op.Subject}
	ended := done.slot >= m.Slots
	if ended && !done.away { // otherwise the names stay, and the core takes the rest
		for _, kept := range d.Kept {
			bodies = append(bodies, kept)
		}
		for keys := range slices.Chunk(d.Keys, session.MaxLabels) {
			bodies = append(bodies, session.Relabel{Remove: keys})
		}
	}
	if _, err := e.write(&cmd, m, bodies...); err != nil {
		return err
	}
	switch {
	case !ended:
		return e.tx.Put(session.DueKey(e.space, note.Kind, note.Label, note.Session), done.encode())
	case done.away:
		return nil
	}
	cmd.Session = session.ErasureSession
	return e.request(&cmd, session.DepartureReceipt(&q.Body, note.Session))
}

// resume returns the progress in a note. It begins anew if the note has none, or if the log has changed under the note.
func resume(src *session.Source, stored string) (turnsDone, error) {
	p := session.Unpacker{Rest: []byte(stored)}
	done := turnsDone{others: p.Byte() == 1, away: p.Byte() == 1, slot: p.Uint(), dot: p.Dot()}
	if p.Err != nil || done.slot == 0 || done.slot > src.Head.Slots {
		return turnsDone{}, nil
	}
	entry, _, err := session.EntryOrRow(src.Reader, src.Space, src.Session, done.slot)
	if err != nil || entry.Dot != done.dot {
		return turnsDone{}, err
	}
	return done, nil
}

// next looks at the next slot. It returns the id of the message there if that message is to be redacted, and otherwise "".
func (t *turnsDone) next(src *session.Source, d *session.Departure) (id string, _ error) {
	t.slot++
	entry, _, err := session.EntryOrRow(src.Reader, src.Space, src.Session, t.slot)
	t.dot = entry.Dot
	if err != nil {
		return "", err
	}
	if !entry.Message { // a name shows that somebody else has asked, also if her messages are gone
		op, err := src.OpInSlot(t.slot)
		labels, _, _ := session.LabelsOf(op.Body)
		t.others = t.others || d.NamesOther(labels)
		return "", err
	}
	op, _, err := session.OpAt(src.Reader, src.Space, entry.Shown)
	if errors.Is(err, session.ErrHistoryAway) {
		t.others, t.away = true, true
		return "", nil
	}
	put, isPut := op.Body.(session.Put)
	if err != nil || !isPut {
		return "", err
	}
	tag := session.AskerOf(put.Metadata) // of the put, since an edit may have replaced the metadata
	hers := slices.Contains(d.Leaving, tag)
	if tag != "" && !hers {
		t.others = true
	}
	if !hers && (!d.First || t.others || modelapi.RoleFor(put.Role) == modelapi.System) {
		return "", nil
	}
	id = session.MessageID(&op)
	edits, err := session.EditsAt(src.Reader, src.Space, src.Session, id)
	if err != nil {
		return "", fmt.Errorf("read edits of message %s: %w", id, err)
	}
	if edits.Redacted {
		return "", nil
	}
	return id, nil
}

// Shared counts those of some sessions from which an erasure by a label would take only the turns of an asker.
func Shared(r session.Reader, space string, label session.Digest, ids []string) (count int, _ error) {
	for _, id := range ids {
		m, err := session.HeadAt(r, space, id)
		if err != nil {
			return 0, err
		}
		d, err := m.Departure(r, space, label)
		if err != nil {
			return 0, err
		}
		if d != nil {
			count++
		}
	}
	return count, nil
}
