package sim

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/internal/clients"
	"github.com/causeway-sync/causeway/sim/plan"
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
	}
	return nil
}
