package session

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/clocksync"
)

// A request for the whole cluster is no op, since it belongs to no space. Each core node stores the request, and [EraseDue]
// turns it into a [LabelErasure] in each space that needs one. From then on the usual rules decide.

// Everywhere is a request to erase the sessions with a label in all spaces.
type Everywhere struct {
	ID      string          `json:"id"`
	Key     string          `json:"key"` // of the label
	Label   Digest          `json:"label"`
	At      clocksync.Stamp `json:"at"`
	Actor   string          `json:"actor,omitempty"`
	Subject string          `json:"subject,omitempty"`
}

// Command returns the request for one space, without its action. Its key makes the ops of several nodes count as one request.
func (q *Everywhere) Command(space string) Command {
	return Command{Space: space, Session: ErasureSession, Actor: q.Actor, Subject: q.Subject, Key: q.ID, Request: q.Label}
}

func everywhereKey(label Digest) []byte { return append([]byte("n/everywhere/"), label[:]...) }

// EverywhereFor returns the latest request for a label that the store has, or nil.
func EverywhereFor(r Reader, label Digest) (q *Everywhere, _ error) {
	key := everywhereKey(label)
	b, err := r.Get(key)
	if b == nil || err != nil {
		return nil, err
	}
	if err := json.Unmarshal(b, &q); err != nil {
		return nil, &CorruptError{Key: key, Err: err, Hint: repairHint}
	}
	return q, nil
}

// Store keeps the request, unless the store has it or a later one, and leaves work for [EraseDue]. With all, each of the spaces
// gets the request. Otherwise a space gets it once a session there has the label by a write that is dated before the request.
// That holds for spaces which come later, too.
func (q *Everywhere) Store(tx Tx, spaces []string, all bool) error {
	known, err := EverywhereFor(tx, q.Label)
	if err != nil || known != nil && known.At.Wall >= q.At.Wall {
		return err
	}
	for _, space := range spaces {
		kind := byte(dueEverywhere)
		if !all {
			ids, err := sessionsToCheck(tx, space, q.Label, "", 1)
			if kind = dueArrived; err != nil {
				return err
			} else if len(ids) == 0 {
				continue
			}
		}
		if err := tx.Put(dueKey(space, kind, q.Label, ""), nil); err != nil {
			return fmt.Errorf("note an erasure in %s: %w", space, err)
		}
	}
	b, err := json.Marshal(q)
	return errors.Join(err, tx.Put(everywhereKey(q.Label), b))
}

// adopt writes the cluster's request for the label of a note into the space, if the space needs it.
func (e *erasing) adopt(note dueNote) error {
	q, err := EverywhereFor(e.tx, note.label)
	if q == nil || err != nil {
		return err
	}
	if needed, err := q.neededFor(e.tx, e.space, note); !needed || err != nil {
		return err
	}
	m, err := metaAt(e.tx, e.space, ErasureSession)
	if err != nil {
		return err
	}
	if m == nil {
		m = &meta{}
	}
	op, err := newRequest(e.tx, e.env, new(q.Command(e.space)), m, LabelErasure{Key: q.Key, Label: q.Label, At: q.At})
	if err == nil {
		err = e.env.Emit(op)
	}
	if err != nil {
		return fmt.Errorf("write the cluster's request %s into %s: %w", q.ID, e.space, err)
	}
	e.ops = append(e.ops, op)
	return nil
}

func (q *Everywhere) neededFor(r Reader, space string, note dueNote) (bool, error) {
	requests, err := requestsFor(r, space, q.Label)
	if err != nil {
		return false, err
	}
	for i := range requests {
		if requests[i].op.Key == q.ID || requests[i].body.At.Wall >= q.At.Wall {
			return false, nil
		}
	}
	if note.kind == dueEverywhere {
		return true, nil
	}
	_, ids, err := note.read(r, space, 0)
	for i := 0; i < len(ids) && err == nil; i++ {
		var writes []Op
		writes, err = labelWrites(r, space, ids[i], q.Label)
		for j := range writes {
			if writes[j].Made().Wall <= q.At.Wall {
				return true, nil
			}
		}
	}
	return false, err
}

// Labelled lists the sessions of a space that have a label, as they are stored. due says that the node has yet to check
// sessions for a request to erase that label.
func Labelled(r Reader, space string, label Digest) (ids []string, due bool, _ error) {
	all, err := sessionsToCheck(r, space, label, "", 0)
	if err != nil {
		return nil, false, err
	}
	for _, id := range all {
		if writes, err := labelWrites(r, space, id, label); err != nil {
			return nil, false, err
		} else if len(writes) > 0 {
			ids = append(ids, id)
		}
	}
	for _, kind := range []byte{dueAsked, dueArrived, dueEverywhere} {
		for _, err := range r.Scan(dueKey(space, kind, label, ""), nil, false) {
			return ids, true, err
		}
	}
	return ids, false, nil
}
