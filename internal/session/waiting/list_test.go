package waiting_test

import (
	"fmt"
	"iter"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/waiting"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

func list(t *testing.T, r session.Reader, q waiting.Query) waiting.Page {
	t.Helper()
	q.Spaces = []string{enginetest.Space}
	page, err := (&waiting.Source{Shown: r, Stored: r}).List(q)
	if err != nil {
		t.Fatal(err)
	}
	return page
}

func wantList(t *testing.T, r *enginetest.Replica, limit int, want string) waiting.Page {
	t.Helper()
	page := list(t, r.Tx, waiting.Query{Limit: limit})
	words := []string{fmt.Sprint(page.Count)}
	for _, w := range page.Waiting {
		words = append(words, fmt.Sprint(w.ID, w.Reasons))
	}
	if got := strings.Join(words, " "); got != want {
		t.Fatalf("the list is %q, want %q", got, want)
	}
	return page
}

func wait(r *enginetest.Replica, ids ...string) {
	for _, id := range ids {
		r.Wall += 1000
		r.Do(id, session.OpenSession{Labels: enginetest.User("ann")})
		r.Do(id, waiting.Failed.Patch())
	}
}

func TestOldestFirst(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("z", session.OpenSession{Labels: waiting.Approval.Patch().Set})
	wait(r, "y", "x", "ended", "erased", "expired", "answered", "no")
	r.Do("y", waiting.Handoff.Patch())
	r.Do("ended", session.Move{To: "ended"})
	r.Do("erased", session.EraseSession{})
	r.Do("expired", session.ExpireSession{})
	r.Do("answered", session.PatchLabels{Remove: []string{"waiting.failed"}})
	r.Do("no", session.PatchLabels{Set: map[string]string{"waiting.failed": "no"}})
	page := wantList(t, r, 10, "3 z[approval] y[handoff failed] x[failed]")
	wantList(t, r, 1, "3 z[approval]")
	if got := wantList(t, r, 0, "3").Totals[waiting.Failed]; got.Count != 2 || !got.Oldest.Equal(page.Waiting[1].Since) {
		t.Errorf("the total of failed answers is %v, want 2 since %v", got, page.Waiting[1].Since)
	}
	if got := list(t, r.Tx, waiting.Query{Limit: 10, Allowance: &session.Allowance{Bytes: 1}}); len(got.Waiting) != 1 || got.Count != 3 {
		t.Errorf("with memory for one session: %+v", got)
	}
	r.Tx.Broken[string(session.HeadKey(enginetest.Space, "y"))] = true
	if got := wantList(t, r, 10, "2 z[approval] x[failed]"); !got.Incomplete || got.Damage == nil {
		t.Errorf("the damage is not reported: %+v", got)
	}
}

func TestEarliestOfConcurrentWritesCounts(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	wait(a, "z", "y")
	b.Wall += 60_000
	wait(b, "z")
	enginetest.SyncAll(a, b)
	wantList(t, a, 10, "2 z[failed] y[failed]")
	wantList(t, b, 10, "2 z[failed] y[failed]")
}

func TestSessionAheadOfItsSpace(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	wait(r, "s")
	s := waiting.Source{Shown: r.Tx, Stored: enginetest.NewStore(), Ahead: map[string][]string{enginetest.Space: {"s"}}}
	if page, err := s.List(waiting.Query{Spaces: []string{enginetest.Space}, Limit: 1}); err != nil || len(page.Waiting) != 1 {
		t.Errorf("List = %+v, %v, want the session", page, err)
	}
}

func TestClearingEndsTheWait(t *testing.T) {
	t.Parallel()
	inPlace, old, _ := enginetest.Indexed(t)
	enginetest.ClearTheOldWay(old)
	for _, r := range []*enginetest.Replica{inPlace, old} {
		wait(r, "s")
		ops := r.Do("s", session.ClearSession{}).Ops
		r.WantLabels(ops[len(ops)-1].Session, enginetest.User("ann"))
		wantList(t, r, 10, "0")
	}
}

func TestExpiredNameIsReusedWithoutTheLabel(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	wait(a, "s")
	a.Do("s", session.ExpireSession{})
	a.Do("s", session.OpenSession{Labels: enginetest.User("ann"), Renew: true})
	b.PullAll(a)
	b.WantLabels("s", enginetest.User("ann")) // a next session would have another id
	wantList(t, b, 10, "0")
}

type counting struct {
	session.Reader
	records int
}

func (c *counting) Get(key []byte) ([]byte, error) {
	c.records++
	return c.Reader.Get(key)
}

func (c *counting) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for e, err := range c.Reader.Scan(prefix, from, reverse) {
			c.records++
			if !yield(e, err) {
				return
			}
		}
	}
}

