package session_test

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// withConflict returns a replica whose session s has two concurrent edits of the message m.
func withConflict(t *testing.T) *enginetest.Replica {
	a, b, _ := enginetest.Indexed(t)
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{{ID: "m", Role: "user", Content: []byte(`"m"`)}}})
	b.PullAll(a)
	a.Do("s", session.EditMessage{ID: "m", Content: []byte(`"a"`)})
	b.Do("s", session.EditMessage{ID: "m", Content: []byte(`"b"`)})
	a.PullAll(b)
	return a
}

func TestErasureLeavesNoConflict(t *testing.T) {
	t.Parallel()
	r := withConflict(t)
	left := func() []string {
		return slices.Concat(r.KeysBelow(labelPrefixAll), r.KeysBelow(string(session.NamedKey(enginetest.Space, "s", session.RecContested, ""))))
	}
	if got := left(); len(got) != 2 {
		t.Fatalf("a conflict has the records %q, want a mark and an entry of the index", got)
	}
	r.Do("s", session.EraseSession{})
	r.PurgeAll("s")
	if got := left(); len(got) > 0 {
		t.Errorf("%q are left", got)
	}
}

// A damaged record next to a written one holds up no op, and hides no conflict.
func TestDamageCountsAsContested(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	a.Do("s", session.OpenSession{})
	b.PullAll(a)
	a.Do("s", enginetest.Patch(`{"a":{"b":1}}`))
	b.Do("s", enginetest.Patch(`{"a":2}`))
	a.Tx.Broken[string(session.NamedKey(enginetest.Space, "s", session.RecRegister, "/a/b"))] = true
	a.PullAll(b)
	if _, _, err := listing.List(a.Tx, enginetest.Space, listing.ListQuery{Contested: true}); !errors.Is(err, session.ErrCorrupt) {
		t.Fatalf("the list of conflicts gives %v, want the damage", err)
	}
	a.Tx.Broken = map[string]bool{}
	if err := merge.Rebuild(a.Tx, enginetest.Space, "s"); err != nil {
		t.Fatal(err)
	}
	enginetest.ConflictsEqualAScan(t, a)
}

// countedStore counts the records that are read, by a lookup or in a scan.
type countedStore struct {
	*enginetest.Store
	scanned int
}

func (c *countedStore) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for e, err := range c.Store.Scan(prefix, from, reverse) {
			c.scanned++
			if !yield(e, err) {
				return
			}
		}
	}
}

// readsOf returns how many records a call reads.
func readsOf(t *testing.T, r *enginetest.Replica, call func(tx session.Tx) error) int {
	t.Helper()
	tx, before := &countedStore{Store: r.Tx}, r.Tx.Gets
	if err := call(tx); err != nil {
		t.Fatal(err)
	}
	return tx.scanned + r.Tx.Gets - before
}

