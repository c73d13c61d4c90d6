package listing_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// noteWrites shows t the heads that do changes in a replica.
func noteWrites(t *listing.Recent, r *enginetest.Replica, do func()) {
	before := maps.Clone(r.Tx.Values)
	do()
	for _, k := range session.SortedKeys(r.Tx.Values) {
		if v := r.Tx.Values[k]; string(listing.SpaceOfHead([]byte(k))) == enginetest.Space && !slices.Equal(v, before[k]) {
			t.Note([]byte(k), v)
		}
	}
}

func fillRecent(tb testing.TB, t *listing.Recent, r session.Reader) {
	tb.Helper()
	read, err := listing.ReadRecent(r, enginetest.Space)
	if err != nil {
		tb.Fatal(err)
	}
	t.Add(read)
}

// slowList is the twin of List: it reads every head and sorts them.
func slowList(tb testing.TB, tx *enginetest.Store, q listing.ListQuery) (names []string) {
	var all []listing.Place
	for k, v := range tx.Values {
		if _, name := listing.CutHeadKey([]byte(k)); name != nil {
			m, err := session.DecodeHead([]byte(k), v)
			if err != nil {
				tb.Fatal(err)
			}
			if p := (listing.Place{Updated: m.Active(), Session: string(name), Head: m}); m.Visible() && q.Matches(p.Head) {
				all = append(all, p)
			}
		}
	}
	slices.SortFunc(all, listing.Place.Compare)
	for _, p := range all {
		names = append(names, p.Session)
	}
	return names
}

// Pages and tokens are the same with a Recent as without, whenever it was filled, and also if it knows of writes that
// the snapshot does not have.
func TestRecentChangesNoPage(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		r, away := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
		recent := listing.RecentOf(rapid.IntRange(1, 8).Draw(rt, "kept"))
		step := func() {
			by := rapid.SampledFrom([]*enginetest.Replica{r, r, away}).Draw(rt, "by")
			by.Wall += rapid.SampledFrom([]uint64{0, 0, 1, 5000, 20_000}).Draw(rt, "pause")
			do := rapid.SampledFrom([]session.Action{
				session.OpenSession{}, session.OpenSession{Labels: map[string]string{"a": "b"}}, session.OpenSession{}, session.Move{To: "active"},
				session.Append{Messages: []session.Draft{enginetest.Say("x")}}, session.Append{Messages: []session.Draft{enginetest.Say("y")}}, session.EraseSession{},
			}).Draw(rt, "do")
			_, _ = by.Keyed(fmt.Sprint("s", rapid.IntRange(0, 15).Draw(rt, "session")), "", do) // many are refused
			if rapid.IntRange(0, 4).Draw(rt, "sync") == 0 {
				enginetest.SyncAll(r, away)
			}
		}
		steps := func(most int, do func()) {
			for range rapid.IntRange(0, most).Draw(rt, "steps") {
				do()
			}
		}
		noted := func() { noteWrites(&recent, r, step) }
		steps(40, step)
		steps(10, noted)
		fillRecent(t, &recent, r.Tx)
		steps(40, noted)
		snapshot, early := enginetest.NewStore(), recent
		snapshot.Values = maps.Clone(r.Tx.Values)
		steps(10, noted)

		q := listing.ListQuery{
			Limit: rapid.IntRange(0, 6).Draw(rt, "limit"),
			State: rapid.SampledFrom([]string{"", "", "active"}).Draw(rt, "state"),
			Label: rapid.SampledFrom([]string{"", "", "a=b"}).Draw(rt, "label"),
		}
		var got []string
		for {
			docs, next, err := listing.List(snapshot, enginetest.Space, q)
			for _, known := range []listing.Recent{early, recent} {
				with := q
				with.Recent = &known
				same, token, failed := listing.List(snapshot, enginetest.Space, with)
				if err != nil || failed != nil || enginetest.Marshal(t, same, token) != enginetest.Marshal(t, docs, next) {
					rt.Fatalf("page after %q: %v, %q, %v; without Recent %v, %q, %v", q.After, same, token, failed, docs, next, err)
				}
			}
			for _, d := range docs {
				got = append(got, d.ID)
			}
			if q.After = next; next == "" {
				break
			}
		}
		if want := slowList(t, snapshot, q); !slices.Equal(got, want) {
			rt.Fatalf("listed %v, want %v", got, want)
		}
	})
}

