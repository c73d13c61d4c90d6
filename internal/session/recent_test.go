package session

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// noteWrites shows t the heads that do changes in a replica.
func noteWrites(t *Recent, r *replica, do func()) {
	before := maps.Clone(r.tx.values)
	do()
	for _, k := range sortedKeys(r.tx.values) {
		if v := r.tx.values[k]; string(SpaceOfHead([]byte(k))) == space && !slices.Equal(v, before[k]) {
			t.Note([]byte(k), v)
		}
	}
}

func fillRecent(tb testing.TB, t *Recent, r Reader) {
	tb.Helper()
	read, err := ReadRecent(r, space)
	if err != nil {
		tb.Fatal(err)
	}
	t.Add(read)
}

// slowList is the twin of List: it reads every head and sorts them.
func slowList(tb testing.TB, tx *mapTx, q ListQuery) (names []string) {
	var all []place
	for k, v := range tx.values {
		if _, name := cutMetaKey([]byte(k)); name != nil {
			m, err := decodeMeta([]byte(k), v)
			if err != nil {
				tb.Fatal(err)
			}
			if p := (place{updated: m.active(), session: string(name), m: m}); m.visible() && q.matches(p.m) {
				all = append(all, p)
			}
		}
	}
	slices.SortFunc(all, place.compare)
	for _, p := range all {
		names = append(names, p.session)
	}
	return names
}

// Pages and tokens are the same with a Recent as without, whenever it was filled, and also if it knows of writes that
// the snapshot does not have.
func TestRecentChangesNoPage(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		r, away := newReplica(t, "a"), newReplica(t, "b")
		recent := Recent{fewer: recentSessions - rapid.IntRange(1, 8).Draw(rt, "kept")}
		step := func() {
			by := rapid.SampledFrom([]*replica{r, r, away}).Draw(rt, "by")
			by.wall += rapid.SampledFrom([]uint64{0, 0, 1, 5000, 20_000}).Draw(rt, "pause")
			do := rapid.SampledFrom([]Action{
				OpenSession{}, OpenSession{Labels: map[string]string{"a": "b"}}, OpenSession{}, Move{To: "active"},
				Append{Messages: []Draft{say("x")}}, Append{Messages: []Draft{say("y")}}, EraseSession{},
			}).Draw(rt, "do")
			_, _ = by.keyed(fmt.Sprint("s", rapid.IntRange(0, 15).Draw(rt, "session")), "", do) // many are refused
			if rapid.IntRange(0, 4).Draw(rt, "sync") == 0 {
				syncAll(r, away)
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
		fillRecent(t, &recent, r.tx)
		steps(40, noted)
		snapshot, early := newTx(), recent
		snapshot.values = maps.Clone(r.tx.values)
		steps(10, noted)

		q := ListQuery{
			Limit: rapid.IntRange(0, 6).Draw(rt, "limit"),
			State: rapid.SampledFrom([]string{"", "", "active"}).Draw(rt, "state"),
			Label: rapid.SampledFrom([]string{"", "", "a=b"}).Draw(rt, "label"),
		}
		var got []string
		for {
			docs, next, err := List(snapshot, space, q)
			for _, known := range []Recent{early, recent} {
				with := q
				with.Recent = &known
				same, token, failed := List(snapshot, space, with)
				if err != nil || failed != nil || marshal(t, same, token) != marshal(t, docs, next) {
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
func crowd(t *testing.T, n int) *replica {
	r := newReplica(t, "a")
	for i := range n {
		r.wall += uint64(i % 2)
		r.do(fmt.Sprint("s", i), OpenSession{})
	}
	return r
}

func TestPageDoesNotGrowWithActiveSessions(t *testing.T) {
	t.Parallel()
	cost := func(n int) int {
		r := crowd(t, n)
		var recent Recent
		q := ListQuery{Limit: 50, Recent: &recent}
		if _, _, err := List(r.tx, space, q); err != nil || !recent.Wanted {
			t.Fatalf("a list of %d sessions wants a Recent: %t, %v", n, recent.Wanted, err)
		}
		recent = Recent{}
		fillRecent(t, &recent, r.tx)
		for i := range n {
			name := fmt.Sprint("s", i*7%n)
			r.wall += uint64(i % 2)
			r.do(name, Append{Messages: []Draft{say("x")}})
			recent.Note(metaKey(space, name), r.tx.values[string(metaKey(space, name))])
		}
		r.tx.gets = 0
		counted := &bounded{Reader: r.tx} // any record that is scanned is an error
		docs, _, err := List(counted, space, q)
		if err != nil || recent.Wanted || len(recent.entries) >= 2*recentSessions {
			t.Fatalf("%d sessions: %v; wanted %t, %d entries", n, err, recent.Wanted, len(recent.entries))
		}
		for i, name := range slowList(t, r.tx, q)[:q.Limit] {
			if docs[i].ID != name {
				t.Fatalf("%d sessions: %s stands at %d, want %s", n, docs[i].ID, i, name)
			}
		}
		return r.tx.gets
	}
	if few, many := cost(400), cost(4000); many > few || few > 60 {
		t.Errorf("a page of 50 reads %d records among 400 active sessions, and %d among 4,000", few, many)
	}
}

func TestRecentOfErasedSessionsIsWantedAnew(t *testing.T) {
	t.Parallel()
	r := crowd(t, 300)
	var recent Recent
	fillRecent(t, &recent, r.tx)
	for i := 1; i < 300; i++ {
		r.do(fmt.Sprint("s", i), EraseSession{})
	}
	docs, _, err := List(r.tx, space, ListQuery{Limit: 5, Recent: &recent})
	if len(docs) != 1 || err != nil || !recent.Wanted {
		t.Errorf("List = %v, %v; wanted: %t", docs, err, recent.Wanted)
	}
}

func TestRecentNoticesAMissingHead(t *testing.T) {
	t.Parallel()
	r := crowd(t, 3)
	var recent Recent
	fillRecent(t, &recent, r.tx)
	if err := r.tx.Delete(metaKey(space, "s1")); err != nil {
		t.Fatal(err)
	}
	if _, _, err := List(r.tx, space, ListQuery{Limit: 2, Recent: &recent}); !errors.Is(err, ErrCorrupt) {
		t.Errorf("List: %v, want ErrCorrupt", err)
	}
}
