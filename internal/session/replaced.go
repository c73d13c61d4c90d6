package session

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/fileindex"
	"github.com/causeway-sync/causeway/vclock"
)

// An op whose values were all replaced can be freed: a stand-in without content takes its place. The stand-in keeps the
// hash, so chains stay as they are, and the idempotency key, so retries are still known. All releases apply a stand-in
// as an op without effect. That gives the same state because of this rule:
//
//	An op is freed only if, for each place that it wrote, a later op wrote there and lists the op and all of its Deps.
//
// The later op then clears all that the freed op has written or cleared, whatever else arrives. So each node frees ops
// by itself, and nodes need not agree on which.
//
// Repeated writes merge by another rule, see repeatmerge.go. They are neither freed nor taken as the later op. If a
// repeat arrives after ops that it affects were freed, these count as lost. The node asks for them, so either all
// nodes get them back or none has them.

// ChangeReplaced is the type of the change of an op whose values were replaced, and then freed.
const ChangeReplaced = "replaced"

// freedActor is the actor of a freed op. Without an actor, earlier releases would take the session for erased.
const freedActor = "retention"

// freeBytesEach is how many bytes of an op count as one record in the limit of [FreeReplaced].
const freeBytesEach = 8 << 10

// Freed reports whether an op stands in for one whose values were replaced.
func (op *Op) Freed() bool {
	x, _ := op.Body.(Erased)
	return x.Replaced && op.StandsIn()
}

// freeingCursor gives the last slot that [FreeReplaced] has examined.
func freeingCursor(r Reader, space, session string) (uint64, error) {
	return numberAt(r, namedKey(space, session, recFreeing, ""))
}

// numberAt reads a record that holds one number; 0 if it is absent.
func numberAt(r Reader, key []byte) (uint64, error) {
	b, err := r.Get(key)
	if err != nil || b == nil {
		return 0, err
	}
	p := packed{rest: b}
	n := p.uint()
	return n, p.end(key)
}

// Unexamined lists the ops that [FreeReplaced] would examine for a notice in the next limit slots.
func Unexamined(r Reader, n Replacement, limit int) (dots []vclock.Dot, err error) {
	m, err := metaAt(r, n.Space, n.Session)
	if err != nil || m == nil || m.gone() {
		return nil, err
	}
	slot, err := freeingCursor(r, n.Space, n.Session)
	if err != nil {
		return nil, err
	}
	for last := min(n.Slots, m.slots, slot+uint64(limit)); slot < last; slot++ {
		dot, err := unlessMessage(r, n, slot+1)
		if err != nil {
			return nil, err
		}
		if !dot.IsZero() {
			dots = append(dots, dot)
		}
	}
	return dots, nil
}

// unlessMessage gives the op in a slot, or the zero dot for a message, which replaces nothing and may be at the core.
func unlessMessage(r Reader, n Replacement, slot uint64) (vclock.Dot, error) {
	e, _, err := entryOrRow(r, n.Space, n.Session, slot)
	if e.message {
		return vclock.Dot{}, nil
	}
	return e.dot, err
}

// FreeReplaced examines the next ops of a notice that is due, and frees the ops that these have replaced. It stops
// after about limit records, and at an op that held does not cover: the core must have an op before its predecessor
// goes. It returns the idempotency keys of the examined ops, and deletes the notice unless there is more to do.
func FreeReplaced(tx Tx, n Replacement, held vclock.Vector, limit int) (keys []string, more bool, err error) {
	m, err := metaAt(tx, n.Space, n.Session)
	if err != nil {
		return nil, false, err
	}
	if m == nil || m.gone() {
		return nil, false, n.Drop(tx)
	}
	slot, err := freeingCursor(tx, n.Space, n.Session)
	if err != nil {
		return nil, false, err
	}
	f, last := freeing{tx: tx, m: m, left: limit}, min(n.Slots, m.slots)
	for ; slot < last && f.left > 0; slot++ {
		dot, err := unlessMessage(tx, n, slot+1)
		if err != nil {
			return nil, false, err
		}
		if dot.IsZero() {
			f.left--
			continue
		}
		if !held.Covers(dot) {
			break
		}
		op, _, err := outlineAt(tx, n.Space, dot)
		if err == nil {
			err = f.examine(&op)
		}
		if err != nil {
			return nil, false, fmt.Errorf("free what op %v has replaced in session %s: %w", dot, n.Session, err)
		}
		if op.Key != "" && mergesByOrder(op.asWritten()) {
			keys = append(keys, op.Key)
		}
	}
	if more = slot < last; !more {
		if err := n.Drop(tx); err != nil {
			return nil, false, err
		}
	}
	return keys, more, tx.Put(namedKey(n.Space, n.Session, recFreeing, ""), binary.AppendUvarint(nil, slot))
}

// freeing is one step of [FreeReplaced].
type freeing struct {
	tx   Tx
	m    *meta
	left int // records
}

// deadlinePlace is the place of a session's deadline. No path is empty.
const deadlinePlace = ""

// placesOf returns where an op replaces values, and whether the op itself may be freed.
func placesOf(op *Op) (places []string, freeable bool) {
	if _, dates := op.Body.(Deadline); dates {
		return []string{deadlinePlace}, op.Key == "" // see asWritten
	}
	set, freeable := op.Body.(Set)
	for _, l := range set.Leaves {
		if strings.HasPrefix(l.Path+"/", "/"+GraphMember+"/") {
			freeable = false
		} else {
			places = append(places, l.Path)
		}
	}
	return places, freeable
}

