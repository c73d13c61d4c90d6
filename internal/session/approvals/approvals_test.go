package approvals_test

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/transfer"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

func step(kind session.ApprovalStep, call, arguments string) session.RecordApproval {
	do := session.RecordApproval{Step: kind, Call: call, Details: []byte(`{}`)}
	if arguments != "" {
		do.Details = []byte(`{"arguments":` + arguments + `}`)
	}
	return do
}

func calling(id, call string) session.Draft {
	draft := enginetest.Call(`[{"id":"` + call + `","type":"function","function":{"name":"order","arguments":"{}"}}]`)
	draft.ID = id
	return draft
}

// propose stores a message with a call, and asks for its approval.
func propose(r *enginetest.Replica, message, call, arguments string) {
	r.Do("s", session.Append{Messages: []session.Draft{calling(message, call)}})
	r.Do("s", step(session.StepAsk, call, arguments))
}

// twoSites returns two replicas in which the call "c" of the message "m" waits.
func twoSites(t *testing.T) (a, b *enginetest.Replica) {
	a, b, _ = enginetest.Indexed(t)
	a.Do("s", session.OpenSession{})
	propose(a, "m", "c", `"secret 4750"`)
	enginetest.SyncAll(a, b)
	return a, b
}

func describe(list []approvals.Approval) string {
	var lines []string
	for _, a := range list {
		var line strings.Builder
		fmt.Fprintf(&line, "%s/%s%s %s", a.Message, a.Call, string(a.Arguments), a.Status)
		for _, d := range a.Decisions {
			fmt.Fprintf(&line, " %s%s@%s", d.Verdict, string(d.Arguments), d.Node)
			if d == a.Decision {
				line.WriteString("!")
			}
		}
		for _, o := range append([]*approvals.Outcome{a.Outcome}, a.OtherOutcomes...) {
			if o != nil {
				fmt.Fprintf(&line, " %s%s", o.State, string(o.Arguments))
			}
		}
		lines = append(lines, line.String())
	}
	return strings.Join(lines, "; ")
}

// wantRecord checks the approvals of a replica and of its export, and that the waiting list has those that are open.
func wantRecord(r *enginetest.Replica, want string) {
	r.TB.Helper()
	all, err := approvals.List(r.Tx, enginetest.Space, "s", approvals.Query{})
	list := all.Approvals
	if got := describe(list); err != nil || got != want {
		r.TB.Fatalf("%s has %s, %v\nwant %s", r.Origin, got, err, want)
	}
	copied, err := transfer.CopyOf(r.Tx, enginetest.Space, "s", "", 100)
	if got := describe(approvals.InCopy(copied.Changes)); err != nil || got != want {
		r.TB.Errorf("the export of %s has %s, %v\nwant %s", r.Origin, got, err, want)
	}
	var open []approvals.Approval
	for _, a := range list {
		if a.Outcome == nil {
			open = append(open, a)
		}
	}
	page, err := (&waiting.Source{Shown: r.Tx, Stored: r.Tx}).List(waiting.Query{Spaces: []string{enginetest.Space}, Limit: 9})
	if err != nil || page.Count != min(len(open), 1) {
		r.TB.Fatalf("the waiting list of %s is %+v, %v, want the open ones of %s", r.Origin, page, err, want)
	}
	for _, w := range page.Waiting {
		if describe(w.Approvals) != describe(open) || !w.Since.Equal(open[0].AskedAt) {
			r.TB.Errorf("%s lists %s since %v, want %s", r.Origin, describe(w.Approvals), w.Since, describe(open))
		}
	}
}

func wantRefusal(r *enginetest.Replica, do session.Action, want error) {
	r.TB.Helper()
	if _, err := r.Try(session.Command{Session: "s", Do: do}); !errors.Is(err, want) {
		r.TB.Errorf("%+v: %v, want %v", do, err, want)
	}
}

func wantNoSecret(r *enginetest.Replica) {
	r.TB.Helper()
	r.Scrub("s")
	for key, value := range r.Tx.Values {
		if bytes.Contains(value, []byte("secret")) {
			r.TB.Errorf("%s keeps arguments under %q", r.Origin, key)
		}
	}
}

