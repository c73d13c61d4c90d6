package erase

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
)

// A request for the whole cluster is no op, since it belongs to no space. Each core node stores the request, and [session.EraseDue]
// turns it into a [session.LabelErasure] in each space that needs one. From then on the usual rules decide.

// Everywhere is a request to erase the sessions with a label in all spaces.
type Everywhere struct {
	ID      string          `json:"id"`
	Key     string          `json:"key"` // of the label
	Label   session.Digest  `json:"label"`
	At      clocksync.Stamp `json:"at"`
	Actor   string          `json:"actor,omitempty"`
	Subject string          `json:"subject,omitempty"`
}

// Command returns the request for one space, without its action. Its key makes the ops of several nodes count as one request.
func (q *Everywhere) Command(space string) session.Command {
	return session.Command{Space: space, Session: session.ErasureSession, Actor: q.Actor, Subject: q.Subject, Key: q.ID, Request: q.Label}
}

// EverywhereFor returns the latest request for a label that the store has, or nil.
func EverywhereFor(r session.Reader, label session.Digest) (q *Everywhere, _ error) {
	key := session.EverywhereKey(label)
	b, err := r.Get(key)
	if b == nil || err != nil {
		return nil, err
	}
	if err := json.Unmarshal(b, &q); err != nil {
		return nil, &session.CorruptError{Key: key, Err: err, Hint: session.RepairHint}
	}
	return q, nil
}

// Store keeps the request, unless the store has it or a later one, and leaves work for [session.EraseDue]. With all, each of the spaces
// gets the request. Otherwise a space gets it once a session there has the label by a write that is dated before the request.
// That holds for spaces which come later, too.
func (q *Everywhere) Store(tx session.Tx, spaces []string, all bool) error {
	known, err := EverywhereFor(tx, q.Label)
	if err != nil || known != nil && known.At.Wall >= q.At.Wall {
		return err
	}
	for _, space := range spaces {
		kind := byte(session.DueEverywhere)
		if !all {
			ids, err := session.SessionsToCheck(tx, space, q.Label, "", 1)
			kind = session.DueArrived
			if err != nil {
				return err
			} else if len(ids) == 0 {
				continue
			}
		}
		if err := tx.Put(session.DueKey(space, kind, q.Label, ""), nil); err != nil {
			return fmt.Errorf("note an erasure in %s: %w", space, err)
		}
	}
	b, err := json.Marshal(q)
	return errors.Join(err, tx.Put(session.EverywhereKey(q.Label), b))
}

// NoteFor has the request written into each of some spaces, as [Everywhere.Store] does with all.
func (q *Everywhere) NoteFor(tx session.Tx, spaces []string) error {
	for _, space := range spaces {
		if err := tx.Put(session.DueKey(space, session.DueEverywhere, q.Label, ""), nil); err != nil {
			return fmt.Errorf("note an erasure in %s: %w", space, err)
		}
	}
	return nil
}

// LacksEverywhere reports whether the cluster's request for a label has yet to be written into a space.
func LacksEverywhere(r session.Reader, space string, label session.Digest) (bool, error) {
	for _, err := range r.Scan(session.DueKey(space, session.DueEverywhere, label, ""), nil, false) {
		return true, err
	}
	return false, nil
}

// adopt writes the cluster's request for the label of a note into the space, if the space needs it.
func (e *erasing) adopt(note session.DueNote) error {
	q, err := EverywhereFor(e.tx, note.Label)
	if q == nil || err != nil {
		return err
	}
	if needed, err := q.neededFor(e.tx, e.env, e.space, note); !needed || err != nil {
		return err
	}
	if err := e.request(new(q.Command(e.space)), session.LabelErasure{Key: q.Key, Label: q.Label, At: q.At}); err != nil {
		return fmt.Errorf("write the cluster's request %s into %s: %w", q.ID, e.space, err)
	}
	return nil
}

// dropEverywhereNote deletes the note that the space is to get the cluster's request, if that request has this id.
func (e *erasing) dropEverywhereNote(id string, label session.Digest) error {
	q, err := EverywhereFor(e.tx, label)
	if q == nil || q.ID != id || err != nil {
		return err
	}
	return e.tx.Delete(session.DueKey(e.space, session.DueEverywhere, label, ""))
}

func (q *Everywhere) neededFor(r session.Reader, env build.Env, space string, note session.DueNote) (bool, error) {
	requests, err := session.ErasureRequestsFor(r, space, q.Label)
	if err != nil {
		return false, err
	}
	for i := range requests {
		if requests[i].Op.Key == q.ID || requests[i].Body.At.Wall >= q.At.Wall {
			return false, nil
		}
	}
	if note.Kind == session.DueEverywhere {
		return true, nil
	}
	_, ids, err := note.Read(r, space, 0)
	for i := 0; i < len(ids) && err == nil; i++ {
		var writes []session.Op
		writes, err = session.LabelWrites(r, space, ids[i], q.Label)
		for j := range writes {
			if writes[j].Made().Wall <= q.At.Wall || env.Trusted && session.DatedAfter(&writes[j], env.Wall) {
				return true, nil
			}
		}
	}
	return false, err
}

// Labelled lists the sessions of a space that have a label, as they are stored. due says that the node has yet to check
// sessions for a request to erase that label.
func Labelled(r session.Reader, space string, label session.Digest) (ids []string, due bool, _ error) {
	all, err := session.SessionsToCheck(r, space, label, "", 0)
	if err != nil {
		return nil, false, err
	}
	for _, id := range all {
		if writes, err := session.LabelWrites(r, space, id, label); err != nil {
			return nil, false, err
		} else if len(writes) > 0 {
			ids = append(ids, id)
		}
	}
	for _, kind := range []byte{session.DueAsked, session.DueArrived, session.DueEverywhere} {
		for _, err := range r.Scan(session.DueKey(space, kind, label, ""), nil, false) {
			return ids, true, err
		}
	}
	due, err = session.TurnsDue(r, space, label)
	return ids, due, err
}
