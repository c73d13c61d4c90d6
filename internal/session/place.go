package session

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/vclock"
)

// keyedPrefix begins the ids of messages that were appended under an
// idempotency key.
const keyedPrefix = "k~"

// MessageID is the id of the message that op puts: the explicit one; with an
// idempotency key a hash of session, key and index, so that the same retry at
// two nodes is one message; else the op's dot. Without a Put it is empty. Where a
// client gives neither id nor key, its node makes an explicit one; see [OwnID].
func MessageID(op *Op) string {
	put, ok := op.Body.(Put)
	switch {
	case !ok:
		return ""
	case put.ID != "":
		return put.ID
	case op.Key != "":
		return keyedID(op.Session, op.Key, op.KeyIndex)
	}
	return op.Dot.String()
}

func keyedID(session, key string, index uint32) string {
	b := packText(packText(make([]byte, 0, 128), session), key)
	sum := sha256.Sum256(binary.AppendUvarint(b, uint64(index)))
	return keyedPrefix + string(bytes.TrimRight(lowerBase32.AppendEncode(b[:0], sum[:16]), "="))
}

func (a *applier) put(x *Put) error {
	m, space, session := a.m, a.op.Space, a.op.Session
	id, rank := MessageID(a.op), rankOf(a.op)
	parent, known, err := a.place(x.Parent, rank)
	if err != nil {
		return err
	}
	if err := a.noteCalls(id, x); err != nil {
		return err
	}
	if err := a.own(x); err != nil {
		return err
	}
	if x.ID != "" || a.op.Key != "" {
		at, again, err := locateOther(a.tx, space, session, m, id, a.op.Dot)
		if err != nil {
			return err
		}
		if again {
			return a.putAgain(id, at, parent, !known)
		}
		if dot, own := ownDot(id); !own || dot != a.op.Dot { // else the id leads to the op
			if err := a.putLocated(id, located{slot: a.slot, puts: []vclock.Dot{a.op.Dot}}); err != nil {
				return err
			}
		}
	}
	if err := a.listSystem(x, a.slot); err != nil {
		return err
	}
	if err := a.addToLine(parent, rank); err != nil {
		return fmt.Errorf("place message %s: %w", id, err)
	}
	m.messages++
	m.tail = tail{slot: a.slot, id: id}
	a.at.message, a.at.root = true, !known && x.Parent != ""
	if err := a.attach(x, a.slot, &a.at); err != nil {
		return err
	}
	if m.order() == Chat {
		return putChat(a.tx, space, session, rank, a.slot)
	}
	return nil
}

// listSystem lists the message at a slot if it is one of the system: a model is shown all of them.
func (a *applier) listSystem(x *Put, slot uint64) error {
	if modelapi.RoleFor(x.Role) != modelapi.System {
		return nil
	}
	return a.tx.Put(systemKey(a.op.Space, a.op.Session, slot), nil)
}

// putAgain takes in another put of a message that is there: the one of the
// smaller rank decides.
func (a *applier) putAgain(id string, at located, parent uint64, root bool) error {
	m, space, session := a.m, a.op.Space, a.op.Session
	if at.row != nil {
		return noEntry(a.tx, space, session, at.slot)
	}
	a.at.again, m.putAgain = true, true
	first, _, err := outlineAt(a.tx, space, at.puts[0])
	if err != nil {
		return err
	}
	rank := rankOf(a.op)
	if rank.Compare(rankOf(&first)) > 0 {
		at.puts = append(at.puts, a.op.Dot)
		slices.SortFunc(at.puts[1:], vclock.Dot.Compare)
		return a.putLocated(id, at)
	}
	at.puts = slices.Insert(at.puts, 0, a.op.Dot)
	slices.SortFunc(at.puts[1:], vclock.Dot.Compare)
	if err := a.putLocated(id, at); err != nil {
		return err
	}
	if err := m.loadLine(a.tx, space, session); err != nil {
		return err
	}
	// The move looks at the ranks of messages as they were, this one's included:
	// the record of the present op is not stored yet.
	if err := m.line.Move(at.slot, parent, rank, successor(a.tx, space, session, m)); err != nil {
		return fmt.Errorf("move message %s: %w", id, err)
	}
	e, err := entryAt(a.tx, space, session, at.slot)
	if err != nil {
		return err
	}
	put := a.op.Body.(Put)
	if err := a.listSystem(&put, at.slot); err != nil {
		return err
	}
	e.shown, e.root = a.op.Dot, root && put.Parent != ""
	if err := a.detach(at.slot, &e); err != nil {
		return err
	}
	if err := a.attach(&put, at.slot, &e); err != nil {
		return err
	}
	if err := putEntry(a.tx, space, session, at.slot, e); err != nil {
		return err
	}
	if m.order() != Chat {
		return nil
	}
	if err := a.tx.Delete(chatKey(space, session, first.Stamp, first.Dot)); err != nil {
		return fmt.Errorf("move message %s: %w", id, err)
	}
	return putChat(a.tx, space, session, rank, at.slot)
}

