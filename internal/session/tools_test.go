package session_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// claimed makes a session with one open call, c1 of f.
func withCall(t testing.TB, name string) *enginetest.Replica {
	t.Helper()
	r := enginetest.NewReplica(t, name)
	r.Do("s", session.OpenSession{})
	r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("hi"), enginetest.Call(`[{"id":"c1","name":"f","arguments":{"b":1,"a":[2]}}]`)}})
	return r
}

func tool(r *enginetest.Replica, do session.ClaimTool) views.Tool {
	r.TB.Helper()
	t, err := views.ToolOf(r.Tx, enginetest.Space, "s", do)
	if err != nil {
		r.TB.Fatalf("ToolOf(%+v) at %s: %v", do, r.Origin, err)
	}
	return t
}

func claim(r *enginetest.Replica, do session.ClaimTool) (session.Written, error) {
	r.TB.Helper()
	r.Wall += 10
	return r.Try(session.Command{Session: "s", Do: do})
}

func TestToolIsClaimedOnce(t *testing.T) {
	t.Parallel()
	r := withCall(t, "a")
	ask := session.ClaimTool{Call: "c1", By: "x"}
	if got := tool(r, ask); got.Status != views.ToolOpen || got.Claim != nil {
		t.Fatalf("before: %+v", got)
	}
	w, err := claim(r, ask)
	if err != nil || len(w.Ops) != 1 || w.Replayed {
		t.Fatalf("claim: %+v, %v", w, err)
	}
	_, err = claim(r, session.ClaimTool{Call: "c1", By: "y"})
	if te, ok := errors.AsType[*views.ToolError](err); !ok || !errors.Is(err, session.ErrToolClaimed) || te.Tool.Claim.By != "x" {
		t.Errorf("second executor: %v", err)
	}
	if again, err := claim(r, ask); err != nil || !again.Replayed || again.Ops[0].Dot != w.Ops[0].Dot {
		t.Errorf("the same executor again: %+v, %v", again, err)
	}
	if _, err := claim(r, session.ClaimTool{Call: "c9", By: "y"}); !errors.Is(err, session.ErrNoCall) {
		t.Errorf("claim of an unknown call: %v", err)
	}
	r.Do("s", session.Move{To: "ended"})
	if _, err := claim(r, session.ClaimTool{Tool: "f", By: "y"}); !errors.Is(err, session.ErrSessionEnded) {
		t.Errorf("claim in an ended session: %v", err)
	}
	done := session.CompleteTool{Claim: w.Ops[0].Dot, Result: []byte(`{"ok":1}`)}
	r.Do("s", done)
	if again := r.Do("s", done); !again.Replayed {
		t.Error("the same outcome again was written")
	}
	for _, bad := range []struct {
		do   session.CompleteTool
		want error
	}{
		{session.CompleteTool{Claim: done.Claim, Result: []byte(`2`)}, session.ErrToolDone},
		{session.CompleteTool{Claim: done.Claim, Result: []byte(`{"ok":1}`), Failed: true}, session.ErrToolDone},
		{session.CompleteTool{Claim: vclock.Dot{Origin: r.Origin, Seq: 1}, Result: []byte(`1`)}, session.ErrNoClaim},
		{session.CompleteTool{Claim: vclock.Dot{Origin: r.Origin, Seq: 99}, Result: []byte(`1`)}, session.ErrNoClaim},
		{session.CompleteTool{Result: []byte(`1`)}, session.ErrNoClaim},
		{session.CompleteTool{Claim: done.Claim, Result: []byte(`{`)}, session.ErrInvalid},
		{session.CompleteTool{Claim: done.Claim}, session.ErrInvalid},
	} {
		if _, err := r.Try(session.Command{Session: "s", Do: bad.do}); !errors.Is(err, bad.want) {
			t.Errorf("%+v: %v, want %v", bad.do, err, bad.want)
		}
	}
	r.Do("s", session.Move{To: "reopened"})
	_, err = claim(r, session.ClaimTool{Call: "c1", By: "y"})
	if te, ok := errors.AsType[*views.ToolError](err); !ok || !errors.Is(err, session.ErrToolDone) || string(te.Tool.Result) != `{"ok":1}` {
		t.Errorf("claim of what is done: %v", err)
	}
	if doc := r.View("s"); len(doc.Conflicts) > 0 {
		t.Errorf("conflicts %s", enginetest.Marshal(t, doc.Conflicts))
	}
}

