package session

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/vclock"
)

// restart gives the replica a new origin.
func (r *replica) restart(n int) {
	r.origin = vclock.Origin(fmt.Sprintf("%s~%08x", r.origin.Node(), rand.New(rand.NewPCG(uint64(n), 0)).Uint32()))
}

// pullAll takes all feeds of another replica, by the names of their origins. So most ops come before their causes.
func (r *replica) pullAll(from *replica) {
	for _, o := range slices.Sorted(maps.Keys(from.feeds)) {
		r.pull(from, o, -1)
	}
}

// checkpoint writes the checkpoint of a session if one is due, under the origin of a core node.
func (r *replica) checkpoint(id string) {
	r.tb.Helper()
	v, err := Vector(r.tx, space, id)
	if err != nil {
		r.tb.Fatal(err)
	}
	x, due, err := CheckpointsOf(r.tx, space).Due(id, v, WideVersion, r.wall)
	if err != nil {
		r.tb.Fatal(err)
	}
	if own, wall := r.origin, r.wall; due {
		r.origin = vclock.Origin("core-of-" + own.Node() + "~aaaaaaaa")
		r.do(CheckpointSession, x)
		r.origin, r.wall = own, wall
	}
}

// anyWrite draws a write of any kind. Many are about things that were last written long ago.
func anyWrite(rng *rand.Rand, r *replica, i int) Action {
	path, value := fmt.Sprint("/p", rng.IntN(12)), fmt.Appendf(nil, "%d", rng.IntN(3))
	draft, old := say(fmt.Sprint(i)), ""
	if seen := r.messages("s", Query{Limit: 20, Tail: rng.IntN(2) == 0}); len(seen) > 0 {
		old = seen[rng.IntN(len(seen))].ID
	}
	switch rng.IntN(15) {
	case 0:
		return PatchContext{Patch: fmt.Appendf(nil, `{%q:%d}`, path[1:], i)}
	case 1:
		return PatchContext{Patch: fmt.Appendf(nil, `{%q:null}`, path[1:])}
	case 2:
		return AdjustContext{Changes: []Adjustment{{Kind: CounterAdd, Path: path, By: 1}}}
	case 3:
		return AdjustContext{Changes: []Adjustment{{Kind: SetInsert, Path: path, Value: value}}}
	case 4:
		return AdjustContext{Changes: []Adjustment{{Kind: SetRemove, Path: path, Value: value}}}
	case 5:
		return EditMessage{ID: old, Content: value}
	case 6:
		return []Action{Move{To: "paused"}, Move{To: "active"}, SetExpiry{In: time.Duration(i+1) * time.Hour}}[rng.IntN(3)]
	case 7:
		return EditText{Name: path[1 : 2+len(path)%2], Edits: []text.Edit{{Pos: rng.IntN(3), Del: rng.IntN(2), Ins: fmt.Sprint(i)}}}
	case 8:
		return ClaimTool{Tool: "f", Arguments: value, By: "me"}
	case 9:
		draft.Parent = &old
	case 10:
		draft = Draft{Role: "assistant", ToolCalls: fmt.Appendf(nil, `[{"id":"c%d","function":{"name":"f"}}]`, rng.IntN(8))}
	case 11:
		return RedactMessage{ID: old}
	case 12:
		draft.Role, draft.ToolCallID = "tool", fmt.Sprint("c", rng.IntN(8))
	}
	return Append{Messages: []Draft{draft, say("more"), say("and more")}[:1+rng.IntN(3)]}
}

// mornings has three edges restart again and again, and write in one session. They lag behind each other. It gives what
// was answered and what is shown in the end, with long versions, and counts the ops that name a checkpoint.
func mornings(t *testing.T, seed uint64, checkpoints bool) (shown string, narrow int) {
	rng := rand.New(rand.NewPCG(seed, 2))
	edges := []*replica{newReplica(t, "a"), newReplica(t, "b"), newReplica(t, "c")}
	edges[0].do("s", OpenSession{Order: Order(seed % 2)})
	syncAll(edges...)
	var out strings.Builder
	for i := range 260 {
		r := edges[rng.IntN(len(edges))]
		if from := edges[rng.IntN(len(edges))]; from != r && rng.IntN(3) > 0 {
			r.pullAll(from)
		}
		if rng.IntN(3) > 0 {
			r.restart(i)
		}
		r.wall = 1_760_000_000_000 + uint64(100*i)
		w, err := r.keyed("s", fmt.Sprint(i), anyWrite(rng, r, i))
		fmt.Fprintln(&out, w.Version, err)
		for _, op := range w.Ops {
			if op.Checkpoint != (CheckpointID{}) {
				narrow++
			}
		}
		if checkpoints && r == edges[0] {
			r.checkpoint("s")
		}
	}
	late := newReplica(t, "late")
	for _, r := range edges {
		late.pullAll(r)
	}
	for _, r := range edges {
		r.pullAll(late)
	}
	for _, r := range append(edges, late) {
		if r.digest("s") != late.digest("s") || len(r.waiting) > 0 {
			t.Errorf("seed %d: %s differs from a new replica, and %d ops wait", seed, r.origin, len(r.waiting))
		}
	}
	model, err := ModelView(late.tx, space, "s", Query{Model: true, Last: 1000})
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range append(late.messages("s", Query{Explain: true}), model.Messages...) {
		version, err := late.expand(m.Version)
		m.Version = version.String()
		fmt.Fprintln(&out, marshal(t, m), err)
	}
	for _, name := range []string{"p", "p1"} {
		words, err := ReadText(late.tx, late.texts, space, "s", name)
		fmt.Fprintln(&out, words.Text, err)
	}
	return out.String() + marshal(t, late.view("s")), narrow
}

