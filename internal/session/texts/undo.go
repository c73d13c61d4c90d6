package texts

import (
	"slices"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// textUndoOps bounds the ops that are searched for an edit to undo.
const textUndoOps = 4096

// undo takes back the last edit that the author saw and did not take back yet. The
// author is the command's actor. If there is none, it is this origin, and only its
// edits without an actor count. Others are all edits since the base and those of
// the undo: the client has made none of them on its own text.
func (w *Editor) undo(o *openedText, base vclock.Vector) (text.Merged, vclock.Dot, error) {
	since, err := o.since(base)
	if err != nil {
		return text.Merged{}, vclock.Dot{}, err
	}
	target, spans, err := w.takenBack(o, base)
	if err != nil {
		return text.Merged{}, target, err
	}
	hidden, err := o.deleteHidden(w.origin)
	if err != nil {
		return text.Merged{}, target, err
	}
	merged, err := o.Doc.Undo(w.origin, spans...)
	if err != nil {
		return merged, target, refusedEdit(err)
	}
	merged.Edits = append(hidden, merged.Edits...)
	bytes := 0
	for i := range merged.Edits {
		bytes += len(merged.Edits[i].Ins)
	}
	if bytes > session.MaxTextInsert {
		return merged, target, &session.LimitError{Err: session.ErrTooBig, What: "text that comes back", Got: bytes, Max: session.MaxTextInsert}
	}
	merged.Others = slices.Concat(since, merged.Edits)
	return merged, target, nil
}

// takenBack finds the op to undo. spans are the events of that op, of the edits that were undone before it, and of their undos.
func (w *Editor) takenBack(o *openedText, seen vclock.Vector) (target vclock.Dot, spans []text.Span, err error) {
	cleared, err := (&session.Source{Reader: w.tx, Space: o.key.Space, Session: o.key.Session, Head: w.m}).Cleared()
	if err != nil {
		return target, nil, err
	}
	undone := map[vclock.Dot]bool{}
	for number := o.ops; number > 0 && o.ops-number < textUndoOps; number-- {
		op, err := o.listedOp(w.tx, number)
		if err != nil {
			return target, nil, err
		}
		x, ok := op.Body.(session.TextEdit)
		_, repeated := o.gone[op.Dot]
		if !ok || repeated || op.Actor != w.cmd.Actor || op.Actor == "" && op.Dot.Origin != w.origin {
			continue
		}
		if !followsClearing(w.m, op.Deps) && slices.ContainsFunc(x.Edits, func(e text.Edit) bool { return e.Del > 0 }) || cleared.Seen.Covers(op.Dot) {
			break // cleared text must not come back
		}
		made, taken := o.Made(op.Dot)
		found := !undone[op.Dot] && x.Undone.Seq == 0 && seen.Covers(op.Dot)
		if !taken || !found && !undone[op.Dot] && x.Undone.Seq == 0 {
			continue
		}
		if spans = append(spans, made); found {
			return op.Dot, spans, nil
		}
		if x.Undone.Seq != 0 {
			undone[x.Undone] = true
		}
	}
	return target, nil, session.ErrNoUndo
}

// listedOp reads the op of a number in the list.
func (o *openedText) listedOp(r session.Reader, number uint64) (session.Op, error) {
	e, err := textEntryAt(r, o.key, number)
	if err != nil {
		return session.Op{}, err
	}
	op, _, err := session.OpAt(r, o.key.Space, e.dot)
	return op, err
}

// Made returns the events of an op, if it was taken in.
func (o *openedText) Made(dot vclock.Dot) (s text.Span, taken bool) {
	to, taken := o.count(dot)
	from, _ := o.count(vclock.Dot{Origin: dot.Origin, Seq: dot.Seq - 1})
	return text.Span{Agent: dot.Origin, From: from + 1, To: to + 1}, taken
}

// since returns the edits that turn the text that readers got at a version into the document's present text.
func (o *openedText) since(base vclock.Vector) ([]text.Edit, error) {
	version, err := o.version(base)
	if err != nil {
		return nil, err
	}
	o.Doc.ReplayLimit = textRebaseSteps
	back, err := o.unhide(base, version)
	if err != nil {
		return nil, err
	}
	edits, err := o.Doc.Changes(version)
	return append(back, edits...), refusedEdit(err)
}
