package texts

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Apply stores x, the body of op, in the session that has the head m. The caller stores the head.
func Apply(tx session.Tx, m *session.Head, op *session.Op, x *session.TextEdit) error {
	a := applier{tx: tx, m: m, op: op}
	return a.editText(x)
}

// applier adds one op to the list of a text.
type applier struct {
	tx session.Tx
	m  *session.Head
	op *session.Op
}

// editText adds the op to the list of its text.
func (a *applier) editText(x *session.TextEdit) error {
	a.m.HasTexts = true
	k := textKey{a.op.Space, a.op.Session, x.Name}
	h, err := textHeadAt(a.tx, k)
	if err != nil {
		return err
	}
	b, err := a.op.Append(nil)
	if err != nil {
		return fmt.Errorf("list op %v: %w", a.op.Dot, err)
	}
	if h.overdue() {
		if h, err = a.saveText(k, h); err != nil {
			return err
		}
	}
	h.Ops++
	h.chain = h.chain.next(b)
	entry := append(session.PackDot(nil, a.op.Dot), h.chain[:]...)
	if err := a.tx.Put(k.Entry(h.Ops), entry); err != nil {
		return fmt.Errorf("list op %v: %w", a.op.Dot, err)
	}
	if err := a.noteRepeat(k, &h); err != nil {
		return err
	}
	return putTextHead(a.tx, k, h)
}

// noteRepeat notes that an op repeats another one: it has the same key and request.
func (a *applier) noteRepeat(k textKey, h *textHead) error {
	if a.op.Key == "" {
		return nil
	}
	known, err := session.KeyRecordAt(a.tx, k.Space, k.Session, a.op.Key)
	if err != nil || len(known) == 0 {
		return err
	}
	group := []rankedOp{{a.op.Dot, session.RankOf(a.op)}}
	for _, c := range known {
		if c.Request != a.op.Request {
			continue
		}
		if c.ContinuedBy(a.op) {
			return nil
		}
		op, _, err := session.OpAt(a.tx, k.Space, c.First)
		if err != nil {
			return err
		}
		if x, ok := op.Body.(session.TextEdit); ok && x.Name == k.Name {
			group = append(group, rankedOp{op.Dot, session.RankOf(&op)})
		}
	}
	if len(group) == 1 {
		return nil
	}
	h.repeated = true
	return a.putRepeats(k, group)
}

type rankedOp struct {
	dot  vclock.Dot
	rank conflict.Rank
}

func (a *applier) putRepeats(k textKey, list []rankedOp) error {
	slices.SortFunc(list, func(x, y rankedOp) int { return x.rank.Compare(y.rank) })
	group := make(repeatGroup, len(list))
	for i, r := range list {
		group[i] = r.dot
	}
	groups, err := repeatsAt(a.tx, k)
	if err != nil {
		return err
	}
	groups = slices.DeleteFunc(groups, func(g repeatGroup) bool {
		return slices.ContainsFunc(g, func(d vclock.Dot) bool { return slices.Contains(group, d) })
	})
	var b []byte
	for _, g := range append(groups, group) {
		b = binary.AppendUvarint(b, uint64(len(g)))
		for _, d := range g {
			b = session.PackDot(b, d)
		}
	}
	if err := a.tx.Put(k.Repeats(), b); err != nil {
		return fmt.Errorf("store twins of text %s: %w", k.Name, err)
	}
	return nil
}

// saveText saves a text that nobody reads here, as it is before the op that is
// applied. If it cannot be read, the op is written all the same, and the next
// reader gets the error.
func (a *applier) saveText(k textKey, h textHead) (textHead, error) {
	o, err := loadText(a.tx, k, h)
	if err == nil {
		o.limit = textSaveSteps
		err = o.catchUp(a.tx, h)
	}
	switch {
	case err == nil || errors.Is(err, ErrTextBehind) && o.ops > h.Saved:
		return o.Store(a.tx, h)
	case errors.Is(err, session.ErrCorrupt), errors.Is(err, session.ErrTextFull), errors.Is(err, ErrTextBehind):
		return h, nil
	}
	return h, err
}