// Ops that list only some of their dependencies show exactly what the same ones show with all.
func TestNarrowOpsChangeNothing(t *testing.T) {
	t.Parallel()
	for seed := range uint64(2) {
		want, none := mornings(t, seed, false)
		got, narrow := mornings(t, seed, true)
		if none > 0 || narrow < 50 {
			t.Errorf("seed %d: %d ops name a checkpoint, and %d where there is none", seed, narrow, none)
		}
		wants := strings.Split(want, "\n")
		for i, line := range strings.Split(got, "\n") {
			if line != wants[i] {
				t.Fatalf("seed %d, line %d:\n%.3000s\nwant\n%.3000s", seed, i, line, wants[i])
			}
		}
	}
}

// daily has origins write one after the other, a message and a value each. It gives the size of the largest of the last ops.
func daily(r *replica, from, to int) (largest int) {
	for i := from; i < to; i++ {
		r.restart(i)
		r.do("s", Append{Messages: []Draft{say("good morning")}})
		r.do("s", PatchContext{Patch: fmt.Appendf(nil, `{"day":%d}`, i)})
		if i%8 == 0 {
			r.checkpoint("s")
		}
		for _, b := range r.feeds[r.origin] {
			if i >= to-2*WideVersion {
				largest = max(largest, len(b))
			}
		}
	}
	return largest
}

// A session goes on past the number of origins that an op can list, and neither its ops nor its head record grow.
func TestSessionOfManyMornings(t *testing.T) {
	t.Parallel()
	r := newReplica(t, "till")
	r.do("s", OpenSession{})
	few := daily(r, 0, 200)
	if many := daily(r, 200, vclock.MaxWidth+200); many > few*5/4 {
		t.Errorf("the largest op has %d bytes after 200 origins, and %d after %d", few, many, vclock.MaxWidth+200)
	}
	if size := len(r.tx.values[string(metaKey(space, "s"))]); size > 32*mostRecent {
		t.Errorf("the head record has %d bytes", size)
	}
	if doc := r.view("s"); len(doc.Conflicts) > 0 {
		t.Errorf("values were not replaced: %+v", doc.Conflicts)
	}
	last := r.messages("s", Query{Tail: true, Limit: 3})[0]
	since, err := r.expand(last.Version)
	if err != nil || len(last.Version) > 1024 {
		t.Fatalf("the version of a message has %d bytes: %v", len(last.Version), err)
	}
	changes, next, err := Changes(r.tx, space, "s", since, 0)
	if err != nil || len(changes) != 5 {
		t.Fatalf("%d changes follow the third message from the end: %v", len(changes), err)
	}
	if end, err := r.expand(changes[4].Version); err != nil || end.Compare(next) != vclock.Equal {
		t.Errorf("the version of the last change is not the cursor: %v", err)
	}
}

// answer applies an op of another origin that has seen only the first op of the session.
func (r *replica) answer(i int, body Body) {
	r.tb.Helper()
	op := Op{
		Dot: vclock.Dot{Origin: vclock.Origin(fmt.Sprintf("till-%05d~aaaaaaaa", i)), Seq: 1}, Space: space, Session: "s",
		Deps: vclock.Of(vclock.Dot{Origin: "hub~aaaaaaaa", Seq: 1}), Stamp: clocksync.Stamp{Wall: r.wall + uint64(i)}, Body: body,
	}
	b, err := op.Append(nil)
	if err == nil {
		r.feeds[op.Dot.Origin] = [][]byte{b}
		err = r.apply(op, b)
	}
	if err != nil {
		r.tb.Fatalf("answer of node %d: %v", i, err)
	}
}

// fleet gives a session in which more origins have answered, all at the same time, than an op can list.
func fleet(t *testing.T) *replica {
	r := newReplica(t, "hub")
	r.do("s", OpenSession{})
	for i := range vclock.MaxWidth + 1 {
		var body Body = Redact{Message: "m"} // of a message that it had not seen
		if i%3 == 0 {
			body = Set{Leaves: []Leaf{{Path: "/who", Value: fmt.Appendf(nil, "%d", i%2)}}}
		}
		r.answer(i, body)
	}
	return r
}

