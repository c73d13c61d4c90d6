package approvals

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Values of [Approval.Status].
const (
	Waiting = "waiting"
	Decided = "decided"
	Closed  = "closed"
)

// Approval is the record of one tool call, or one question, that a person has to decide.
type Approval struct {
	Call          string          `json:"call"`
	Message       string          `json:"message,omitempty" doc:"that made the call; if none did, the last one when the approval was asked for"`
	Tool          string          `json:"tool,omitempty"`
	Arguments     json.RawMessage `json:"arguments,omitempty" doc:"as proposed"`
	Question      json.RawMessage `json:"question,omitempty"`
	AskedAt       time.Time       `json:"asked_at"`
	Deadline      time.Time       `json:"deadline,omitzero" doc:"from then on the call is neither decided nor granted"`
	Status        string          `json:"status" enum:"waiting,decided,closed"`
	Decision      *Decision       `json:"decision,omitempty" doc:"the one that counts: a refusal before all others, else the earliest"`
	Decisions     []*Decision     `json:"decisions" doc:"the earliest first; several if sites decided without knowing of each other"`
	Granted       *Note           `json:"granted,omitempty" doc:"the first claim of the call that a node has granted under this approval"`
	Failure       *Note           `json:"failure,omitempty" doc:"why the program cannot carry out the decision; a later grant removes it"`
	Outcome       *Outcome        `json:"outcome,omitempty" doc:"ran before unknown before handed before the others, else the earliest"`
	OtherOutcomes []*Outcome      `json:"other_outcomes,omitempty" doc:"those that differ from outcome"`
	Redacted      bool            `json:"redacted,omitempty" doc:"a redaction of the message has removed arguments, question and reasons, and has closed the approval"`

	request string // names the claim of the request
	last    string // names the claim of the latest step that is no note
	notes   int
	derived bool // no op has the outcome
}

// Note is a step that neither decides nor closes an [Approval].
type Note struct {
	Reason json.RawMessage `json:"reason,omitempty" doc:"of a failure: a string that says what to change"`
	At     time.Time       `json:"at"`
	Node   string          `json:"node"`

	key string // of a grant: the key that was claimed
}

// Decision is a person's answer to an [Approval].
type Decision struct {
	Verdict   string          `json:"verdict" enum:"approve,change,refuse"`
	Arguments json.RawMessage `json:"arguments,omitempty" doc:"with change: what is to be run"`
	Reason    json.RawMessage `json:"reason,omitempty" doc:"a string"`
	By        string          `json:"by,omitempty" doc:"the actor of the request, or else the subject of its token"`
	Subject   string          `json:"subject,omitempty" doc:"of the token, where it let the client write under another name"`
	At        time.Time       `json:"at"`
	Node      string          `json:"node"`
}

// Outcome says how an [Approval] ended.
type Outcome struct {
	State     string          `json:"state" enum:"ran,unknown,handed,refused,dropped,expired"`
	Arguments json.RawMessage `json:"arguments,omitempty" doc:"what was run"`
	At        time.Time       `json:"at,omitzero" doc:"absent if a redaction has dropped the approval"`
	Node      string          `json:"node,omitempty"`
}

// Details is [session.RecordApproval.Details].
type Details struct {
	Arguments json.RawMessage `json:"arguments,omitempty"`
	Question  json.RawMessage `json:"question,omitempty"`
	Reason    json.RawMessage `json:"reason,omitempty"`
	Deadline  time.Time       `json:"deadline,omitzero"`
}

// InCopy returns the approvals in the changes of an exported session, the oldest first. The changes must be in the order of
// the export.
func InCopy(changes []session.CopiedChange) []Approval {
	results := map[string]json.RawMessage{}   // by claim
	for i := range slices.Backward(changes) { // the earliest result counts, as it does for any claim
		if t := changes[i].Tool; t != nil && t.Claim != "" {
			results[t.Claim] = t.Result
		}
	}
	var all []*Approval
	asked, ofStep := map[[2]string]*Approval{}, map[string]*Approval{}
	for i := range changes {
		c := &changes[i]
		result, whole := results[c.Op] // the completion may still be on its way
		if c.Tool == nil || !session.IsApprovalKey(c.Tool.Key) || !whole {
			continue
		}
		a := ofStep[c.Tool.Over]
		if session.ApprovalStep(c.Tool.By) == session.StepAsk {
			name := [2]string{c.Tool.Key, c.Tool.Call}
			if asked[name] == nil {
				asked[name] = &Approval{Decisions: []*Decision{}}
				all = append(all, asked[name])
			}
			a = asked[name]
		}
		if a != nil { // otherwise a clearing has removed the request
			ofStep[c.Op] = a
			a.addStep(c, result)
		}
	}
	list := make([]Approval, len(all))
	for i, a := range all {
		a.setStatus()
		list[i] = *a
	}
	return list
}

