package session

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// A request, and a write of a label that has a request, each leave a note in their commit. [EraseDue] checks the
// sessions of the notes and deletes the notes. So a crash loses no work, and an old request costs nothing.

// EraseDue erases one batch of the sessions that requests to erase by label cover; see [DueErasures]. If it erases
// none, it reports [Written.Replayed].
type EraseDue struct {
	// Arrived includes the requests and sessions that came from other nodes. Without it, the node only finishes the
	// requests of its own clients.
	//
	// HAZARD: a node that is behind may lack the op that removed a label long ago.
	Arrived bool
	// Through, unless nil, leaves those sessions for later that have the label by a write which it does not cover.
	// See [DueWrites].
	Through *vclock.Vector
}

func (EraseDue) isAction() {}

// erasureBatch bounds the sessions that one commit checks.
const erasureBatch = 256

const duePrefixAll = "d/"

// Kinds of notes, in the order in which they are settled.
const (
	dueAsked      = '1' // a client of this node made the request
	dueArrived    = '2'
	dueEverywhere = '3' // the space is to get the cluster's request; see [Everywhere]
)

// dueNote says that sessions with a label are to be checked.
type dueNote struct {
	kind    byte
	label   Digest
	session string // the one to check; empty: all with the label
	after   string // with all: the last one that was checked; the value of the record
}

func duePrefix(space string) []byte { return append([]byte(duePrefixAll+space), 0) }

func dueKey(space string, kind byte, label Digest, session string) []byte {
	return append(append(append(duePrefix(space), kind), label[:]...), session...)
}

// noteLabelled leaves a note for each label of a session that has a request.
func noteLabelled(tx Tx, space, session string, labels []Digest) error {
	for _, label := range labels {
		requests, err := tx.Get(inForceKey(space, label))
		if requests == nil && err == nil {
			requests, err = tx.Get(everywhereKey(label))
		}
		if requests != nil || errors.Is(err, ErrCorrupt) { // whoever settles the note has the record repaired
			err = tx.Put(dueKey(space, dueArrived, label, session), nil)
		}
		if err != nil {
			return fmt.Errorf("note a label of session %s: %w", session, err)
		}
	}
	return nil
}

// DueErasure names a space in which [EraseDue] has work.
type DueErasure struct {
	Space string
	Asked bool // it has work also without [EraseDue.Arrived]
}

// DueErasures lists the spaces in which [EraseDue] has work, by name.
func DueErasures(r Reader) (list []DueErasure, err error) {
	for from := []byte(nil); ; {
		var key []byte
		for e, err := range r.Scan([]byte(duePrefixAll), from, false) {
			if err != nil {
				return nil, fmt.Errorf("scan due erasures: %w", err)
			}
			key = e.Key
			break
		}
		if key == nil {
			return list, nil
		}
		space, rest, _ := bytes.Cut(key[len(duePrefixAll):], []byte{0})
		list = append(list, DueErasure{Space: string(space), Asked: bytes.HasPrefix(rest, []byte{dueAsked})})
		from = append([]byte(duePrefixAll+string(space)), 1)
	}
}

// SkipArrived drops one batch of the work of [EraseDue.Arrived], for a node that leaves this work to others.
func SkipArrived(tx Tx, space string) (more bool, err error) {
	n, err := clearPrefix(tx, append(duePrefix(space), dueArrived), erasureBatch)
	return n == erasureBatch, err
}

// dueNotes lists the notes of a space: those for the node's own clients, and with arrived all.
func dueNotes(r Reader, space string, arrived bool) (notes []dueNote, _ error) {
	prefix := duePrefix(space)
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("scan due erasures: %w", err)
		}
		rest := e.Key[len(prefix):]
		if len(rest) <= labelBytes {
			return nil, &CorruptError{Key: e.Key, Err: errPacked, Hint: repairHint}
		}
		if rest[0] != dueAsked && !arrived {
			break
		}
		notes = append(notes, dueNote{rest[0], Digest(rest[1:]), string(rest[1+labelBytes:]), string(e.Value)})
	}
	return notes, nil
}

// read returns the requests of a note, and up to limit of its sessions (0: all).
func (n dueNote) read(r Reader, space string, limit int) (requests []request, ids []string, err error) {
	if requests, err = requestsFor(r, space, n.label); n.session != "" || err != nil {
		return requests, []string{n.session}, err
	}
	ids, err = sessionsToCheck(r, space, n.label, n.after, limit)
	return requests, ids, err
}

