package listing_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/vclock"
)

// Whatever the filters and bounds are, the pages together are the plain list with the filter applied.
func TestListFiltersAcrossPages(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	if err := session.LabelsNoted(r.Tx); err != nil {
		t.Fatal(err)
	}
	for i := range 700 { // the oldest 300 have a label that is not rare
		name := fmt.Sprintf("s%03d", i*11%700)
		r.Wall += 3000
		r.Do(name, session.OpenSession{Labels: map[string]string{"old": fmt.Sprint(i < 300), "few": fmt.Sprint(i % 50)}})
		if i%7 == 0 {
			r.Do(name, session.Move{To: "active"})
		}
		if i%13 == 0 {
			r.Do(name, session.EraseSession{})
		}
	}
	all, _, err := listing.List(r.Tx, enginetest.Space, listing.ListQuery{})
	if err != nil {
		t.Fatal(err)
	}
	moment := rapid.Custom(func(rt *rapid.T) time.Time {
		if rapid.Bool().Draw(rt, "absent") {
			return time.Time{}
		}
		return rapid.SampledFrom(all).Draw(rt, "at").UpdatedAt.Add(time.Duration(rapid.IntRange(-1, 1).Draw(rt, "off")) * time.Millisecond)
	})
	queries := rapid.Custom(func(rt *rapid.T) listing.ListQuery {
		return listing.ListQuery{
			State: rapid.SampledFrom([]string{"", "active", "ended"}).Draw(rt, "state"),
			Label: rapid.SampledFrom([]string{"", "old=true", "old=false", "few=3", "none="}).Draw(rt, "label"),
			From:  moment.Draw(rt, "from"), Until: moment.Draw(rt, "until"), ByName: rapid.Bool().Draw(rt, "by name"),
			Limit: rapid.SampledFrom([]int{0, 40, 100}).Draw(rt, "limit"), Skips: rapid.SampledFrom([]int{0, 60, 300}).Draw(rt, "skips"),
		}
	})
	for seed := range 60 {
		q := queries.Example(seed)
		var want []string
		for _, d := range all {
			k, v := listing.CutLabel(q.Label)
			have, has := d.Labels[k]
			if (q.State == "" || d.State == q.State) && (q.Label == "" || has && have == v) &&
				!d.UpdatedAt.Before(q.From) && (q.Until.IsZero() || !d.UpdatedAt.After(q.Until)) {
				want = append(want, d.ID)
			}
		}
		if q.ByName {
			slices.Sort(want)
		}
		if got := enginetest.AllListed(t, r.Tx, q); !slices.Equal(got, want) {
			t.Fatalf("%+v lists %v, want %v", q, got, want)
		}
	}
}

// A page costs the same, however many other sessions have come since.
func TestPageCostsNotTheStore(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	if err := session.LabelsNoted(r.Tx); err != nil {
		t.Fatal(err)
	}
	open := func(stem string, n int, labels map[string]string) {
		for i := range n {
			r.Wall += 1000
			r.Do(fmt.Sprint(stem, i), session.OpenSession{Labels: labels})
		}
	}
	open("ann", listing.RareLabel+10, map[string]string{"user": "ann"})
	queries := []listing.ListQuery{
		{Label: "user=ann", Limit: 5}, {Label: "user=ann", Limit: 5, ByName: true}, {Name: "ann7"},
		{Until: r.View("ann100").UpdatedAt, Limit: 5}, {State: "paused", Skips: 50}, {State: "paused", Skips: 50, ByName: true},
	}
	reads := func() (counts []int) {
		for _, q := range queries {
			before := r.Tx.Gets
			docs, next, err := listing.List(r.Tx, enginetest.Space, q)
			if err != nil || (len(docs) == 0) != (q.State != "") || (next == "") != (q.Name != "") {
				t.Fatalf("%+v gives %d sessions, next %q, %v", q, len(docs), next, err)
			}
			counts = append(counts, r.Tx.Gets-before)
		}
		return counts
	}
	open("a", 300, nil)
	few := reads()
	open("aa", 600, nil)
	for i, many := range reads() {
		if many > few[i]+16 { // one bucket
			t.Errorf("%+v takes %d reads behind 300 sessions, %d behind 900", queries[i], few[i], many)
		}
	}
}

