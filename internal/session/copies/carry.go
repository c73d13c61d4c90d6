package copies

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
	"github.com/causeway-sync/causeway/vclock"
)

// carryOver returns the commands that do to each survivor what clients have done to its copy.
// Each message gets one command, since each was decided without the others. That is a redaction, or else the earliest edit,
// because a later edit may keep its metadata. An edit needs the session's present version, so it comes alone and after all redactions.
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
	redactions := slices.DeleteFunc(slices.Clone(cmds), func(cmd session.Command) bool { return cmd.IfMatch != nil })
	if len(redactions) > 0 {
		return redactions, nil
	}
	return cmds[:min(len(cmds), 1)], nil
}

func (op *write) edits() bool {
	_, edits := op.Body.(session.Edit)
	return edits
}

// commandFor returns the command that carries an op over. An edit keeps its stamp, so that the client's later edits outrank it.
func (w *window) commandFor(op *write, do session.Action) session.Command {
	cmd := session.Command{Space: w.Space, Session: w.Session, Actor: op.Actor, Subject: op.Subject, Do: do}
	if op.edits() {
		cmd.Said, cmd.IfMatch = saidAgain(op), &w.Head.Vector // the survivor may be edited before the command is written
	}
	return cmd
}

// saidAgain returns the author and the stamp of an op. The log shows what was carried over, so that needs no key.
func saidAgain(op *write) *session.Said {
	by := session.SaidBy(&op.Op)
	by.Op = ""
	return &by
}

// changedBy returns the messages that an op of a feed edits, redacts or removes for their own sake.
func (w *window) changedBy(feed []*write, i int) []string {
	op := feed[i]
	if x, edits := op.Body.(session.Edit); edits && op.Fate == session.Intact {
		return []string{x.Message}
	}
	if x, redacts := op.Body.(session.Redact); redacts {
		moved := w.byID[session.AsMoved(x.Message)] != nil // its survivor is no other response's
		if !session.IsResent(x.Message) || moved || !redactsWholeResponse(feed[i:]) {
			return []string{x.Message}
		}
	}
	x, removes := op.Body.(session.Remove)
	if !removes || x.Settles || x.Scope == session.AllExpired {
		return nil
	}
	ids := slices.Clip(x.Messages)
	for _, m := range w.messages {
		if x.Partial && slices.Contains(m.removers, op) { // the clearing does not list all that it takes
			ids = append(ids, m.id)
		}
	}
	return ids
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

// carryEdit returns the action that repeats an edit on a survivor, or nil if that was done. If the survivor has a later edit, the
// content only goes into its changes, as at one node.
func (w *window) carryEdit(op *write, x session.Edit, survivor string, edits *session.StoredEdits) session.Action {
	var hasLater, carried bool
	for _, other := range slices.Concat(w.feeds...) {
		if y, _ := other.Body.(session.Edit); y.Message == survivor {
			order := other.Stamp.Compare(op.Stamp)
			hasLater = hasLater || order >= 0
			carried = carried || order == 0 || other.Imported && other.Deps.Covers(op.Dot) && bytes.Equal(y.Content, x.Content)
		}
	}
	content, edited := edits.Content.Shown()
	pins := w.isPin(op)
	if !edited || !hasLater && !pins && content.Stamp.Compare(op.Stamp) < 0 {
		return session.EditMessage{ID: survivor, Content: x.Content, Metadata: x.Metadata}
	}
	do := session.EditMessage{ID: survivor, Content: x.Content, Metadata: x.Metadata, Outranked: true}
	if metadata, edited := edits.Metadata.Shown(); edited && metadata.Stamp.Compare(op.Stamp) >= 0 {
		do.Metadata = nil
	}
	if pins || carried || op.Imported { // the op has no content of its own to keep
		do.Content = content.Data
	}
	if len(do.Metadata) == 0 && bytes.Equal(do.Content, content.Data) {
		return nil
	}
	return do
}

// isPin reports whether an edit only pins or unpins. The next op then writes the same content again, with its earlier rank.
func (w *window) isPin(op *write) bool {
	x, _ := op.Body.(session.Edit)
	next := vclock.Dot{Origin: op.Dot.Origin, Seq: op.Dot.Seq + 1}
	return len(x.Metadata) > 0 && slices.ContainsFunc(slices.Concat(w.feeds...), func(other *write) bool {
		y, _ := other.Body.(session.Edit)
		return other.Dot == next && other.Imported && y.Message == x.Message && bytes.Equal(y.Content, x.Content)
	})
}
