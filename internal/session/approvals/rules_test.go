package approvals_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

const proposed, changed = `{"mg":4750}`, `{"mg":125}`

func askToOrder(call, arguments string) session.RecordApproval {
	do := step(session.StepAsk, call, arguments)
	do.Tool = "order"
	return do
}

// ordering returns two replicas in which the call "c" of the message "m" has an approval, with further steps.
func ordering(t *testing.T, steps ...session.RecordApproval) (a, b *enginetest.Replica) {
	a, b, _ = enginetest.Indexed(t)
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{calling("m", "c")}})
	a.Do("s", askToOrder("c", proposed))
	for _, do := range steps {
		a.Do("s", do)
	}
	enginetest.SyncAll(a, b)
	return a, b
}

// claimsOf returns each kind of claim for the call "c", as an executor that holds these arguments sends it.
func claimsOf(arguments string) map[string]session.ClaimTool {
	return map[string]session.ClaimTool{
		"by id":               {Call: "c"},
		"by message":          {Call: "m:0"},
		"by arguments":        {Tool: "order", Arguments: []byte(arguments)},
		"by id and arguments": {Call: "c", Tool: "order", Arguments: []byte(arguments)},
		"of an adapter":       {Tool: session.FrameworkTool, Arguments: []byte(`{"call":"c","of":"m"}`)},
		"of a subgraph":       {Tool: session.FrameworkTool, Arguments: []byte(`{"call":"x","of":"y"}`), Approval: session.ApprovalName{Call: "c"}},
		"of MCP":              {Tool: session.TaskTool, Arguments: []byte(`{"task":"c"}`)},
	}
}

func tryClaim(r *enginetest.Replica, claim session.ClaimTool) error {
	claim.By = "worker"
	_, err := r.Try(session.Command{Session: "s", Do: claim})
	return err
}

// offered describes the open and the held calls of the model view.
func offered(r *enginetest.Replica, now time.Time) string {
	page, err := modelview.Page(r.Tx, enginetest.Space, "s", session.Query{Model: true, Repair: true, Now: now})
	if err != nil {
		r.TB.Fatal(err)
	}
	var words []string
	for _, call := range page.Open {
		words = append(words, call.Status+string(call.Arguments))
	}
	for _, call := range page.Held {
		words = append(words, call.Status)
	}
	return strings.Join(words, " ")
}

func TestEachKindOfClaimFollowsTheVerdict(t *testing.T) {
	t.Parallel()
	approve, change := step(session.StepApprove, "c", ""), step(session.StepChange, "c", changed)
	for name, c := range map[string]struct {
		steps     []session.RecordApproval
		arguments string
		want      error
		offer     string
	}{
		"waiting":  {nil, proposed, session.ErrApprovalWaits, "waiting"},
		"approved": {[]session.RecordApproval{approve}, proposed, nil, "open" + proposed},
		"changed":  {[]session.RecordApproval{change}, changed, nil, "open" + changed},
		"refused":  {[]session.RecordApproval{step(session.StepRefuse, "c", "")}, proposed, session.ErrCallRefused, "refused"},
		"dropped":  {[]session.RecordApproval{approve, step(session.StepDropped, "c", "")}, proposed, session.ErrApprovalEnded, "ended"},
		"handed":   {[]session.RecordApproval{approve, step(session.StepHanded, "c", "")}, proposed, session.ErrApprovalEnded, "ended"},
	} {
		for kind, claim := range claimsOf(c.arguments) {
			_, b := ordering(t, c.steps...)
			if got := offered(b, time.Time{}); got != c.offer {
				t.Errorf("%s: the model view has %s, want %s", name, got, c.offer)
			}
			if err := tryClaim(b, claim); !errors.Is(err, c.want) {
				t.Errorf("%s, claim %s: %v, want %v", name, kind, err, c.want)
			}
		}
	}
}

func TestCallStaysOfferedWhilePeopleWrite(t *testing.T) {
	t.Parallel()
	a, _ := ordering(t)
	want := func(offer string) {
		t.Helper()
		if got := offered(a, time.Time{}); got != offer {
			t.Errorf("the model view has %q, want %q", got, offer)
		}
	}
	a.Do("s", session.Append{Messages: []session.Draft{calling("given-up", "d"), enginetest.Say("Are you still there?")}})
	want("waiting")
	a.Do("s", step(session.StepChange, "c", changed))
	want("open" + changed)
	claim := a.Do("s", session.ClaimTool{Call: "c", By: "worker"}).Ops[0]
	want("claimed" + changed)
	a.Do("s", session.CompleteTool{Claim: claim.Dot, Result: []byte(`"Ordered."`)})
	want("")
}

