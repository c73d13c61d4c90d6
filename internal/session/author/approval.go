package author

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// recordApproval makes the ops of a step; see package approvals. If the approval has the step, it sets w.found.
func (w *author) recordApproval(do *session.RecordApproval) ([]session.Body, error) {
	rec := approvals.RecordOf(w.source())
	if do.Step == session.StepAsk {
		return w.askApproval(rec, *do)
	}
	a, err := rec.Find(do.Call, do.Message)
	if err != nil {
		return nil, err
	}
	if a == nil {
		return nil, fmt.Errorf("call %.140q: %w", do.Call, session.ErrNoApproval)
	}
	if do.Step.Decides() {
		return w.decideApproval(rec, a, do)
	}
	return w.closeApproval(rec, a, *do)
}

// askApproval sets the waiting label even if the session has it. A removal takes only the writes that its author had seen, so the
// session keeps waiting if another site closes an earlier approval meanwhile.
func (w *author) askApproval(rec *approvals.Record, do session.RecordApproval) (_ []session.Body, err error) {
	if do.Message == "" {
		if do.Message, err = views.OpenCaller(w.source(), do.Call); err != nil {
			return nil, err
		}
	}
	a, err := rec.Find(do.Call, do.Message)
	if err != nil {
		return nil, err
	}
	if a != nil {
		w.found = rec.LastClaim(a)
		return nil, nil
	}
	if state, _ := w.Head.Life.Shown(); state == session.Ended {
		return nil, session.ErrSessionEnded
	}
	if do.Message, err = w.messageOfApproval(do.Message); err != nil {
		return nil, err
	}
	if do.Details, err = w.withAsker(do.Details, do.Message); err != nil {
		return nil, err
	}
	label, err := w.patchLabels(waiting.Approval.Patch())
	return append(stepBodies(&do, session.Claim{Key: session.ApprovalKey(do.Message, do.Call), Tool: do.Tool}), label...), err
}

// messageOfApproval returns the message whose redaction removes the details of a new approval. That is the named one, which must
// be stored, or else the last one, if there is one.
func (w *author) messageOfApproval(named string) (string, error) {
	if named != "" {
		_, err := w.editable(named)
		return named, err
	}
	last, err := views.LastMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head)
	if last == "" || err != nil {
		return "", err
	}
	if _, err = w.editable(last); errors.Is(err, session.ErrMessageRedacted) {
		return "", nil
	}
	return last, err
}

// withAsker adds the asker of a message to the details of a request. An erasure of her turns then finds the approval, even if
// a compaction has removed the message.
func (w *author) withAsker(details []byte, message string) ([]byte, error) {
	if message == "" {
		return details, nil
	}
	at, ok, err := session.LocateMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, message)
	if !ok || err != nil {
		return details, err
	}
	op, _, err := session.OpAt(w.Tx, w.Cmd.Space, at.Puts[0])
	put, _ := op.Body.(session.Put)
	tag := session.AskerOf(put.Metadata)
	if err != nil || len(tag) != len(session.AskerTag("")) {
		return details, err
	}
	var members map[string]json.RawMessage
	if err := json.Unmarshal(details, &members); err != nil {
		return nil, fmt.Errorf("approval: %w: %w", err, session.ErrInvalid)
	}
	members[session.AskerMember] = session.MustEncode(tag)
	return session.MustEncode(members), nil
}

func (w *author) decideApproval(rec *approvals.Record, a *approvals.Approval, do *session.RecordApproval) ([]session.Body, error) {
	var details approvals.Details
	if err := json.Unmarshal(do.Details, &details); err != nil {
		return nil, fmt.Errorf("decision: %w: %w", err, session.ErrInvalid)
	}
	if slices.ContainsFunc(a.Decisions, func(d *approvals.Decision) bool { return d.Says(do.Step, details.Arguments) }) {
		w.found = rec.LastClaim(a)
		return nil, nil
	}
	if d := a.Decision; d != nil {
		return nil, fmt.Errorf("call %.140q has the verdict %s by %q: %w", do.Call, d.Verdict, d.By, session.ErrDecided)
	}
	if a.Outcome != nil {
		return nil, fmt.Errorf("call %.140q is closed as %s: %w", do.Call, a.Outcome.State, session.ErrDecided)
	}
	if state, _ := w.Head.Life.Shown(); state == session.Ended {
		return nil, session.ErrSessionEnded
	}
	return stepBodies(do, session.Claim{Key: session.ApprovalKey(a.Message, a.Call), Over: rec.LastClaim(a)}), nil
}

// closeApproval stores the first outcome, and a run also after another outcome. It removes the waiting label unless another
// approval is open.
func (w *author) closeApproval(rec *approvals.Record, a *approvals.Approval, do session.RecordApproval) ([]session.Body, error) {
	stored := a.Outcome != nil && !a.Outcome.At.IsZero() // a redaction closes an approval without an op
	if stored && (do.Step != session.StepRan || a.Outcome.State == string(session.StepRan)) {
		w.found = rec.LastClaim(a)
		return nil, nil
	}
	if a.Redacted { // no later redaction would remove them
		do.Details = []byte("{}")
	}
	bodies := stepBodies(&do, session.Claim{Key: session.ApprovalKey(a.Message, a.Call), Over: rec.LastClaim(a)})
	open, err := rec.Open()
	isOther := func(other approvals.Approval) bool { return other.Call != a.Call || other.Message != a.Message }
	if err != nil || slices.ContainsFunc(open, isOther) || !waiting.Approval.In(w.Head.AllLabels()) {
		return bodies, err
	}
	label, err := w.patchLabels(waiting.Approval.Removal())
	return append(bodies, label...), err
}

// stepBodies returns the claim of a step and its completion.
func stepBodies(do *session.RecordApproval, claim session.Claim) []session.Body {
	claim.By, claim.Call = string(do.Step), session.ApprovalCallPrefix+do.Call
	return []session.Body{claim, session.Complete{Result: do.Details}}
}

// endedWaits returns the keys of the waiting labels that go with the removals of a clearing. Takeovers and questions always go.
// An approval stays if a rewritten history keeps its message.
func (c *clearing) endedWaits(removals []session.Body) ([]string, error) {
	keys := waiting.Keys(c.Head.AllLabels())
	var kept []string
	for _, body := range removals {
		x, _ := body.(session.Remove)
		kept = append(kept, x.Keep...)
	}
	if len(keys) == 0 || len(kept) == 0 {
		return keys, nil
	}
	open, err := approvals.RecordOf(&c.Source).Open()
	if slices.ContainsFunc(open, func(a approvals.Approval) bool { return slices.Contains(kept, a.Message) }) {
		keys = slices.DeleteFunc(keys, session.Among(waiting.Approval.Removal().Remove))
	}
	return keys, err
}
