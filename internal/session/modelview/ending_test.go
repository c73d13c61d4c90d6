package modelview_test

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// branching writes a random history with many forks at two replicas.
type branching struct {
	t        *testing.T
	rng      *rand.Rand
	replicas []*enginetest.Replica
	wild     int // one write in so many is unusual
}

func (b *branching) write(step int) {
	r, rng := b.replicas[b.rng.IntN(2)], b.rng
	seen := r.Messages("s", session.Query{Tail: true, Limit: 60})
	d := enginetest.Say(fmt.Sprint(step))
	if rng.IntN(2) == 0 {
		d.Role = session.RoleAssistant
	}
	if last := seen[len(seen)-1]; rng.IntN(2) == 0 && len(seen) > 1 { // it replaces the last message, or answers the one before
		d.Parent = &last.Parent
	}
	var do session.Action
	key := fmt.Sprint(step)
	if rng.IntN(b.wild) == 0 {
		other := seen[rng.IntN(len(seen))]
		switch rng.IntN(7) {
		case 0:
			d.Role = "system"
		case 1:
			d.Metadata = []byte(`{"pinned":true}`)
		case 2:
			d.Parent = &other.ID
		case 3:
			d.Parent = &seen[max(len(seen)-2-rng.IntN(4), 0)].ID
		case 4:
			do = session.RedactMessage{ID: other.ID}
		case 5:
			key = fmt.Sprint(step - 1) // a retry
		case 6:
			d.Role, d.ToolCalls = session.RoleAssistant, []byte(`[{"id":"c","name":"f"}]`)
		}
	}
	if do == nil {
		do = session.Append{Messages: []session.Draft{d}}
	}
	if _, err := r.Keyed("s", key, do); err != nil && !errors.Is(err, session.ErrMessageRedacted) {
		b.t.Fatal(err)
	}
	if rng.IntN(b.wild) != 0 {
		enginetest.SyncAll(b.replicas...)
	}
	b.replicas[0].Wall, b.replicas[1].Wall = r.Wall, r.Wall
}

func (b *branching) query(all []session.Message) session.Query {
	rng := b.rng
	recent := func() string { return all[len(all)-1-rng.IntN(min(len(all), 30))].ID }
	q := session.Query{Model: true, Repair: true, Last: 1 + rng.IntN(12)}
	if rng.IntN(2) == 0 {
		q.Last, q.Tokens, q.KeepInstructions = 0, 20+rng.IntN(150), rng.IntN(2) == 0
	}
	switch rng.IntN(6) {
	case 0:
		q.Before = recent()
	case 1:
		q.Branch = recent()
	case 2:
		q.Unsaved = &session.Append{Messages: []session.Draft{{ID: "new", Role: session.RoleUser, Content: []byte(`"and?"`)}}}
	}
	return q
}

// checkListing compares pages near the end with the whole listing, and the head's last slot with that of all runs.
func (b *branching) checkListing(r *enginetest.Replica, all []session.Message) {
	ids, at := enginetest.IDsOf(all), b.rng.IntN(len(all))
	for q, want := range map[*session.Query][]string{{Tail: true}: ids, {Before: ids[at]}: ids[:at], {After: ids[at]}: ids[at+1:]} {
		if got := enginetest.IDsOf(r.Messages("s", *q)); !slices.Equal(got, want) {
			b.t.Fatalf("Messages(%+v) = %v, want %v", *q, got, want)
		}
	}
	m, err := session.HeadAt(r.Tx, enginetest.Space, "s")
	if err != nil {
		b.t.Fatal(err)
	}
	line, err := m.WholeLine(r.Tx, enginetest.Space, "s")
	if err != nil || m.Older.Apart && m.Older.Last != line.Last() {
		b.t.Fatalf("the head has the last slot %d, want %d: %v", m.Older.Last, line.Last(), err)
	}
}

