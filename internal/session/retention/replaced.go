package retention

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/vclock"
)

// freedActor is the actor of a freed op. Without an actor, earlier releases would take the session for erased.
const freedActor = "retention"

// freeBytesEach is how many bytes of an op count as one record in the limit of [FreeReplaced].
const freeBytesEach = 8 << 10

// freeingCursor returns the last slot that [FreeReplaced] has examined.
func freeingCursor(r session.Reader, space, sessionID string) (uint64, error) {
	return numberAt(r, session.NamedKey(space, sessionID, session.RecFreeing, ""))
}

// numberAt reads a record that holds one number; 0 if it is absent.
func numberAt(r session.Reader, key []byte) (uint64, error) {
	b, err := r.Get(key)
	if err != nil || b == nil {
		return 0, err
	}
	p := session.Unpacker{Rest: b}
	n := p.Uint()
	return n, p.End(key)
}

// Unexamined lists the ops that [FreeReplaced] would examine for a notice in the next limit slots.
func Unexamined(r session.Reader, n session.Replacement, limit int) (dots []vclock.Dot, err error) {
	m, err := session.HeadAt(r, n.Space, n.Session)
	if err != nil || m == nil || m.Gone() {
		return nil, err
	}
	slot, err := freeingCursor(r, n.Space, n.Session)
	if err != nil {
		return nil, err
	}
	for last := min(n.Slots, m.Slots, slot+uint64(limit)); slot < last; slot++ {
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

// unlessMessage returns the op in a slot, or the zero dot for a message, which replaces nothing and may be at the core.
func unlessMessage(r session.Reader, n session.Replacement, slot uint64) (vclock.Dot, error) {
	e, _, err := session.EntryOrRow(r, n.Space, n.Session, slot)
	if e.Message {
		return vclock.Dot{}, nil
	}
	return e.Dot, err
}

// FreeReplaced examines the next ops of a notice that is due, and frees the ops that these have replaced. It stops
// after about limit records, and at an op that held does not cover: the core must have an op before its predecessor
// goes. It returns the idempotency keys of the examined ops, and deletes the notice unless there is more to do.
func FreeReplaced(tx session.Tx, n session.Replacement, held vclock.Vector, limit int) (keys []string, more bool, err error) {
	m, err := session.HeadAt(tx, n.Space, n.Session)
	if err != nil {
		return nil, false, err
	}
	if m == nil || m.Gone() {
		return nil, false, n.Drop(tx)
	}
	slot, err := freeingCursor(tx, n.Space, n.Session)
	if err != nil {
		return nil, false, err
	}
	f, last := freeing{tx: tx, m: m, left: limit}, min(n.Slots, m.Slots)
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
		op, _, err := session.OutlineAt(tx, n.Space, dot)
		if _, removes := op.Body.(session.Remove); removes {
			err = releaseExpired(tx, n.Space, n.Session, slot+1)
		} else if err == nil {
			err = f.examine(&op)
		}
		if err != nil {
			return nil, false, fmt.Errorf("free what op %v has replaced in session %s: %w", dot, n.Session, err)
		}
		if op.Key != "" && merge.MergesByOrder(session.AsWritten(&op)) {
			keys = append(keys, op.Key)
		}
	}
	more = slot < last
	if !more {
		if err := n.Drop(tx); err != nil {
			return nil, false, err
		}
	}
	return keys, more, tx.Put(session.NamedKey(n.Space, n.Session, session.RecFreeing, ""), binary.AppendUvarint(nil, slot))
}

// freeing is one step of [FreeReplaced].
type freeing struct {
	tx   session.Tx
	m    *session.Head
	left int // records
}

// deadlinePlace is the place of a session's deadline. No path is empty.
const deadlinePlace = ""

// placesOf returns where an op replaces values, and whether the op itself may be freed.
func placesOf(op *session.Op) (places []string, freeable bool) {
	if _, dates := op.Body.(session.Deadline); dates {
		return []string{deadlinePlace}, op.Key == "" // see [session.AsWritten]
	}
	set, freeable := op.Body.(session.Set)
	for _, l := range set.Leaves {
		if strings.HasPrefix(l.Path+"/", "/"+session.GraphMember+"/") {
			freeable = false
		} else {
			places = append(places, l.Path)
		}
	}
	return places, freeable
}

// examine lists an op as a writer of its places, and takes the writers that it has replaced off those lists.
func (f *freeing) examine(op *session.Op) error {
	places, freeable := placesOf(op)
	f.left -= max(len(places), 1)
	for _, text := range op.JSON() {
		f.left -= len(text) / freeBytesEach
	}
	if len(places) == 0 {
		return nil
	}
	if repeats, err := session.RepeatsOf(f.tx, op); err != nil || len(repeats) > 0 {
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
			counts[dot]++
			if counts[dot] == 1 {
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
func (f *freeing) replaceWriters(op *session.Op, place string, freeable bool) (replaced []vclock.Dot, err error) {
	key := session.NamedKey(op.Space, op.Session, session.RecWriters, place)
	stored, err := f.tx.Get(key)
	if err != nil {
		return nil, err
	}
	var list []byte
	p := session.Unpacker{Rest: stored}
	for len(p.Rest) > 0 && p.Err == nil {
		if dot := p.Dot(); op.Deps.Covers(dot) {
			replaced = append(replaced, dot)
		} else {
			list = session.PackDot(list, dot)
		}
	}
	if err := p.End(key); err != nil {
		return nil, err
	}
	if freeable {
		list = session.PackDot(list, op.Dot)
	}
	if list == nil {
		return replaced, f.tx.Delete(key)
	}
	return replaced, f.tx.Put(key, list)
}

// partlyKey is where the number of replaced values of an op lies, while it has others.
func partlyKey(op *session.Op) []byte {
	return session.PackDot(session.NamedKey(op.Space, op.Session, session.RecPartly, ""), op.Dot)
}

// countReplaced notes that by has replaced count values of an op, and frees the op if they were its last.
func (f *freeing) countReplaced(dot vclock.Dot, count uint64, by *session.Op) error {
	op, rec, err := session.OutlineAt(f.tx, by.Space, dot)
	if err != nil {
		return err
	}
	f.left -= 1 + len(rec.Bytes)/freeBytesEach
	places, freeable := placesOf(&op)
	if !freeable || rec.Hollow || rec.Outline != nil || !by.Deps.Includes(op.Deps) {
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
func (f *freeing) needed(op *session.Op) (bool, error) {
	if !f.m.HasRepeats {
		return false, nil
	}
	return f.counts(op)
}

// counts reports whether an op has been repeated, or is the last write at one of its paths.
func (f *freeing) counts(op *session.Op) (bool, error) {
	written, _ := session.LeavesOf(op.Body)
	for _, l := range written {
		reg, _, err := session.ReadNamed(f.tx, session.NamedKey(op.Space, op.Session, session.RecRegister, l.Path), conflict.DecodeRegister)
		if err != nil || slices.ContainsFunc(reg.Values, func(v conflict.Value) bool { return v.Dot == op.Dot }) {
			return true, err
		}
	}
	repeats, err := session.RepeatsOf(f.tx, op)
	return len(repeats) > 0, err
}

// free stores a stand-in in the place of an op.
func free(tx session.Tx, op session.Op, rec session.Record) error {
	op.Actor, op.Subject, op.Salt, op.Body = freedActor, "", session.Salt{}, session.Erased{Replaced: true}
	return storeHollow(tx, op, rec)
}

// storeHollow stores what is left of an op in the place of its record.
func storeHollow(tx session.Tx, op session.Op, rec session.Record) (err error) {
	if rec.Outline != nil || session.MayNameFile(rec.Bytes) {
		if err := tx.Delete(session.FileEntryKey(op.Space, op.Session, op.Dot)); err != nil {
			return err
		}
	}
	if !rec.Hollow && rec.Outline == nil {
		rec.Hash = sha256.Sum256(rec.Bytes)
	}
	rec.Hollow, rec.Outline = true, nil
	if rec.Bytes, err = op.Append(nil); err != nil {
		return err
	}
	return session.PutRecord(tx, op.Space, op.Dot, rec)
}

// WantedBack reports whether the node is to ask for a freed op. Release 0.3.0 notes every stand-in, with an empty value.
func WantedBack(r session.Reader, space string, dot vclock.Dot) (bool, error) {
	note, err := r.Get(session.StandInKey(space, dot))
	return len(note) > 0, err
}
