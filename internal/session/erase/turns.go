package erase

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/vclock"
)

// An erasure takes only one asker's turns from a session that others keep; see [session.Departure]. The node goes through the
// session's log in batches, and redacts her messages. The last batch removes her names and writes a receipt. Until then the
// request still covers the session, so a crash loses no work. If a turn of hers arrives after that, the node goes through the
// log again.

// slotBatch bounds the slots of logs that one commit looks at.
const slotBatch = 512

// turnsDone says how far the node has gone through a log. It is the value of the session's [session.DueNote].
type turnsDone struct {
	slot   uint64
	dot    vclock.Dot        // of the op in that slot; a repair may fill the slots anew
	others bool              // a turn of another asker lies behind, or may do so
	away   bool              // messages lie behind that only the core has
	back   map[string]uint64 // by the tag of an asker who has come back: the [session.LabelledAt] of her earliest new turn
}

func (t turnsDone) encode() []byte {
	flags := []byte{byte(session.BoolNumber(t.others)), byte(session.BoolNumber(t.away))}
	b := binary.AppendUvarint(session.PackDot(binary.AppendUvarint(flags, t.slot), t.dot), uint64(len(t.back)))
	for _, tag := range session.SortedKeys(t.back) {
		b = binary.AppendUvarint(session.PackText(b, tag), t.back[tag])
	}
	return b
}

// resume returns the progress in a note. It begins anew if the note has none, or if the log has changed under the note.
func resume(src *session.Source, stored string) (turnsDone, error) {
	p, anew := session.Unpacker{Rest: []byte(stored)}, turnsDone{back: map[string]uint64{}}
	done := turnsDone{others: p.Byte() == 1, away: p.Byte() == 1, slot: p.Uint(), dot: p.Dot(), back: map[string]uint64{}}
	for range p.Count() {
		tag := p.Text()
		done.back[tag] = p.Uint()
	}
	if p.Err != nil || done.slot == 0 || done.slot > src.Head.Slots {
		return anew, nil
	}
	entry, _, err := session.EntryOrRow(src.Reader, src.Space, src.Session, done.slot)
	if err != nil || entry.Dot != done.dot {
		return anew, err
	}
	return done, nil
}

// pass goes through the log of a session for the requests of one person.
type pass struct {
	turnsDone
	src       *session.Source
	requests  []session.ErasureRequest
	departure *session.Departure
	hers      func(tag string) bool
	receipts  []session.Digest // the labels of the receipts of those who leave
	names     []session.Op     // by which the session has the labels of the requests

	completes bool // the op of the last step completes a claim

	redactions []session.Body // of this batch
	taken      string         // the tag of the last message among those
}

// run looks at the next batch of slots, and reports whether it has reached the end of the log. If not, it leaves a note.
func (e *erasing) run(p *pass, note session.DueNote) (ended bool, err error) {
	if p.turnsDone, err = resume(p.src, note.After); err != nil {
		return false, err
	}
	for i := range p.requests {
		writes, err := session.LabelWrites(e.tx, e.space, note.Session, p.requests[i].Body.Label)
		if err != nil {
			return false, err
		}
		p.names = append(p.names, writes...)
	}
	for ; p.slot < p.src.Head.Slots && e.slots < slotBatch; e.slots++ {
		if err := p.next(); err != nil {
			return false, err
		}
	}
	if p.slot >= p.src.Head.Slots {
		return true, nil
	}
	return false, e.tx.Put(session.DueKey(e.space, note.Kind, note.Label, note.Session), p.encode())
}

// takeTurns does the next batch of a departure for the request q, which is one of the requests for its label.
func (e *erasing) takeTurns(q *session.ErasureRequest, requests []session.ErasureRequest, note session.DueNote, m *session.Head,
	d *session.Departure) error {
	p := pass{src: &session.Source{Reader: e.tx, Space: e.space, Session: note.Session, Head: m}, requests: requests, departure: d}
	p.hers = func(tag string) bool { return slices.Contains(d.Leaving, tag) }
	for _, tag := range d.Leaving {
		p.receipts = append(p.receipts, session.ReceiptLabel(note.Session, tag))
	}
	ended, err := e.run(&p, note)
	if err != nil {
		return err
	}
	if !ended || p.away { // the names stay, and a later batch or the core takes the rest
		return e.writeTurns(q, p.src, p.redactions, nil)
	}
	bodies := p.redactions
	for _, kept := range d.Kept {
		bodies = append(bodies, kept)
	}
	for keys := range slices.Chunk(d.Keys, session.MaxLabels) {
		bodies = append(bodies, session.Relabel{Remove: keys})
	}
	for _, tag := range session.SortedKeys(p.back) {
		names, err := p.rewriteAskerNames(tag, p.back[tag])
		if err != nil {
			return err
		}
		bodies = append(bodies, names...)
	}
	if err := e.writeTurns(q, p.src, bodies, d.Leaving); err != nil {
		return err
	}
	for _, tag := range d.Leaving { // the receipts have left notes, but this node has been through the whole log
		if err := e.tx.Delete(session.DueKey(e.space, session.DueTurns, session.ReceiptLabel(note.Session, tag), note.Session)); err != nil {
			return err
		}
	}
	return nil
}