// Going through the sessions by name gives each one that stays exactly once, while others are written, opened and erased.
func TestShownAfterMissesNoSession(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		r := enginetest.NewReplica(t, "a")
		name := rapid.StringMatching(`[a-d]{2}`)
		stays := map[string]bool{}
		change := func(scanning bool) {
			id := name.Draw(rt, "session")
			r.Wall += 9000
			if rapid.IntRange(0, 2).Draw(rt, "change") == 0 {
				_, _ = r.Try(session.Command{Session: id, Do: session.EraseSession{}}) // it may not be there
				stays[id] = false
				return
			}
			_, _ = r.Try(session.Command{Session: id, Do: session.OpenSession{}}) // it may be open
			if _, err := r.Try(session.Command{Session: id, Do: session.Append{Messages: []session.Draft{enginetest.Say("x")}}}); err == nil && !scanning {
				stays[id] = true
			}
		}
		for range rapid.IntRange(0, 20).Draw(rt, "before") {
			change(false)
		}
		times := map[string]int{}
		for after := ""; ; change(true) {
			page, err := listing.ShownAfter(r.Tx, enginetest.Space, after, 2, 3)
			if err != nil {
				rt.Fatal(err)
			}
			for _, id := range page.Sessions {
				times[id]++
			}
			if after = page.Next; after == "" {
				break
			}
		}
		for id, there := range stays {
			if there && times[id] != 1 {
				rt.Fatalf("%s was given %d times; all: %v", id, times[id], times)
			}
		}
	})
}

func TestHiddenSessionsCostNothing(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	for i := range 200 {
		r.Do(fmt.Sprint("gone", i), session.OpenSession{})
		r.Do(fmt.Sprint("gone", i), session.EraseSession{})
	}
	r.Do("a", session.OpenSession{})
	r.Do("z", session.OpenSession{})
	want, before := []string{"a", "z"}, r.Tx.Gets
	if page, err := listing.ShownAfter(r.Tx, enginetest.Space, "", 10, 10); err != nil || !slices.Equal(page.Sessions, want) || page.Next != "" {
		t.Errorf("ShownAfter = %+v, %v", page, err)
	}
	if reads := r.Tx.Gets - before; reads > 5 {
		t.Errorf("two sessions take %d reads", reads)
	}
	var got []string
	for names, err := range listing.Shown(r.Tx, enginetest.Space) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, names...)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("Shown = %v", got)
	}
}

func TestListFromATimeHasSessionsThatMoved(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	var from time.Time
	for _, name := range []string{"old", "s1", "s2", "s3"} {
		if r.Wall += 60_000; name == "s1" {
			from = time.UnixMilli(int64(r.Wall))
		}
		r.Do(name, session.OpenSession{})
	}
	held := func() *vclock.Vector {
		return new(vclock.Vector{}.With(vclock.Dot{Origin: r.Origin, Seq: vclock.Seq(len(r.Feeds[r.Origin]))}))
	}
	_, next, err := listing.List(r.Tx, enginetest.Space, listing.ListQuery{From: from, Limit: 1, Held: held()})
	if err != nil {
		t.Fatal(err)
	}
	r.Wall += 60_000
	r.Do("s1", session.Move{To: "active"})
	rest, _, err := listing.List(r.Tx, enginetest.Space, listing.ListQuery{From: from, After: next, Held: held()})
	if err != nil || len(rest) != 2 || rest[0].ID != "s2" || rest[1].ID != "s1" {
		t.Errorf("the second page has %v, %v, want s2 and s1", rest, err)
	}
}
