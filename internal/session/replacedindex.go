package session

import (
	"encoding/binary"
	"fmt"
)

// A session in which a value is replaced gets a notice without a moment, and a flag in its head, so that further writes
// store nothing more. Dating the notice clears the flag, and records how long the log was at that moment. What a moment
// is, the caller decides.

const replacementPrefix = "R/"

// Replacement is a notice that ops of a session may have left something for [FreeReplaced].
type Replacement struct {
	Space, Session string
	At             uint64 // when the session had these ops; 0: the notice is not dated yet
	Slots          uint64 // how many ops those are; 0 if not dated, or if the notice was damaged
}

func (n Replacement) key() []byte { return timedKey(replacementPrefix, n.At, n.Space, n.Session) }

// noteReplacement gives the session an undated notice, unless it has one.
func (a *applier) noteReplacement() error {
	if a.m.replacing {
		return nil
	}
	a.m.replacing = true
	return a.tx.Put(Replacement{Space: a.op.Space, Session: a.op.Session}.key(), nil)
}

// NoteReplacements gives a session with a context or a deadline an undated notice. Earlier releases wrote no notices.
func NoteReplacements(tx Tx, space, session string) error {
	m, err := metaAt(tx, space, session)
	if err != nil || m == nil || m.gone() || !m.registers && !m.counters && !m.sets && len(m.deadlines) == 0 {
		return err
	}
	return tx.Put(Replacement{Space: space, Session: session}.key(), nil)
}

// Replacements lists up to limit notices with moments from from to by, the earliest first.
func Replacements(r Reader, from, by uint64, limit int) (list []Replacement, _ error) {
	for e, err := range r.Scan([]byte(replacementPrefix), binary.BigEndian.AppendUint64([]byte(replacementPrefix), from), false) {
		if err != nil {
			return nil, fmt.Errorf("scan sessions with replaced values: %w", err)
		}
		d, err := parseTimedKey(replacementPrefix, e.Key)
		if err != nil {
			return nil, err
		}
		if d.At > by || len(list) == limit {
			break
		}
		slots, _ := binary.Uvarint(e.Value)
		list = append(list, Replacement{Space: d.Space, Session: d.Session, At: d.At, Slots: slots})
	}
	return list, nil
}

// Date replaces a notice by one for all present ops of the session, at a moment behind 0.
func (n Replacement) Date(tx Tx, at uint64) error {
	m, err := metaAt(tx, n.Space, n.Session)
	if err == nil {
		err = n.Drop(tx)
	}
	if err != nil || m == nil || m.gone() {
		return err
	}
	if n.At == 0 && m.replacing {
		m.replacing = false
		if err := putMeta(tx, n.Space, n.Session, m); err != nil {
			return err
		}
	}
	n.At = at
	return tx.Put(n.key(), binary.AppendUvarint(nil, m.slots))
}

// Drop deletes a notice.
func (n Replacement) Drop(tx Tx) error { return tx.Delete(n.key()) }
