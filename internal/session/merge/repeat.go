package merge

import (
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Values, additions, set elements, states, deadlines and labels are items: a write leaves one in a cell, and a later write
// that clears the cell removes it. Without repeats, "later" means that the op's Deps cover the item's dot, and package
// conflict does all the work. With repeats the rule is this:
//
//	A write has one item in a cell, under the dot of its first op. The item is there unless
//	a write that clears the cell follows it; see [session.RetriedWrite.Follows].
//
// The rule depends on the set of ops alone. The code below corrects what package conflict did until the rule holds.

// Cell is a place in a session where items lie.
type Cell struct {
	Kind byte   // the kind of its record; RecHead for the state, the deadline and labels
	Name string // path, message id or key of a label
	Part string // element of a set, or one of the parts below; empty: the whole record
}

// Parts of records.
const (
	PartContent  = "content"
	PartMetadata = "metadata"
	PartState    = "state"
	PartDeadline = "deadline"
	PartLabel    = "label"
)

// contains reports whether clearing c clears d.
func (c Cell) contains(d Cell) bool {
	return c.Kind == d.Kind && c.Name == d.Name && (c.Part == "" || c.Part == d.Part)
}

// CellsOf returns where a body leaves items, and which cells it clears.
func CellsOf(body session.Body) (fills, clears []Cell) {
	switch x := body.(type) {
	case session.Open, session.Set:
		written, _ := session.LeavesOf(body)
		for _, l := range written {
			value := Cell{Kind: session.RecRegister, Name: l.Path}
			fills = append(fills, value)
			clears = append(clears, value, Cell{Kind: session.RecCounter, Name: l.Path}, Cell{Kind: session.RecSet, Name: l.Path})
		}
		return fills, clears
	case session.Adjust:
		for _, c := range x.Changes {
			switch element := (Cell{session.RecSet, c.Path, string(c.Value)}); c.Kind {
			case session.CounterAdd:
				fills = append(fills, Cell{Kind: session.RecCounter, Name: c.Path})
			case session.SetInsert:
				fills, clears = append(fills, element), append(clears, element)
			case session.SetRemove:
				clears = append(clears, element)
			}
		}
		return fills, clears
	case session.Relabel:
		for _, key := range session.RelabelledKeys(x) {
			clears = append(clears, Cell{session.RecHead, key, PartLabel})
		}
		return clears[:len(x.Set)], clears
	case session.Edit:
		fills = []Cell{{session.RecEdits, x.Message, PartContent}}
		if len(x.Metadata) > 0 {
			fills = append(fills, Cell{session.RecEdits, x.Message, PartMetadata})
		}
	case session.Transition:
		fills = []Cell{{Kind: session.RecHead, Part: PartState}}
	case session.Deadline:
		fills = []Cell{{Kind: session.RecHead, Part: PartDeadline}}
	case session.Put, session.Redact, session.Remove, session.TextEdit, session.Claim, session.Complete, session.Expire, session.Erase, session.Erased,
		session.Checkpoint, session.LabelErasure, session.Saw, session.Unknown:
	}
	return fills, fills
}

// MergesByOrder reports whether the effect of a body depends on which other writes it follows.
func MergesByOrder(body session.Body) bool {
	switch body.(type) {
	case session.Open, session.Set, session.Adjust, session.Edit, session.Transition, session.Deadline, session.Relabel:
		return true
	case session.Put, session.Redact, session.Remove, session.TextEdit, session.Claim, session.Complete, session.Expire, session.Erase, session.Erased,
		session.Checkpoint, session.LabelErasure, session.Saw, session.Unknown:
	}
	return false
}

// merge applies the op's body. known are the commands under its key.
func (a *applier) merge(known []session.KeyedCommand) error {
	_, adjusts := a.Op.Body.(session.Adjust)
	emptiedTry := adjusts && a.Op.Fate == session.Blanked // it still decides what its retries follow
	if a.Op.Fate != session.Intact && !emptiedTry {
		return a.mergeReduced()
	}
	if !MergesByOrder(session.AsWritten(a.Op)) {
		return a.applyBody()
	}
	if missing, err := a.editsMissingMessage(a.Op); missing || err != nil {
		return err
	}
	repeats, err := session.RepeatsAmong(a.Tx, a.Op, known)
	if err == nil {
		repeats, err = a.withoutRemovedEdits(repeats)
	}
	if err != nil {
		return err
	}
	if len(repeats) > 0 {
		if err := a.applyBody(); err != nil {
			return err
		}
		a.conflicts = 0 // the first op to arrive has counted them
		return a.mergeRepeat(writeOf(a.Op, repeats))
	}
	if a.Head.HasRepeats && !a.Op.Deps.Includes(a.before) { // its author may have seen an item by another op than the first
		if err := (&repeatMerge{applier: a}).clear(session.RetriedWrite{*a.Op}); err != nil {
			return err
		}
	}
	return a.applyBody()
}

// repeatsOf returns the applied ops that are merged with an op as one write.
func (a *applier) repeatsOf(op *session.Op) ([]session.Op, error) {
	repeats, err := session.RepeatsOf(a.Tx, op)
	if err != nil {
		return nil, err
	}
	return a.withoutRemovedEdits(repeats)
}

// editsMissingMessage reports whether an op is an edit in a session with holes, and its author had seen no put that is here.
func (a *applier) editsMissingMessage(op *session.Op) (bool, error) {
	x, edits := op.Body.(session.Edit)
	if !edits || !a.Head.HasHoles {
		return false, nil
	}
	at, _, err := session.LocateMessage(a.Tx, op.Space, op.Session, a.Head, x.Message)
	return !slices.ContainsFunc(at.Puts, op.Deps.Covers), err
}

// withoutRemovedEdits leaves out the tries of an edit that went with their message, or whose message is missing. An edit belongs
// to the puts that its author had seen, so another try holds if one of its puts is here.
func (a *applier) withoutRemovedEdits(tries []session.Op) (left []session.Op, _ error) {
	for _, op := range tries {
		if _, edits := op.Body.(session.Edit); edits && a.Head.HasRemovals() {
			fate, err := a.source().FateOf(&op)
			if err != nil {
				return nil, err
			}
			if fate == session.Removed {
				continue
			}
		}
		missing, err := a.editsMissingMessage(&op)
		if err != nil {
			return nil, err
		}
		if !missing {
			left = append(left, op)
		}
	}
	return left, nil
}

// writeOf makes a write of an op and its repeats.
func writeOf(op *session.Op, repeats []session.Op) session.RetriedWrite {
	w := append(session.RetriedWrite{*op}, repeats...)
	slices.SortFunc(w, func(a, b session.Op) int { return session.MadeOrder(&a, &b) })
	return w
}

// mergeRepeat corrects the items after an op of the write w was applied as if it were a write of its own.
//
// The op changes only how w stands to other writes. So the items that may change are those of w, and those of the writes
// that an op of w had seen but that w does not follow. It reads the ops that the first try had not seen.
func (a *applier) mergeRepeat(w session.RetriedWrite) error {
	a.Head.HasRepeats = true
	if err := wantBack(w, a.Tx); err != nil {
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

// repeatMerge corrects the items of a session while one op is applied.
type repeatMerge struct {
	*applier
	repeated session.RetriedWrite // that the op belongs to; nil if the op repeats nothing
}

// writeWith returns the write that an applied op belongs to.
func (r *repeatMerge) writeWith(op *session.Op) (session.RetriedWrite, error) {
	if r.repeated.Has(op.Dot) { // its last op is not stored yet
		return r.repeated, nil
	}
	repeats, err := r.repeatsOf(op)
	return writeOf(op, repeats), err
}

// unseen yields the writes with items, other than the repeated one, that have an op which its first op had not seen.
// Only ops that pass the filter are read. A write comes once for each of these ops.
func (r *repeatMerge) unseen(filter func(vclock.Dot) bool) iter.Seq2[session.RetriedWrite, error] {
	return func(yield func(session.RetriedWrite, error) bool) {
		for dot, err := range UncoveredOps(r.Tx, r.Op.Space, r.Op.Session, r.logged(), r.repeated[0].Deps) {
			if err == nil && (r.repeated.Has(dot) || !filter(dot)) {
				continue
			}
			var op session.Op
			if err == nil {
				op, _, err = session.OutlineAt(r.Tx, r.Op.Space, dot)
			}
			if errors.Is(err, session.ErrHistoryAway) { // a message
				continue
			}
			if err == nil && MergesByOrder(op.Body) {
				op, err = r.source().Remains(op)
			}
			if err == nil && (op.Fate != session.Intact || !MergesByOrder(session.AsWritten(&op))) {
				continue
			}
			var w session.RetriedWrite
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
func (r *repeatMerge) spared() ([]session.RetriedWrite, error) {
	_, clears := CellsOf(r.repeated.Merged().Body)
	if len(clears) == 0 {
		return nil, nil
	}
	var list []session.RetriedWrite
	for v, err := range r.unseen(r.repeated.Saw) {
		if err == nil && !r.repeated.Follows(v) {
			err = wantBack(v, r.Tx)
		}
		if err != nil {
			return nil, err
		}
		fills, _ := CellsOf(v.Merged().Body)
		if !r.repeated.Follows(v) && slices.ContainsFunc(fills, func(c Cell) bool { return cleared(c, clears) }) {
			list = append(list, v)
		}
	}
	return list, nil
}

func cleared(c Cell, clears []Cell) bool {
	return slices.ContainsFunc(clears, func(by Cell) bool { return by.contains(c) })
}

// refill puts the items of a write into their cells, in place of those that its ops have there.
func (r *repeatMerge) refill(w session.RetriedWrite) error {
	op := w.Merged()
	fills, _ := CellsOf(op.Body)
	for _, c := range fills {
		if err := r.remove(c, w.Has); err != nil {
			return err
		}
	}
	if len(session.FilesOfOp(&op)) > 0 { // the node may have stopped looking for the file of a value that counts again
		if err := session.AddFileEntry(r.Tx, op.Space, op.Session, op.Dot); err != nil {
			return err
		}
	}
	return r.applyAgain(&op, 0)
}

// clear removes the items of the writes that w follows from the cells that it clears.
func (r *repeatMerge) clear(w session.RetriedWrite) error {
	var failed error
	followed := func(dot vclock.Dot) bool {
		if failed != nil || w.Has(dot) {
			return false
		}
		if w[0].Deps.Covers(dot) {
			return true
		}
		var op session.Op
		var v session.RetriedWrite
		op, _, failed = session.OutlineAt(r.Tx, r.Op.Space, dot)
		if failed == nil {
			v, failed = r.writeWith(&op)
		}
		return failed == nil && w.Follows(v)
	}
	_, clears := CellsOf(w.Merged().Body)
	for _, c := range clears {
		if err := r.remove(c, followed); err != nil {
			return err
		}
	}
	return failed
}

// clearFollowed removes again those items of the refilled writes that a later write has cleared.
func (r *repeatMerge) clearFollowed(refilled []session.RetriedWrite) error {
	type item struct {
		of session.RetriedWrite
		in Cell
	}
	var standing []item
	for _, v := range refilled {
		fills, _ := CellsOf(v.Merged().Body)
		for _, c := range fills {
			standing = append(standing, item{v, c})
		}
	}
	for later, err := range r.unseen(func(vclock.Dot) bool { return true }) {
		if err != nil || len(standing) == 0 {
			return err
		}
		_, clears := CellsOf(later.Merged().Body)
		kept := standing[:0]
		for _, it := range standing {
			if later.Has(it.of[0].Dot) || !cleared(it.in, clears) || !later.Follows(it.of) {
				kept = append(kept, it)
			} else if err := r.remove(it.in, it.of.Has); err != nil {
				return err
			}
		}
		standing = kept
	}
	return nil
}

// remove takes the items out of a cell for whose dots gone reports true.
func (r *repeatMerge) remove(c Cell, gone func(vclock.Dot) bool) error {
	values := func(reg conflict.Register) conflict.Register { return registerWithout(reg, gone) }
	switch {
	case c.Kind == session.RecRegister:
		return rewrite(r.applier, c, conflict.DecodeRegister, values)
	case c.Kind == session.RecCounter:
		return rewrite(r.applier, c, conflict.DecodeCounter, func(n conflict.Counter) conflict.Counter { return counterWithout(n, gone) })
	case c.Kind == session.RecSet:
		return rewrite(r.applier, c, conflict.DecodeSet, func(s conflict.Set) conflict.Set { return setWithout(s, c.Part, gone) })
	case c.Kind == session.RecEdits:
		return rewrite(r.applier, c, session.EditsDecoder, func(e session.StoredEdits) session.StoredEdits {
			if c.Part == PartContent {
				e.Content = values(e.Content)
			} else {
				e.Metadata = values(e.Metadata)
			}
			return e
		})
	case c.Part == PartLabel:
		r.Head.Relabels = without(r.Head.Relabels, func(v session.LabelValue) bool { return v.Key == c.Name && gone(v.Dot) })
	case c.Part == PartState:
		r.Head.Life.Moves = without(r.Head.Life.Moves, func(m conflict.Move) bool { return gone(m.Dot) })
	default:
		r.Head.Deadlines = without(r.Head.Deadlines, func(d session.StoredDeadline) bool { return gone(d.Dot) })
	}
	return nil
}

// without returns a copy of list without the items that are gone.
func without[T any](list []T, gone func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), gone)
}

// rewrite changes the record of a cell, if there is one.
func rewrite[T binaryAppender](a *applier, c Cell, decode session.RecordDecoder[T], change func(T) T) error {
	v, stored, err := session.ReadNamed(a.Tx, session.NamedKey(a.Op.Space, a.Op.Session, c.Kind, c.Name), decode)
	if err != nil || !stored {
		return err
	}
	if err := a.store(c.Kind, c.Name, change(v)); err != nil {
		return fmt.Errorf("merge a repeated write: %w", err)
	}
	return nil
}

// wantBack has the node ask for the freed ops of a write, because a repeat may have given them an effect again.
func wantBack(w session.RetriedWrite, tx session.Tx) error {
	for i := range w {
		if w[i].Freed() {
			if err := tx.Put(session.StandInKey(w[i].Space, w[i].Dot), []byte{1}); err != nil {
				return err
			}
		}
	}
	return nil
}
