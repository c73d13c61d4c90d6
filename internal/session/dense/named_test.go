package dense

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/spec"
)

// This file has the steps in which several people write, and the laws that a removal takes nothing of the others.

// erasedAsker is the person whom the step erase-asker names.
const erasedAsker = "ann"

var erasedLabel = session.UserLabel + "=" + erasedAsker

// turn stores a question and its asker's name as the OpenAI endpoint does. An erased person does not come back.
func (in input) turn() []session.Command {
	name := in.variant(erasedAsker, "bob", erasedAsker, "cy")
	requests, err := session.InForceAt(in.Tx, space, session.LabelHash(erasedLabel))
	in.must(err)
	if name == erasedAsker && len(requests) > 0 {
		name = "bob"
	}
	tag, draft := session.AskerTag(name), in.draft()
	draft.Metadata = fmt.Appendf(nil, `{%q:%q}`, session.AskerMember, tag)
	switch first := in.shown.Labels[session.UserLabel]; {
	case session.IsShared(in.shown.Labels) || first != "" && first != name:
		naming := session.PatchLabels{Set: map[string]string{session.AskerKey(tag, name): name}}
		return append(appendOf(draft), do(naming)...)
	case first == "":
		naming := session.Command{Do: session.InferredLabels(enginetest.User(name)), Key: fmt.Sprint(session.InferredKey, in.number)}
		naming.Request = session.LabelHash(naming.Key)
		return append([]session.Command{naming}, appendOf(draft)...)
	}
	return appendOf(draft)
}

func (input) eraseAsker() []session.Command {
	return []session.Command{{Session: session.ErasureSession, Do: session.EraseLabel{Label: erasedLabel}}}
}

// replyAs writes a message of one of two actors, beside or below one of the last messages.
func (in input) replyAs() []session.Command {
	target := in.target()
	draft := in.draftBy(in.pick(session.RoleUser, session.RoleUser, session.RoleAssistant))
	draft.Parent = new(in.pick(target.Parent, target.Parent, target.ID))
	cmds := appendOf(draft)
	cmds[0].Actor = []string{"ann", "bob"}[(in.arg/6+in.number)%2]
	return cmds
}

// compactShown replaces what a model is shown by a summary.
func (in input) compactShown() []session.Command {
	rewrite := &session.Rewrite{Compacts: true}
	if in.shown.Status == spec.Visible {
		shown := session.Among(enginetest.IDsOf(in.Messages(id, session.Query{Model: true})))
		rewrite.Replaces = slices.DeleteFunc(slices.Clone(in.shown.Listing), func(id string) bool { return !shown(id) })
	}
	return append([]session.Command{{Do: session.ClearSession{}, Rewrite: rewrite}}, appendOf(in.draft())...)
}

// checkCompactionTakesOnlyNamed checks the ops of a request, before the node's view is read again.
func (w *world) checkCompactionTakesOnlyNamed(n *node, r *request, ops []session.Op) {
	w.law = "a compaction takes no message of another author that its client did not name"
	rewrite := r.cmds[0].Rewrite
	if rewrite == nil || !rewrite.Compacts {
		return
	}
	named := slices.Clone(rewrite.Replaces)
	for _, kept := range rewrite.Keep {
		named = append(named, kept.ID)
	}
	for _, op := range ops {
		removal, _ := op.Body.(session.Remove)
		for _, taken := range removal.Messages {
			if !slices.Contains(named, taken) && !n.shown.MayDiscard(w.ops, named, taken) {
				w.Fatalf("%s has taken %s out of %s", n.name, taken, describeSession(n.shown))
			}
		}
	}
}

// finishErasureOfAsker lets the core judge what has arrived, and lets all nodes sweep. A turn that is copied to the next
// session is judged in the next round.
func (w *world) finishErasureOfAsker() {
	core := w.nodes[0]
	for range 3 {
		for len(core.KeysBelow(session.DuePrefixAll)) > 0 {
			_, err := core.write(session.Command{Space: space, Session: session.ErasureSession, Do: session.EraseDue{Arrived: true}})
			core.must(err)
			w.recordOps(core, core.Origin)
		}
		w.sweepAll()
		w.syncAll()
	}
}

// checkErasureTakesOnlyOneAsker checks the end of a history with the step erase-asker. A node that has given up waiting for
// an op cannot know whom that op named, so nothing is sure then.
func (w *world) checkErasureTakesOnlyOneAsker() {
	if w.plan.has("release", "vanish") {
		return
	}
	core := w.nodes[0]
	kept, err := spec.Kept(w.ops)
	core.must(err)
	// Without other removals the clients' requests say what must stay, so this checks the specification too.
	keepsOthers := !w.plan.has("erase", "renew", "redact", "clear", "rewrite", "compact", "compact-shown", "cut", "reuse-key")
	requests, err := session.InForceAt(core.Tx, space, session.LabelHash(erasedLabel))
	core.must(err)
	takesHers := len(requests) > 0 && !w.plan.has("retry", "reuse-key", "renew") // with a retry, she may come back
	// Two steps say a word again. With the others, the redacting node may not know whose message it was; see testdata/known.
	followsRedactions := !w.plan.has("rewrite", "reuse-key") &&
		!(w.avoidsKnownFaults && w.plan.has("sweep", "pull-one", "erase", "renew", "clear", "compact", "compact-shown", "cut"))
	for _, op := range w.ops {
		put, _ := op.Body.(session.Put)
		word, tag := wordPattern.Find(put.Content), session.AskerOf(put.Metadata)
		switch isHers := tag == session.AskerTag(erasedAsker); {
		case tag == "":
		case isHers && takesHers && core.stores(word):
			w.law = "an erasure takes all turns of its asker"
			w.Fatalf("%s has %s", core.name, word)
		case !isHers && (keepsOthers || slices.Contains(kept, op.Dot)) && !w.plan.has("edit") && !core.keeps(word):
			w.law = "an erasure takes no turn of another asker"
			w.Fatalf("%s lacks %s", core.name, word)
		case !isHers && followsRedactions && w.isRedactedByClient(&op) && core.stores(word):
			w.law = "the redaction of another asker's turn takes its copy"
			w.Fatalf("%s has %s", core.name, word)
		}
	}
}

func (w *world) isRedactedByClient(put *session.Op) bool {
	return slices.ContainsFunc(w.ops, func(op session.Op) bool {
		x, redacts := op.Body.(session.Redact)
		return redacts && x.Message == session.MessageID(put) && op.Deps.Covers(put.Dot)
	})
}

func (n *node) stores(word []byte) bool {
	return slices.ContainsFunc(n.KeysBelow(""), func(key string) bool { return bytes.Contains(n.Tx.Values[key], word) })
}

// keeps reports whether the newest session of the name shows a word once. If that session has expired, the store must have it.
func (n *node) keeps(word []byte) bool {
	newest, err := session.Locate(n.Tx, space, id)
	n.must(err)
	m, err := session.HeadAt(n.Tx, space, newest)
	n.must(err)
	if !m.Visible() {
		return n.stores(word)
	}
	others := func(m session.Message) bool { return !bytes.Contains(m.Content, word) }
	return len(slices.DeleteFunc(n.Messages(newest, session.Query{Tree: true}), others)) == 1
}
