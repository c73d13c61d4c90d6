package session_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/vclock"
)

// anyWrite draws a write of any kind. Many are about things that were last written long ago.
func anyWrite(rng *rand.Rand, r *enginetest.Replica, i int) session.Action {
	path, value := fmt.Sprint("/p", rng.IntN(12)), fmt.Appendf(nil, "%d", rng.IntN(3))
	draft, old := enginetest.Say(fmt.Sprint(i)), ""
	if seen := r.Messages("s", session.Query{Limit: 20, Tail: rng.IntN(2) == 0}); len(seen) > 0 {
		old = seen[rng.IntN(len(seen))].ID
	}
	switch rng.IntN(15) {
	case 0:
		return session.PatchContext{Patch: fmt.Appendf(nil, `{%q:%d}`, path[1:], i)}
	case 1:
		return session.PatchContext{Patch: fmt.Appendf(nil, `{%q:null}`, path[1:])}
	case 2:
		return session.AdjustContext{Changes: []session.Adjustment{{Kind: session.CounterAdd, Path: path, By: 1}}}
	case 3:
		return session.AdjustContext{Changes: []session.Adjustment{{Kind: session.SetInsert, Path: path, Value: value}}}
	case 4:
		return session.AdjustContext{Changes: []session.Adjustment{{Kind: session.SetRemove, Path: path, Value: value}}}
	case 5:
		return session.EditMessage{ID: old, Content: value}
	case 6:
		return []session.Action{session.Move{To: "paused"}, session.Move{To: "active"}, session.SetExpiry{In: time.Duration(i+1) * time.Hour}}[rng.IntN(3)]
	case 7:
		return session.EditText{Name: path[1 : 2+len(path)%2], Edits: []text.Edit{{Pos: rng.IntN(3), Del: rng.IntN(2), Ins: fmt.Sprint(i)}}}
	case 8:
		return session.ClaimTool{Tool: "f", Arguments: value, By: "me"}
	case 9:
		draft.Parent = &old
	case 10:
		draft = session.Draft{Role: "assistant", ToolCalls: fmt.Appendf(nil, `[{"id":"c%d","function":{"name":"f"}}]`, rng.IntN(8))}
	case 11:
		return session.RedactMessage{ID: old}
	case 12:
		draft.Role, draft.ToolCallID = "tool", fmt.Sprint("c", rng.IntN(8))
	}
	return session.Append{Messages: []session.Draft{draft, enginetest.Say("more"), enginetest.Say("and more")}[:1+rng.IntN(3)]}
}

// mornings has three edges restart again and again, and write in one session. They lag behind each other. It gives what
// was answered and what is shown in the end, with long versions, and counts the ops that name a checkpoint.
func mornings(t *testing.T, seed uint64, checkpoints bool) (shown string, narrow int) {
	rng := rand.New(rand.NewPCG(seed, 2))
	edges := []*enginetest.Replica{enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b"), enginetest.NewReplica(t, "c")}
	edges[0].Do("s", session.OpenSession{Order: session.Order(seed % 2)})
	enginetest.SyncAll(edges...)
	var out strings.Builder
	for i := range 260 {
		r := edges[rng.IntN(len(edges))]
		if from := edges[rng.IntN(len(edges))]; from != r && rng.IntN(3) > 0 {
			r.PullAll(from)
		}
		if rng.IntN(3) > 0 {
			r.Restart(i)
		}
		r.Wall = 1_760_000_000_000 + uint64(100*i)
		w, err := r.Keyed("s", fmt.Sprint(i), anyWrite(rng, r, i))
		fmt.Fprintln(&out, w.Version, err)
		for _, op := range w.Ops {
			if op.Checkpoint != (session.CheckpointID{}) {
				narrow++
			}
		}
		if checkpoints && r == edges[0] {
			r.Checkpoint("s")
		}
	}
	late := enginetest.NewReplica(t, "late")
	for _, r := range edges {
		late.PullAll(r)
	}
	for _, r := range edges {
		r.PullAll(late)
	}
	for _, r := range append(edges, late) {
		if r.Digest("s") != late.Digest("s") || len(r.Waiting) > 0 {
			t.Errorf("seed %d: %s differs from a new replica, and %d ops wait", seed, r.Origin, len(r.Waiting))
		}
	}
	model, err := modelview.Page(late.Tx, enginetest.Space, "s", session.Query{Model: true, Last: 1000})
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range append(late.Messages("s", session.Query{Explain: true}), model.Messages...) {
		version, err := expand(late, m.Version)
		m.Version = version.String()
		fmt.Fprintln(&out, enginetest.Marshal(t, m), err)
	}
	for _, name := range []string{"p", "p1"} {
		words, err := texts.ReadText(late.Tx, late.Texts, enginetest.Space, "s", name)
		fmt.Fprintln(&out, words.Text, err)
	}
	return out.String() + enginetest.Marshal(t, late.View("s")), narrow
}

// Ops that list only some of their dependencies show exactly what the same ones show with all.
func TestNarrowOpsChangeNothing(t *testing.T) {
	t.Parallel()
	need.Full(t)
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
func daily(r *enginetest.Replica, from, to int) (largest int) {
	for i := from; i < to; i++ {
		r.Restart(i)
		r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("good morning")}})
		r.Do("s", session.PatchContext{Patch: fmt.Appendf(nil, `{"day":%d}`, i)})
		if i%8 == 0 {
			r.Checkpoint("s")
		}
		for _, b := range r.Feeds[r.Origin] {
			if i >= to-2*session.WideVersion {
				largest = max(largest, len(b))
			}
		}
	}
	return largest
}