// takeLateTurns does the next batch for a note of the kind [session.DueTurns].
func (e *erasing) takeLateTurns(note session.DueNote) error {
	e.left--
	key := session.DueKey(e.space, note.Kind, note.Label, note.Session)
	m, err := session.HeadAt(e.tx, e.space, note.Session)
	if err != nil {
		return err
	}
	receipts, err := session.ReceiptsAt(e.tx, e.space, note.Label)
	if err != nil {
		return err
	}
	requests, err := receipts.Requests(e.tx, e.space)
	if err != nil {
		return err
	}
	if m == nil || m.Gone() || len(requests) == 0 {
		return e.tx.Delete(key)
	}
	src := &session.Source{Reader: e.tx, Space: e.space, Session: note.Session, Head: m}
	p := pass{src: src, requests: requests, departure: &session.Departure{}, receipts: []session.Digest{note.Label}}
	p.hers = func(tag string) bool { return session.ReceiptLabel(note.Session, tag) == note.Label }
	ended, err := e.run(&p, note)
	if err != nil {
		return err
	}
	bodies := p.redactions
	var left []string
	if p.taken != "" {
		left = []string{p.taken}
	}
	for tag, since := range p.back { // there is at most one
		if !ended || len(m.NamesOf(tag)) > 0 {
			continue
		}
		names, err := p.rewriteAskerNames(tag, since)
		if err != nil {
			return err
		}
		bodies = append(bodies, names...)
	}
	if err := e.writeTurns(&requests[0], src, bodies, left); err != nil {
		return err
	}
	if !ended { // a receipt has reset the note
		return e.tx.Put(key, p.encode())
	}
	return e.tx.Delete(key)
}

// writeTurns writes the ops of a batch, and then a receipt for each of the tags.
func (e *erasing) writeTurns(q *session.ErasureRequest, src *session.Source, bodies []session.Body, tags []string) error {
	cmd := session.Command{Space: e.space, Session: src.Session, Actor: q.Op.Actor, Subject: q.Op.Subject}
	written, err := e.write(&cmd, src.Head, bodies...)
	if err != nil {
		return err
	}
	cmd.Session = session.ErasureSession
	for _, tag := range tags {
		receipts, err := session.ReceiptsAt(e.tx, e.space, session.ReceiptLabel(src.Session, tag))
		if err != nil {
			return err
		}
		last := written.Ops[len(written.Ops)-1].Dot
		if err := e.request(&cmd, receipts.Next(q, src.Session, tag, last), q.Op.Dot); err != nil {
			return err
		}
	}
	return nil
}

// step goes to the next slot. It returns the message there, if any, and the tag of that message's asker.
func (p *pass) step() (message *session.Op, tag string, _ error) {
	p.slot, p.completes = p.slot+1, false
	src := p.src
	entry, _, err := session.EntryOrRow(src.Reader, src.Space, src.Session, p.slot)
	p.dot = entry.Dot
	if err != nil {
		return nil, "", err
	}
	if !entry.Message { // a name shows that somebody else has asked, also if her messages are gone
		op, err := src.OpInSlot(p.slot)
		labels, _, _ := session.LabelsOf(op.Body)
		p.others = p.others || p.departure.NamesOther(labels)
		_, p.completes = op.Body.(session.Complete)
		return nil, "", err
	}
	op, _, err := session.OpAt(src.Reader, src.Space, entry.Shown)
	if errors.Is(err, session.ErrHistoryAway) {
		p.others, p.away = true, true
		return nil, "", messageAwayError{err}
	}
	put, isPut := op.Body.(session.Put)
	if err != nil || !isPut {
		return nil, "", err
	}
	tag = session.AskerOf(put.Metadata) // of the put, since an edit may have replaced the metadata
	if tag != "" && !p.hers(tag) {
		p.others = true
	}
	return &op, tag, nil
}

// messageAwayError wraps the error for a message that only the core has.
type messageAwayError struct{ error }

func (e messageAwayError) Unwrap() error { return e.error }

// isHers reports whether the message of the last step belongs to a leaving asker.
func (p *pass) isHers(message *session.Op, tag string) bool {
	return p.hers(tag) || p.departure.First && !p.others && modelapi.RoleFor(message.Body.(session.Put).Role) != modelapi.System
}

