package dense

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/spec"
	"github.com/causeway-sync/causeway/vclock"
)

// The specification begins at the ops. This file sends requests, and checks that their ops do what the client asked.

// request is a batch of commands that can be sent to any node, again and again.
type request struct {
	kind      string
	word      string
	cmds      []session.Command
	firstAt   *node
	tries     int
	lastOp    vclock.Dot // of the first try that has written any
	sharesKey bool       // another request has the same idempotency key
}

// roamingClient is the client of the step say-after.
type roamingClient struct {
	version vclock.Vector
	seen    []string // the puts of the messages that it has read
}

// newRequest makes a request from what a node shows. It has an idempotency key if the plan may send it again.
func (w *world) newRequest(n *node, s step) *request {
	number := len(w.sent)
	r := &request{kind: s.kind, word: fmt.Sprintf("word%dz", number), firstAt: n}
	r.cmds = requests[s.kind](input{
		node: n, arg: s.arg, number: number, word: r.word, version: w.client.version,
		rand: rand.New(rand.NewPCG(uint64(s.arg), 1)),
	})
	for i := range r.cmds {
		cmd := &r.cmds[i]
		cmd.Space = space
		if cmd.Session == "" {
			cmd.Session = id
		}
		if w.plan.has("retry", "reuse-key") && cmd.Key == "" {
			cmd.Key = fmt.Sprintf("k%d/%d", number, i)
			cmd.Request = session.Digest{1, byte(number)}
		}
	}
	w.sent = append(w.sent, r)
	return r
}

// send sends a request to a node. The node may refuse it, but not as damaged or invalid.
func (w *world) send(n *node, r *request) {
	cmds := slices.Clone(r.cmds)
	if cmds[0].Rewrite != nil { // the node writes its plan there
		cmds[0].Rewrite = new(*cmds[0].Rewrite)
	}
	session.JoinRewrites(cmds)
	w.checkGuessIsNotConfirmed(n, r, cmds)
	answer, err := n.write(cmds...)
	isInvalid := errors.Is(err, session.ErrInvalid) && r.kind != "say-any" // that step draws invalid messages too
	if errors.Is(err, session.ErrCorrupt) || errors.Is(err, conflict.ErrNotInTimeline) || isInvalid {
		n.must(err)
	}
	if err != nil {
		w.Logf("      refused: %v", err)
		return
	}
	ops := w.recordOps(n, n.Origin)
	w.noteSeen(n, r, ops, answer.Version)
	w.checkCompactionTakesOnlyNamed(n, r, ops)
	w.checkClaimIsFirst(n, ops)
	w.checkClaimIsApproved(n, ops)
	w.checkRetryWritesNothing(n, r, ops)
	w.noteCleared(n, r, ops)
	r.tries++
	if r.tries == 1 && !r.sharesKey && answer.Session == id {
		w.checkEffect(n, r)
	}
}

// noteSeen notes which messages the author of each new message had read; see [checkListedBehindAllThatWasSeen].
func (w *world) noteSeen(n *node, r *request, ops []session.Op, version vclock.Vector) {
	var seen []string
	for _, m := range n.shown.Tree {
		seen = append(seen, m.Op)
	}
	roams := r.cmds[0].Saw != nil && r.tries == 0 && n == r.firstAt
	if roams {
		seen = append(seen, w.client.seen...)
	}
	for _, op := range ops {
		if _, puts := op.Body.(session.Put); puts {
			w.seen[op.Dot.String()] = seen
			seen = append(slices.Clip(seen), op.Dot.String())
		}
	}
	if roams {
		w.client.version = w.client.version.Merge(version)
		w.client.seen = slices.Compact(slices.Sorted(slices.Values(seen)))
	}
}

// keepsKeys reports whether each idempotency key stands for one request.
func (w *world) keepsKeys() bool { return !w.plan.has("reuse-key") }

func (w *world) checkRetryWritesNothing(n *node, r *request, ops []session.Op) {
	w.law = "a node that knows a request does not carry it out again"
	if len(ops) == 0 {
		return
	}
	if r.lastOp.IsZero() {
		r.lastOp = ops[len(ops)-1].Dot
	} else if ops[0].Deps.Covers(r.lastOp) && w.keepsKeys() && r.kind != "import" { // an import has keys of its own
		w.Fatalf("%s has %v, and has written %v", n.name, r.lastOp, ops[0].Dot)
	}
}

func (w *world) checkClaimIsFirst(n *node, ops []session.Op) {
	w.law = "a claimed call is claimed again only by a takeover"
	for _, op := range ops {
		if x, claims := op.Body.(session.Claim); claims && x.Over.IsZero() && len(n.shown.Claims[x.Key]) > 0 {
			w.Fatalf("%s has granted %v beside %v", n.name, op.Dot, n.shown.Claims[x.Key])
		}
	}
}

func (w *world) checkClaimIsApproved(n *node, ops []session.Op) {
	w.law = "a call that has an approval is granted only between a consent and an outcome"
	for _, op := range ops {
		x, claims := op.Body.(session.Claim)
		if !claims || session.IsApprovalKey(x.Key) || session.CallerOf(x.Key) == "" {
			continue
		}
		for _, a := range n.shown.Approvals {
			mayRun := a.Status == "decided" && a.Decision.Name != session.StepRefuse
			if a.Call == x.Call && a.Message == session.CallerOf(x.Key) && !mayRun {
				w.Fatalf("%s has granted %v against %+v", n.name, op.Dot, a)
			}
		}
	}
}

// checkEffect checks that a node shows the effect of a request to append or to remove, which it has just accepted.
func (w *world) checkEffect(n *node, r *request) {
	w.law = "a request has its effect"
	var holds func(spec.Session) bool
	switch r.kind {
	case "say", "answer", "reply", "regenerate", "say-after", "call", "result":
		holds = func(s spec.Session) bool {
			return slices.ContainsFunc(s.Tree, func(m spec.Message) bool { return m.Content == `"`+r.word+`"` })
		}
	case "redact":
		target := r.cmds[0].Do.(session.RedactMessage).ID
		holds = func(s spec.Session) bool {
			return !slices.ContainsFunc(s.Tree, func(m spec.Message) bool { return m.ID == target && !m.Redacted })
		}
	case "clear":
		holds = func(s spec.Session) bool {
			return len(s.Tree)+len(s.Texts)+len(s.Claims)+len(s.Approvals) == 0 && s.Context == "{}"
		}
	case "compact", "cut":
		rewrite := r.cmds[0].Rewrite
		holds = func(s spec.Session) bool {
			return !slices.ContainsFunc(rewrite.Replaces, func(id string) bool {
				isKept := len(rewrite.Keep) > 0 && rewrite.Keep[0].ID == id
				return slices.Contains(s.Listing, id) != isKept
			})
		}
	default:
		return
	}
	n.refresh()
	if !holds(n.shown) {
		w.Fatalf("after %s, %s shows %s", r.kind, n.name, describeSession(n.shown))
	}
}
