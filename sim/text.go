package sim

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/clients"
	"github.com/causeway-sync/causeway/sim/ledger"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/vclock"
)

// readText shows a client the text that it is about to edit, if the node may show it.
func (w *world) readText(in *intent, n *node, seen *check.Seen) bool {
	if seen == nil || seen.Gone != "" {
		return false
	}
	base, _ := versionOf(seen.Version)
	seal, err := storeread.Value(n.shown, func(r session.Reader) (session.Seal, error) {
		return session.SealOf(r, in.Call.Space, base)
	})
	if err != nil {
		w.facts["excuse_unreadable"]++
		return false
	}
	w.clients.ReadText(in.Want, seen.Texts[clients.TextName(in.Call.Target)], session.SealedVersion(base, seal))
	return true
}

// typed brings the client's text to where the answer says, and is an oracle: that
// is the text of the node.
func (w *world) typed(in *intent, n *node, a writes.Answer) {
	if in.Call.Kind != plan.CallText {
		return
	}
	version, place := session.SealedVersion(a.Version, a.Seal), in.Call.Space+"/"+in.Call.Session+"/"+in.Target
	w.judged[answersBring]++
	now, err := w.clients.Typed(in.Want, version, a.Others)
	if err != nil {
		w.problem(answersBring, n.lane, "the answer to an edit of %s does not fit the client's text: %v", place, err)
		return
	}
	shown, err := storeread.Value(n.shown, func(r session.Reader) (session.Text, error) {
		return texts.ReadText(r, &n.texts, in.Call.Space, in.Call.Session, in.Target)
	})
	if err == nil && shown.Version == version && shown.Text != now {
		w.problem(answersBring, n.lane, "the answer to an edit of %s brings the client to %q, the node shows %q",
			place, now, shown.Text)
	}
}

const answersBring = "answers bring a client's text to the node's (I8)"

// showTexts adds the texts of a session to what is seen of it.
func (n *node) showTexts(r session.Reader, doc *session.Document, seen *check.Seen) error {
	for _, name := range doc.Texts {
		shown, err := texts.ReadText(r, &n.texts, doc.Space, doc.ID, name)
		if err != nil {
			return err
		}
		if seen.Texts == nil {
			seen.Texts = map[string]string{}
		}
		seen.Texts[name] = shown.Text
		if err := n.w.noteConflicts(r, doc.Space, shown.Conflicts); err != nil {
			return err
		}
	}
	return nil
}

// noteConflicts marks the writes that a node lists as conflicts of a text.
func (w *world) noteConflicts(r session.Reader, space string, conflicts []session.TextConflict) error {
	for _, c := range conflicts {
		dot, err := vclock.ParseDot(c.Dot)
		if err != nil {
			return err
		}
		_, rec, err := session.OpAt(r, space, dot)
		if err != nil {
			return err
		}
		if write := w.ledger.WriteOf(hashOf(&rec)); write != nil {
			write.InConflict = true
		}
	}
	return nil
}

// acceptConflicts tells the checkers which edits were shown as conflicts, and so need not be in their text. That is
// right only if an edit of the text was lost, or if a memory snapshot has given its number to another op.
func (w *world) acceptConflicts() {
	left := w.remaining(w.ledger.Disputed())
	type textName struct{ space, session, name string }
	nameOf := func(write *ledger.Write) textName {
		op := &write.Ops[0].Op
		x, _ := op.Body.(session.TextEdit)
		return textName{op.Space, op.Session, x.Name}
	}
	reused := func(op *ledger.Op) bool { return len(w.ledger.OpsAt(op.Space, op.Dot)) > 1 }
	broken := map[textName]bool{}
	for _, write := range w.ledger.Writes() {
		if write.Excuse != nil || write.Latest(left) == nil || len(write.Ops) > 1 || reused(write.Ops[0]) {
			broken[nameOf(write)] = true
		}
	}
	for _, write := range w.ledger.Writes() {
		if !write.InConflict || !broken[nameOf(write)] {
			continue
		}
		for _, value := range ledger.ValuesOf(&write.Ops[0].Op) {
			w.history.Excused[value] = true
		}
		for _, id := range write.Calls {
			w.history.ExcusedCalls[id] = true
		}
	}
}
