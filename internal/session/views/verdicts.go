package views

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// Verdicts applies the approvals of a session to its tool calls: to claims, and to the list of open calls.
type Verdicts struct {
	rd     *Reading
	now    time.Time
	Record *approvals.Record
}

// VerdictsOf returns the verdicts of a session at a time.
func VerdictsOf(src *session.Source, now time.Time) *Verdicts {
	return &Verdicts{rd: new(Read(src.Reader, src.Space, src.Session, src.Head)), now: now, Record: approvals.RecordOf(src, now)}
}

// CheckClaim returns the approval under which a claim may be granted, or nil if the call has none. If the approval keeps the
// call from running, CheckClaim returns a [ToolError]. t is the state of the claimed key.
func (v *Verdicts) CheckClaim(t *Tool, do *session.ClaimTool) (*approvals.Approval, error) {
	a, err := v.OfClaim(do)
	if a == nil {
		return nil, err
	}
	err = a.CheckRun(v.now)
	if errors.Is(err, session.ErrApprovalWaits) && do.Decides {
		err = nil
	}
	// The adapters and the MCP server name a call in the arguments of their claims. They get the call's arguments in the answer.
	namesCall := do.Tool == session.FrameworkTool || do.Task() != "" && a.Tool != session.TaskTool
	if err == nil && !namesCall {
		err = a.CheckArguments(do.Tool, do.Arguments)
	}
	if err != nil {
		return nil, &ToolError{Err: err, Tool: *t, Approval: a}
	}
	// A call has one key by its id, another by its arguments, and a third in an adapter. One approval covers only one of them.
	if key := a.GrantedKey(); key != "" && key != t.Key {
		granted, err := v.rd.tool(key)
		return nil, cmp.Or(err, error(&ToolError{Err: session.ErrToolClaimed, Tool: granted}))
	}
	return a, nil
}

// Shim for 0.8.0: its adapters claim a framework's call also to pass a refusal on to the model, and to resume a graph whose
// approval waits. They check the verdict themselves. Only they give their executors such names.
var adapterOfLastRelease = regexp.MustCompile(`^agent-([0-9a-f]{12}|[0-9a-f]{16})$`)

// OfClaim returns the approval that governs a claim, or nil.
//
// A call can have several approvals, when its program asks a second question about it. The claim then names the last one.
// A refusal of the call itself still counts.
func (v *Verdicts) OfClaim(do *session.ClaimTool) (*approvals.Approval, error) {
	if do.Tool == session.AnswerTool || do.Tool == session.FrameworkTool && adapterOfLastRelease.MatchString(do.By) {
		return nil, nil
	}
	own, err := v.ofClaimedCall(do)
	if err != nil || do.Approval.Call == "" || own != nil && own.IsRefused() {
		return own, err
	}
	return v.Record.Require(do.Approval)
}

// ofClaimedCall finds the approval by the call that a claim names, and otherwise by the claim's arguments.
func (v *Verdicts) ofClaimedCall(do *session.ClaimTool) (*approvals.Approval, error) {
	if !v.rd.Head.HasTools {
		return nil, nil
	}
	if call, ok := do.FrameworkCall(); ok {
		return v.ofCall(call.ID, call.Message)
	}
	if id := cmp.Or(do.Call, do.Task()); id != "" {
		a, err := v.ofCallWithID(id)
		if a != nil || err != nil {
			return a, err
		}
	}
	if do.Tool == "" || do.Tool == session.FrameworkTool {
		return nil, nil
	}
	return v.Record.FindByArguments(do.Tool, do.Arguments)
}

// ofCallWithID returns the approval of the latest call with an id. A program may keep its calls outside the session.
func (v *Verdicts) ofCallWithID(id string) (*approvals.Approval, error) {
	find := CallMatcher{Reading: *v.rd}
	ref, err := find.byID(id)
	if errors.Is(err, session.ErrNoCall) {
		return v.Record.Find(id, "")
	}
	if err != nil && !errors.Is(err, session.ErrCallAnswered) {
		return nil, err
	}
	return v.ofCall(id, ref.message)
}

// ofCall returns the approval of a call of a message, or nil. name is any of the call's names; see [isCall].
func (v *Verdicts) ofCall(name, message string) (*approvals.Approval, error) {
	a, err := v.Record.Of(name, message)
	if a != nil || err != nil {
		return a, err
	}
	find := CallMatcher{Reading: *v.rd}
	put, _, err := find.stored(message)
	for i, call := range session.CallsOf(&put) {
		if !isCall(&call, name, message, uint32(i)) {
			continue
		}
		for _, other := range []string{call.ID, session.CallName(message, uint32(i)), CallID(message, uint32(i))} {
			if a, err := v.Record.Of(other, message); a != nil || err != nil {
				return a, err
			}
		}
		return v.askedBeforeStoring(&call, put.Parent)
	}
	return nil, err
}