// eraseDue carries out an EraseDue.
func eraseDue(tx Tx, env Env, space string, do EraseDue) (Written, error) {
	notes, err := do.notes(tx, space, erasureBatch)
	if err != nil {
		return Written{}, err
	}
	e := erasing{tx: tx, env: env, space: space, left: erasureBatch, do: do}
	for i := 0; i < len(notes) && e.left > 0; i++ {
		if err := e.settle(notes[i]); err != nil {
			return Written{}, err
		}
	}
	return Written{Ops: e.ops, Replayed: len(e.ops) == 0}, nil
}

// erasing writes the erasures of several sessions in one commit.
type erasing struct {
	tx    Tx
	env   Env
	space string
	left  int // sessions that may still be checked
	ops   []Op
	do    EraseDue
}

// settle checks the sessions of a note. It deletes the note, or stores how far it came.
func (e *erasing) settle(note dueNote) error {
	if note.kind != dueAsked {
		if err := e.adopt(note); err != nil {
			return err
		}
	}
	if note.kind == dueEverywhere { // the request has left a note of its own
		e.left--
		return e.tx.Delete(dueKey(e.space, note.kind, note.label, ""))
	}
	requests, ids, err := note.read(e.tx, e.space, e.left)
	if err != nil {
		return err
	}
	for _, id := range ids {
		if err := e.check(dueNote{kind: note.kind, label: note.label, session: id}, requests); err != nil {
			return err
		}
	}
	key := dueKey(e.space, note.kind, note.label, note.session)
	if e.left -= len(ids); e.left == 0 && note.session == "" {
		return e.tx.Put(key, []byte(ids[len(ids)-1]))
	}
	return e.tx.Delete(key)
}

// check erases the one session of a note if a request covers it. A session that is left for later gets its own note.
func (e *erasing) check(note dueNote, requests []request) error {
	due, err := erasureDue(e.tx, e.space, note.session, requests)
	if due == nil || err != nil {
		return err
	}
	if later, err := e.do.leaves(e.tx, e.space, note); err != nil {
		return err
	} else if later {
		return e.tx.Put(dueKey(e.space, note.kind, note.label, note.session), nil)
	}
	return e.eraseFor(due, note.session)
}

// eraseFor erases a session for a request, with the cleared sessions that it continues. Other earlier sessions of the
// name may have been another person's.
func (e *erasing) eraseFor(q *request, session string) error {
	name, generation := NameOf(session)
	m, err := metaAt(e.tx, e.space, session)
	for more := true; more && err == nil; more = m != nil && m.cleared {
		cmd := Command{Space: e.space, Session: session, Actor: q.op.Actor, Subject: q.op.Subject}
		if _, err := e.erase(&cmd, m, Erase{Cause: q.op.Dot}); err != nil || generation == 0 {
			return err
		}
		generation--
		session = SessionOf(name, generation)
		m, err = metaAt(e.tx, e.space, session)
	}
	return err
}

// erase writes an erasure, whatever the state of the session.
func (e *erasing) erase(cmd *Command, m *meta, x Erase) (written Written, err error) {
	w := author{tx: e.tx, m: m, cmd: cmd}
	ops, err := w.ops(e.env, one(x))
	if err == nil {
		written, err = w.emit(e.env, ops)
	}
	if err != nil {
		return Written{}, fmt.Errorf("erase session %s: %w", cmd.Session, err)
	}
	e.ops = append(e.ops, written.Ops...)
	return written, nil
}

// sessionsToCheck lists by name up to limit sessions (0: all) behind the one named after. Among them are all that have a label.
func sessionsToCheck(r Reader, space string, label Digest, after string, limit int) (ids []string, err error) {
	if listed, err := HasLabels(r); err != nil {
		return nil, err
	} else if !listed {
		return SessionNames(r, space, after, limit)
	}
	prefix := labelPrefix(space, label)
	for e, err := range r.Scan(prefix, append(labelKey(space, label, after), 0), false) {
		if err != nil {
			return nil, fmt.Errorf("scan labels: %w", err)
		}
		if ids = append(ids, string(e.Key[len(prefix):])); len(ids) == limit {
			break
		}
	}
	late, err := lateLabelWrites(r, append([]byte(latePrefixAll+space), 0))
	for i := range late {
		if late[i].Session > after && slices.Contains(late[i].labelHashes(), label) {
			ids = append(ids, late[i].Session)
		}
	}
	slices.Sort(ids)
	if ids = slices.Compact(ids); limit > 0 {
		ids = ids[:min(len(ids), limit)]
	}
	return ids, err
}