func TestToolByArguments(t *testing.T) {
	t.Parallel()
	r := withCall(t, "a")
	w, err := claim(r, session.ClaimTool{Tool: "f", Arguments: []byte(`{"a": [2], "b": 1}`), By: "x"})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := claim(r, session.ClaimTool{Tool: "f", Arguments: []byte(`{"b":1,"a":[2]}`), By: "y"}); !errors.Is(err, session.ErrToolClaimed) {
		t.Errorf("the same arguments in other order: %v", err)
	}
	if _, err := claim(r, session.ClaimTool{Tool: "f", Arguments: []byte(`{"b":2}`), By: "y"}); err != nil {
		t.Errorf("other arguments: %v", err)
	}
	model := session.Query{Model: true, Repair: true}
	if last := r.Messages("s", model)[2]; last.Synthetic != views.SyntheticInProgress || !strings.Contains(string(last.Content), "by x") {
		t.Errorf("the model sees %+v", last)
	}
	r.Do("s", session.CompleteTool{Claim: w.Ops[0].Dot, Result: []byte(`[7]`)})
	if last := r.Messages("s", model)[2]; last.Synthetic != views.SyntheticRecorded || string(last.Content) != `"[7]"` {
		t.Errorf("the model sees %+v", last)
	}
	enginetest.WholeAndStrict(t, r, "s")
	key := w.Ops[0].Body.(session.Claim).Key
	if got := tool(r, session.ClaimTool{Call: key}); got.Status != views.ToolDone || got.Key != key {
		t.Errorf("by its key: %+v", got)
	}
}

func TestAnsweredCallIsDone(t *testing.T) {
	t.Parallel()
	r := withCall(t, "a")
	r.Do("s", session.Append{Messages: []session.Draft{enginetest.ResultOf("c1", "", "one")}})
	got := tool(r, session.ClaimTool{Call: "c1"})
	if got.Status != views.ToolDone || string(got.Result) != `"one"` || got.Message == "" {
		t.Errorf("an answered call: %+v", got)
	}
	if _, err := claim(r, session.ClaimTool{Call: "c1", By: "y"}); !errors.Is(err, session.ErrToolDone) {
		t.Errorf("claim of an answered call: %v", err)
	}
	r.Do("s", session.Append{Messages: []session.Draft{enginetest.Call(`[{"id":"c1","name":"f"}]`)}}) // the id again
	if _, err := claim(r, session.ClaimTool{Call: "c1", By: "y"}); err != nil {
		t.Errorf("claim of a new call of that id: %v", err)
	}
}

func TestClaimsOfBothSidesAreShown(t *testing.T) {
	t.Parallel()
	a, b := withCall(t, "a"), enginetest.NewReplica(t, "b")
	enginetest.SyncAll(a, b)
	b.Wall = a.Wall - 100
	wa, err := claim(a, session.ClaimTool{Call: "c1", By: "x", Arbitrated: true})
	if err != nil {
		t.Fatal(err)
	}
	wb, err := claim(b, session.ClaimTool{Call: "c1", By: "y"})
	if err != nil {
		t.Fatal(err)
	}
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	got := tool(b, session.ClaimTool{Call: "c1"})
	if got.Claim.By != "x" || got.Claim.Decided != session.DecidedCore || len(got.Others) != 1 || got.Others[0].By != "y" {
		t.Errorf("the ledger says %s", enginetest.Marshal(t, got))
	}
	conflicts := a.View("s").Conflicts
	if len(conflicts) != 1 || conflicts[0].Kind != "tool" || len(conflicts[0].Others) != 1 {
		t.Errorf("conflicts %s", enginetest.Marshal(t, conflicts))
	}
	b.Do("s", session.CompleteTool{Claim: wb.Ops[0].Dot, Result: []byte(`"by y"`)})
	a.Do("s", session.CompleteTool{Claim: wa.Ops[0].Dot, Result: []byte(`"no"`), Failed: true})
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	if got := tool(a, session.ClaimTool{Call: "c1"}); got.Status != views.ToolDone || string(got.Result) != `"by y"` || got.Failed {
		t.Errorf("a success does not stand before a failure: %s", enginetest.Marshal(t, got))
	}
	if n := len(a.View("s").Conflicts); n != 1 {
		t.Errorf("%d conflicts after both are done, want 1", n)
	}
}