func TestChangedCallIsNotGrantedAsProposed(t *testing.T) {
	t.Parallel()
	a, _ := ordering(t, step(session.StepChange, "c", changed))
	for _, kind := range []string{"by arguments", "by id and arguments"} {
		if err := tryClaim(a, claimsOf(proposed)[kind]); !errors.Is(err, session.ErrOtherProposal) {
			t.Errorf("claim %s: %v", kind, err)
		}
	}
	if err := tryClaim(a, session.ClaimTool{Tool: "order", Arguments: []byte(`{"mg":1}`)}); err != nil {
		t.Errorf("a call without an approval: %v", err)
	}
}

func TestOneApprovalCoversOneKey(t *testing.T) {
	t.Parallel()
	a, _ := ordering(t, step(session.StepApprove, "c", ""))
	claims := claimsOf(proposed)
	for _, kind := range []string{"by id", "by message", "of MCP"} { // the later claims repeat the first
		if err := tryClaim(a, claims[kind]); err != nil {
			t.Fatal(err)
		}
	}
	for _, kind := range []string{"by arguments", "of an adapter"} {
		if err := tryClaim(a, claims[kind]); !errors.Is(err, session.ErrToolClaimed) {
			t.Errorf("claim %s: %v", kind, err)
		}
	}
}

func TestTaskOfMCPFinishesItsCall(t *testing.T) {
	t.Parallel()
	a, _ := ordering(t)
	wantRefusal(a, step(session.StepChange, "c", "200"), session.ErrInvalid)
	a.Do("s", step(session.StepChange, "c", changed))
	claim := claimsOf("")["of MCP"]
	claim.By = "model"
	a.Do("s", session.CompleteTool{Claim: a.Do("s", claim).Ops[0].Dot, Result: []byte(`"Ordered."`)})
	wantRecord(a, "m/c"+proposed+" closed change"+changed+"@a! ran"+changed)
	if err := tryClaim(a, session.ClaimTool{Call: "c"}); !errors.Is(err, session.ErrToolDone) || offered(a, time.Time{}) != "" {
		t.Errorf("a further claim gets %v, and the model view has %q", err, offered(a, time.Time{}))
	}
}

func TestOnlyAnUnusedConsentOrNoDecisionExpires(t *testing.T) {
	t.Parallel()
	approve := step(session.StepApprove, "c", "")
	for name, c := range map[string]struct {
		steps []session.Action
		want  string
	}{
		"waiting":  {nil, "closed expired"},
		"approved": {[]session.Action{approve}, "closed approve@a! expired"},
		"refused":  {[]session.Action{step(session.StepRefuse, "c", "")}, "decided refuse@a!"},
		"granted":  {[]session.Action{approve, session.ClaimTool{Call: "c", By: "worker"}}, "decided approve@a!"},
	} {
		a, _, _ := enginetest.Indexed(t)
		ask := step(session.StepAsk, "c", "")
		ask.Within = time.Hour
		for _, do := range append([]session.Action{session.OpenSession{}, session.Append{Messages: []session.Draft{calling("m", "c")}}, ask}, c.steps...) {
			a.Do("s", do)
		}
		late := time.UnixMilli(int64(a.Wall)).Add(2 * time.Hour)
		page, err := approvals.List(a.Tx, enginetest.Space, "s", approvals.Query{Now: late})
		if got := describe(page.Approvals); err != nil || got != "m/c "+c.want || strings.HasPrefix(offered(a, late), "open") {
			t.Errorf("%s: the record has %s, %v, and the model view %s", name, got, err, offered(a, late))
		}
	}
}

func TestProgramDecidesOnlyWhatWaits(t *testing.T) {
	t.Parallel()
	a, b := ordering(t)
	b.Do("s", step(session.StepRefuse, "c", ""))
	own := session.ClaimTool{Call: "c", Decides: true}
	if waits, refused := tryClaim(a, own), tryClaim(b, own); waits != nil || !errors.Is(refused, session.ErrCallRefused) {
		t.Errorf("the waiting call gives %v, and the refused one %v", waits, refused)
	}
}

func TestApprovalBeforeItsMessageCoversOnlyThatCall(t *testing.T) {
	t.Parallel()
	for arguments, want := range map[string]error{"{}": session.ErrCallRefused, proposed: nil} {
		a, _, _ := enginetest.Indexed(t)
		a.Do("s", session.OpenSession{})
		a.Do("s", session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(`"Help"`)}}})
		for _, do := range []session.RecordApproval{askToOrder("c", arguments), step(session.StepRefuse, "c", ""), step(session.StepRefused, "c", "")} {
			a.Do("s", do)
		}
		a.Do("s", session.Append{Messages: []session.Draft{calling("m", "c")}})
		if err := tryClaim(a, session.ClaimTool{Call: "c"}); !errors.Is(err, want) {
			t.Errorf("after a refusal of %s: %v, want %v", arguments, err, want)
		}
	}
}