// A page that is made of the ending of the timeline equals the page that is made of all runs.
func TestEndingShowsWhatAllRunsShow(t *testing.T) {
	t.Parallel()
	compared := 0
	for seed := range uint64(3) {
		b := branching{t: t, rng: rand.New(rand.NewPCG(seed, 5)), wild: []int{8, 25, 100}[seed%3]}
		b.replicas = []*enginetest.Replica{enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")}
		r := b.replicas[0]
		r.Do("s", session.OpenSession{})
		r.Do("s", session.Append{Messages: []session.Draft{{Role: "system", Content: []byte(`"be brief"`)}, enginetest.Say("hi")}})
		enginetest.SyncAll(b.replicas...)
		for step := range 300 {
			b.write(step)
			if step < 80 || step%5 != 0 {
				continue
			}
			all := r.Messages("s", session.Query{})
			b.checkListing(r, all)
			for range 3 {
				q := b.query(all)
				gets := r.Tx.Gets
				want, err := modelview.PageWithin(r.Tx, enginetest.Space, "s", q, 0)
				if err != nil {
					t.Fatal(err)
				}
				getsOfAll := r.Tx.Gets - gets
				got, err := modelview.PageWithin(r.Tx, enginetest.Space, "s", q, 1+b.rng.IntN(80))
				if errors.Is(err, views.ErrBeyondEnding) {
					got, err = modelview.Page(r.Tx, enginetest.Space, "s", q)
				} else if r.Tx.Gets-gets < 2*getsOfAll {
					compared++
				}
				if err != nil || !reflect.DeepEqual(got, want) {
					t.Fatalf("seed %d, step %d: Page(%+v) = %s, %v, want %s", seed, step, q, enginetest.Marshal(t, got), err, enginetest.Marshal(t, want))
				}
			}
		}
	}
	if compared < 100 {
		t.Errorf("%d pages were made of an ending, want at least 100", compared)
	}
}

// A regenerated answer and the page behind it take as many reads after 100 regenerated answers as after 1,000.
func TestModelViewIsFlatInBranches(t *testing.T) {
	t.Parallel()
	reads := func(forks int) (least int) {
		r := enginetest.NewReplica(t, "a")
		r.Do("s", session.OpenSession{})
		r.Do("s", session.Append{Messages: []session.Draft{{Role: "system", Content: []byte(`"be brief"`)}}})
		r.Regenerate("s", forks)
		least = math.MaxInt
		for range session.MaxHeadRuns / 2 { // the head has the fewest runs once in so many turns
			before := r.Tx.Gets
			r.Regenerate("s", 1)
			page := r.Messages("s", session.Query{Model: true, Repair: true, Last: 5})
			if got, want := enginetest.Contents(page), "be brief question second question second"; got != want {
				t.Fatalf("the page has %q, want %q", got, want)
			}
			least = min(least, r.Tx.Gets-before)
		}
		return least
	}
	if short, long := reads(100), reads(1000); long > short {
		t.Errorf("a turn takes %d reads after 100 regenerated answers, and %d after 1,000", short, long)
	}
}

// An answer to the first of two questions moves before what follows the second one, also if it reaches into the ending.
func TestEndingThatBeginsWithinALateAnswer(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	r.Regenerate("s", session.MaxHeadRuns)
	say := func(role, id string, parent *string) {
		r.Do("s", session.Append{Messages: []session.Draft{{ID: id, Role: role, Content: []byte(`"` + id + `"`), Parent: parent}}})
	}
	say(session.RoleUser, "Q1", nil)
	say(session.RoleUser, "Q2", nil)
	say(session.RoleAssistant, "A2", nil)
	say(session.RoleUser, "Q3", nil)
	say(session.RoleAssistant, "A1", new("Q1"))
	for i := range session.MaxHeadRuns { // the answer has many steps, and each was regenerated
		say(session.RoleAssistant, fmt.Sprint("dropped", i), nil)
		seen := r.Messages("s", session.Query{Tail: true, Limit: 1})
		say(session.RoleAssistant, fmt.Sprint("step", i), &seen[0].Parent)
	}
	say(session.RoleUser, "Q4", nil)
	if got, want := enginetest.Contents(r.Messages("s", session.Query{Model: true, Last: 3})), "Q3 Q4"; got != want {
		t.Errorf("the page has %q, want %q", got, want)
	}
}
