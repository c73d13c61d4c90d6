package author

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// recordApproval makes the ops of a step; see package approvals. If the approval has the step, it sets w.found.
func (w *author) recordApproval(do *session.RecordApproval) ([]session.Body, error) {
	rec := approvals.RecordOf(w.source(), w.now)
	if do.Step == session.StepAsk {
		return w.askApproval(rec, *do)
	}
	a, err := rec.Require(session.ApprovalName{Call: do.Call, Message: do.Message})
	switch {
	case err != nil:
		return nil, err
	case do.Step.Decides():
		return w.decideApproval(rec, a, do)
	case do.Step.Closes():
		return w.closeApproval(rec, a, *do)
	}
	bodies, err := noteBodies(rec, a, do)
	if bodies == nil {
		w.found = rec.LastClaim(a)
	}
	return bodies, err
}

func detailsOf(do *session.RecordApproval) (details approvals.Details, _ error) {
	if err := json.Unmarshal(do.Details, &details); err != nil {
		return details, fmt.Errorf("details of an approval: %w: %w", err, session.ErrInvalid)
	}
	return details, nil
}

// askApproval sets the waiting label even if the session has it. A removal takes only the writes that its author had seen, so the
// session keeps waiting if another site closes an earlier approval meanwhile.
func (w *author) askApproval(rec *approvals.Record, do session.RecordApproval) (_ []session.Body, err error) {
	isStored := do.Message != ""
	if !isStored {
		if do.Message, isStored, err = views.OpenCaller(w.source(), do.Call); err != nil {
			return nil, err
		}
	}
	a, err := rec.Find(do.Call, do.Message)
	if err != nil {
		return nil, err
	}
	if a != nil && a.Status == approvals.Closed && !isStored {
		// The program keeps its calls outside the session. Once the conversation has gone on, the id names a new call.
		last, err := w.messageOfApproval("")
		if err != nil {
			return nil, err
		}
		if last != a.Message && last != "" {
			a = nil
		}
	}
	if a != nil {
		details, err := detailsOf(&do)
		w.found = rec.LastClaim(a)
		return nil, cmp.Or(err, a.CheckRepeat(do.Tool, &details))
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
	if do.Within > 0 {
		if do.Details, err = withMember(do.Details, "deadline", w.now.Add(do.Within).Truncate(time.Millisecond)); err != nil {
			return nil, err
		}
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
	return withMember(details, session.AskerMember, tag)
}

func withMember(details []byte, name string, value any) ([]byte, error) {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(details, &members); err != nil {
		return nil, fmt.Errorf("approval: %w: %w", err, session.ErrInvalid)
	}
	members[name] = session.MustEncode(value)
	return session.MustEncode(members), nil
}

func (w *author) decideApproval(rec *approvals.Record, a *approvals.Approval, do *session.RecordApproval) ([]session.Body, error) {
	details, err := detailsOf(do)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(a.Decisions, func(d *approvals.Decision) bool { return d.Says(do.Step, details.Arguments) }) {
		w.found = rec.LastClaim(a)
		return nil, nil
	}
	if d := a.Decision; d != nil {
		return nil, fmt.Errorf("call %.140q has the verdict %s by %q at %s: %w", do.Call, d.Verdict, cmp.Or(d.By, "nobody named"), d.Node, session.ErrDecided)
	}
	if a.Outcome != nil {
		return nil, fmt.Errorf("call %.140q is closed as %s: %w", do.Call, a.Outcome.State, session.ErrDecided)
	}
	if state, _ := w.Head.Life.Shown(); state == session.Ended {
		return nil, session.ErrSessionEnded
	}
	// A large value may stand for an object, and is a string here.
	isObject := func(arguments []byte) bool { return bytes.HasPrefix(bytes.TrimSpace(arguments), []byte("{")) }
	if a.Tool != "" && details.Arguments != nil && isObject(a.Arguments) && !isObject(details.Arguments) && !large.Marked(details.Arguments) {
		return nil, fmt.Errorf("arguments must be an object, as the proposed ones are: %w", session.ErrInvalid)
	}
	return stepBodies(do, session.Claim{Key: session.ApprovalKey(a.Message, a.Call), Over: rec.LastClaim(a)}), nil
}

// closeApproval stores an outcome if the approval takes it. It removes the waiting label unless another approval is open.
func (w *author) closeApproval(rec *approvals.Record, a *approvals.Approval, do session.RecordApproval) ([]session.Body, error) {
	if !a.TakesOutcome(do.Step) {
		w.found = rec.LastClaim(a)
		return nil, nil
	}
	if a.Outcome != nil && a.Outcome.State == string(session.StepExpired) && do.Step.Evidence() == 0 {
		do.Step = session.StepExpired // the deadline came first
	}
	if a.Redacted { // no later redaction would remove them
		do.Details = []byte("{}")
	}
	bodies := stepBodies(&do, session.Claim{Key: session.ApprovalKey(a.Message, a.Call), Over: rec.LastClaim(a)})
	// An approval past its deadline counts here until its outcome is stored, because the node finds it by the label.
	stored := approvals.RecordOf(w.source(), time.Time{})
	waits, err := stored.HasOpen(func(other *approvals.Approval) bool { return other.Call != a.Call || other.Message != a.Message })
	if err != nil || waits || !waiting.Approval.In(w.Head.AllLabels()) {
		return bodies, err
	}
	label, err := w.patchLabels(waiting.Approval.Removal())
	return append(bodies, label...), err
}

// closeTaskApproval returns the outcome of the approval under which a task of the MCP server was granted, if there is one.
// A model that has done a task has no other way to say so.
func (w *author) closeTaskApproval(key string) ([]session.Body, error) {
	rec := approvals.RecordOf(w.source(), w.now)
	for a, err := range rec.Open() {
		if err != nil {
			return nil, err
		}
		if a.GrantedKey() == key {
			details := session.MustEncode(approvals.Details{Arguments: a.DecidedArguments()})
			return w.closeApproval(rec, a, session.RecordApproval{Step: session.StepRan, Call: a.Call, Details: details})
		}
	}
	return nil, nil
}

// noteBodies returns the ops of a grant or a failure, or nil if the approval does not take the note.
func noteBodies(rec *approvals.Record, a *approvals.Approval, do *session.RecordApproval) ([]session.Body, error) {
	details, err := detailsOf(do)
	if err != nil {
		return nil, err
	}
	if takes, err := a.TakesNote(do.Step, details.Reason); !takes {
		return nil, err
	}
	note := session.RecordApproval{Step: do.Step, Call: a.Call, Details: do.Details}
	return stepBodies(&note, session.Claim{Key: session.ApprovalKey(a.Message, a.Call), Tool: do.Tool, Over: rec.NoteClaim(a)}), nil
}

// expireWithApprovals expires a session, and first closes its open approvals. So change feeds get their outcomes, and no call
// runs on an old decision if a concurrent write revives the session.
func expireWithApprovals(tx session.Tx, env build.Env, cmd session.Command, m *session.Head) (written session.Written, _ error) {
	if err := build.Admit(m, &cmd); err != nil {
		return written, err
	}
	var steps []session.Command
	for a, err := range approvals.RecordOf(&session.Source{Reader: tx, Space: cmd.Space, Session: cmd.Session, Head: m}, time.Time{}).Open() {
		if err != nil {
			return written, err
		}
		steps = append(steps, session.Command{Space: cmd.Space, Session: cmd.Session, Actor: cmd.Actor, Do: a.Expiry()})
	}
	if len(steps) > 0 {
		cmd.IfMatch = nil // it has held
	}
	for _, step := range append(steps, cmd) {
		m, err := session.HeadAt(tx, cmd.Space, cmd.Session)
		if err != nil {
			return written, err
		}
		before := written.Ops
		if written, err = authorOnce(tx, env, step, m, nil); err != nil {
			return written, err
		}
		if !written.Replayed {
			written.Ops = append(before, written.Ops...)
		}
	}
	return written, nil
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
	stays, err := approvals.RecordOf(&c.Source, time.Time{}).HasOpen(func(a *approvals.Approval) bool { return slices.Contains(kept, a.Message) })
	if stays {
		keys = slices.DeleteFunc(keys, session.Among(waiting.Approval.Removal().Remove))
	}
	return keys, err
}
