package session

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"

	"pgregory.net/rapid"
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
		a, b := newReplica(t, "a"), newReplica(t, "b")
		a.do("s", OpenSession{})
		b.pull(a, a.origin, 1000)
		for range rapid.IntRange(1, 12).Draw(rt, "steps") {
			if rapid.Bool().Draw(rt, "meet") {
				b.pull(a, a.origin, 1000)
				a.pull(b, b.origin, 1000)
			}
			for _, r := range []*replica{a, b} {
				for range rapid.IntRange(0, 2).Draw(rt, "writes") {
					r.wall += 10
					r.do("s", r.drawChange(rt))
				}
			}
		}
	})
}

// drawChange draws a change of the context of session s that is not refused.
func (r *replica) drawChange(t *rapid.T) Action {
	m, err := metaAt(r.tx, space, "s")
	if err != nil {
		t.Fatal(err)
	}
	all, err := leavesAt(r.tx, space, "s", m)
	if err != nil {
		t.Fatal(err)
	}
	shown, _ := all.render()
	if rapid.IntRange(0, 2).Draw(t, "adjusts") == 0 {
		path := rapid.SampledFrom([]string{"/a", "/b/a", "/a/b", "/a/a-b/b", "/a~1b", "/"}).Draw(t, "path")
		changes := []Adjustment{{Path: path, By: 1}}
		if rapid.Bool().Draw(t, "set") {
			changes = []Adjustment{{Kind: SetInsert, Path: path, Value: []byte("1")}}
		}
		some, err := touched(r.tx, space, "s", m, patchAt(changes))
		if err != nil {
			t.Fatal(err)
		}
		want := all.take(changes)
		if err := some.take(changes); fmt.Sprint(err) != fmt.Sprint(want) {
			t.Fatalf("%+v of %s = %v, want %v", changes, mustEncode(shown), err, want)
		}
		if want == nil {
			return AdjustContext{Changes: changes}
		}
	}
	patch := drawObject(t, 2)
	some, err := touched(r.tx, space, "s", m, patch)
	if err != nil {
		t.Fatal(err)
	}
	want, err := patchLeaves(shown, patch, &all)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := some.patch(&ParsedPatch{object: patch, plain: plainLeaves(patch)}); err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("%s of %s writes %+v, %v, want %+v", mustEncode(patch), mustEncode(shown), got, err, want)
	}
	return PatchContext{Patch: mustEncode(patch)}
}
