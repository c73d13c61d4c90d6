package replica

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// This file writes and reads [protocol.Frame.Replaced].

// replacedBytes is what a [protocol.ReplacedLabel] counts in a [Budget].
const replacedBytes = vclock.MaxOriginBytes + 32

// withReplaced says in a frame which of its labels were replaced. It returns a shorter frame if the list would be too long.
func withReplaced(r session.Reader, f *protocol.Frame) (*protocol.Frame, error) {
	for i, e := range f.Entries {
		if !session.MayWriteLabels(e.Bytes) {
			continue
		}
		ops, err := replacersOf(r, e.Bytes)
		// A damaged record of one session must not keep the ops of a whole feed from the core.
		if err != nil && !errors.Is(err, session.ErrCorrupt) {
			return nil, err
		}
		if i > 0 && len(f.Replaced)+len(ops) > protocol.MaxReplaced {
			front, _ := f.Split(i)
			return front, nil
		}
		for _, by := range ops[:min(len(ops), protocol.MaxReplaced)] { // an op has fewer labels than that
			f.Replaced = append(f.Replaced, protocol.ReplacedLabel{Seq: f.From + vclock.Seq(i), By: by})
		}
	}
	return f, nil
}

// replacersOf returns the ops that have replaced labels of an encoded op, and those that this node awaits for them.
func replacersOf(r session.Reader, encoded []byte) (ops []vclock.Dot, _ error) {
	op, err := session.DecodeStoredOp(encoded)
	labels, _, _ := session.LabelsOf(op.Body)
	if err != nil || len(labels) == 0 {
		return nil, err
	}
	awaited, err := session.AwaitedRelabels(r, op.Space, op.Session)
	if err != nil {
		return nil, err
	}
	for _, a := range awaited {
		if a.Write == op.Dot {
			ops = append(ops, a.By)
		}
	}
	m, err := session.HeadAt(r, op.Space, op.Session)
	if err != nil || m == nil || m.Gone() || !m.Vector.Covers(op.Dot) {
		return ops, err
	}
	replaced := slices.DeleteFunc(session.SortedKeys(labels), func(key string) bool { return slices.Contains(m.WritersOf(key), op.Dot) })
	if len(replaced) == 0 {
		return ops, nil
	}
	for dot, err := range merge.UncoveredOps(r, op.Space, op.Session, m, op.Deps.With(op.Dot)) {
		var later session.Op
		if err == nil {
			later, _, err = session.OutlineAt(r, op.Space, dot)
		}
		if errors.Is(err, session.ErrHistoryAway) { // a message
			continue
		}
		if err != nil {
			return ops, err
		}
		change, relabels := later.Body.(session.Relabel)
		if !relabels || !later.Deps.Covers(op.Dot) {
			continue
		}
		keys, before := session.RelabelledKeys(change), len(replaced)
		replaced = slices.DeleteFunc(replaced, func(key string) bool { return slices.Contains(keys, key) })
		if len(replaced) < before {
			ops = append(ops, dot)
		}
		if len(replaced) == 0 {
			break
		}
	}
	return ops, nil
}

// awaitReplacers stores which replacing ops are still missing after the new ops of a frame were taken.
func awaitReplacers(tx session.Tx, f *protocol.Frame, taken []session.Op, now uint64) error {
	for _, told := range f.Replaced {
		i := slices.IndexFunc(taken, func(op session.Op) bool { return op.Dot.Seq == told.Seq })
		if i < 0 {
			continue
		}
		op := &taken[i]
		applied, err := session.Vector(tx, f.Space, op.Session)
		if err != nil {
			return err
		}
		if applied.Covers(told.By) {
			continue
		}
		list, err := session.AwaitedRelabels(tx, f.Space, op.Session)
		if err != nil {
			return err
		}
		list = append(list, session.AwaitedRelabel{Write: op.Dot, By: told.By, Since: now})
		if err := session.PutAwaitedRelabels(tx, f.Space, op.Session, list); err != nil {
			return err
		}
	}
	return nil
}
