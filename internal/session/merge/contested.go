package merge

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/contexts"
	"github.com/causeway-sync/causeway/vclock"
)

// This file keeps the marks of what may have a conflict, see [session.ContestedKey], and those of open approvals. Whoever
// changes a record that can hold either calls [applier.touch]. Before the head is stored, each mark is derived anew from the
// records as they are then. So the marks do not depend on the order of ops.

// touch notes that a record of the session has changed, or was deleted.
func (a *applier) touch(kind byte, name string) {
	switch kind {
	case session.RecRegister, session.RecCounter, session.RecSet:
		a.touched = append(a.touched, Cell{Kind: session.RecRegister, Name: name})
	case session.RecEdits, session.RecPuts:
		a.touched = append(a.touched, Cell{Kind: session.RecEdits, Name: name})
	case session.RecTool:
		a.touched = append(a.touched, Cell{Kind: kind, Name: name})
	}
}

// FindConflicts derives the marks of a stored session from all its records, and returns how many it has read.
func FindConflicts(tx session.Tx, space, id string) (records int, _ error) {
	m, err := session.HeadAt(tx, space, id)
	if err != nil || m == nil || m.Erased {
		return 0, err
	}
	a := applier{Tx: tx, Head: m, Op: &session.Op{Space: space, Session: id}}
	has := map[byte]bool{
		session.RecRegister: m.HasRegisters, session.RecCounter: m.HasCounters, session.RecSet: m.HasSets,
		session.RecEdits: m.HasEdits, session.RecPuts: m.PutAgain, session.RecTool: m.HasTools,
	}
	for _, kind := range []byte{session.RecRegister, session.RecCounter, session.RecSet, session.RecEdits, session.RecPuts, session.RecTool} {
		if !has[kind] {
			continue
		}
		if err := a.touchAll(kind); err != nil {
			return len(a.touched), err
		}
	}
	records, before := len(a.touched), [2]bool{m.HasContested, m.InConflictIndex}
	if err := a.updateConflictMarks(); err != nil || before == [2]bool{m.HasContested, m.InConflictIndex} {
		return records, err
	}
	return records, session.PutHead(tx, space, id, m)
}

// RecheckConflicts is [FindConflicts] for a session whose marks are complete. It reads only the head of a session that has no
// mark, and whose entry in the index is right.
func RecheckConflicts(tx session.Tx, space, id string) (records int, _ error) {
	m, err := session.HeadAt(tx, space, id)
	if err != nil || m == nil || !m.HasContested && m.InConflictIndex == m.MayHaveConflicts() {
		return 0, err
	}
	return FindConflicts(tx, space, id)
}

// touchAll touches the records of one kind. A damaged one gets a mark, so that the next view meets the damage.
func (a *applier) touchAll(kind byte) error {
	prefix := a.key(kind, "")
	for from := prefix; from != nil; {
		scan := a.Tx.Scan(prefix, from, false)
		from = nil
		for e, err := range scan {
			if bad, ok := errors.AsType[*session.CorruptError](err); ok && bytes.HasPrefix(bad.Key, prefix) {
				e.Key = bad.Key
				from = append(slices.Clip(bad.Key), 0) // the scan has stopped
			} else if err != nil {
				return err
			}
			a.touch(kind, string(e.Key[len(prefix):]))
		}
	}
	return nil
}

// updateConflictMarks updates the marks of the touched records, and the session's entry in the index.
func (a *applier) updateConflictMarks() error {
	m := a.Head
	if err := a.markTouched(); err != nil {
		return fmt.Errorf("mark conflicts: %w", err)
	}
	if m.InConflictIndex == m.MayHaveConflicts() {
		return nil
	}
	m.InConflictIndex = !m.InConflictIndex
	key := session.LabelKey(a.Op.Space, session.ConflictsHash(), a.Op.Session)
	if m.InConflictIndex {
		return a.Tx.Put(key, nil)
	}
	return a.Tx.Delete(key)
}

func (a *applier) markTouched() error {
	if len(a.touched) == 0 {
		return nil
	}
	slices.SortFunc(a.touched, func(x, y Cell) int { return cmp.Or(cmp.Compare(x.Kind, y.Kind), cmp.Compare(x.Name, y.Name)) })
	var paths []string
	for _, c := range slices.Compact(a.touched) {
		var contested bool
		var err error
		switch {
		case c.Kind == session.RecRegister:
			paths = append(paths, c.Name)
			continue
		case c.Kind == session.RecTool && session.IsApprovalKey(c.Name):
			if err := a.markAsking(c.Name); err != nil {
				return err
			}
			continue
		case c.Kind == session.RecTool:
			contested, err = a.toolContested(c.Name)
		default:
			contested, err = a.messageContested(c.Name)
		}
		if err == nil || unreadable(err) {
			err = a.setConflictMark(c.Kind, c.Name, contested || err != nil)
		}
		if err != nil {
			return err
		}
	}
	a.touched = nil
	contested, err := contexts.Contested(a.source(), paths)
	if err != nil && !unreadable(err) {
		return err
	}
	for _, path := range session.SortedKeys(contested) {
		if err := a.setConflictMark(session.RecRegister, path, contested[path]); err != nil {
			return err
		}
	}
	return nil
}

