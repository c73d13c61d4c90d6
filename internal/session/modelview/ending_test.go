package modelview_test

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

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

// compact replaces a few messages at any place. It may keep one from another place, and may bring no summary.
func (b *branching) compact() {
	r, rng := b.replicas[b.rng.IntN(2)], b.rng
	ids := enginetest.IDsOf(r.Messages("s", session.Query{}))
	from := []int{0, 1, rng.IntN(len(ids)), len(ids) - 1 - rng.IntN(10)}[rng.IntN(4)]
	rw := session.Rewrite{Compacts: true, Replaces: ids[from:min(from+1+rng.IntN(5), len(ids))]}
	drafts := []session.Draft{enginetest.Say("summary"), enginetest.Say("more")}[:rng.IntN(3)]
	if len(drafts) > 0 && rng.IntN(2) == 0 {
		drafts[0].Role = "system"
	}
	if rng.IntN(3) == 0 {
		rw.Keep = []session.Kept{{ID: ids[rng.IntN(len(ids))], Before: rng.IntN(len(drafts) + 1)}}
	}
	if err := r.Rewrite("s", "", &rw, drafts...); err != nil {
		b.t.Fatal(err)
	}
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
	t.Run("appends", func(t *testing.T) { compareEndings(t, false, 8, 25, 100) })
	t.Run("compactions", func(t *testing.T) { compareEndings(t, true, 25, 50, 100, 200) })
}

// compareEndings writes one history for each value of [branching].wild.
func compareEndings(t *testing.T, compacts bool, wilds ...int) {
	t.Parallel()
	compared := 0
	for seed, wild := range wilds {
		b := branching{t: t, rng: rand.New(rand.NewPCG(uint64(seed), 5)), wild: wild}
		b.replicas = []*enginetest.Replica{enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")}
		r := b.replicas[0]
		r.Do("s", session.OpenSession{})
		r.Do("s", session.Append{Messages: []session.Draft{{Role: "system", Content: []byte(`"be brief"`)}, enginetest.Say("hi")}})
		enginetest.SyncAll(b.replicas...)
		for step := range 300 {
			b.write(step)
			if compacts && step >= 80 && step%55 == 25 {
				b.compact()
			}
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

// A compaction does not make later turns depend on the older branches, wherever its summary stands.
func TestTurnAfterCompactionIsFlatInBranches(t *testing.T) {
	t.Parallel()
	type cost struct{ firstView, laterView, headBytes int }
	costOf := func(forks, replacedTurn int) (c cost) {
		r := enginetest.NewReplica(t, "a")
		r.Do("s", session.OpenSession{})
		r.Do("s", session.Append{Messages: []session.Draft{{Role: "system", Content: []byte(`"be brief"`)}}})
		r.Regenerate("s", forks)
		turn := enginetest.IDsOf(r.Messages("s", session.Query{}))[1+3*replacedTurn:][:3]
		summary := session.Draft{Role: "system", Content: []byte(`"summary"`)}
		if err := r.Rewrite("s", "", &session.Rewrite{Compacts: true, Replaces: turn}, summary); err != nil {
			t.Fatal(err)
		}
		readsOfView := func() int {
			before := r.Tx.Gets
			page := r.Messages("s", session.Query{Model: true, Repair: true, Last: 6})
			if got, want := enginetest.Contents(page), "be brief summary question second question second"; got != want {
				t.Fatalf("the page has %q, want %q", got, want)
			}
			return r.Tx.Gets - before
		}
		c.firstView = readsOfView()
		r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("question"), {Role: session.RoleAssistant, Content: []byte(`"second"`)}}})
		c.laterView, c.headBytes = readsOfView(), len(r.Tx.Values[string(session.HeadKey(enginetest.Space, "s"))])
		return c
	}
	const searchSteps = 4 // more of them find the end of the order among ten times as many branches
	for place, turns := range map[string][2]int{"beginning": {0, 0}, "middle": {30, 500}, "end": {95, 995}} {
		short, long := costOf(100, turns[0]), costOf(1000, turns[1])
		if long.firstView > short.firstView+searchSteps || long.laterView > short.laterView+searchSteps || long.headBytes > 1500 {
			t.Errorf("a summary at the %s costs %+v after 100 regenerated answers, and %+v after 1,000", place, short, long)
		}
	}
}

// An import can date a reply before the one that it replaces. If an order then places that reply, no wait tells of the replacement.
func TestEndingOfABranchThatAPlacedReplyReplaces(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	question, old := enginetest.Say("question"), session.Draft{Role: session.RoleAssistant, Content: []byte(`"old"`)}
	question.ID = "question"
	r.Do("s", session.Append{Messages: []session.Draft{question}})
	backdated := session.ImportedMessage{ID: "backdated", Parent: &question.ID, Role: session.RoleAssistant, Content: []byte(`"new"`)}
	backdated.Record.At = time.UnixMilli(int64(r.Wall + 5))
	r.Wall += 1000
	r.Do("s", session.Append{Messages: []session.Draft{old}})
	r.Regenerate("s", 2*session.MaxHeadRuns)
	r.Do("s", session.Import{Messages: []session.ImportedMessage{backdated}})
	keep := []session.Kept{{ID: question.ID}, {ID: backdated.ID}}
	if err := r.Rewrite("s", "", &session.Rewrite{Compacts: true, Keep: keep}); err != nil {
		t.Fatal(err)
	}
	q := session.Query{Model: true, Last: 4}
	want, err := modelview.PageWithin(r.Tx, enginetest.Space, "s", q, 0)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := enginetest.Contents(r.Messages("s", q)), enginetest.Contents(want.Messages); got != want {
		t.Errorf("the page has %q, want %q", got, want)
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
