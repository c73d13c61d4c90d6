package author_test

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// A retry at a cut-off site may reach a node before the first try, between that and the clearing, or last.
func TestClearingEmptiesARetryThatItHadNotSeen(t *testing.T) {
	t.Parallel()
	for kind, do := range map[string]session.Action{
		"message": session.Append{Messages: []session.Draft{enginetest.Say("secret")}},
		"context": enginetest.Patch(`{"note": "secret"}`),
		"set":     enginetest.Adjustment(session.SetInsert, "/set", `"secret"`),
		"text":    enginetest.Insert("notes", 0, "secret"),
	} {
		for arrival, earlierOps := range map[string]int{"first": 0, "between": 2, "last": -1} {
			t.Run(kind+"/"+arrival, func(t *testing.T) {
				t.Parallel()
				a, b, c := enginetest.Indexed(t)
				c.Do("s", session.OpenSession{Context: []byte(`{"step": 1}`)})
				enginetest.SyncAll(a, b, c)
				a.Do("s", session.ClearSession{}) // so the next clearing does not search the log from its beginning
				a.Retry("s", "key", do)
				b.Retry("s", "key", do)
				a.Do("s", session.ClearSession{})
				b.Do("s", enginetest.Insert("other", 0, "stays"))

				c.Pull(a, a.Origin, earlierOps)
				c.PullAll(b)
				enginetest.SyncAll(a, b, c)
				for _, r := range []*enginetest.Replica{a, b, c} {
					r.Scrub("s")
					for _, feed := range r.Feeds {
						if ops := bytes.Join(feed, nil); bytes.Contains(ops, []byte("secret")) {
							t.Errorf("%s still has the cleared text: %q", r.Origin, ops)
						}
					}
					if got := r.Text("s", "other"); got != "stays" {
						t.Errorf("%s shows the concurrent text as %q", r.Origin, got)
					}
				}
			})
		}
	}
}

func TestTurnCostIgnoresCompactions(t *testing.T) {
	t.Parallel()
	r, _, _ := enginetest.Indexed(t)
	r.Do("s", session.OpenSession{})
	r.Do("s", session.Append{Messages: []session.Draft{{ID: "rules", Role: "system", Content: []byte(`"be brief"`)}}})
	var turn, compaction [1001]int
	for i := range turn {
		before := r.Tx.Gets
		r.Retry("s", fmt.Sprint("turn-", i), session.Append{Messages: []session.Draft{enginetest.Say("q"), {Role: "assistant", Content: []byte(`"a"`)}}})
		read := enginetest.IDsOf(r.Messages("s", session.Query{Model: true, Repair: true, Last: 100}))
		r.View("s")
		turn[i], before = r.Tx.Gets-before, r.Tx.Gets
		rw := session.Rewrite{Compacts: true, Replaces: read[1:], Keep: []session.Kept{{ID: read[len(read)-1], Before: 1}}}
		if err := r.Rewrite("s", fmt.Sprint("compaction-", i), &rw, enginetest.Say("summary")); err != nil {
			t.Fatal(err)
		}
		compaction[i] = r.Tx.Gets - before
	}
	t.Logf("after 10 and 1,000 compactions, a turn reads %d and %d records, a compaction %d and %d", turn[10], turn[1000], compaction[10], compaction[1000])
	if left := r.Messages("s", session.Query{}); turn[1000] > turn[10]*5/4 || compaction[1000] > compaction[10]*5/4 || len(left) != 3 {
		t.Errorf("the cost grows, or the session has more than the rules, a summary and a reply: %s", enginetest.Contents(left))
	}
}

// The core grants a call once under one name. Nodes must agree on that name, and a call after a clearing needs another one.
func TestClaimsAcrossClearings(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	call := session.Draft{ID: "m", Role: "assistant", ToolCalls: []byte(`[{"id":"c","function":{"name":"pay"}}]`)}
	after := func(r *enginetest.Replica) string {
		clearing, err := views.ClaimedAfter(r.Tx, enginetest.Space, "s", "m:0")
		if err != nil {
			t.Fatal(err)
		}
		return clearing
	}
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{call}})
	first := after(a)
	a.Do("s", session.ClearSession{})
	a.Retry("s", "new", session.Append{Messages: []session.Draft{call}})
	b.PullAll(a)
	if err := a.Rewrite("s", "", nil, call); err != nil {
		t.Fatal(err)
	}
	if after(a) == first || after(a) != after(b) {
		t.Errorf("the first call is claimed after %q, the second after %q and %q", first, after(a), after(b))
	}
}

// Two sites have put one id, and each takes a try of one edit. A clearing takes one put with its edit. The other edit holds.
func TestRetriedEditOutlastsTheRemovalOfItsFirstTry(t *testing.T) {
	t.Parallel()
	a, b, c := enginetest.Indexed(t)
	a.Do("s", session.OpenSession{})
	enginetest.SyncAll(a, b, c)
	b.Wall += 100
	draft := enginetest.Say("first")
	draft.ID = "m"
	edit := session.Command{Session: "s", Key: "k", Request: session.Digest{1}, Do: session.EditMessage{ID: "m", Content: []byte(`"edited"`)}}
	for _, r := range []*enginetest.Replica{a, b} {
		r.Do("s", session.Append{Messages: []session.Draft{draft}})
		if _, err := r.Try(edit); err != nil {
			t.Fatal(err)
		}
	}
	c.PullAll(a)
	c.PullAll(b) // so c has both tries before the clearing
	a.Do("s", session.ClearSession{})
	enginetest.SyncAll(a, b, c)
	if got := a.Messages("s", session.Query{}); len(got) != 1 || string(got[0].Content) != `"edited"` {
		t.Errorf("the session has %s, want the edited message", enginetest.Marshal(t, got))
	}
	enginetest.Expect(t, []*enginetest.Replica{a, b, c}, "s")
}

// A client replaces a history, and retries at a node that has got any part of the first try.
func TestRetriedReplacementStoresEachMessageOnce(t *testing.T) {
	t.Parallel()
	for arrived := range 8 {
		a, b, _ := enginetest.Indexed(t)
		a.Do("s", session.OpenSession{})
		a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("old")}})
		enginetest.SyncAll(a, b)
		for _, r := range []*enginetest.Replica{a, b} {
			if err := r.Rewrite("s", "k", nil, enginetest.Say("one"), enginetest.Say("two"), enginetest.Say("three")); err != nil {
				t.Fatal(err)
			}
			b.Pull(a, a.Origin, arrived)
		}
		enginetest.SyncAll(a, b)
		if got := b.Messages("s", session.Query{}); len(got) != 3 {
			t.Errorf("with %d ops of the first try, the session has %s", arrived, enginetest.Marshal(t, got))
		}
	}
}
