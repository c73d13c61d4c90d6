package session

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/testing/seedtest"
	"github.com/causeway-sync/causeway/vclock"
)

// dailyEdits has origins edit a text one after the other. It gives the size of the largest of the last ops.
func dailyEdits(r *replica, from, to int) (largest int) {
	for i := from; i < to; i++ {
		r.restart(i)
		r.do("s", insert("doc", i, "x"))
		if i%WideVersion == 0 {
			r.checkpoint("s")
		}
		if i >= to-2*WideVersion {
			largest = max(largest, len(r.feeds[r.origin][0]))
		}
	}
	return largest
}

// A text goes on past the number of origins that an op can list. Neither its ops nor the reads of an edit grow.
func TestTextOfManyMornings(t *testing.T) {
	t.Parallel()
	const days = vclock.MaxWidth + 100
	r := newReplica(t, "till")
	r.do("s", OpenSession{})
	few := dailyEdits(r, 0, 200)
	if many := dailyEdits(r, 200, days); many > few*5/4 {
		t.Errorf("the largest op has %d bytes after 200 origins, and %d after %d", few, many, days)
	}
	base := r.do("s", insert("doc", 0, "a"))
	save(t, r, "doc")
	r.texts = &Texts{}
	r.restart(days)
	r.do("s", insert("doc", 0, "b"))
	do := EditText{Name: "doc", Base: &base.Version, Seal: base.Seal, Edits: []text.Edit{{Pos: 1, Ins: "c"}}}
	for _, try := range []string{"the edit", "its retry"} {
		before := r.tx.gets
		w, err := r.keyed("s", "k", do)
		if err != nil || !slices.Equal(w.Others, []text.Edit{{Ins: "b"}}) {
			t.Fatalf("%s is answered %+v, %v", try, w.Others, err)
		}
		if reads := r.tx.gets - before; reads > 2*mostRecent {
			t.Errorf("%s takes %d reads", try, reads)
		}
	}
	if got := r.text("s", "doc"); got != "bac"+strings.Repeat("x", days) {
		t.Errorf("the text has %d bytes, and begins with %.10q", len(got), got)
	}
}

// editingMornings has three edges restart again and again while clients edit, undo and retry. It gives the text, and
// the width of the last op.
func editingMornings(t *testing.T, seed uint64, checkpoints bool) (shown string, width int) {
	rng := rand.New(rand.NewPCG(seed, 3))
	edges := []*replica{newReplica(t, "a"), newReplica(t, "b"), newReplica(t, "c")}
	first := edges[0]
	first.do("s", OpenSession{})
	first.do("s", insert("doc", 0, "start"))
	syncAll(edges...)
	var writers []*writer
	for i := range 5 {
		writers = append(writers, &writer{at: edges[i%3], base: Vec(t, first), text: "start", undoes: true})
	}
	for i := range 250 {
		w, other := writers[rng.IntN(len(writers))], edges[rng.IntN(3)]
		if other != w.at && i%50 < 25 { // in the other half, heads and withdrawals get old
			w.at.pullAll(other)
		}
		if rng.IntN(3) > 0 {
			w.at.restart(i)
		}
		retry, retried := *w, rng.IntN(4) == 0
		if retry.at = other; retried && other != w.at {
			other.pullAll(w.at)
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
			first.checkpoint("s")
		}
	}
	first.pullAll(edges[1])
	first.pullAll(edges[2])
	width = first.do("s", insert("doc", 0, "end")).Ops[0].Deps.Len()
	edges = append(edges, newReplica(t, "late"))
	for _, r := range edges[1:] {
		if r.pullAll(first); r.text("s", "doc") != first.text("s", "doc") {
			t.Errorf("seed %d: the text differs at %s", seed, r.origin)
		}
	}
	return first.text("s", "doc"), width
}

func TestNarrowEditsChangeNothing(t *testing.T) {
	t.Parallel()
	for _, seed := range []uint64{0, seedtest.Seed(t)} {
		want, all := editingMornings(t, seed, false)
		if got, some := editingMornings(t, seed, true); got != want || some > all/2 {
			t.Errorf("seed %d: with %d of %d origins listed the text is\n%s\nwant\n%s", seed, some, all, got, want)
		}
	}
}