// unreadable reports whether an error is about a record that is damaged or left at the core. That must not hold up an op, so
// the record counts as contested, and a view has it repaired or fetched.
func unreadable(err error) bool {
	return errors.Is(err, session.ErrCorrupt) || errors.Is(err, session.ErrHistoryAway)
}

// setConflictMark sets or deletes one mark, and keeps [session.Head].HasContested.
func (a *applier) setConflictMark(kind byte, name string, contested bool) error {
	if !contested && !a.Head.HasContested {
		return nil
	}
	key := session.ContestedKey(a.Op.Space, a.Op.Session, kind, name)
	if contested {
		a.Head.HasContested = true
		return a.Tx.Put(key, nil)
	}
	if marked, err := a.Tx.Get(key); marked == nil && !unreadable(err) {
		return err
	}
	if err := a.Tx.Delete(key); err != nil {
		return err
	}
	for _, err := range a.Tx.Scan(a.key(session.RecContested, ""), nil, false) {
		return unlessDamage(err)
	}
	a.Head.HasContested = false
	return nil
}

// markAsking keeps the [session.RecAsking] record of a ledger of approvals.
func (a *applier) markAsking(key string) error {
	l, err := session.LedgerAt(a.Tx, a.Op.Space, a.Op.Session, key)
	switch {
	case unreadable(err) || l.HasOpenRequest():
		return a.Tx.Put(a.key(session.RecAsking, key), nil)
	case err != nil:
		return err
	}
	return a.Tx.Delete(a.key(session.RecAsking, key))
}

// messageContested reports whether a message that is not redacted has concurrent edits or puts that differ.
func (a *applier) messageContested(id string) (bool, error) {
	edits, err := session.EditsAt(a.Tx, a.Op.Space, a.Op.Session, id)
	if err != nil || edits.Redacted {
		return false, err
	}
	if len(edits.Content.Others())+len(edits.Metadata.Others()) > 0 {
		return true, nil
	}
	if !a.Head.PutAgain {
		return false, nil
	}
	puts, _, err := session.ReadNamed(a.Tx, a.key(session.RecPuts, id), session.DotsDecoder)
	if err != nil {
		return false, err
	}
	if len(puts) < 2 {
		return false, nil
	}
	ops, err := a.opsAt(puts)
	if err != nil {
		return false, err
	}
	return bodiesDiffer(ops, func(x, y session.Put) bool {
		return x.Role == y.Role && x.Name == y.Name && x.ToolCallID == y.ToolCallID && bytes.Equal(x.Content, y.Content) &&
			bytes.Equal(x.ToolCalls, y.ToolCalls) && bytes.Equal(x.Metadata, y.Metadata) && bytes.Equal(x.More, y.More)
	}), nil
}

// toolContested reports whether several executors have claims of a call that nobody has taken over. To take over one try of a
// retried claim takes over all its tries.
func (a *applier) toolContested(key string) (bool, error) {
	l, err := session.LedgerAt(a.Tx, a.Op.Space, a.Op.Session, key)
	if err != nil {
		return false, err
	}
	var standing, takenOver []vclock.Dot
	for _, c := range l {
		if slices.ContainsFunc(l, func(o session.StoredClaim) bool { return o.Over == c.Dot }) {
			takenOver = append(takenOver, c.Dot)
		} else {
			standing = append(standing, c.Dot)
		}
	}
	if len(standing) < 2 {
		return false, nil
	}
	claims, err := a.opsAt(standing)
	if err != nil {
		return false, err
	}
	ended, err := a.opsAt(takenOver)
	if err != nil {
		return false, err
	}
	claims = slices.DeleteFunc(claims, func(claim session.Op) bool {
		return slices.ContainsFunc(ended, func(try session.Op) bool { return session.IsRepeat(&try, &claim) })
	})
	return bodiesDiffer(claims, func(x, y session.Claim) bool { return x.By == y.By }), nil
}

// opsAt reads ops of the session, among which may be the one that is being applied.
func (a *applier) opsAt(dots []vclock.Dot) (ops []session.Op, err error) {
	ops = make([]session.Op, len(dots))
	for i, dot := range dots {
		if dot == a.Op.Dot { // it is not stored yet
			ops[i] = *a.Op
		} else if ops[i], _, err = session.OpAt(a.Tx, a.Op.Space, dot); err != nil {
			return nil, err
		}
	}
	return ops, nil
}

// bodiesDiffer reports whether several ops have bodies that are not the same. An op that has lost its content may differ.
func bodiesDiffer[T session.Body](ops []session.Op, same func(x, y T) bool) bool {
	if len(ops) < 2 {
		return false
	}
	first, _ := ops[0].Body.(T)
	return slices.ContainsFunc(ops, func(op session.Op) bool {
		body, ok := op.Body.(T)
		return !ok || op.Fate != session.Intact || !same(first, body)
	})
}
