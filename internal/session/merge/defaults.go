package merge

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// This file keeps [session.Head].LostDefaults. A label value and a removal of its key meet when the later of them arrives.

// judgeDefaults updates the lost defaults after an op has written labels. before are the values that the session had until then.
func (a *applier) judgeDefaults(before []session.LabelValue) error {
	change, _ := a.Op.Body.(session.Relabel)
	removals := map[vclock.Dot][]session.Op{} // by the op of a new value
	var lost []session.LostDefault
	for _, v := range a.Head.StoredLabelValues() {
		name := session.LostDefault{Key: v.Key, Dot: v.Dot}
		if slices.Contains(a.Head.LostDefaults, name) {
			lost = append(lost, name)
			continue
		}
		isNew := !slices.Contains(before, v)
		if !isNew && !slices.Contains(change.Remove, v.Key) {
			continue
		}
		write, err := a.writerOf(v)
		if _, read := removals[v.Dot]; err == nil && isNew && !read && session.WritesDefaults(write.Body) {
			removals[v.Dot], err = a.labelRemovalsBeyond(write.Deps)
		}
		if err != nil {
			return err
		}
		beats := func(removal session.Op) bool { return session.BeatsDefault(&removal, &write, v.Key) }
		if beats(*a.Op) || slices.ContainsFunc(removals[v.Dot], beats) {
			lost = append(lost, name)
		}
	}
	slices.SortFunc(lost, func(x, y session.LostDefault) int { return cmp.Or(cmp.Compare(x.Key, y.Key), x.Dot.Compare(y.Dot)) })
	a.Head.LostDefaults = lost
	return nil
}

// writerOf returns the op that wrote a label value.
func (a *applier) writerOf(v session.LabelValue) (session.Op, error) {
	if v.Dot == a.Op.Dot { // it is not stored yet
		return *a.Op, nil
	}
	op, _, err := session.OutlineAt(a.Tx, a.Op.Space, v.Dot)
	if err == nil {
		err = session.Widen(a.Tx, &op)
	}
	return op, err
}

// labelRemovalsBeyond returns the ops of the log that remove labels, and that seen does not cover. It reads no messages.
func (a *applier) labelRemovalsBeyond(seen vclock.Vector) (removals []session.Op, _ error) {
	if seen.Includes(a.before) {
		return nil, nil
	}
	first, err := firstMissing(a.Tx, a.Op.Space, a.Op.Session, a.logged(), seen)
	for slot := first; slot < a.slot && err == nil; slot++ {
		var e session.LogEntry
		if e, _, err = session.EntryOrRow(a.Tx, a.Op.Space, a.Op.Session, slot); err != nil || e.Message || seen.Covers(e.Dot) {
			continue
		}
		var op session.Op
		op, err = a.source().OpInSlot(slot)
		if x, _ := op.Body.(session.Relabel); len(x.Remove) > 0 {
			removals = append(removals, op)
		}
	}
	return removals, err
}

// JudgeDefaults finds the lost defaults of a session that release 0.7.0 has merged, and updates the label index.
func JudgeDefaults(tx session.Tx, space, sessionID string, m *session.Head) error {
	hashes, lost := m.LabelHashes(), len(m.LostDefaults)
	// As if an op without a body came after all that are in the log.
	a := applier{Tx: tx, Head: m, Op: &session.Op{Space: space, Session: sessionID}, slot: m.Slots + 1, before: m.Vector}
	if err := a.judgeDefaults(nil); err != nil || len(m.LostDefaults) == lost {
		return err
	}
	if err := a.unlistGone(hashes); err != nil {
		return err
	}
	return session.PutHead(tx, space, sessionID, m)
}
