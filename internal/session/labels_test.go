package session_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/merge"
)

// Sessions with a label are the same whether there is a list of labels or all sessions are looked at, also
// when a store was written before there was one. Nothing of an erased session stays in the list.
func TestLabels(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		rs := []*enginetest.Replica{enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")}
		for _, r := range rs {
			if err := session.LabelsNoted(r.Tx); err != nil {
				rt.Fatal(err)
			}
		}
		names := []string{"s1", "s2", "s3", "s4"}
		for range rapid.IntRange(1, 20).Draw(rt, "steps") {
			r, name := rapid.SampledFrom(rs).Draw(rt, "replica"), rapid.SampledFrom(names).Draw(rt, "session")
			r.Wall += uint64(rapid.IntRange(0, 20_000).Draw(rt, "wait"))
			switch rapid.IntRange(0, 6).Draw(rt, "step") {
			case 0:
				enginetest.SyncAll(rs...)
			case 1:
				_, _ = r.Try(session.Command{Session: name, Do: session.EraseSession{}})
			case 2:
				_, _ = r.Try(session.Command{Session: name, Do: session.ExpireSession{}})
			case 3:
				if err := merge.Rebuild(r.Tx, enginetest.Space, name); err != nil {
					rt.Fatal(err)
				}
			default:
				labels := map[string]string{"shop": rapid.SampledFrom([]string{"1", "2"}).Draw(rt, "shop"), "x": "="}
				_, _ = r.Try(session.Command{Session: name, Do: session.OpenSession{Labels: labels}}) // it may be open
			}
		}
		for _, r := range rs {
			before := enginetest.NewStore()
			before.Values = maps.Clone(r.Tx.Values)
			for key := range before.Values {
				if strings.HasPrefix(key, labelPrefixAll) || key == labelledKey {
					delete(before.Values, key)
				}
			}
			for _, q := range []listing.ListQuery{{Label: "shop=1"}, {Label: "shop=2", Limit: 1}, {Label: "x==", ByName: true, Limit: 2}, {Label: "shop"}} {
				if got, want := enginetest.AllListed(rt, r.Tx, q), enginetest.AllListed(rt, before, q); !slices.Equal(got, want) {
					rt.Fatalf("%+v lists %v, without a list of labels %v", q, got, want)
				}
			}
			for _, name := range names {
				m, err := session.HeadAt(before, enginetest.Space, name)
				if m != nil {
					err = session.ListLabels(before, enginetest.Space, name, m.IndexHashes())
				}
				if err != nil {
					rt.Fatal(err)
				}
			}
			if err := session.LabelsNoted(before); err != nil {
				rt.Fatal(err)
			}
			if !maps.EqualFunc(before.Values, r.Tx.Values, slices.Equal) {
				rt.Fatalf("after the upgrade the records are %q, want %q", slices.Sorted(maps.Keys(before.Values)), slices.Sorted(maps.Keys(r.Tx.Values)))
			}
		}
	})
}

// TestLabelCostsItsSessions: who looks for the session of a customer does not pay for those of others.
func TestLabelCostsItsSessions(t *testing.T) {
	t.Parallel()
	reads := func(sessions int) int {
		r := enginetest.NewReplica(t, "a")
		if err := session.LabelsNoted(r.Tx); err != nil {
			t.Fatal(err)
		}
		for i := range sessions {
			r.Do(fmt.Sprint("s", i), session.OpenSession{Labels: map[string]string{"customer": fmt.Sprint(i)}})
		}
		before := r.Tx.Gets
		if ids := enginetest.AllListed(t, r.Tx, listing.ListQuery{Label: "customer=7", Limit: 50}); !slices.Equal(ids, []string{"s7"}) {
			t.Fatalf("the session of customer 7 is %v", ids)
		}
		return r.Tx.Gets - before
	}
	if few, many := reads(10), reads(100); few != many {
		t.Errorf("a customer's session takes %d reads among 10 sessions, %d among 100", few, many)
	}
}
