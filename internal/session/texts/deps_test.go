package texts_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/vclock"
)

// dailyEdits has origins edit a text one after the other. It gives the size of the largest of the last ops.
func dailyEdits(r *enginetest.Replica, from, to int) (largest int) {
	for i := from; i < to; i++ {
		r.Restart(i)
		r.Do("s", enginetest.Insert("doc", i, "x"))
		if i%session.WideVersion == 0 {
			r.Checkpoint("s")
		}
		if i >= to-2*session.WideVersion {
			largest = max(largest, len(r.Feeds[r.Origin][0]))
		}
	}
	return largest
}

// A text goes on past the number of origins that an op can list. Neither its ops nor the reads of an edit grow.
func TestTextOfManyMornings(t *testing.T) {
	t.Parallel()
	const days = vclock.MaxWidth + 100
	r := enginetest.NewReplica(t, "till")
	r.Do("s", session.OpenSession{})
	few := dailyEdits(r, 0, 200)
	if many := dailyEdits(r, 200, days); many > few*5/4 {
		t.Errorf("the largest op has %d bytes after 200 origins, and %d after %d", few, many, days)
	}
	base := r.Do("s", enginetest.Insert("doc", 0, "a"))
	save(t, r, "doc")
	r.Texts = &texts.Cache{}
	r.Restart(days)
	r.Do("s", enginetest.Insert("doc", 0, "b"))
	do := session.EditText{Name: "doc", Base: &base.Version, Seal: base.Seal, Edits: []text.Edit{{Pos: 1, Ins: "c"}}}
	for _, try := range []string{"the edit", "its retry"} {
		before := r.Tx.Gets
		w, err := r.Keyed("s", "k", do)
		if err != nil || !slices.Equal(w.Others, []text.Edit{{Ins: "b"}}) {
			t.Fatalf("%s is answered %+v, %v", try, w.Others, err)
		}
		if reads := r.Tx.Gets - before; reads > 2*session.MaxRecentOrigins {
			t.Errorf("%s takes %d reads", try, reads)
		}
	}
	if got := r.Text("s", "doc"); got != "bac"+strings.Repeat("x", days) {
		t.Errorf("the text has %d bytes, and begins with %.10q", len(got), got)
	}
}