func TestUnchangedApprovalsAreReadOnce(t *testing.T) {
	t.Parallel()
	const waiters = 30
	r := enginetest.NewReplica(t, "a")
	take := func(id, call string, step session.ApprovalStep) {
		r.Wall += 1000
		r.Do(id, session.RecordApproval{Step: step, Call: call, Details: []byte("{}")})
	}
	for i := range waiters {
		id := fmt.Sprint("s", i)
		r.Do(id, session.OpenSession{})
		r.Do(id, session.Append{Messages: []session.Draft{{ID: "m", Role: "assistant", Content: []byte(`"May I?"`)}}})
		take(id, "first", session.StepAsk)
	}
	take("s0", "second", session.StepAsk)
	var known waiting.Summaries
	listAgain := func(wantFirst string, wantCount int) (records int) {
		t.Helper()
		c := &counting{Reader: r.Tx}
		page, err := (&waiting.Source{Shown: c, Stored: r.Tx, Known: known}).List(waiting.Query{Spaces: []string{enginetest.Space}, Limit: 1})
		if err != nil || page.Count != wantCount || page.Waiting[0].ID != wantFirst || len(page.Waiting[0].Approvals) == 0 {
			t.Fatalf("List = %+v, %v, want %s with its approvals as the first of %d", page, err, wantFirst, wantCount)
		}
		known = page.Known
		return c.records
	}
	listAgain("s0", waiters)
	if records := listAgain("s0", waiters); records >= 2*waiters {
		t.Errorf("the second list reads %d records, want little more than %d heads", records, waiters)
	}
	take("s0", "first", session.StepDropped) // the label stays, and the session waits since its second request
	listAgain("s1", waiters)
	r.Do("s1", session.RedactMessage{ID: "m"}) // the label stays, and the approval is closed
	listAgain("s2", waiters-1)
	take("s2", "first", session.StepDropped)
	listAgain("s3", waiters-2)
	if got := len(known[enginetest.Space]); got != waiters-1 {
		t.Errorf("%d summaries are kept, want %d: one for each session with the label", got, waiters-1)
	}
}

func TestOtherSessionsCostNothing(t *testing.T) {
	t.Parallel()
	const waiters = 20
	reads := func(sessions int) int {
		r := enginetest.NewReplica(t, "a")
		for i := range sessions {
			id := fmt.Sprint("s", i)
			r.Tx.Keys = nil // one sort at the end is faster
			wait(r, id)
			if i%(sessions/waiters) != 0 {
				r.Do(id, session.PatchLabels{Remove: []string{"waiting.failed"}})
			}
		}
		c := &counting{Reader: r.Tx}
		if page := list(t, c, waiting.Query{Limit: 100}); len(page.Waiting) != waiters {
			t.Fatalf("%d of %d sessions wait, want %d", len(page.Waiting), sessions, waiters)
		}
		t.Logf("%d records among %d sessions", c.records, sessions)
		return c.records
	}
	many := 3000
	if need.IsFull() {
		many = 100_000
	}
	if want, got := reads(1000), reads(many); got != want {
		t.Errorf("the list reads %d records among %d sessions, and %d among 1,000", got, many, want)
	}
}
