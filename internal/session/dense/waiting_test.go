package dense

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/spec"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/session/waiting"
	"github.com/causeway-sync/causeway/vclock"
)

// askStaff is a question during a takeover.
func (in input) askStaff() []session.Command {
	return append(appendOf(in.draft()), do(waiting.Handoff.Patch())...)
}

// staffReply is the reply of a person whose page is as many ops behind the node as the argument says.
func (in input) staffReply() []session.Command {
	page, err := views.VersionBeforeLast(in.Tx, space, id, in.arg%4)
	in.must(err)
	if page.Len() == 0 {
		page = in.head().Vector
	}
	removal := waiting.Handoff.Removal()
	removal.Seen.Version = page.String()
	return append(appendOf(in.draftBy(session.RoleAssistant)), do(removal)...)
}

// checkWaiting checks that the session is on the waiting list exactly if staff have not dealt with some question.
func (w *world) checkWaiting() {
	n := w.nodes[0]
	removesQuestions := w.plan.has("clear", "rewrite", "renew", "compact", "cut", "redact", "erase-asker")
	if n.shown.Status != spec.Visible || !w.plan.has("ask-staff") || removesQuestions || w.plan.has("retry", "reuse-key", "vanish") {
		return
	}
	var pages []vclock.Vector
	for _, r := range w.sent {
		if removal, ok := r.cmds[len(r.cmds)-1].Do.(session.PatchLabels); ok && r.tries > 0 && removal.Seen.Version != "" {
			page, err := vclock.ParseRecord(removal.Seen.Version)
			n.must(err)
			pages = append(pages, page)
		}
	}
	listed, isLastPageWhole := waiting.Handoff.In(n.shown.Labels), len(pages) > 0
	for _, op := range w.ops {
		put, _ := op.Body.(session.Put)
		change, _ := op.Body.(session.Relabel)
		if put.Role == session.RoleUser || waiting.Handoff.In(change.Set) {
			isLastPageWhole = isLastPageWhole && pages[len(pages)-1].Covers(op.Dot)
		}
		question := vclock.Dot{Origin: op.Dot.Origin, Seq: op.Dot.Seq - 1}
		wasSeen := slices.ContainsFunc(pages, func(page vclock.Vector) bool { return page.Covers(question) })
		if waiting.Handoff.In(change.Set) && !wasSeen && !listed {
			w.Fatalf("nobody has seen the question %v, and the session is not on the waiting list", question)
		}
	}
	if listed && isLastPageWhole {
		w.Fatalf("the last reply has seen all questions, and the session is still on the waiting list")
	}
}