// A session goes on past the number of origins that an op can list, and neither its ops nor its head record grow.
func TestSessionOfManyMornings(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "till")
	r.Do("s", session.OpenSession{})
	few := daily(r, 0, 200)
	if many := daily(r, 200, vclock.MaxWidth+200); many > few*5/4 {
		t.Errorf("the largest op has %d bytes after 200 origins, and %d after %d", few, many, vclock.MaxWidth+200)
	}
	if size := len(r.Tx.Values[string(session.HeadKey(enginetest.Space, "s"))]); size > 32*session.MaxRecentOrigins {
		t.Errorf("the head record has %d bytes", size)
	}
	if doc := r.View("s"); len(doc.Conflicts) > 0 {
		t.Errorf("values were not replaced: %+v", doc.Conflicts)
	}
	last := r.Messages("s", session.Query{Tail: true, Limit: 3})[0]
	since, err := expand(r, last.Version)
	if err != nil || len(last.Version) > 1024 {
		t.Fatalf("the version of a message has %d bytes: %v", len(last.Version), err)
	}
	changes, next, err := views.Changes(r.Tx, enginetest.Space, "s", since, 0)
	if err != nil || len(changes) != 5 {
		t.Fatalf("%d changes follow the third message from the end: %v", len(changes), err)
	}
	if end, err := expand(r, changes[4].Version); err != nil || end.Compare(next) != vclock.Equal {
		t.Errorf("the version of the last change is not the cursor: %v", err)
	}
}

// answer applies an op of another origin that has seen only the first op of the session.
func answer(r *enginetest.Replica, i int, body session.Body) {
	r.TB.Helper()
	op := session.Op{
		Dot: vclock.Dot{Origin: vclock.Origin(fmt.Sprintf("till-%05d~aaaaaaaa", i)), Seq: 1}, Space: enginetest.Space, Session: "s",
		Deps: vclock.Of(vclock.Dot{Origin: "hub~aaaaaaaa", Seq: 1}), Stamp: clocksync.Stamp{Wall: r.Wall + uint64(i)}, Body: body,
	}
	b, err := op.Append(nil)
	if err == nil {
		r.Feeds[op.Dot.Origin] = [][]byte{b}
		err = r.Apply(op, b)
	}
	if err != nil {
		r.TB.Fatalf("answer of node %d: %v", i, err)
	}
}

// fleet gives a session in which more origins have answered, all at the same time, than an op can list.
func fleet(t *testing.T) *enginetest.Replica {
	r := enginetest.NewReplica(t, "hub")
	r.Do("s", session.OpenSession{})
	for i := range vclock.MaxWidth + 1 {
		var body session.Body = session.Redact{Message: "m"} // of a message that it had not seen
		if i%3 == 0 {
			body = session.Set{Leaves: []session.Leaf{{Path: "/who", Value: fmt.Appendf(nil, "%d", i%2)}}}
		}
		answer(r, i, body)
	}
	return r
}

// listedBy gives all that the ops of the replica's origin list, from an op on.
func listedBy(r *enginetest.Replica, from int) (all vclock.Vector) {
	r.TB.Helper()
	for _, b := range r.Feeds[r.Origin][from:] {
		op, err := session.DecodeOp(b) // as at every release, which takes no more than vclock.MaxWidth origins
		if err != nil {
			r.TB.Fatal(err)
		}
		all = all.Merge(op.Deps)
	}
	return all
}