func TestAnotherCallUnderAUsedIDInheritsNothing(t *testing.T) {
	t.Parallel()
	a, _, _ := enginetest.Indexed(t)
	say := func(id string) {
		a.Do("s", session.Append{Messages: []session.Draft{{ID: id, Role: "user", Content: []byte(`"Help"`)}}})
	}
	a.Do("s", session.OpenSession{})
	say("q1")
	a.Do("s", askToOrder("c", proposed))
	a.Do("s", step(session.StepApprove, "c", ""))
	wantRefusal(a, askToOrder("c", changed), session.ErrOtherProposal)
	wantRefusal(a, step(session.StepAsk, "c", proposed), session.ErrOtherProposal)
	a.Do("s", step(session.StepRan, "c", ""))
	if !a.Do("s", askToOrder("c", proposed)).Replayed {
		t.Error("a repeated request was stored")
	}
	say("q2")
	a.Do("s", askToOrder("c", proposed))
	wantRecord(a, "q1/c"+proposed+" closed approve@a! ran; q2/c"+proposed+" waiting")
}

func TestOutcomeWithMostEvidenceCounts(t *testing.T) {
	t.Parallel()
	a, _ := ordering(t, step(session.StepApprove, "c", ""))
	for _, state := range []session.ApprovalStep{session.StepDropped, session.StepUnknown, session.StepHanded, session.StepRefused, session.StepRan} {
		a.Do("s", step(state, "c", ""))
	}
	wantRecord(a, "m/c"+proposed+" closed approve@a! ran dropped unknown")
}

func TestFailureKeepsTheApprovalOpen(t *testing.T) {
	t.Parallel()
	failure := session.RecordApproval{Step: session.StepFailure, Call: "c", Details: []byte(`{"reason":"pass resume"}`)}
	a, b := ordering(t, step(session.StepApprove, "c", ""), failure)
	reasons := func() string {
		page, err := (&waiting.Source{Shown: b.Tx, Stored: b.Tx}).List(waiting.Query{Spaces: []string{enginetest.Space}, Limit: 1})
		if err != nil || page.Count != 1 {
			t.Fatal(page, err)
		}
		return fmt.Sprint(page.Waiting[0].Reasons)
	}
	if got := reasons(); got != "[approval failed]" || !a.Do("s", failure).Replayed {
		t.Errorf("the session waits for %s, or the same failure was stored twice", got)
	}
	if err := tryClaim(b, session.ClaimTool{Call: "c"}); err != nil || reasons() != "[approval]" {
		t.Errorf("the mended program gets %v, and the session waits for %s", err, reasons())
	}
	wantRecord(b, "m/c"+proposed+" decided approve@a!")
}

// A granted call may be running at a site that is cut off, so no node may say that it has not run.
func TestExpiryOfAGrantedCallIsUnknown(t *testing.T) {
	t.Parallel()
	a, b := ordering(t, step(session.StepApprove, "c", ""))
	a.Do("s", session.ExpireSession{})
	b.Do("s", session.ClaimTool{Call: "c", By: "worker"})
	enginetest.SyncAll(a, b)
	wantRecord(a, "m/c"+proposed+" closed approve@a! unknown")
}

func TestSessionThatExpiresClosesItsApprovals(t *testing.T) {
	t.Parallel()
	a, b := ordering(t)
	c := a.Do("s", session.ExpireSession{})
	if _, last := c.Ops[len(c.Ops)-1].Body.(session.Expire); !last {
		t.Fatalf("the expiry wrote %+v", c.Ops)
	}
	wantRefusal(a, step(session.StepApprove, "c", ""), session.ErrSessionExpired)
	b.Do("s", step(session.StepApprove, "c", "")) // it revives the session
	enginetest.SyncAll(a, b)
	wantRecord(a, "m/c"+proposed+" closed approve@b! expired")
	wantRefusal(b, session.ClaimTool{Call: "c", By: "worker"}, session.ErrApprovalEnded)
}

func TestPagesHaveEachApprovalOnce(t *testing.T) {
	t.Parallel()
	a, _ := ordering(t)
	for i := range 6 {
		propose(a, fmt.Sprint("m", 9-i), fmt.Sprint("c", i), `"`+strings.Repeat("x", 1000)+`"`)
	}
	for name, q := range map[string]approvals.Query{"limit": {Limit: 2}, "memory": {Open: true, Allowance: &session.Allowance{Bytes: 2000}}} {
		var calls []string
		pages := 0
		for more := true; more; pages++ {
			page, err := approvals.List(a.Tx, enginetest.Space, "s", q)
			if err != nil {
				t.Fatal(err)
			}
			for _, one := range page.Approvals {
				calls = append(calls, one.Call)
			}
			q.After, more = page.Next, page.Next != ""
		}
		if got := strings.Join(calls, " "); got != "c c0 c1 c2 c3 c4 c5" || pages != 4 {
			t.Errorf("%s: %d pages have %s", name, pages, got)
		}
	}
	if _, err := approvals.List(a.Tx, enginetest.Space, "s", approvals.Query{After: "nonsense"}); !errors.Is(err, session.ErrInvalid) {
		t.Errorf("a page after nonsense: %v", err)
	}
}
