package copies

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
)

// carryOver returns the commands that do to each survivor what clients have done to its copy.
// Each message gets one command, since each was decided without the others. That is a redaction, or else the earliest edit,
// because a later edit may keep its metadata.
func (w *window) carryOver() (cmds []session.Command, _ error) {
	var sources []*write // of the commands
	index := map[string]int{}
	for _, feed := range w.feeds {
		for i, op := range slices.Backward(feed) {
			for _, id := range w.changedBy(feed, i) {
				do, survivor, err := w.actionForSurvivor(op, id)
				if err != nil {
					return nil, err
				}
				if do == nil {
					continue
				}
				switch at, changed := index[survivor]; {
				case !changed:
					index[survivor] = len(cmds)
					cmds, sources = append(cmds, w.commandFor(op, do)), append(sources, op)
				case sources[at].edits() && (!op.edits() || op.Stamp.Compare(sources[at].Stamp) < 0):
					cmds[at], sources[at] = w.commandFor(op, do), op
				}
			}
		}
	}
	return cmds, nil
}

func (op *write) edits() bool {
	_, edits := op.Body.(session.Edit)
	return edits
}

// commandFor returns the command that carries an op over. An edit keeps its stamp, so that the client's later edits outrank it.
func (w *window) commandFor(op *write, do session.Action) session.Command {
	cmd := session.Command{Space: w.Space, Session: w.Session, Actor: op.Actor, Subject: op.Subject, Do: do}
	if op.edits() {
		cmd.Said = new(session.SaidBy(&op.Op))
		cmd.Said.Op = "" // the stamp shows that the edit was carried over, so it needs no key
	}
	return cmd
}

// changedBy returns the messages that an op of a feed edits, redacts or removes for their own sake.
func (w *window) changedBy(feed []*write, i int) []string {
	op := feed[i]
	if x, edits := op.Body.(session.Edit); edits && op.Fate == session.Intact {
		return []string{x.Message}
	}
	if x, redacts := op.Body.(session.Redact); redacts && (!session.IsResent(x.Message) || !redactsWholeResponse(feed[i:])) {
		return []string{x.Message}
	}
	if x, removes := op.Body.(session.Remove); removes && !x.Settles && x.Scope != session.AllExpired {
		return x.Messages
	}
	return nil
}

// redactsWholeResponse reports whether some ops begin with the redaction of a whole response, as when it is deleted or
// its asker is erased. Such a redaction covers only what the request has added. A single node would not have added the
// copies, so their originals stay.
func redactsWholeResponse(ops []*write) bool {
	for i, op := range ops {
		x, redacts := op.Body.(session.Redact)
		if !redacts || op.Actor != ops[0].Actor || int(op.Dot.Seq-ops[0].Dot.Seq) != i {
			return false
		}
		if said.IsClosing(x.Message) {
			return true
		}
	}
	return false
}

// actionForSurvivor returns the action that repeats an op on the survivor of the message id, or nil if none is needed.
func (w *window) actionForSurvivor(op *write, id string) (_ session.Action, survivor string, err error) {
	survivor = id
	if m := w.byID[id]; m != nil {
		survivor = cmp.Or(m.survivor, id)
	}
	survivor, err = w.Survivor(survivor)
	if survivor == id || err != nil {
		return nil, "", err
	}
	at, live, err := session.LocateMessage(w.Reader, w.Space, w.Session, w.Head, survivor)
	if !live || err != nil {
		return nil, "", err
	}
	edits, err := session.EditsAt(w.Reader, w.Space, w.Session, survivor)
	if edits.Redacted || err != nil {
		return nil, "", err
	}
	if x, edit := op.Body.(session.Edit); edit {
		return w.carryEdit(op, x, survivor, &edits), survivor, nil
	}
	if _, removes := op.Body.(session.Remove); removes && slices.ContainsFunc(at.Puts, op.Deps.Covers) { // its author has kept the survivor
		return nil, "", nil
	}
	return session.RedactMessage{ID: survivor}, survivor, nil
}

// carryEdit returns the part of an edit that no later edit of the survivor replaces, or nil.
func (w *window) carryEdit(op *write, x session.Edit, survivor string, edits *session.StoredEdits) session.Action {
	notBefore := func(other *write) bool {
		y, _ := other.Body.(session.Edit)
		return y.Message == survivor && other.Stamp.Compare(op.Stamp) >= 0
	}
	content, edited := edits.Content.Shown()
	if !edited || !slices.ContainsFunc(slices.Concat(w.feeds...), notBefore) && content.Stamp.Compare(op.Stamp) < 0 {
		return session.EditMessage{ID: survivor, Content: x.Content, Metadata: x.Metadata}
	}
	if metadata, edited := edits.Metadata.Shown(); len(x.Metadata) == 0 || edited && metadata.Stamp.Compare(op.Stamp) >= 0 {
		return nil
	}
	return session.EditMessage{ID: survivor, Content: content.Data, Metadata: x.Metadata}
}