// Each kind of write works in the session of a fleet, also without checkpoints, and depends on all that came before.
func TestSessionOfAFleet(t *testing.T) {
	t.Parallel()
	answered := fleet(t)
	before, err := session.Vector(answered.Tx, enginetest.Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	write := func(t *testing.T, do session.Action) *enginetest.Replica {
		r := enginetest.NewReplica(t, "hub")
		r.Feeds[r.Origin] = answered.Feeds[r.Origin][:1:1]
		for key, value := range answered.Tx.Values {
			if err := r.Tx.Put([]byte(key), value); err != nil {
				t.Fatal(err)
			}
		}
		r.Do("s", do)
		if !listedBy(r, 1).Includes(before) {
			t.Errorf("the ops list only %d of %d origins", listedBy(r, 1).Len(), before.Len())
		}
		return r
	}
	t.Run("a message", func(t *testing.T) {
		r := write(t, session.Append{Messages: []session.Draft{enginetest.Say("thanks")}})
		written := len(r.Feeds[r.Origin])
		r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("again")}})
		if got := enginetest.Contents(r.Messages("s", session.Query{})); got != "thanks again" || listedBy(r, written).Len() != 1 {
			t.Errorf("the messages are %s, and the second lists %d origins", got, listedBy(r, written).Len())
		}
	})
	t.Run("an import", func(t *testing.T) {
		draft := enginetest.Say("thanks")
		draft.ID = "m1"
		r := write(t, session.Import{Messages: []session.ImportedMessage{{Draft: draft}}})
		if got := enginetest.Contents(r.Messages("s", session.Query{})); got != "thanks" {
			t.Errorf("the messages are %s", got)
		}
	})
	t.Run("a value that replaces those of all", func(t *testing.T) {
		doc := write(t, session.PatchContext{Patch: []byte(`{"who":"hub"}`)}).View("s")
		if string(doc.Context) != `{"who":"hub"}` || len(doc.Conflicts) > 0 {
			t.Errorf("the context is %s, with %d conflicts", doc.Context, len(doc.Conflicts))
		}
	})
	t.Run("an expiry", func(t *testing.T) {
		if _, err := views.View(write(t, session.ExpireSession{}).Tx, enginetest.Space, "s"); !errors.Is(err, session.ErrSessionExpired) {
			t.Errorf("after the expiry: %v", err)
		}
	})
	t.Run("an erasure", func(t *testing.T) {
		if _, err := views.View(write(t, session.EraseSession{}).Tx, enginetest.Space, "s"); !errors.Is(err, session.ErrSessionErased) {
			t.Errorf("after the erasure: %v", err)
		}
	})
	t.Run("nothing is late while the parts of an erasure arrive", func(t *testing.T) {
		forgetter, r := write(t, session.EraseSession{Forget: true}), answered
		for len(r.Feeds[r.Origin]) < len(forgetter.Feeds[r.Origin]) {
			r.Pull(forgetter, r.Origin, 1)
			if more, err := merge.Purge(r.Tx, enginetest.Space, "s", 2*vclock.MaxWidth); more || err != nil {
				t.Fatalf("Purge = %v, %v", more, err)
			}
			if late, err := session.LateDots(r.Tx, 1); len(late) > 0 || err != nil {
				t.Fatalf("after %d ops, %v came late: %v", len(r.Feeds[r.Origin]), late, err)
			}
		}
		for o, seq := range before.Without(r.Origin).All() {
			if rec, _, err := session.RecordAt(r.Tx, enginetest.Space, vclock.Dot{Origin: o, Seq: seq}); rec.Fold == nil || err != nil {
				t.Fatalf("the op of %s is not forgotten: %v", o, err)
			}
		}
	})
}

// A damaged record of settled origins is reported, and made anew from the ops.
func TestSettledOriginsAreRebuilt(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "till")
	r.Do("s", session.OpenSession{})
	daily(r, 0, 2*session.ManyOrigins)
	want := r.Dump("s")
	r.Tx.Values[string(session.NamedKey(enginetest.Space, "s", recSettled, ""))][20]++
	if _, err := views.View(r.Tx, enginetest.Space, "s"); !errors.Is(err, session.ErrCorrupt) {
		t.Fatalf("View = %v, want damage", err)
	}
	if err := merge.Rebuild(r.Tx, enginetest.Space, "s"); err != nil || r.Dump("s") != want {
		t.Errorf("Rebuild = %v, or the session differs", err)
	}
}