func TestEachStepIsStoredOnce(t *testing.T) {
	t.Parallel()
	a, _ := twoSites(t)
	for _, c := range []struct {
		do, again session.RecordApproval
		want      string
	}{
		{step(session.StepAsk, "c", `"secret 4750"`), step(session.StepAsk, "c", `"secret 4750"`), `waiting`},
		{step(session.StepChange, "c", `{"a":1,"b":2}`), step(session.StepChange, "c", `{"b":2,"a":1}`), `decided change{"a":1,"b":2}@a!`},
		{step(session.StepRan, "c", "125"), step(session.StepDropped, "c", ""), `closed change{"a":1,"b":2}@a! ran125`},
	} {
		a.Do("s", c.do)
		if !a.Do("s", c.again).Replayed {
			t.Errorf("%s was written after %s", c.again.Step, c.do.Step)
		}
		wantRecord(a, `m/c"secret 4750" `+c.want)
	}
	a.WantLabels("s", map[string]string{})
	wantRefusal(a, step(session.StepChange, "c", "1"), session.ErrDecided)
	wantRefusal(a, step(session.StepApprove, "other", ""), session.ErrNoApproval)
	wantRefusal(a, session.RecordApproval{Step: session.StepAsk, Call: "c", Message: "absent", Details: []byte("{}")}, session.ErrNoMessage)
}

func TestReusedCallIDNeedsItsOwnDecision(t *testing.T) {
	t.Parallel()
	a, _ := twoSites(t)
	a.Do("s", step(session.StepApprove, "c", ""))
	a.Do("s", step(session.StepRan, "c", ""))
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.ResultOf("c", "order", "done")}})
	propose(a, "n", "c", "2")
	late := step(session.StepApprove, "c", "")
	late.Message = "m"
	a.Do("s", late)
	wantRecord(a, `m/c"secret 4750" closed approve@a! ran; n/c2 waiting`)
}

func TestQuestionNeedsNoMessage(t *testing.T) {
	t.Parallel()
	a := enginetest.NewReplica(t, "a")
	a.Do("s", session.OpenSession{})
	a.Do("s", step(session.StepAsk, "first", "1"))
	a.Do("s", session.Append{Messages: []session.Draft{calling("m", "c")}})
	a.Do("s", step(session.StepAsk, "first", "1"))
	a.Do("s", step(session.StepAsk, "second", "2"))
	a.Do("s", step(session.StepDropped, "first", ""))
	wantRecord(a, `/first1 closed dropped; m/second2 waiting`)
	wantRefusal(a, step(session.StepApprove, "first", ""), session.ErrDecided)
	wantRefusal(a, session.ClaimTool{Call: "second", By: "w"}, session.ErrNoCall)
}

func TestDecisionsOfTwoSitesAreBothShown(t *testing.T) {
	t.Parallel()
	for later, want := range map[session.ApprovalStep]string{
		session.StepApprove: `change125@a! approve@b`, session.StepRefuse: `change125@a refuse@b!`,
	} {
		a, b := twoSites(t)
		a.Do("s", step(session.StepChange, "c", "125"))
		b.Wall += 1000
		b.Do("s", step(later, "c", ""))
		enginetest.SyncAll(a, b)
		wantRecord(a, `m/c"secret 4750" decided `+want)
		b.Do("s", step(session.StepDropped, "c", ""))
		a.Wall += 2000
		a.Do("s", step(session.StepRan, "c", "125"))
		enginetest.SyncAll(a, b)
		wantRecord(b, `m/c"secret 4750" closed `+want+` ran125 dropped`)
		enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
		if got := a.View("s").Conflicts; len(got) > 0 {
			t.Errorf("the session has the conflicts %+v", got)
		}
	}
}