// asWritten gives the body by which repeats are found and merged. A freed op with a key was a patch.
func (op *Op) asWritten() Body {
	if op.Freed() {
		return Set{}
	}
	return op.Body
}

// examine lists an op as a writer of its places, and takes the writers that it has replaced off those lists.
func (f *freeing) examine(op *Op) error {
	places, freeable := placesOf(op)
	f.left -= max(len(places), 1)
	for _, text := range op.JSON() {
		f.left -= len(text) / freeBytesEach
	}
	if len(places) == 0 {
		return nil
	}
	if repeats, err := repeatsOf(f.tx, op); err != nil || len(repeats) > 0 {
		return err
	}
	var replaced []vclock.Dot
	counts := map[vclock.Dot]uint64{}
	for _, place := range places {
		dots, err := f.replaceWriters(op, place, freeable)
		if err != nil {
			return err
		}
		for _, dot := range dots {
			if counts[dot]++; counts[dot] == 1 {
				replaced = append(replaced, dot)
			}
		}
	}
	for _, dot := range replaced {
		if err := f.countReplaced(dot, counts[dot], op); err != nil {
			return err
		}
	}
	return nil
}

// replaceWriters updates the list of the freeable ops that have a value at a place, and returns those that op replaces.
func (f *freeing) replaceWriters(op *Op, place string, freeable bool) (replaced []vclock.Dot, err error) {
	key := namedKey(op.Space, op.Session, recWriters, place)
	stored, err := f.tx.Get(key)
	if err != nil {
		return nil, err
	}
	var list []byte
	p := packed{rest: stored}
	for len(p.rest) > 0 && p.err == nil {
		if dot := p.dot(); op.Deps.Covers(dot) {
			replaced = append(replaced, dot)
		} else {
			list = packDot(list, dot)
		}
	}
	if err := p.end(key); err != nil {
		return nil, err
	}
	if freeable {
		list = packDot(list, op.Dot)
	}
	if list == nil {
		return replaced, f.tx.Delete(key)
	}
	return replaced, f.tx.Put(key, list)
}

// partlyKey is where the number of replaced values of an op lies, while it has others.
func partlyKey(op *Op) []byte { return packDot(namedKey(op.Space, op.Session, recPartly, ""), op.Dot) }

// countReplaced notes that by has replaced count values of an op, and frees the op if they were its last.
func (f *freeing) countReplaced(dot vclock.Dot, count uint64, by *Op) error {
	op, rec, err := outlineAt(f.tx, by.Space, dot)
	if err != nil {
		return err
	}
	f.left -= 1 + len(rec.Bytes)/freeBytesEach
	places, freeable := placesOf(&op)
	if !freeable || rec.Outline != nil || !by.Deps.Includes(op.Deps) {
		return nil
	}
	if all := uint64(len(places)); count < all {
		before, err := numberAt(f.tx, partlyKey(&op))
		if err != nil {
			return err
		}
		if before+count < all {
			return f.tx.Put(partlyKey(&op), binary.AppendUvarint(nil, before+count))
		}
		if err := f.tx.Delete(partlyKey(&op)); err != nil {
			return err
		}
	}
	if needed, err := f.needed(&op); needed || err != nil {
		return err
	}
	return free(f.tx, op, rec)
}

// needed reports whether an op has been repeated, or has a value again because of another op's repeat.
func (f *freeing) needed(op *Op) (bool, error) {
	if !f.m.repeats {
		return false, nil
	}
	written, _ := leavesOf(op.Body)
	for _, l := range written {
		reg, _, err := readNamed(f.tx, namedKey(op.Space, op.Session, recRegister, l.Path), conflict.DecodeRegister)
		if err != nil || slices.ContainsFunc(reg.Values, func(v conflict.Value) bool { return v.Dot == op.Dot }) {
			return true, err
		}
	}
	repeats, err := repeatsOf(f.tx, op)
	return len(repeats) > 0, err
}

// free stores a stand-in in the place of an op.
func free(tx Tx, op Op, rec Record) (err error) {
	if fileindex.MayName(rec.Bytes) {
		if err := tx.Delete(fileindex.Entry(op.Space, op.Session, op.Dot)); err != nil {
			return err
		}
	}
	op.Actor, op.Subject, op.Body = freedActor, "", Erased{Replaced: true}
	rec.Hollow, rec.Hash = true, sha256.Sum256(rec.Bytes)
	if rec.Bytes, err = op.Append(nil); err != nil {
		return err
	}
	return PutRecord(tx, op.Space, op.Dot, rec)
}

// wantBack has the node ask for the freed ops of a write, because a repeat may have given them an effect again.
func (w write) wantBack(tx Tx) error {
	for i := range w {
		if w[i].Freed() {
			if err := tx.Put(standInKey(w[i].Space, w[i].Dot), []byte{1}); err != nil {
				return err
			}
		}
	}
	return nil
}

// WantedBack reports whether the node is to ask for a freed op. Release 0.3.0 notes every stand-in, with an empty value.
func WantedBack(r Reader, space string, dot vclock.Dot) (bool, error) {
	note, err := r.Get(standInKey(space, dot))
	return len(note) > 0, err
}