// editingMornings has three edges restart again and again while clients edit, undo and retry. It gives the text, and
// the width of the last op.
func editingMornings(t *testing.T, seed uint64, checkpoints bool) (shown string, width int) {
	rng := rand.New(rand.NewPCG(seed, 3))
	edges := []*enginetest.Replica{enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b"), enginetest.NewReplica(t, "c")}
	first := edges[0]
	first.Do("s", session.OpenSession{})
	first.Do("s", enginetest.Insert("doc", 0, "start"))
	enginetest.SyncAll(edges...)
	var writers []*writer
	for i := range 5 {
		writers = append(writers, &writer{at: edges[i%3], base: Vec(t, first), text: "start", undoes: true})
	}
	for i := range 250 {
		w, other := writers[rng.IntN(len(writers))], edges[rng.IntN(3)]
		if other != w.at && i%50 < 25 { // in the other half, heads and withdrawals get old
			w.at.PullAll(other)
		}
		if rng.IntN(3) > 0 {
			w.at.Restart(i)
		}
		retry, retried := *w, rng.IntN(4) == 0
		retry.at = other
		if retried && other != w.at {
			other.PullAll(w.at)
		}
		cmd, err := w.edit(rng, func() string { return fmt.Sprint(i, " ") }, fmt.Sprint(i))
		if rng.IntN(10) == 0 {
			save(t, w.at, "doc")
		}
		if err == nil && retried {
			err = retry.send(cmd, retry.text)
		}
		if err != nil {
			t.Fatalf("seed %d, step %d: %v", seed, i, err)
		}
		if checkpoints {
			first.Checkpoint("s")
		}
	}
	first.PullAll(edges[1])
	first.PullAll(edges[2])
	width = first.Do("s", enginetest.Insert("doc", 0, "end")).Ops[0].Deps.Len()
	edges = append(edges, enginetest.NewReplica(t, "late"))
	for _, r := range edges[1:] {
		r.PullAll(first)
		if r.Text("s", "doc") != first.Text("s", "doc") {
			t.Errorf("seed %d: the text differs at %s", seed, r.Origin)
		}
	}
	return first.Text("s", "doc"), width
}

func TestNarrowEditsChangeNothing(t *testing.T) {
	t.Parallel()
	need.Full(t)
	for _, seed := range []uint64{0, need.Seed(t)} {
		want, all := editingMornings(t, seed, false)
		if got, some := editingMornings(t, seed, true); got != want || some > all/2 {
			t.Errorf("seed %d: with %d of %d origins listed the text is\n%s\nwant\n%s", seed, some, all, got, want)
		}
	}
}

// An edit follows the heads and withdrawals that arrived long before it, and that a checkpoint covers.
func TestNarrowEditListsOldHeads(t *testing.T) {
	t.Parallel()
	hub, a, b, busy := enginetest.NewReplica(t, "hub"), enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b"), enginetest.NewReplica(t, "busy")
	hub.Do("s", session.OpenSession{})
	enginetest.SyncAll(hub, a, b, busy)
	for _, r := range []*enginetest.Replica{a, b} {
		if _, err := r.Keyed("s", "k", enginetest.Insert("doc", 0, "twice ")); err != nil {
			t.Fatal(err)
		}
		hub.PullAll(r)
	}
	dailyEdits(busy, 0, 2*session.ManyOrigins)
	hub.PullAll(busy)
	hub.Do(session.CheckpointSession, session.Checkpoint{Of: session.CheckpointOf("s"), Held: Vec(t, hub)})
	w := hub.Do("s", enginetest.Insert("doc", 20, "!"))
	a.PullAll(hub)
	if got, want := a.Text("s", "doc"), hub.Text("s", "doc"); got != want || w.Ops[0].Deps.Len() > 2*texts.ListedTurns {
		t.Errorf("the edit lists %d origins, and gives %q elsewhere, want %q", w.Ops[0].Deps.Len(), got, want)
	}
}

// An edit that lists few origins is a conflict too if the edit that merged an old branch is given up.
func TestNarrowEditAfterALostMerge(t *testing.T) {
	t.Parallel()
	hub, a, busy := enginetest.NewReplica(t, "hub"), enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "busy")
	hub.Do("s", session.OpenSession{})
	enginetest.SyncAll(hub, a, busy)
	a.Do("s", enginetest.Insert("doc", 0, strings.Repeat("A", 200)))
	hub.PullAll(a)
	dailyEdits(busy, 0, 70)
	hub.PullAll(busy)
	hub.Do(session.CheckpointSession, session.Checkpoint{Of: session.CheckpointOf("s"), Held: Vec(t, hub)})
	lost := hub.Do("s", enginetest.Insert("doc", 270, "!")).Ops[0]
	hub.Do("s", enginetest.Insert("doc", 150, "kept"))
	replaceBody(hub, lost, session.Erased{})
	late := enginetest.NewReplica(t, "late")
	late.PullAll(hub)
	if got := conflictsOf(late); got != "kept" || len(late.Text("s", "doc")) != 270 {
		t.Errorf("the conflicts are %q, and the text is %q", got, late.Text("s", "doc"))
	}
}

// The seal of a wide version has the chain of each origin, however the origins were settled.
func TestSealOfManyOrigins(t *testing.T) {
	t.Parallel()
	const days = session.MaxHashedOrigins + 10
	r, twin := enginetest.NewReplica(t, "till"), enginetest.NewReplica(t, "till")
	r.Do("s", session.OpenSession{})
	twin.Do("s", session.OpenSession{Order: session.Chat})
	dailyEdits(r, 0, days)
	dailyEdits(twin, 0, days)
	_, base, seal := readSealed(r, "doc")
	_, _, forked := readSealed(twin, "doc")
	earlier, _, err := session.HashChains(r.Tx, enginetest.Space, base)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 2 * session.ManyOrigins { // settled origins write again
		r.Restart(i)
		w := r.Do("s", enginetest.Insert("doc", 0, "y"))
		if want, err := session.SealOf(r.Tx, enginetest.Space, w.Version); err != nil || w.Seal != want {
			t.Fatalf("edit %d has the seal %q, want %q, %v", i, w.Seal, want, err)
		}
	}
	for seal, want := range map[session.Seal]error{seal: nil, earlier: nil, forked: session.ErrBaseUnknown} {
		do := session.EditText{Name: "doc", Base: &base, Seal: seal, Edits: []text.Edit{{Ins: "!"}}}
		if _, err := r.Try(session.Command{Session: "s", Do: do}); !errors.Is(err, want) {
			t.Errorf("base with the seal %q: %v, want %v", seal, err, want)
		}
	}
}