func TestWaitingListAfterACut(t *testing.T) {
	t.Parallel()
	a, b := twoSites(t)
	propose(a, "n", "d", "2")
	b.Wall += 1000
	b.Do("s", step(session.StepDropped, "c", ""))
	enginetest.SyncAll(a, b)
	wantRecord(b, `m/c"secret 4750" closed dropped; n/d2 waiting`)

	propose(b, "o", "e", "3")
	enginetest.SyncAll(a, b)
	a.Do("s", step(session.StepDropped, "d", ""))
	b.Do("s", step(session.StepDropped, "e", ""))
	enginetest.SyncAll(a, b)
	wantRecord(a, `m/c"secret 4750" closed dropped; n/d2 closed dropped; o/e3 closed dropped`)
}

func TestRedactionLeavesNoArguments(t *testing.T) {
	t.Parallel()
	a, b := twoSites(t)
	a.Do("s", session.RedactMessage{ID: "m"})
	wantRefusal(a, step(session.StepChange, "c", `"secret 1"`), session.ErrDecided)
	b.Do("s", step(session.StepChange, "c", `"secret 125"`))
	enginetest.SyncAll(a, b)
	wantRecord(a, `m/c closed change@b! dropped`)
	b.Do("s", step(session.StepRan, "c", `"secret 125"`))
	enginetest.SyncAll(a, b)
	for _, r := range []*enginetest.Replica{a, b} {
		wantNoSecret(r)
		wantRecord(r, `m/c closed change@b! ran`)
	}
}

func TestClearingTakesTheRecord(t *testing.T) {
	t.Parallel()
	a, b := twoSites(t)
	a.Do("s", session.ClearSession{})
	a.Retry("s", "new", session.Append{Messages: []session.Draft{calling("m", "c")}})
	a.Do("s", step(session.StepAsk, "c", "2"))
	b.Do("s", step(session.StepApprove, "c", "")) // of the call that was cleared
	enginetest.SyncAll(a, b)
	wantRecord(b, `m/c2 waiting`)
	wantNoSecret(b)
}

func TestRewrittenHistoryKeepsTheApprovalsOfItsMessages(t *testing.T) {
	t.Parallel()
	a, _ := twoSites(t)
	for _, rw := range []*session.Rewrite{{}, {Compacts: true, Replaces: []string{"m"}}} {
		draft := calling("m", "c")
		if rw.Compacts {
			draft = enginetest.Say("summary")
		}
		if err := a.Rewrite("s", "", rw, draft); err != nil {
			t.Fatal(err)
		}
		wantRecord(a, `m/c"secret 4750" waiting`)
	}
}

func TestDepartureTakesOnlyHerArguments(t *testing.T) {
	t.Parallel()
	for _, compacts := range []bool{false, true} {
		a, _, _ := enginetest.Indexed(t)
		a.Do("s", session.OpenSession{})
		for _, turn := range [][2]string{{"ann", "1"}, {"bob", `"secret"`}} {
			name, tag := turn[0], session.AskerTag(turn[0])
			a.Do("s", session.PatchLabels{Set: map[string]string{session.AskerKey(tag, name): name}})
			draft := calling(name, name)
			draft.Metadata = fmt.Appendf(nil, `{%q:%q}`, session.AskerMember, tag)
			a.Do("s", session.Append{Messages: []session.Draft{draft}})
			a.Do("s", step(session.StepAsk, name, turn[1]))
			a.Do("s", step(session.StepChange, name, turn[1]))
		}
		if compacts {
			if err := a.Rewrite("s", "", &session.Rewrite{Compacts: true, Replaces: []string{"ann", "bob"}}, enginetest.Say("summary")); err != nil {
				t.Fatal(err)
			}
		}
		a.Do(session.ErasureSession, session.EraseLabel{Label: "user=bob"})
		wantRecord(a, `ann/ann1 decided change1@a!; bob/bob closed change@a! dropped`)
		wantNoSecret(a)
	}
}

