package spec

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

// Claim says that an executor runs a tool call, or has run it.
type Claim struct {
	ID     string
	By     string
	Result string // "" while it runs; "null" after a redaction
	Failed bool
}

// claims returns the claims that no clearing has taken. A compaction leaves them, and so does a clearing that keeps
// the calling message.
func (h history) claims() history {
	return where(h, func(o *op, x session.Claim) bool { return !h.removalsOf(callerIn(x.Key)).clearings().saw(o) })
}

// callerIn returns the id of the message that the key of a claim names, or "" if the call is claimed by its arguments.
func callerIn(key string) string {
	if strings.HasPrefix(key, session.ArgumentsPrefix) {
		return ""
	}
	return key[:max(0, strings.LastIndex(key, ":"))]
}

// showClaim returns a claim with its earliest outcome. A redaction of the calling message removes the result. If the
// claim came after the redaction, it belongs to a later message with the same id.
func (h history) showClaim(claim *op) Claim {
	x := claim.Body.(session.Claim)
	shown := Claim{ID: claim.Dot.String(), By: x.By}
	outcomes := where(h, func(o *op, done session.Complete) bool { return done.Claim == claim.Dot && o.saw(claim) })
	if len(outcomes) == 0 {
		return shown
	}
	done := slices.MinFunc(outcomes, byStamp).Body.(session.Complete)
	shown.Result, shown.Failed = string(done.Result), done.Failed
	for o, redaction := range each[session.Redact](h) {
		if redaction.Message == callerIn(x.Key) && !claim.saw(o) {
			shown.Result = "null"
		}
	}
	return shown
}

// setClaims ranks the claims of each tool call. Sites that were cut off from each other may all have claimed it.
func (s *Session) setClaims(h history) {
	byKey := map[string]history{}
	for o, x := range each[session.Claim](h.claims()) {
		if !session.IsApprovalKey(x.Key) {
			byKey[x.Key] = append(byKey[x.Key], o)
		}
	}
	s.Claims = map[string][]Claim{}
	for key, claims := range byKey {
		slices.SortFunc(claims, func(a, b *op) int {
			return cmp.Or(slices.Compare(h.drawbacks(a, claims), h.drawbacks(b, claims)), byStamp(a, b))
		})
		for _, tries := range claims.writes() {
			claim := h.showClaim(tries[0])
			s.Claims[key] = append(s.Claims[key], claim)
			if claim.By != s.Claims[key][0].By && !claims.tookOver(tries[0]) {
				s.addConflict("tool", key, claim.ID)
			}
		}
	}
}

// drawbacks has a 1 for each reason why a claim ranks behind its rivals, the weightiest reason first.
func (h history) drawbacks(claim *op, rivals history) []int {
	shown := h.showClaim(claim)
	decidedLocally := !claim.Body.(session.Claim).Arbitrated
	drawbacks := make([]int, 4)
	for i, applies := range []bool{rivals.tookOver(claim), shown.Failed, shown.Result == "", decidedLocally} {
		if applies {
			drawbacks[i] = 1
		}
	}
	return drawbacks
}

// tookOver reports whether one of the claims has taken over a try of a claim.
func (h history) tookOver(claim *op) bool {
	return slices.ContainsFunc(h.tries(claim), func(try *op) bool {
		return where(h, func(_ *op, x session.Claim) bool { return x.Over == try.Dot }).saw(try)
	})
}

// Approval is the record of a tool call that a person has to decide.
type Approval struct {
	Call      string
	Message   string
	Status    string // "waiting", "decided" or "closed"
	Request   Step
	Decisions []Step // the earliest first; several if sites decided without knowing of each other
	Decision  Step   // the one that counts: a refusal, or else the earliest
	Granted   bool   // a node has granted a claim of the call
	Failed    bool   // a program has reported a failure since the last grant
	Outcome   Step   // the earliest of those that say most surely that the tool has run
	Redacted  bool

	key      string
	outcomes []Step
}

// Step is a request, a decision or an outcome of an approval.
type Step struct {
	Name      session.ApprovalStep
	By        string // who decided
	Arguments string
}

// setApprovals reads the approvals. Each step is a completed claim that takes over the claim of an earlier step.
// Requests for one call are one approval, wherever they were made.
func (s *Session) setApprovals(h history) {
	var approvals []*Approval
	approvalOf := map[string]*Approval{} // by the id of a step's claim
	for o, x := range each[session.Claim](slices.SortedFunc(slices.Values(h.claims()), byStamp)) {
		claim := h.showClaim(o)
		if !session.IsApprovalKey(x.Key) || claim.Result == "" {
			continue
		}
		var details *struct{ Arguments json.RawMessage }
		step := Step{Name: session.ApprovalStep(x.By)}
		isReadable := json.Unmarshal([]byte(claim.Result), &details) == nil && details != nil
		if isReadable {
			step.Arguments = string(details.Arguments)
		}

		a := approvalOf[x.Over.String()]
		if step.Name == session.StepAsk {
			call := strings.TrimPrefix(x.Call, session.ApprovalCallPrefix)
			at := slices.IndexFunc(approvals, func(a *Approval) bool { return a.key == x.Key && a.Call == call })
			if at < 0 {
				at = len(approvals)
				asked := Approval{Call: call, Message: callerIn(x.Key), Request: step, key: x.Key}
				approvals = append(approvals, &asked)
			}
			a = approvals[at]
		}
		if a == nil { // a clearing has taken the request
			continue
		}
		approvalOf[claim.ID] = a
		a.Redacted = a.Redacted || !isReadable
		a.addStep(step, o.Actor)
	}
	for _, a := range approvals {
		a.setStatus()
		s.Approvals = append(s.Approvals, *a)
	}
}

func (a *Approval) addStep(step Step, actor string) {
	if step.Name.Closes() {
		a.outcomes = append(a.outcomes, step)
	}
	switch step.Name {
	case session.StepGrant:
		a.Granted, a.Failed = true, false
	case session.StepFailure:
		a.Failed = true
	}
	step.By = actor
	if step.Name.Decides() && !slices.Contains(a.Decisions, step) {
		a.Decisions = append(a.Decisions, step)
	}
}

// setStatus chooses the decision and the outcome that count. A redaction drops an approval that has no outcome. If a
// redaction or an expiry ends an approval whose call was granted, nobody knows whether the tool has run.
func (a *Approval) setStatus() {
	preferring := func(steps []Step, names ...session.ApprovalStep) Step {
		for _, name := range names {
			if at := slices.IndexFunc(steps, func(s Step) bool { return s.Name == name }); at >= 0 {
				return steps[at]
			}
		}
		return steps[0]
	}
	a.Status = "waiting"
	if len(a.Decisions) > 0 {
		a.Status = "decided"
		a.Decision = preferring(a.Decisions, session.StepRefuse)
	}
	isDropped := a.Redacted && len(a.outcomes) == 0
	if isDropped {
		a.outcomes = []Step{{Name: session.StepDropped}}
	}
	for i, outcome := range a.outcomes {
		if a.Granted && (isDropped || outcome.Name == session.StepExpired) {
			a.outcomes[i].Name = session.StepUnknown
		}
	}
	if len(a.outcomes) > 0 {
		a.Status = "closed"
		a.Outcome = preferring(a.outcomes, session.StepRan, session.StepUnknown, session.StepHanded)
	}
}