func TestClaimIsTakenOver(t *testing.T) {
	t.Parallel()
	r := withCall(t, "a")
	w, err := claim(r, session.ClaimTool{Call: "c1", By: "x"})
	if err != nil {
		t.Fatal(err)
	}
	first := w.Ops[0].Dot
	if w, err = claim(r, session.ClaimTool{Call: "c1", By: "y", Over: &first}); err != nil {
		t.Fatal(err)
	}
	if _, err := claim(r, session.ClaimTool{Call: "c1", By: "z", Over: &first}); !errors.Is(err, session.ErrToolClaimed) {
		t.Errorf("taken over twice: %v", err)
	}
	got := tool(r, session.ClaimTool{Call: "c1"})
	if got.Claim.By != "y" || got.Claim.Over != first.String() || len(got.Others) != 1 || len(r.View("s").Conflicts) > 0 {
		t.Errorf("the ledger says %s", enginetest.Marshal(t, got))
	}
	r.Do("s", session.CompleteTool{Claim: w.Ops[0].Dot, Result: []byte(`"failed"`), Failed: true})
	if got := tool(r, session.ClaimTool{Call: "c1"}); got.Status != views.ToolDone || !got.Failed {
		t.Errorf("the ledger says %s", enginetest.Marshal(t, got))
	}
	if _, err = claim(r, session.ClaimTool{Call: "c1", By: "z", Over: &w.Ops[0].Dot}); err != nil {
		t.Errorf("another try after a failure: %v", err)
	}
}

// An op of a faulty node must not stop that node's feed.
func TestOutcomeThatNamesItselfIsIgnored(t *testing.T) {
	t.Parallel()
	r := withCall(t, "a")
	r.Do("s", session.RedactMessage{ID: r.Messages("s", session.Query{})[0].ID})
	m, err := session.HeadAt(r.Tx, enginetest.Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	op := session.Op{Dot: r.Env().Next(), Space: enginetest.Space, Session: "s", Deps: m.Vector}
	op.Body = session.Complete{Claim: op.Dot, Result: []byte(`1`)}
	op.Stamp, err = r.Env().Stamp(m.Latest)
	if err := errors.Join(err, r.Env().Emit(op)); err != nil {
		t.Fatal(err)
	}
	if got := tool(r, session.ClaimTool{Call: "c1"}); got.Status != views.ToolOpen {
		t.Errorf("the ledger says %s", enginetest.Marshal(t, got))
	}
}

func TestErasedLedgerLeavesNothing(t *testing.T) {
	t.Parallel()
	r := withCall(t, "a")
	w, err := claim(r, session.ClaimTool{Call: "c1", By: "secret-executor"})
	if err != nil {
		t.Fatal(err)
	}
	r.Do("s", session.CompleteTool{Claim: w.Ops[0].Dot, Result: []byte(`"secret-result"`)})
	r.Do("s", session.EraseSession{})
	for more := true; more; {
		if more, err = merge.Purge(r.Tx, enginetest.Space, "s", 3); err != nil {
			t.Fatal(err)
		}
	}
	for k, v := range r.Tx.Values {
		if strings.Contains(k+string(v), "secret") || strings.HasPrefix(k, string(session.Prefix(enginetest.Space, "s"))) &&
			k != string(session.HeadKey(enginetest.Space, "s")) {
			t.Errorf("%q is left", k)
		}
	}
}