// A compacted message does not say whose it was, unless it has an approval.
func TestDepartureTakesResultsOfCompactedMessages(t *testing.T) {
	t.Parallel()
	a, _, _ := enginetest.Indexed(t)
	a.Do("s", session.OpenSession{})
	for _, turn := range [][3]string{{"ann", "shown", `"kept 1"`}, {"ann", "approved", `"kept 2"`}, {"bob", "plain", `"secret"`}} {
		name, tag, id := turn[0], session.AskerTag(turn[0]), turn[1]
		a.Do("s", session.PatchLabels{Set: map[string]string{session.AskerKey(tag, name): name}})
		draft := calling(id, id)
		draft.Metadata = fmt.Appendf(nil, `{%q:%q}`, session.AskerMember, tag)
		a.Do("s", session.Append{Messages: []session.Draft{draft}})
		if id == "approved" {
			a.Do("s", step(session.StepAsk, id, "1"))
			a.Do("s", step(session.StepApprove, id, ""))
		}
		claim := a.Do("s", session.ClaimTool{Call: id, By: "w"}).Ops[0]
		a.Do("s", session.CompleteTool{Claim: claim.Dot, Result: []byte(turn[2])})
	}
	if err := a.Rewrite("s", "", &session.Rewrite{Compacts: true, Replaces: []string{"approved", "plain"}}, enginetest.Say("summary")); err != nil {
		t.Fatal(err)
	}
	a.Do(session.ErasureSession, session.EraseLabel{Label: "user=bob"})
	wantRecord(a, `approved/approved1 decided approve@a!`)
	wantNoSecret(a)
	stored := bytes.Join(slices.Collect(maps.Values(a.Tx.Values)), nil)
	if !bytes.Contains(stored, []byte("kept 1")) || !bytes.Contains(stored, []byte("kept 2")) {
		t.Error("the erasure has taken a result of the other asker")
	}
}

func TestClaimsCannotChangeTheRecord(t *testing.T) {
	t.Parallel()
	a, _ := twoSites(t)
	decision := a.Do("s", step(session.StepRefuse, "c", "")).Ops[0]
	wantRefusal(a, session.CompleteTool{Claim: decision.Dot, Result: []byte(`{}`)}, session.ErrNoClaim)
	wantRefusal(a, session.ClaimTool{Call: session.ApprovalKey("m", "c"), By: "approve", Over: &decision.Dot}, session.ErrNoCall)
	wantRefusal(a, session.ClaimTool{Call: "c", By: "w"}, session.ErrCallRefused)
	wantRecord(a, `m/c"secret 4750" decided refuse@a!`)
}

// counting counts the records that are read.
type counting struct {
	session.Reader
	gets, scanned int
}

func (c *counting) Get(key []byte) ([]byte, error) {
	c.gets++
	return c.Reader.Get(key)
}

func (c *counting) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for e, err := range c.Reader.Scan(prefix, from, reverse) {
			c.scanned++
			if !yield(e, err) {
				return
			}
		}
	}
}

func TestClosedApprovalsAreNotRead(t *testing.T) {
	t.Parallel()
	a, b := twoSites(t)
	costs := func() [2]int {
		document, open := &counting{Reader: a.Tx}, &counting{Reader: a.Tx}
		_, err := views.View(document, enginetest.Space, "s")
		if list, failed := approvals.List(open, enginetest.Space, "s", approvals.Query{Open: true}); len(list.Approvals) != 1 || errors.Join(err, failed) != nil {
			t.Fatal(list, err, failed)
		}
		return [2]int{document.gets + document.scanned, open.gets + open.scanned}
	}
	before := costs()
	for i := range 100 {
		call := fmt.Sprint("c", i)
		propose(a, call, call, "1")
		a.Do("s", step(session.StepApprove, call, ""))
		a.Do("s", session.ClaimTool{Call: call, By: "w"})
		a.Do("s", step(session.StepRan, call, ""))
	}
	if after := costs(); after != before {
		t.Errorf("the document and the open approvals take %v reads, and took %v before 100 approvals", after, before)
	}
	a.Do("s", step(session.StepApprove, "c", ""))
	enginetest.SyncAll(a, b)
	a.Do("s", session.ClaimTool{Call: "c", By: "w"})
	b.Do("s", session.ClaimTool{Call: "c", By: "v"})
	enginetest.SyncAll(a, b)
	propose(a, "n", "d", "2")
	if got := a.View("s").Conflicts; len(got) != 1 {
		t.Errorf("the conflicts are %+v, want that of the two claims", got)
	}
}