// place finds the slot of the parent that a put names. A parent counts if the
// author had seen a put of it that is of smaller rank; all other messages
// stand at the root, on every replica.
func (a *applier) place(parent string, rank conflict.Rank) (slot uint64, known bool, err error) {
	m := a.m
	if parent == "" {
		return 0, true, nil
	}
	if parent == m.tail.id && a.op.Deps.Covers(m.line.Tip.Dot) && m.line.Tip.Compare(rank) < 0 {
		return m.tail.slot, true, nil
	}
	at, ok, err := locate(a.tx, a.op.Space, a.op.Session, m, parent)
	if err != nil || !ok {
		return 0, false, err
	}
	for _, dot := range at.puts {
		if !a.op.Deps.Covers(dot) {
			continue
		}
		theirs, err := rankAt(a.tx, a.op.Space, dot, at.row)
		if err != nil {
			return 0, false, err
		}
		if theirs.Compare(rank) < 0 {
			return at.slot, true, nil
		}
	}
	return 0, false, nil
}

// seen finds the slot of a message that the author of the op had seen.
func (a *applier) seen(id string) (slot uint64, ok bool, err error) {
	at, ok, err := locate(a.tx, a.op.Space, a.op.Session, a.m, id)
	if err != nil || !ok {
		return 0, false, err
	}
	if slices.ContainsFunc(at.puts, a.op.Deps.Covers) {
		return at.slot, true, nil
	}
	return 0, false, nil
}

func putChat(tx Tx, space, session string, rank conflict.Rank, slot uint64) error {
	if err := tx.Put(chatKey(space, session, rank.Stamp, rank.Dot), binary.AppendUvarint(nil, slot)); err != nil {
		return fmt.Errorf("store chat order: %w", err)
	}
	return nil
}

// edits is what was done to a message after it was put.
type edits struct {
	redacted bool
	by       conflict.Rank // the first redaction
	actor    string
	content  conflict.Register
	metadata conflict.Register
}

func (e *edits) append(b []byte) []byte {
	if e.redacted {
		b = packDot(packStamp(append(b, 1), e.by.Stamp), e.by.Dot)
		return packText(b, e.actor)
	}
	return e.metadata.AppendBinary(e.content.AppendBinary(append(b, 0)))
}

// AppendBinary appends the stored form of e to b.
func (e edits) AppendBinary(b []byte) []byte { return e.append(b) }

func editsAt(r Reader, space, session, id string) (edits, error) {
	key := namedKey(space, session, recEdits, id)
	b, err := r.Get(key)
	if err != nil || b == nil {
		return edits{}, err
	}
	return decodeEdits(key, b)
}

func decodeEdits(key, b []byte) (edits, error) {
	p := packed{rest: b}
	var e edits
	if p.byte() == 1 {
		e.redacted = true
		e.by = conflict.Rank{Stamp: p.stamp(), Dot: p.dot()}
		e.actor = p.text()
		return e, p.end(key)
	}
	e.content = unpack(&p, conflict.DecodeRegister)
	e.metadata = unpack(&p, conflict.DecodeRegister)
	return e, p.end(key)
}

func (a *applier) edit(x *Edit) error {
	return a.change(x.Message, func(e *edits) {
		if e.redacted {
			return
		}
		v := conflict.Value{Dot: a.op.Dot, Stamp: a.op.Stamp, Actor: a.op.Actor, Data: x.Content}
		e.content = a.write(e.content, v)
		if len(x.Metadata) > 0 {
			v.Data = x.Metadata
			e.metadata = a.write(e.metadata, v)
		}
	})
}

// redact takes the content away, edits included, before and after.
func (a *applier) redact(id string) error {
	return a.change(id, func(e *edits) {
		rank := rankOf(a.op)
		if !e.redacted || rank.Compare(e.by) < 0 {
			*e = edits{redacted: true, by: rank, actor: a.op.Actor}
		}
	})
}

// change alters the edits of a message. An author that had not seen the
// message cannot change it.
func (a *applier) change(id string, alter func(*edits)) error {
	space, session := a.op.Space, a.op.Session
	slot, ok, err := a.seen(id)
	if err != nil || !ok {
		return err
	}
	a.m.edits = true
	e, err := editsAt(a.tx, space, session, id)
	if err != nil {
		return fmt.Errorf("read edits of message %s: %w", id, err)
	}
	live := !e.redacted
	if alter(&e); live && e.redacted {
		a.redacted = slot
	}
	if err := a.tx.Put(namedKey(space, session, recEdits, id), e.append(nil)); err != nil {
		return fmt.Errorf("store edits of message %s: %w", id, err)
	}
	at, row, err := entryOrRow(a.tx, space, session, slot)
	if err != nil || at.edited || row != nil { // a message in a stub is marked when it is fetched
		return err
	}
	at.edited = true
	return putEntry(a.tx, space, session, slot, at)
}
