package session

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func user(name string) map[string]string { return map[string]string{"user": name} }

// indexed returns replicas whose stores have the index of labels.
func indexed(t *testing.T) (a, b, c *replica) {
	t.Helper()
	a, b, c = newReplica(t, "a"), newReplica(t, "b"), newReplica(t, "c")
	if err := errors.Join(LabelsNoted(a.tx), LabelsNoted(b.tx), LabelsNoted(c.tx)); err != nil {
		t.Fatal(err)
	}
	return a, b, c
}

func (r *replica) keysBelow(prefix string) []string {
	return slices.DeleteFunc(sortedKeys(r.tx.values), func(key string) bool { return !strings.HasPrefix(key, prefix) })
}

func (r *replica) retry(session, key string, do Action) Written {
	r.tb.Helper()
	w, err := r.keyed(session, key, do)
	if err != nil {
		r.tb.Fatal(err)
	}
	return w
}

func (r *replica) wantLabels(session string, want map[string]string) {
	r.tb.Helper()
	if got := r.view(session).Labels; !maps.Equal(got, want) {
		r.tb.Errorf("%s shows the labels %v, want %v", r.origin, got, want)
	}
}

func (r *replica) purgeAll(session string) {
	r.tb.Helper()
	if more, err := Purge(r.tx, space, session, 1000); more || err != nil {
		r.tb.Fatalf("Purge: %v, %v", more, err)
	}
}

// Labels and their index follow from the set of ops, with concurrent openings, retries and rebuilds.
func TestLabelsConverge(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		a, b, c := indexed(t)
		rs := []*replica{a, b, c}
		node, keys := rapid.SampledFrom(rs), rapid.SampledFrom([]string{"x", "y"})
		labels := rapid.MapOf(keys, rapid.SampledFrom([]string{"1", "2", "3"}))
		requests := []Action{OpenSession{Labels: labels.Draw(rt, "labels")}, OpenSession{Labels: labels.Draw(rt, "labels")}}
		for range 6 {
			remove := rapid.SliceOfDistinct(keys, rapid.ID).Draw(rt, "remove")
			requests = append(requests, PatchLabels{Set: withoutKeys(labels.Draw(rt, "set"), remove), Remove: remove})
		}
		a.retry("s", "0", requests[0])
		for range 40 {
			r := node.Draw(rt, "at")
			r.wall += uint64(rapid.IntRange(0, 50).Draw(rt, "wait"))
			if i := rapid.IntRange(0, len(requests)+5).Draw(rt, "step"); i >= len(requests) {
				r.pull(node.Draw(rt, "from"), node.Draw(rt, "feed").origin, 2)
			} else if _, err := r.keyed("s", fmt.Sprint(i), requests[i]); err != nil && !errors.Is(err, ErrNoSession) && !errors.Is(err, ErrSessionExists) {
				rt.Fatal(err)
			}
		}
		syncAll(rs...)
		if err := Rebuild(c.tx, space, "s"); err != nil {
			rt.Fatal(err)
		}
		for _, r := range rs[1:] {
			if r.digest("s") != a.digest("s") || r.dump("s") != a.dump("s") || !slices.Equal(r.keysBelow(labelPrefixAll), a.keysBelow(labelPrefixAll)) {
				rt.Fatalf("%s differs from a:\n%s\n%s", r.origin, r.dump("s"), a.dump("s"))
			}
		}
		for _, value := range []string{"1", "2", "3"} {
			if listed := allListed(rt, a.tx, ListQuery{Label: "x=" + value}); (len(listed) == 1) != (a.view("s").Labels["x"] == value) {
				rt.Fatalf("x=%s lists %v, and the labels are %v", value, listed, a.view("s").Labels)
			}
		}
		a.do("s", PatchLabels{Remove: []string{"x", "y"}})
		if left := a.keysBelow(labelPrefixAll); len(left)+len(a.view("s").Labels) > 0 {
			rt.Fatalf("after the removal the index has %q, and the session %v", left, a.view("s").Labels)
		}
	})
}

func TestRemovedLabelStaysAwayAfterARetry(t *testing.T) {
	t.Parallel()
	a, b, _ := indexed(t)
	for i, retried := range []Action{OpenSession{Labels: user("ann")}, PatchLabels{Set: user("ann")}} {
		a.retry("s", fmt.Sprint(i), retried)
		b.retry("s", fmt.Sprint(i), retried)
		b.do("s", PatchLabels{Remove: []string{"user"}})
		syncAll(a, b)
		a.wantLabels("s", nil)
		b.wantLabels("s", nil)
	}
}

func TestChangedLabelsGoOn(t *testing.T) {
	t.Parallel()
	a, b, _ := indexed(t)
	a.do("s", OpenSession{Labels: map[string]string{"guest": "7"}})
	w := a.do("s", PatchLabels{Set: user("ann"), Remove: []string{"guest"}})
	if c := ChangeOf(&w.Ops[0]); c.Type != "labels" || string(c.Labels) != `{"guest":null,"user":"ann"}` {
		t.Errorf("followers get %s %s", c.Type, c.Labels)
	}
	if part, err := CopyOf(a.tx, space, "s", "", 10); err != nil || !maps.Equal(part.Session.Labels, user("ann")) {
		t.Errorf("the copy is %+v, %v", part.Session, err)
	}
	syncAll(a, b)
	a.do("s", ClearSession{})
	b.do("s", PatchLabels{Set: map[string]string{"shop": "1"}})
	syncAll(a, b)
	b.purgeAll("s")
	b.do("s", CarryLate{})
	b.wantLabels(SessionOf("s", 1), map[string]string{"user": "ann", "shop": "1"})
}

func TestTooManyLabels(t *testing.T) {
	t.Parallel()
	a, b, _ := indexed(t)
	a.do("s", OpenSession{})
	syncAll(a, b)
	for _, r := range []*replica{a, b} {
		full := map[string]string{}
		for i := range MaxLabels {
			full[fmt.Sprint(r.origin, i)] = ""
		}
		r.do("s", PatchLabels{Set: full})
	}
	if _, err := a.try(Command{Session: "s", Do: PatchLabels{Set: user("ann")}}); !errors.Is(err, ErrTooBig) {
		t.Errorf("one label too many: %v", err)
	}
	want := a.view("s").Labels
	syncAll(a, b)
	b.do("s", ClearSession{})
	b.wantLabels(SessionOf("s", 1), want)
}

func TestLateLabelsLeaveNewerOnesAlone(t *testing.T) {
	t.Parallel()
	for _, last := range []uint64{1, 2} {
		a, b, _ := indexed(t)
		a.do("s", OpenSession{})
		syncAll(a, b)
		b.do("s", PatchLabels{Set: map[string]string{"user": "ann", "shop": "1"}})
		b.do("s", PatchLabels{Remove: []string{"user"}})
		a.do("s", ClearSession{})
		if a.do(SessionOf("s", 1), PatchLabels{Set: user("bob")}); last == 2 {
			a.do(SessionOf("s", 1), ClearSession{})
		}
		syncAll(a, b)
		b.purgeAll("s")
		b.do("s", CarryLate{})
		b.wantLabels(SessionOf("s", last), map[string]string{"user": "bob", "shop": "1"})
	}
}