// An edit follows the heads and withdrawals that arrived long before it, and that a checkpoint covers.
func TestNarrowEditListsOldHeads(t *testing.T) {
	t.Parallel()
	hub, a, b, busy := newReplica(t, "hub"), newReplica(t, "a"), newReplica(t, "b"), newReplica(t, "busy")
	hub.do("s", OpenSession{})
	syncAll(hub, a, b, busy)
	for _, r := range []*replica{a, b} {
		if _, err := r.keyed("s", "k", insert("doc", 0, "twice ")); err != nil {
			t.Fatal(err)
		}
		hub.pullAll(r)
	}
	dailyEdits(busy, 0, 2*manyOrigins)
	hub.pullAll(busy)
	hub.do(CheckpointSession, Checkpoint{Of: CheckpointOf("s"), Held: Vec(t, hub)})
	w := hub.do("s", insert("doc", 20, "!"))
	a.pullAll(hub)
	if got, want := a.text("s", "doc"), hub.text("s", "doc"); got != want || w.Ops[0].Deps.Len() > 2*listedTurns {
		t.Errorf("the edit lists %d origins, and gives %q elsewhere, want %q", w.Ops[0].Deps.Len(), got, want)
	}
}

// An edit still follows an old branch if the edit that merged the branch is given up.
func TestNarrowEditAfterALostMerge(t *testing.T) {
	t.Parallel()
	hub, a, busy := newReplica(t, "hub"), newReplica(t, "a"), newReplica(t, "busy")
	hub.do("s", OpenSession{})
	syncAll(hub, a, busy)
	a.do("s", insert("doc", 0, strings.Repeat("A", 200)))
	hub.pullAll(a)
	dailyEdits(busy, 0, 70)
	hub.pullAll(busy)
	hub.do(CheckpointSession, Checkpoint{Of: CheckpointOf("s"), Held: Vec(t, hub)})
	lost := hub.do("s", insert("doc", 270, "!")).Ops[0]
	hub.do("s", insert("doc", 150, "kept"))
	lost.Body = Erased{}
	standIn, err := lost.Append(nil)
	if err != nil {
		t.Fatal(err)
	}
	hub.feeds[lost.Dot.Origin][lost.Dot.Seq-1] = standIn
	late := newReplica(t, "late")
	if late.pullAll(hub); !strings.Contains(late.text("s", "doc"), "kept") {
		t.Errorf("the later edit is missing in %q", late.text("s", "doc"))
	}
}

// The seal of a wide version has the chain of each origin, however the origins were settled.
func TestSealOfManyOrigins(t *testing.T) {
	t.Parallel()
	const days = mostHashed + 10
	r, twin := newReplica(t, "till"), newReplica(t, "till")
	r.do("s", OpenSession{})
	twin.do("s", OpenSession{Order: Chat})
	dailyEdits(r, 0, days)
	dailyEdits(twin, 0, days)
	_, base, seal := r.readSealed("doc")
	_, _, forked := twin.readSealed("doc")
	earlier, _, err := hashChains(r.tx, space, base)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 2 * manyOrigins { // settled origins write again
		r.restart(i)
		w := r.do("s", insert("doc", 0, "y"))
		if want, err := SealOf(r.tx, space, w.Version); err != nil || w.Seal != want {
			t.Fatalf("edit %d has the seal %q, want %q, %v", i, w.Seal, want, err)
		}
	}
	for seal, want := range map[Seal]error{seal: nil, earlier: nil, forked: ErrBaseUnknown} {
		do := EditText{Name: "doc", Base: &base, Seal: seal, Edits: []text.Edit{{Ins: "!"}}}
		if _, err := r.try(Command{Session: "s", Do: do}); !errors.Is(err, want) {
			t.Errorf("base with the seal %q: %v, want %v", seal, err, want)
		}
	}
}
