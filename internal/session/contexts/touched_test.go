package contexts_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/contexts"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// drawObject draws a small object whose members often meet those of others.
func drawObject(t *rapid.T, depth int) map[string]any {
	object := map[string]any{}
	for range rapid.IntRange(1, 3).Draw(t, "members") {
		name := rapid.SampledFrom([]string{"a", "b", "a-b", "a/b", "", "~"}).Draw(t, "name")
		switch kind := rapid.IntRange(0, 6).Draw(t, "kind"); {
		case kind < 2:
			object[name] = nil
		case kind == 2:
			object[name] = map[string]any{}
		case kind < 5 && depth > 0:
			object[name] = drawObject(t, depth-1)
		default:
			object[name] = json.Number(fmt.Sprint(rapid.IntRange(0, 3).Draw(t, "value")))
		}
	}
	return object
}

// TestTouchedLeavesAreEnough: a write to a part of the context does the same as one
// that looks at all of it.
func TestTouchedLeavesAreEnough(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
		a.Do("s", session.OpenSession{})
		b.Pull(a, a.Origin, 1000)
		for range rapid.IntRange(1, 12).Draw(rt, "steps") {
			if rapid.Bool().Draw(rt, "meet") {
				b.Pull(a, a.Origin, 1000)
				a.Pull(b, b.Origin, 1000)
			}
			for _, r := range []*enginetest.Replica{a, b} {
				for range rapid.IntRange(0, 2).Draw(rt, "writes") {
					r.Wall += 10
					r.Do("s", drawChange(r, rt))
				}
			}
		}
	})
}

// A value that lost to a concurrent deletion is stored but not shown, so it must not end the search for a remaining member.
func TestTouchedSkipsValuesThatLostToADeletion(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{Context: []byte(`{"cart":{"apples":1,"pears":1,"plums":1}}`)})
	enginetest.SyncAll(a, b)
	a.Do("s", session.PatchContext{Patch: []byte(`{"cart":{"apples":2}}`)})
	b.Wall += 1000
	b.Do("s", session.PatchContext{Patch: []byte(`{"cart":{"apples":null}}`)})
	enginetest.SyncAll(a, b)

	head, err := session.HeadAt(a.Tx, enginetest.Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	patch := map[string]any{"cart": map[string]any{"plums": nil}}
	touched, err := contexts.Touched(a.Tx, enginetest.Space, "s", head, patch)
	if err != nil {
		t.Fatal(err)
	}
	want := []session.Leaf{{Path: "/cart/plums", Deleted: true}}
	if got, err := contexts.Patch(&touched, session.NewParsedPatch(patch)); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("the patch writes %+v, %v, want %+v", got, err, want)
	}
}

// drawChange draws a change of the context of session s that is not refused.
func drawChange(r *enginetest.Replica, t *rapid.T) session.Action {
	m, err := session.HeadAt(r.Tx, enginetest.Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	all, err := session.LeavesAt(r.Tx, enginetest.Space, "s", m)
	if err != nil {
		t.Fatal(err)
	}
	shown, _ := contexts.Render(&all)
	if rapid.IntRange(0, 2).Draw(t, "adjusts") == 0 {
		path := rapid.SampledFrom([]string{"/a", "/b/a", "/a/b", "/a/a-b/b", "/a~1b", "/"}).Draw(t, "path")
		changes := []session.Adjustment{{Path: path, By: 1}}
		if rapid.Bool().Draw(t, "set") {
			changes = []session.Adjustment{{Kind: session.SetInsert, Path: path, Value: []byte("1")}}
		}
		some, err := contexts.Touched(r.Tx, enginetest.Space, "s", m, contexts.PatchAt(changes))
		if err != nil {
			t.Fatal(err)
		}
		want := contexts.Adjust(&all, changes)
		if err := contexts.Adjust(&some, changes); fmt.Sprint(err) != fmt.Sprint(want) {
			t.Fatalf("%+v of %s = %v, want %v", changes, session.MustEncode(shown), err, want)
		}
		if want == nil {
			return session.AdjustContext{Changes: changes}
		}
	}
	patch := drawObject(t, 2)
	some, err := contexts.Touched(r.Tx, enginetest.Space, "s", m, patch)
	if err != nil {
		t.Fatal(err)
	}
	want, err := contexts.PatchLeaves(shown, patch, &all)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := contexts.Patch(&some, session.NewParsedPatch(patch)); err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("%s of %s writes %+v, %v, want %+v", session.MustEncode(patch), session.MustEncode(shown), got, err, want)
	}
	return session.PatchContext{Patch: session.MustEncode(patch)}
}