// TurnsOf returns the ids of the messages that belong to some askers of a shared session. With their departure, these are
// the messages that it takes. Without one they own the session, and have all messages but the turns of other askers.
func TurnsOf(src *session.Source, tags []string, d *session.Departure) (ids []string, _ error) {
	p := pass{src: src, departure: cmp.Or(d, &session.Departure{})}
	p.hers = func(tag string) bool { return slices.Contains(tags, tag) || d == nil && tag == "" }
	for p.slot < src.Head.Slots {
		message, tag, err := p.step()
		if err != nil {
			return nil, err
		}
		if message != nil && p.isHers(message, tag) {
			ids = append(ids, session.MessageID(message))
		}
	}
	return ids, nil
}

// next looks at the next slot, and adds a redaction if a request covers the message there.
func (p *pass) next() error {
	message, tag, err := p.step()
	if _, away := errors.AsType[messageAwayError](err); away {
		return nil
	}
	if err == nil && p.completes && p.src.Head.HasRemovals() {
		return p.takeResult(p.dot)
	}
	if message == nil || !p.isHers(message, tag) {
		return err
	}
	src := p.src
	id := session.MessageID(message)
	edits, err := session.EditsAt(src.Reader, src.Space, src.Session, id)
	if err != nil {
		return fmt.Errorf("read edits of message %s: %w", id, err)
	}
	if edits.Redacted {
		return nil
	}
	if p.hers(tag) {
		if spared, err := p.spares(message, tag); spared || err != nil {
			return err
		}
	}
	p.redactions, p.taken = append(p.redactions, session.Redact{Message: id}), tag
	return nil
}

// takeResult adds a redaction if an op completes a claim of a turn that a request covers, and a compaction has removed the
// calling message. Results and approvals outlast a compaction, but not a redaction.
func (p *pass) takeResult(dot vclock.Dot) error {
	src := p.src
	op, _, err := session.OpAt(src.Reader, src.Space, dot)
	if err == nil {
		op, err = src.Remains(op)
	}
	done, completes := op.Body.(session.Complete)
	if err != nil || !completes || op.Fate != session.Intact {
		return err
	}
	claim, _, err := session.ClaimAt(src.Reader, src.Space, src.Session, op.Deps, done.Claim)
	id := session.CallerOf(claim.Key)
	if err != nil || id == "" {
		return err
	}
	if _, stored, err := session.LocateMessage(src.Reader, src.Space, src.Session, src.Head, id); stored || err != nil {
		return err
	}
	if !session.IsApprovalKey(claim.Key) {
		return p.takeNamelessResult(&op, id)
	}
	if claim.By != string(session.StepAsk) {
		return nil
	}
	tag := session.AskerOf(done.Result)
	if p.hers(tag) {
		if spared, err := p.spares(&op, tag); spared || err != nil {
			return err
		}
	} else if tag != "" || !p.departure.First || p.others {
		return nil
	}
	p.redactions, p.taken = append(p.redactions, session.Redact{Message: id}), tag
	return nil
}

// takeNamelessResult is for the result of a call in a removed message. Only an approval says whose that message was. Without
// one the result may be hers, so it goes with each departure that covers it.
func (p *pass) takeNamelessResult(result *session.Op, message string) error {
	if approved, err := approvals.RecordOf(p.src, time.Time{}).HasMessage(message); approved || err != nil {
		return err
	}
	for _, label := range p.receipts {
		covered, err := p.covers(result, label)
		if err != nil {
			return err
		}
		if covered {
			p.redactions = append(p.redactions, session.Redact{Message: message})
			break
		}
	}
	return nil
}

// covers reports whether a request covers an op of the asker whose receipts have this label.
func (p *pass) covers(op *session.Op, label session.Digest) (bool, error) {
	receipts, err := session.ReceiptsAt(p.src.Reader, p.src.Space, label)
	if err != nil {
		return false, err
	}
	for i := range p.requests {
		if covered, err := p.requests[i].CoversTurn(p.src.Reader, op, receipts, p.names); covered || err != nil {
			return covered, err
		}
	}
	return false, nil
}

// spares reports whether no request covers a message of a leaving asker. If so, it notes that she has come back.
func (p *pass) spares(turn *session.Op, tag string) (bool, error) {
	if covered, err := p.covers(turn, session.ReceiptLabel(p.src.Session, tag)); covered || err != nil {
		return false, err
	}
	if at := session.LabelledAt(turn); p.back[tag] == 0 || at < p.back[tag] {
		p.back[tag] = at
	}
	return true, nil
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