// callCosts returns the reads of everyday calls in a session that has one conflict, and has collected n of each: edits,
// redactions, messages that two sites have put, approvals, and tool calls.
func callCosts(t *testing.T, n int) map[string]int {
	r, b := withConflict(t), enginetest.NewReplica(t, "c")
	b.PullAll(r)
	for i := range n {
		twice := session.Append{Messages: []session.Draft{{ID: fmt.Sprint("twice", i), Role: "user", Content: []byte(`"same"`)}}}
		r.Do("s", twice)
		b.Do("s", twice)
	}
	r.PullAll(b)
	call := func(id string) session.Draft { return enginetest.Call(`[{"id":"` + id + `","name":"f"}]`) }
	for i := range n {
		id := fmt.Sprint("c", i)
		r.Do("s", session.Append{Messages: []session.Draft{{ID: "e" + id, Role: "user", Content: []byte(`"a"`)}, {ID: "r" + id, Role: "user", Content: []byte(`"a"`)}, call(id)}})
		r.Do("s", session.EditMessage{ID: "e" + id, Content: []byte(`"b"`)})
		r.Do("s", session.RedactMessage{ID: "r" + id})
		for _, step := range []session.ApprovalStep{session.StepAsk, session.StepApprove} {
			r.Do("s", session.RecordApproval{Step: step, Call: id, Details: []byte(`{}`)})
		}
		claim := r.Do("s", session.ClaimTool{Call: id, By: "w"}).Ops[0].Dot
		claim = r.Do("s", session.ClaimTool{Call: id, By: "v", Over: &claim}).Ops[0].Dot
		r.Do("s", session.CompleteTool{Claim: claim, Result: []byte(`1`)})
		r.Do("s", session.RecordApproval{Step: session.StepRan, Call: id, Details: []byte(`{}`)})
		r.Do("s", session.Append{Messages: []session.Draft{enginetest.ResultOf(id, "f", "1")}})
	}
	costs := map[string]int{}
	write := func(name string, do session.Action) (w session.Written) {
		costs[name] = readsOf(t, r, func(tx session.Tx) (err error) {
			env := r.Env()
			env.Emit = func(op session.Op) error {
				bytes := enginetest.Encode(t, &op)
				r.Feeds[r.Origin] = append(r.Feeds[r.Origin], bytes)
				done, err := merge.Apply(tx, op)
				return errors.Join(err, r.Put(&op, session.Record{Slot: done.Slot, Bytes: bytes}))
			}
			w, err = r.Author(tx, env, session.Command{Space: enginetest.Space, Session: "s", Do: do})
			return err
		})
		return w
	}
	write("append", session.Append{Messages: []session.Draft{{ID: "last", Role: "user", Content: []byte(`"a"`)}, call("new")}})
	write("edit", session.EditMessage{ID: "last", Content: []byte(`"b"`)})
	for _, step := range []session.ApprovalStep{session.StepAsk, session.StepApprove} {
		write("approval: "+string(step), session.RecordApproval{Step: step, Call: "new", Details: []byte(`{}`)})
	}
	claim := write("claim", session.ClaimTool{Call: "new", By: "w"}).Ops[0].Dot
	write("approval: ran", session.RecordApproval{Step: session.StepRan, Call: "new", Details: []byte(`{}`)})
	write("claim by arguments", session.ClaimTool{Tool: "f", By: "w"})
	write("complete", session.CompleteTool{Claim: claim, Result: []byte(`1`)})
	write("result", session.Append{Messages: []session.Draft{enginetest.ResultOf("new", "f", "1")}})
	write("redact", session.RedactMessage{ID: "last"})
	write("patch", enginetest.Patch(`{"a":1}`))
	costs["show"] = readsOf(t, r, func(tx session.Tx) error {
		doc, err := views.View(tx, enginetest.Space, "s")
		if len(doc.Conflicts) != 1 {
			t.Errorf("the conflicts are %v, want one", doc.Conflicts)
		}
		return err
	})
	costs["list"] = readsOf(t, r, func(tx session.Tx) error {
		_, _, err := listing.List(tx, enginetest.Space, listing.ListQuery{})
		return err
	})
	costs["last messages"] = readsOf(t, r, func(tx session.Tx) error {
		_, _, err := modelview.Messages(tx, enginetest.Space, "s", session.Query{Tail: true, Limit: 5})
		return err
	})
	costs["view for a model"] = readsOf(t, r, func(tx session.Tx) error {
		_, err := modelview.Page(tx, enginetest.Space, "s", session.Query{Tail: true, Limit: 5})
		return err
	})
	return costs
}

func TestCallsCostTheSameInALongSession(t *testing.T) {
	t.Parallel()
	short, long := callCosts(t, 70), callCosts(t, 280)
	// A claim by arguments names no approval, and no index has the arguments of approvals. So it reads the request of each one.
	short["claim by arguments"] += 4 * (280 - 70)
	for _, name := range session.SortedKeys(short) {
		if long[name] > short[name] {
			t.Errorf("%s takes %d reads in a short session, and %d in a long one", name, short[name], long[name])
		}
	}
}

func TestListOfConflictsCostsItsSessions(t *testing.T) {
	t.Parallel()
	reads := func(others int, byName bool) int {
		r := withConflict(t)
		for i := range others {
			r.Do(fmt.Sprint("other", i), session.OpenSession{Context: []byte(`{"a":1}`)})
		}
		return readsOf(t, r, func(tx session.Tx) error {
			if ids := enginetest.AllListed(t, tx, listing.ListQuery{Contested: true, ByName: byName, Limit: 50}); strings.Join(ids, " ") != "s" {
				t.Errorf("the sessions with conflicts are %v, want s", ids)
			}
			return nil
		})
	}
	for _, byName := range []bool{false, true} {
		if few, many := reads(10, byName), reads(300, byName); few != many {
			t.Errorf("by name: %v; the list takes %d reads among 10 sessions, and %d among 300", byName, few, many)
		}
	}
}