// addStep adds the step that a claim and its result record, unless the step repeats another one.
func (a *Approval) addStep(c *session.CopiedChange, result json.RawMessage) {
	var d *Details
	if json.Unmarshal(result, &d) != nil || d == nil { // nobody may approve or run what cannot be read
		a.Redacted, d = true, &Details{}
	}
	step := session.ApprovalStep(c.Tool.By)
	if step == session.StepGrant || step == session.StepFailure {
		a.addNote(step, &Note{Reason: d.Reason, At: c.At, Node: nodeOf(c.Op), key: c.Tool.Tool})
		return
	}
	a.last = c.Op
	switch {
	case step == session.StepAsk && a.Call == "":
		a.Call, a.Message = strings.TrimPrefix(c.Tool.Call, session.ApprovalCallPrefix), session.CallerOf(c.Tool.Key)
		a.Tool, a.Arguments, a.Question, a.AskedAt = c.Tool.Tool, d.Arguments, d.Question, c.At
		a.Deadline, a.request = d.Deadline, c.Op
	case step.Decides():
		repeats := func(old *Decision) bool { return old.By == c.Actor && old.Says(step, d.Arguments) }
		if !slices.ContainsFunc(a.Decisions, repeats) {
			a.Decisions = append(a.Decisions, &Decision{
				Verdict: string(step), Arguments: d.Arguments, Reason: d.Reason, By: c.Actor, Subject: c.Subject, At: c.At, Node: nodeOf(c.Op),
			})
		}
	case step.Closes():
		repeats := func(old *Outcome) bool { return old.State == string(step) && sameJSON(old.Arguments, d.Arguments) }
		if !slices.ContainsFunc(a.OtherOutcomes, repeats) {
			a.OtherOutcomes = append(a.OtherOutcomes, &Outcome{State: string(step), Arguments: d.Arguments, At: c.At, Node: nodeOf(c.Op)})
		}
	}
}

func (a *Approval) addNote(step session.ApprovalStep, note *Note) {
	a.notes++
	if step == session.StepFailure {
		a.Failure = note
		return
	}
	a.Granted, a.Failure = cmp.Or(a.Granted, note), nil
}

// setStatus chooses the decision and the outcome that count, and sets the status.
func (a *Approval) setStatus() {
	a.Status = Waiting
	if len(a.Decisions) > 0 {
		refusal := slices.IndexFunc(a.Decisions, func(d *Decision) bool { return d.Verdict == string(session.StepRefuse) })
		a.Status, a.Decision = Decided, a.Decisions[max(refusal, 0)]
	}
	if len(a.OtherOutcomes) == 0 && a.Redacted {
		a.Status, a.Outcome, a.derived = Closed, &Outcome{State: a.unlessGranted(session.StepDropped)}, true
	}
	if len(a.OtherOutcomes) == 0 {
		return
	}
	for _, o := range a.OtherOutcomes {
		if o.State == string(session.StepExpired) {
			o.State = a.unlessGranted(session.StepExpired)
		}
	}
	a.Status = Closed
	a.Outcome = slices.MaxFunc(a.OtherOutcomes, func(x, y *Outcome) int { return cmp.Compare(x.evidence(), y.evidence()) })
	a.OtherOutcomes = slices.DeleteFunc(a.OtherOutcomes, func(o *Outcome) bool { return o == a.Outcome })
}

// unlessGranted returns the state for an end that no executor has reported. If the call was granted, it may have run.
func (a *Approval) unlessGranted(state session.ApprovalStep) string {
	if a.Granted != nil {
		return string(session.StepUnknown)
	}
	return string(state)
}

func (o *Outcome) evidence() int { return session.ApprovalStep(o.State).Evidence() }

// Size returns the memory of the approval with its large values.
func (a *Approval) Size() int {
	size := session.ItemBytes
	for _, text := range a.Texts() {
		size += len(*text) + large.Size(*text)
	}
	return size
}

// Texts returns the JSON that clients wrote into the approval. It may refer to large values.
func (a *Approval) Texts() []*json.RawMessage {
	texts := []*json.RawMessage{&a.Arguments, &a.Question}
	if a.Failure != nil {
		texts = append(texts, &a.Failure.Reason)
	}
	for _, d := range a.Decisions {
		texts = append(texts, &d.Arguments, &d.Reason)
	}
	for _, o := range append([]*Outcome{a.Outcome}, a.OtherOutcomes...) {
		if o != nil {
			texts = append(texts, &o.Arguments)
		}
	}
	return texts
}

// Says reports whether the decision has this verdict and these arguments.
func (d *Decision) Says(verdict session.ApprovalStep, arguments []byte) bool {
	return d.Verdict == string(verdict) && sameJSON(d.Arguments, arguments)
}

// sameJSON compares two values, either of which may be absent. It ignores the order of members.
func sameJSON(a, b []byte) bool {
	a, b = large.Unplaced(a), large.Unplaced(b)
	x, errA := session.CanonicalJSON(a)
	y, errB := session.CanonicalJSON(b)
	if cmp.Or(errA, errB) != nil {
		return bytes.Equal(a, b)
	}
	return bytes.Equal(x, y)
}

// nodeOf returns the node that wrote an op, or "" if an imported file has given the op a name of its own.
func nodeOf(op string) string {
	dot, err := vclock.ParseDot(op)
	if err != nil {
		return ""
	}
	return dot.Origin.Node()
}