// crowd opens n sessions within one bucket.
func crowd(t *testing.T, n int) *enginetest.Replica {
	r := enginetest.NewReplica(t, "a")
	for i := range n {
		r.Wall += uint64(i % 2)
		r.Do(fmt.Sprint("s", i), session.OpenSession{})
	}
	return r
}

func TestPageDoesNotGrowWithActiveSessions(t *testing.T) {
	t.Parallel()
	cost := func(n int) int {
		r := crowd(t, n)
		var recent listing.Recent
		q := listing.ListQuery{Limit: 50, Recent: &recent}
		if _, _, err := listing.List(r.Tx, enginetest.Space, q); err != nil || !recent.Wanted {
			t.Fatalf("a list of %d sessions wants a Recent: %t, %v", n, recent.Wanted, err)
		}
		recent = listing.Recent{}
		fillRecent(t, &recent, r.Tx)
		for i := range n {
			name := fmt.Sprint("s", i*7%n)
			r.Wall += uint64(i % 2)
			r.Do(name, session.Append{Messages: []session.Draft{enginetest.Say("x")}})
			recent.Note(session.HeadKey(enginetest.Space, name), r.Tx.Values[string(session.HeadKey(enginetest.Space, name))])
		}
		r.Tx.Gets = 0
		counted := &views.Bounded{Reader: r.Tx} // any record that is scanned is an error
		docs, _, err := listing.List(counted, enginetest.Space, q)
		if err != nil || recent.Wanted || recent.Len() >= 2*listing.RecentSessions {
			t.Fatalf("%d sessions: %v; wanted %t, %d entries", n, err, recent.Wanted, recent.Len())
		}
		for i, name := range slowList(t, r.Tx, q)[:q.Limit] {
			if docs[i].ID != name {
				t.Fatalf("%d sessions: %s stands at %d, want %s", n, docs[i].ID, i, name)
			}
		}
		return r.Tx.Gets
	}
	if few, many := cost(400), cost(4000); many > few || few > 60 {
		t.Errorf("a page of 50 reads %d records among 400 active sessions, and %d among 4,000", few, many)
	}
}

func TestRecentOfErasedSessionsIsWantedAnew(t *testing.T) {
	t.Parallel()
	r := crowd(t, 300)
	var recent listing.Recent
	fillRecent(t, &recent, r.Tx)
	for i := 1; i < 300; i++ {
		r.Do(fmt.Sprint("s", i), session.EraseSession{})
	}
	docs, _, err := listing.List(r.Tx, enginetest.Space, listing.ListQuery{Limit: 5, Recent: &recent})
	if len(docs) != 1 || err != nil || !recent.Wanted {
		t.Errorf("List = %v, %v; wanted: %t", docs, err, recent.Wanted)
	}
}

func TestRecentNoticesAMissingHead(t *testing.T) {
	t.Parallel()
	r := crowd(t, 3)
	var recent listing.Recent
	fillRecent(t, &recent, r.Tx)
	if err := r.Tx.Delete(session.HeadKey(enginetest.Space, "s1")); err != nil {
		t.Fatal(err)
	}
	if _, _, err := listing.List(r.Tx, enginetest.Space, listing.ListQuery{Limit: 2, Recent: &recent}); !errors.Is(err, session.ErrCorrupt) {
		t.Errorf("List: %v, want ErrCorrupt", err)
	}
}
