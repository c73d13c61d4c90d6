package session

import (
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// Values, additions, set elements, states, deadlines and labels are items: a write leaves one in a cell, and a later write
// that clears the cell removes it. Without repeats, "later" means that the op's Deps cover the item's dot, and package
// conflict does all the work. With repeats the rule is this:
//
//	A write has one item in a cell, under the dot of its first op. The item is there unless
//	a write that clears the cell follows it; see write.follows.
//
// The rule depends on the set of ops alone. The code below corrects what package conflict did until the rule holds.

// cell is a place in a session where items lie.
type cell struct {
	kind byte   // the kind of its record; recMeta for the state, the deadline and labels
	name string // path, message id or key of a label
	part string // element of a set, or one of the parts below; empty: the whole record
}

// Parts of records.
const (
	partContent  = "content"
	partMetadata = "metadata"
	partState    = "state"
	partDeadline = "deadline"
	partLabel    = "label"
)

// contains reports whether clearing c clears d.
func (c cell) contains(d cell) bool {
	return c.kind == d.kind && c.name == d.name && (c.part == "" || c.part == d.part)
}

// cellsOf returns where a body leaves items, and which cells it clears.
func cellsOf(body Body) (fills, clears []cell) {
	switch x := body.(type) {
	case Open, Set:
		written, _ := leavesOf(body)
		for _, l := range written {
			value := cell{kind: recRegister, name: l.Path}
			fills = append(fills, value)
			clears = append(clears, value, cell{kind: recCounter, name: l.Path}, cell{kind: recSet, name: l.Path})
		}
		return fills, clears
	case Adjust:
		for _, c := range x.Changes {
			switch element := (cell{recSet, c.Path, string(c.Value)}); c.Kind {
			case CounterAdd:
				fills = append(fills, cell{kind: recCounter, name: c.Path})
			case SetInsert:
				fills, clears = append(fills, element), append(clears, element)
			case SetRemove:
				clears = append(clears, element)
			}
		}
		return fills, clears
	case Relabel:
		for _, key := range x.keys() {
			clears = append(clears, cell{recMeta, key, partLabel})
		}
		return clears[:len(x.Set)], clears
	case Edit:
		if fills = []cell{{recEdits, x.Message, partContent}}; len(x.Metadata) > 0 {
			fills = append(fills, cell{recEdits, x.Message, partMetadata})
		}
	case Transition:
		fills = []cell{{kind: recMeta, part: partState}}
	case Deadline:
		fills = []cell{{kind: recMeta, part: partDeadline}}
	case Put, Redact, TextEdit, Claim, Complete, Expire, Erase, Erased, Checkpoint, LabelErasure, Unknown:
	}
	return fills, fills
}

// mergesByOrder reports whether the effect of a body depends on which other writes it follows.
func mergesByOrder(body Body) bool {
	switch body.(type) {
	case Open, Set, Adjust, Edit, Transition, Deadline, Relabel:
		return true
	case Put, Redact, TextEdit, Claim, Complete, Expire, Erase, Erased, Checkpoint, LabelErasure, Unknown:
	}
	return false
}

// merge applies the op's body. known are the commands under its key.
func (a *applier) merge(known []command) error {
	if !mergesByOrder(a.op.asWritten()) {
		return a.op.Body.apply(a)
	}
	repeats, err := repeatsAmong(a.tx, a.op, known)
	if err != nil {
		return err
	}
	if len(repeats) > 0 {
		if err := a.op.Body.apply(a); err != nil {
			return err
		}
		a.conflicts = 0 // the first op to arrive has counted them
		return a.mergeRepeat(writeOf(a.op, repeats))
	}
	if a.m.repeats && !a.op.Deps.Includes(a.before) { // its author may have seen an item by another op than the first
		if err := (&repeatMerge{applier: a}).clear(write{*a.op}); err != nil {
			return err
		}
	}
	return a.op.Body.apply(a)
}

// mergeRepeat corrects the items after an op of the write w was applied as if it were a write of its own.
//
// The op changes only how w stands to other writes. So the items that may change are those of w, and those of the writes
// that an op of w had seen but that w does not follow. It reads the ops that the first try had not seen.
func (a *applier) mergeRepeat(w write) error {
	a.m.repeats = true
	if err := w.wantBack(a.tx); err != nil {
		return err
	}
	r := repeatMerge{applier: a, repeated: w}
	spared, err := r.spared()
	if err != nil {
		return err
	}
	redone := append(spared, w)
	for _, v := range redone {
		if err := r.refill(v); err != nil {
			return err
		}
	}
	if err := r.clear(w); err != nil {
		return err
	}
	return r.clearFollowed(redone)
}

// repeatMerge is the work on the items of a session while one op is applied.
type repeatMerge struct {
	*applier
	repeated write // that the op belongs to; nil if the op repeats nothing
}

// writeWith returns the write that an applied op belongs to.
func (r *repeatMerge) writeWith(op *Op) (write, error) {
	if r.repeated.has(op.Dot) { // its last op is not stored yet
		return r.repeated, nil
	}
	repeats, err := repeatsOf(r.tx, op)
	return writeOf(op, repeats), err
}

// unseen yields the writes with items, other than the repeated one, that have an op which its first op had not seen.
// Only ops that pass the filter are read. A write comes once for each of these ops.
func (r *repeatMerge) unseen(filter func(vclock.Dot) bool) iter.Seq2[write, error] {
	return func(yield func(write, error) bool) {
		logged := *r.m
		logged.slots = r.slot - 1 // the op that is being applied is not in the log yet
		for dot, err := range uncovered(r.tx, r.op.Space, r.op.Session, &logged, r.repeated[0].Deps) {
			if err == nil && (r.repeated.has(dot) || !filter(dot)) {
				continue
			}
			var op Op
			if err == nil {
				op, _, err = outlineAt(r.tx, r.op.Space, dot)
			}
			if errors.Is(err, ErrHistoryAway) { // a message
				continue
			}
			if err == nil && !mergesByOrder(op.asWritten()) {
				continue
			}
			var w write
			if err == nil {
				w, err = r.writeWith(&op)
			}
			if !yield(w, err) || err != nil {
				return
			}
		}
	}
}

// spared returns the writes whose items an op of the repeated write may have removed, although the write does not
// follow them: they were made between its first try and a retry.
func (r *repeatMerge) spared() ([]write, error) {
	_, clears := cellsOf(r.repeated.merged().Body)
	if len(clears) == 0 {
		return nil, nil
	}
	var list []write
	for v, err := range r.unseen(r.repeated.saw) {
		if err == nil && !r.repeated.follows(v) {
			err = v.wantBack(r.tx)
		}
		if err != nil {
			return nil, err
		}
		fills, _ := cellsOf(v.merged().Body)
		if !r.repeated.follows(v) && slices.ContainsFunc(fills, func(c cell) bool { return cleared(c, clears) }) {
			list = append(list, v)
		}
	}
	return list, nil
}

func cleared(c cell, clears []cell) bool {
	return slices.ContainsFunc(clears, func(by cell) bool { return by.contains(c) })
}

// refill puts the items of a write into their cells, in place of those that its ops have there.
func (r *repeatMerge) refill(w write) error {
	op := w.merged()
	fills, _ := cellsOf(op.Body)
	for _, c := range fills {
		if err := r.remove(c, w.has); err != nil {
			return err
		}
	}
	return op.Body.apply(&applier{tx: r.tx, m: r.m, op: &op})
}

// clear removes the items of the writes that w follows from the cells that it clears.
func (r *repeatMerge) clear(w write) error {
	var failed error
	followed := func(dot vclock.Dot) bool {
		if failed != nil || w.has(dot) {
			return false
		}
		if w[0].Deps.Covers(dot) {
			return true
		}
		var op Op
		var v write
		if op, _, failed = outlineAt(r.tx, r.op.Space, dot); failed == nil {
			v, failed = r.writeWith(&op)
		}
		return failed == nil && w.follows(v)
	}
	_, clears := cellsOf(w.merged().Body)
	for _, c := range clears {
		if err := r.remove(c, followed); err != nil {
			return err
		}
	}
	return failed
}

// clearFollowed removes again those items of the refilled writes that a later write has cleared.
func (r *repeatMerge) clearFollowed(refilled []write) error {
	type item struct {
		of write
		in cell
	}
	var standing []item
	for _, v := range refilled {
		fills, _ := cellsOf(v.merged().Body)
		for _, c := range fills {
			standing = append(standing, item{v, c})
		}
	}
	for later, err := range r.unseen(func(vclock.Dot) bool { return true }) {
		if err != nil || len(standing) == 0 {
			return err
		}
		_, clears := cellsOf(later.merged().Body)
		kept := standing[:0]
		for _, it := range standing {
			if later.has(it.of[0].Dot) || !cleared(it.in, clears) || !later.follows(it.of) {
				kept = append(kept, it)
			} else if err := r.remove(it.in, it.of.has); err != nil {
				return err
			}
		}
		standing = kept
	}
	return nil
}

// remove takes the items out of a cell for whose dots gone reports true.
func (r *repeatMerge) remove(c cell, gone func(vclock.Dot) bool) error {
	values := func(reg conflict.Register) conflict.Register {
		return conflict.Register{Values: without(reg.Values, func(v conflict.Value) bool { return gone(v.Dot) })}
	}
	switch {
	case c.kind == recRegister:
		return rewrite(r.applier, c, conflict.DecodeRegister, values)
	case c.kind == recCounter:
		return rewrite(r.applier, c, conflict.DecodeCounter, func(n conflict.Counter) conflict.Counter {
			return conflict.Counter{Additions: without(n.Additions, func(x conflict.Addition) bool { return gone(x.Dot) })}
		})
	case c.kind == recSet:
		return rewrite(r.applier, c, conflict.DecodeSet, func(s conflict.Set) (next conflict.Set) {
			for _, e := range s.Elements {
				if c.part == "" || c.part == string(e.Value) {
					e.Dots = without(e.Dots, gone)
				}
				if len(e.Dots) > 0 {
					next.Elements = append(next.Elements, e)
				}
			}
			return next
		})
	case c.kind == recEdits:
		return rewrite(r.applier, c, wholeEdits, func(e edits) edits {
			if c.part == partContent {
				e.content = values(e.content)
			} else {
				e.metadata = values(e.metadata)
			}
			return e
		})
	case c.part == partLabel:
		r.m.relabels = without(r.m.relabels, func(v labelValue) bool { return v.key == c.name && gone(v.dot) })
	case c.part == partState:
		r.m.life.Moves = without(r.m.life.Moves, func(m conflict.Move) bool { return gone(m.Dot) })
	default:
		r.m.deadlines = without(r.m.deadlines, func(d deadline) bool { return gone(d.dot) })
	}
	return nil
}

// without returns a copy of list without the items that are gone.
func without[T any](list []T, gone func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), gone)
}

// rewrite changes the record of a cell, if there is one.
func rewrite[T binaryAppender](a *applier, c cell, decode decoder[T], change func(T) T) error {
	v, stored, err := readNamed(a.tx, namedKey(a.op.Space, a.op.Session, c.kind, c.name), decode)
	if err != nil || !stored {
		return err
	}
	if err := a.store(c.kind, c.name, change(v)); err != nil {
		return fmt.Errorf("merge a repeated write: %w", err)
	}
	return nil
}
