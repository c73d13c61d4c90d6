package session

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// allListed reads all pages of a list.
func allListed(t rapid.TB, r Reader, q ListQuery) (ids []string) {
	t.Helper()
	for {
		docs, next, err := List(r, space, q)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range docs {
			ids = append(ids, d.ID)
		}
		if q.After = next; next == "" {
			return ids
		}
	}
}

// Sessions with a label are the same whether there is a list of labels or all sessions are looked at, also
// when a store was written before there was one. Nothing of an erased session stays in the list.
func TestLabels(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		rs := []*replica{newReplica(t, "a"), newReplica(t, "b")}
		for _, r := range rs {
			if err := LabelsNoted(r.tx); err != nil {
				rt.Fatal(err)
			}
		}
		names := []string{"s1", "s2", "s3", "s4"}
		for range rapid.IntRange(1, 20).Draw(rt, "steps") {
			r, name := rapid.SampledFrom(rs).Draw(rt, "replica"), rapid.SampledFrom(names).Draw(rt, "session")
			r.wall += uint64(rapid.IntRange(0, 20_000).Draw(rt, "wait"))
			switch rapid.IntRange(0, 6).Draw(rt, "step") {
			case 0:
				syncAll(rs...)
			case 1:
				_, _ = r.try(Command{Session: name, Do: EraseSession{}})
			case 2:
				_, _ = r.try(Command{Session: name, Do: ExpireSession{}})
			case 3:
				if err := Rebuild(r.tx, space, name); err != nil {
					rt.Fatal(err)
				}
			default:
				labels := map[string]string{"shop": rapid.SampledFrom([]string{"1", "2"}).Draw(rt, "shop"), "x": "="}
				_, _ = r.try(Command{Session: name, Do: OpenSession{Labels: labels}}) // it may be open
			}
		}
		for _, r := range rs {
			before := newTx()
			before.values = maps.Clone(r.tx.values)
			for key := range before.values {
				if strings.HasPrefix(key, labelPrefixAll) || key == string(labelledKey) {
					delete(before.values, key)
				}
			}
			for _, q := range []ListQuery{{Label: "shop=1"}, {Label: "shop=2", Limit: 1}, {Label: "x==", ByName: true, Limit: 2}, {Label: "shop"}} {
				if got, want := allListed(rt, r.tx, q), allListed(rt, before, q); !slices.Equal(got, want) {
					rt.Fatalf("%+v lists %v, without a list of labels %v", q, got, want)
				}
			}
			for _, name := range names {
				if _, err := NoteLabels(before, space, name); err != nil {
					rt.Fatal(err)
				}
			}
			if err := LabelsNoted(before); err != nil {
				rt.Fatal(err)
			}
			if !maps.EqualFunc(before.values, r.tx.values, slices.Equal) {
				rt.Fatalf("after the upgrade the records are %q, want %q", slices.Sorted(maps.Keys(before.values)), slices.Sorted(maps.Keys(r.tx.values)))
			}
		}
	})
}

// TestLabelCostsItsSessions: who looks for the session of a customer does not pay for those of others.
func TestLabelCostsItsSessions(t *testing.T) {
	t.Parallel()
	reads := func(sessions int) int {
		r := newReplica(t, "a")
		if err := LabelsNoted(r.tx); err != nil {
			t.Fatal(err)
		}
		for i := range sessions {
			r.do(fmt.Sprint("s", i), OpenSession{Labels: map[string]string{"customer": fmt.Sprint(i)}})
		}
		before := r.tx.gets
		if ids := allListed(t, r.tx, ListQuery{Label: "customer=7", Limit: 50}); !slices.Equal(ids, []string{"s7"}) {
			t.Fatalf("the session of customer 7 is %v", ids)
		}
		return r.tx.gets - before
	}
	if few, many := reads(10), reads(100); few != many {
		t.Errorf("a customer's session takes %d reads among 10 sessions, %d among 100", few, many)
	}
}
