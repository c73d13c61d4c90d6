package session

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"

	"github.com/causeway-sync/causeway/vclock"
)

// CameLate reports whether an op has content and was unknown to the node that forgot its session.
func (m *Head) CameLate(op *Op) bool {
	switch op.Body.(type) {
	case Expire, Erase, Erased:
		return false
	case Open, Transition, Put, Edit, Redact, Remove, Set, Adjust, TextEdit, Claim, Complete, Deadline, Checkpoint, Relabel, LabelErasure, Saw, Unknown:
	}
	return m.Forgotten && op.Fate != Removed && !m.Known.Covers(op.Dot)
}

// Forgotten reports whether the session was erased only because it had been over for
// a long time.
func Forgotten(r Reader, space, session string) (bool, error) {
	m, err := HeadAt(r, space, session)
	return m != nil && m.Forgotten, err
}

// Late lists the ops that arrived after their session was forgotten, by origin. Nobody asked to delete them, so they stay until an
// erasure, a [ClearLate] or a late removal; a redaction blanks them. The page starts after the given dot (zero: at the beginning); next
// continues it, and is zero at the end. An op whose record is damaged has the type "damaged".
func Late(r Reader, space, session string, after vclock.Dot, b Bounds) (list []Change, next vclock.Dot, err error) {
	list = []Change{}
	prefix := LatePrefix(space, session)
	var from []byte
	if !after.IsZero() {
		from = append(LateKey(space, session, after), 0)
	}
	size := 0
	for l, err := range EachLate(r, prefix, from) {
		if err != nil {
			return nil, next, err
		}
		if len(list) > 0 && (b.Count > 0 && len(list) >= b.Count || b.Bytes > 0 && size+l.size > b.Bytes) {
			return list, next, nil
		}
		size += l.size
		next = l.Dot
		if l.Op == nil {
			list = append(list, Change{Type: "damaged", Session: session, Dot: l.Dot.String(), Origin: string(l.Dot.Origin)})
			continue
		}
		list = append(list, ChangeOf(l.Op))
	}
	return list, vclock.Dot{}, nil
}

// LateOps returns the undamaged ops that came late to a session, in the order of their dots. Their Deps have what their
// authors had seen, as far as these ops tell.
func LateOps(r Reader, space, session string) ([]*Op, error) {
	var ops []*Op
	for l, err := range EachLate(r, LatePrefix(space, session), nil) {
		if err != nil {
			return nil, err
		}
		if l.Op != nil {
			ops = append(ops, l.Op)
		}
	}
	widenDeps(ops)
	return ops, nil
}

// widenDeps adds to each op what the earlier ops of its origin had seen, which a stored op may leave out. The ops are in
// the order of their dots. Imported ops are concurrent on purpose, and stay so.
func widenDeps(ops []*Op) {
	seen := map[vclock.Origin]vclock.Vector{}
	for _, op := range ops {
		wide := seen[op.Dot.Origin].Merge(op.Deps)
		seen[op.Dot.Origin] = wide.With(op.Dot)
		if !op.Imported {
			op.Deps = wide
		}
	}
}

// Whole returns a record as other nodes get it. An emptied op gets back what is kept here
// because the op came late.
func Whole(r Reader, space string, rec Record) (Record, error) {
	if !rec.Hollow || rec.Fold != nil {
		return rec, nil
	}
	op, err := DecodeStoredOp(rec.Bytes)
	if err != nil {
		return rec, nil // the receiver checks the record
	}
	b, err := r.Get(LateKey(space, op.Session, op.Dot))
	if errors.Is(err, ErrCorrupt) { // these records are not repaired
		return rec, nil
	}
	if err != nil || b == nil {
		return rec, err
	}
	if sha256.Sum256(b) != rec.Hash { // the late op is blanked, or it is a different op with this number
		late, err := DecodeStoredOp(b)
		if err == nil && late.Fate == Blanked && late.Stamp == op.Stamp {
			rec.Bytes = b
		}
		return rec, nil
	}
	rec.Hollow, rec.Bytes = false, b
	return rec, nil
}

// LateDots names up to limit ops that came late to any session, with their
// spaces and sessions.
func LateDots(r Reader, limit int) ([]LateDot, error) {
	var list []LateDot
	for l, err := range EachLate(r, []byte(LatePrefixAll), nil) {
		if err != nil {
			return nil, err
		}
		if len(list) >= limit {
			break
		}
		list = append(list, l.LateDot)
	}
	return list, nil
}

// LateDot names an op that came late.
type LateDot struct {
	Space, Session string
	Dot            vclock.Dot
}

type lateOp struct {
	LateDot
	Op   *Op // nil: its record is damaged
	size int
}

// EachLate yields late ops by key, damaged ones too.
func EachLate(r Reader, prefix, from []byte) iter.Seq2[lateOp, error] {
	return func(yield func(lateOp, error) bool) {
		for more := true; more; {
			more = false
			for e, err := range r.Scan(prefix, from, false) {
				bad, damaged := errors.AsType[*CorruptError](err)
				if err != nil && (!damaged || !bytes.HasPrefix(bad.Key, prefix)) {
					yield(lateOp{}, fmt.Errorf("read what came late: %w", err))
					return
				}
				if damaged {
					e = Entry{Key: bad.Key}
					from, more = append(bytes.Clone(bad.Key), 0), true
				}
				l, err := parseLate(e)
				if !yield(l, err) || err != nil {
					return
				}
				if damaged {
					break // the scan has ended there
				}
			}
		}
	}
}

func parseLate(e Entry) (lateOp, error) {
	parts := bytes.SplitN(bytes.TrimPrefix(e.Key, []byte(LatePrefixAll)), []byte{0}, 4)
	if len(parts) != 4 || len(parts[3]) != 8 {
		return lateOp{}, fmt.Errorf("key of a late op %q: %w", e.Key, ErrCorrupt)
	}
	l := lateOp{size: len(e.Value), Space: string(parts[0]), Session: string(parts[1]),
		Dot: vclock.Dot{Origin: vclock.Origin(parts[2]), Seq: vclock.Seq(binary.BigEndian.Uint64(parts[3]))}}
	if op, err := DecodeStoredOp(e.Value); err == nil {
		l.Op = &op
	}
	return l, nil
}
