package dense

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/spec"
)

// checkGuessIsNotConfirmed sends a retry and a wrong guess of it to copies of a node, and holds both answers against the
// specification. It judges the requests that consist of one op with content.
func (w *world) checkGuessIsNotConfirmed(n *node, r *request, cmds []session.Command) {
	head := n.head()
	isPlain := slices.Contains([]string{"say", "answer", "reply", "put", "call", "patch", "add", "insert", "type"}, r.kind)
	// An emptied op may be here before its removal, and a freed value is lost without any removal.
	if !isPlain || r.tries == 0 || r.sharesKey || !head.Visible() || !head.Vector.Includes(n.emptiedBy) || w.plan.has("free") {
		return
	}
	w.law = "a retry brings nothing back, and confirms no guess"
	verdict, err := spec.VerdictOn(w.opsIn(head.Vector), cmds[0].Key)
	n.must(err)
	if verdict == spec.CarriedOut {
		return
	}
	outcome := func(cmd session.Command) spec.Verdict {
		answer, err := n.snapshot().write(cmd)
		switch {
		case errors.Is(err, session.ErrKeyReused):
			return spec.Refused
		case err == nil && !answer.Replayed:
			return spec.CarriedOut
		}
		return spec.Replayed // the answer to a text edit can still fail, if its base is gone
	}
	guess := cmds[0]
	guess.Request[0]++
	want := [2]spec.Verdict{verdict, verdict}
	if verdict == spec.Compared {
		want = [2]spec.Verdict{spec.Replayed, spec.Refused}
	}
	if got := [2]spec.Verdict{outcome(cmds[0]), outcome(guess)}; got != want {
		w.Fatalf("at %s, the retry and a wrong guess of %s are %v, want %v", n.name, r.word, got, want)
	}
}

// noteCleared notes the messages that a node showed before it wrote ops for a clearing. That may be any try of the clearing.
func (w *world) noteCleared(n *node, r *request, ops []session.Op) {
	if r.kind != "clear" || len(ops) == 0 {
		return
	}
	for _, m := range n.shown.Tree {
		w.cleared = append(w.cleared, m.Op)
	}
}

func (w *world) checkClearedStaysCleared() {
	w.law = "each try of a clearing takes the messages that its node has shown"
	for _, m := range w.nodes[0].shown.Tree {
		if slices.Contains(w.cleared, m.Op) {
			w.Fatalf("%s is back", m.Content)
		}
	}
}

// checkNoRetryOutlastsItsRemoval checks a node that has just swept. Only the first node does the work of a core node.
func (w *world) checkNoRetryOutlastsItsRemoval(n *node) {
	head := n.head()
	if n != w.nodes[0] || !head.HasHoles || !head.Visible() {
		return
	}
	w.law = "a removal takes the retries of a message whose first try is lost"
	lost := slices.DeleteFunc(slices.Clone(w.ops), func(op session.Op) bool { return head.Vector.Covers(op.Dot) })
	ids, err := spec.OutlastingRetries(w.opsIn(head.Vector), lost)
	n.must(err)
	if len(ids) > 0 {
		w.Fatalf("%s still shows %v", n.name, ids)
	}
}