// askedBeforeStoring returns the approval of a call whose program asked first and stored the calling message later. Such an
// approval belongs to an earlier message. Models reuse ids, so it must be about the same tool and arguments.
func (v *Verdicts) askedBeforeStoring(call *session.Call, parent string) (*approvals.Approval, error) {
	a, err := v.Record.Of(call.ID, parent)
	if a == nil && err == nil {
		a, err = v.Record.FindOpen(call.ID)
	}
	if a == nil || !a.IsAbout(call.Name, []byte(argumentText(call.Arguments))) {
		return nil, err
	}
	return a, nil
}

// Values of [session.OpenCall].Status for a call that must not run.
const (
	CallWaits   = "waiting"
	CallRefused = "refused"
	CallEnded   = "ended"
)

// Apply moves the open calls of a page that must not run to its held calls, and gives the others their decided arguments.
// shown reports whether the model sees the message at a slot.
func (v *Verdicts) Apply(p *session.ModelPage, shown func(slot uint64) bool, allowance *session.Allowance) error {
	earlier, err := v.earlierCalls(p.Open, shown)
	if err != nil {
		return err
	}
	var open []session.OpenCall
	for _, call := range append(earlier, p.Open...) {
		a, err := v.ofCall(call.ID, call.Message)
		if err != nil {
			return err
		}
		if a == nil {
			open = append(open, call)
			continue
		}
		if refusal := cmp.Or(a.CheckRun(v.now), a.CheckArguments(call.Name, nil)); refusal != nil {
			call.Status, call.Arguments = heldStatus(refusal), large.Blank(call.Arguments) // the approval has the large values
			p.Held = append(p.Held, call)
			continue
		}
		if decided := a.DecidedArguments(); decided != nil {
			call.Arguments = slices.Clone(decided)
		}
		if err := allowance.Take(len(call.Arguments) + large.Size(call.Arguments)); err != nil {
			return err
		}
		missing, err := v.rd.expand(&call.Arguments)
		if err != nil {
			return err
		}
		p.MissingFiles = append(p.MissingFiles, missing...)
		if !large.HasPlaceholder(call.Arguments) {
			open = append(open, call)
		}
	}
	for i := range p.Messages {
		m := &p.Messages[i]
		// A call that waits for staff may still get its result, so its placeholder stays provisional.
		neverRuns := func(call session.OpenCall) bool { return call.ID == m.ToolCallID && call.Status != CallWaits }
		m.Open = m.Open && !slices.ContainsFunc(p.Held, neverRuns)
	}
	p.Open = open
	return nil
}

// earlierCalls returns the calls that have an open approval and no result, and are not listed. An ordinary call is given up
// when the conversation goes on. But people write while a manager decides, and the decided call must still be offered.
func (v *Verdicts) earlierCalls(listed []session.OpenCall, shown func(slot uint64) bool) (calls []session.OpenCall, _ error) {
	if !waiting.Approval.In(v.rd.Head.AllLabels()) {
		return nil, nil
	}
	for a, err := range v.Record.Open() {
		if err != nil {
			return nil, err
		}
		if a.Message == "" || slices.ContainsFunc(listed, func(call session.OpenCall) bool { return call.Message == a.Message }) {
			continue
		}
		at, stored, err := session.LocateMessage(v.rd.Reader, v.rd.Space, v.rd.Session, v.rd.Head, a.Message)
		if err == nil && stored && shown(at.Slot) {
			calls, err = v.appendOpenCall(calls, a)
		}
		if err != nil {
			return nil, err
		}
	}
	return calls, nil
}

// appendOpenCall adds the call of an approval to a list, if the approval's message makes that call and nothing has answered it.
func (v *Verdicts) appendOpenCall(calls []session.OpenCall, a *approvals.Approval) ([]session.OpenCall, error) {
	find := CallMatcher{Reading: *v.rd}
	m, _, err := find.callerAt(a.Message)
	index, open, _ := find.openCall(&m, a.Call)
	if !open {
		return calls, err
	}
	own := m.calls[index]
	t, err := v.rd.recorded(m.ID, index, own)
	if t.Status == ToolDone || err != nil {
		return calls, err
	}
	call := session.OpenCall{ID: a.Call, Name: own.Name, Arguments: []byte(argumentText(own.Arguments)), Message: m.ID, Status: cmp.Or(t.Status, ToolOpen)}
	if t.Claim != nil {
		call.By = t.Claim.By
	}
	latest, err := find.byID(a.Call)
	if latest.message != m.ID { // a later message uses the id again
		call.ID = session.CallName(m.ID, index)
	}
	return append(calls, call), err
}

func heldStatus(refusal error) string {
	switch {
	case errors.Is(refusal, session.ErrApprovalWaits):
		return CallWaits
	case errors.Is(refusal, session.ErrCallRefused):
		return CallRefused
	}
	return CallEnded
}