// listedBy gives all that the ops of the replica's origin list, from an op on.
func (r *replica) listedBy(from int) (all vclock.Vector) {
	r.tb.Helper()
	for _, b := range r.feeds[r.origin][from:] {
		op, err := DecodeOp(b) // as at every release, which takes no more than vclock.MaxWidth origins
		if err != nil {
			r.tb.Fatal(err)
		}
		all = all.Merge(op.Deps)
	}
	return all
}

// Each kind of write works in the session of a fleet, also without checkpoints, and depends on all that came before.
func TestSessionOfAFleet(t *testing.T) {
	t.Parallel()
	answered := fleet(t)
	before, err := Vector(answered.tx, space, "s")
	if err != nil {
		t.Fatal(err)
	}
	write := func(t *testing.T, do Action) *replica {
		r := newReplica(t, "hub")
		r.feeds[r.origin] = answered.feeds[r.origin][:1:1]
		for key, value := range answered.tx.values {
			if err := r.tx.Put([]byte(key), value); err != nil {
				t.Fatal(err)
			}
		}
		r.do("s", do)
		if !r.listedBy(1).Includes(before) {
			t.Errorf("the ops list only %d of %d origins", r.listedBy(1).Len(), before.Len())
		}
		return r
	}
	t.Run("a message", func(t *testing.T) {
		r := write(t, Append{Messages: []Draft{say("thanks")}})
		written := len(r.feeds[r.origin])
		r.do("s", Append{Messages: []Draft{say("again")}})
		if got := contents(r.messages("s", Query{})); got != "thanks again" || r.listedBy(written).Len() != 1 {
			t.Errorf("the messages are %s, and the second lists %d origins", got, r.listedBy(written).Len())
		}
	})
	t.Run("an import", func(t *testing.T) {
		draft := say("thanks")
		draft.ID = "m1"
		r := write(t, Import{Messages: []ImportedMessage{{Draft: draft}}})
		if got := contents(r.messages("s", Query{})); got != "thanks" {
			t.Errorf("the messages are %s", got)
		}
	})
	t.Run("a value that replaces those of all", func(t *testing.T) {
		doc := write(t, PatchContext{Patch: []byte(`{"who":"hub"}`)}).view("s")
		if string(doc.Context) != `{"who":"hub"}` || len(doc.Conflicts) > 0 {
			t.Errorf("the context is %s, with %d conflicts", doc.Context, len(doc.Conflicts))
		}
	})
	t.Run("an expiry", func(t *testing.T) {
		if _, err := View(write(t, ExpireSession{}).tx, space, "s"); !errors.Is(err, ErrSessionExpired) {
			t.Errorf("after the expiry: %v", err)
		}
	})
	t.Run("an erasure", func(t *testing.T) {
		if _, err := View(write(t, EraseSession{}).tx, space, "s"); !errors.Is(err, ErrSessionErased) {
			t.Errorf("after the erasure: %v", err)
		}
	})
	t.Run("nothing is late while the parts of an erasure arrive", func(t *testing.T) {
		forgetter, r := write(t, EraseSession{Forget: true}), answered
		for len(r.feeds[r.origin]) < len(forgetter.feeds[r.origin]) {
			r.pull(forgetter, r.origin, 1)
			if more, err := Purge(r.tx, space, "s", 2*vclock.MaxWidth); more || err != nil {
				t.Fatalf("Purge = %v, %v", more, err)
			}
			if late, err := LateDots(r.tx, 1); len(late) > 0 || err != nil {
				t.Fatalf("after %d ops, %v came late: %v", len(r.feeds[r.origin]), late, err)
			}
		}
		for o, seq := range before.Without(r.origin).All() {
			if rec, _, err := RecordAt(r.tx, space, vclock.Dot{Origin: o, Seq: seq}); rec.Fold == nil || err != nil {
				t.Fatalf("the op of %s is not forgotten: %v", o, err)
			}
		}
	})
}

// A damaged record of settled origins is reported, and made anew from the ops.
func TestSettledOriginsAreRebuilt(t *testing.T) {
	t.Parallel()
	r := newReplica(t, "till")
	r.do("s", OpenSession{})
	daily(r, 0, 2*manyOrigins)
	want := r.dump("s")
	r.tx.values[string(namedKey(space, "s", recSettled, ""))][20]++
	if _, err := View(r.tx, space, "s"); !errors.Is(err, ErrCorrupt) {
		t.Fatalf("View = %v, want damage", err)
	}
	if err := Rebuild(r.tx, space, "s"); err != nil || r.dump("s") != want {
		t.Errorf("Rebuild = %v, or the session differs", err)
	}
}
