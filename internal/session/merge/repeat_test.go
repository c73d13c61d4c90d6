package merge_test

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/vclock"
)

// TestWhatARetryReplaces: a retry replaces what is older than its first try, and nothing newer.
func TestWhatARetryReplaces(t *testing.T) {
	t.Parallel()
	x, y := enginetest.Patch(`{"v":"x"}`), enginetest.Patch(`{"v":"y"}`)
	put, take := enginetest.Adjustment(session.SetInsert, "/cart", `"tv"`), enginetest.Adjustment(session.SetRemove, "/cart", `"tv"`)
	for name, c := range map[string]struct {
		steps []enginetest.Step
		want  string
	}{
		"an older value":   {[]enginetest.Step{{At: "z", Key: "y", Do: y}, {At: "a", Key: "x", Do: x}, {At: "z", Key: "x", Do: x}}, `{"v":"x"} []`},
		"a newer value":    {[]enginetest.Step{{At: "a", Key: "x", Do: x}, {At: "z", Key: "y", Do: y}, {At: "z", Key: "x", Do: x}}, `{"v":"y"} ["x"]`},
		"an older element": {[]enginetest.Step{{At: "z", Key: "p", Do: put}, {At: "a", Key: "t", Do: take}, {At: "z", Key: "t", Do: take}}, `{} []`},
		"a newer element": {[]enginetest.Step{{At: "a", Key: "t", Do: take}, {At: "z", Key: "p", Do: put}, {At: "z", Key: "t", Do: take}},
			`{"cart":["tv"]} []`},
		"retries in other order": {[]enginetest.Step{{At: "a", Key: "x", Do: x}, {At: "a", Key: "y", Do: y}, {At: "z", Key: "y", Do: y},
			{At: "z", Key: "x", Do: x}}, `{"v":"y"} []`},
		"leaves of one site": {[]enginetest.Step{{At: "z", Key: "y", Do: enginetest.Patch(`{"v":{"w":1}}`)},
			{At: "a", Key: "x", Do: enginetest.Patch(`{"v":null}`)}, {At: "z", Key: "x", Do: enginetest.Patch(`{"v":null}`)}},
			`{} []`},
	} {
		s := enginetest.NewSites(t)
		s.Run(c.steps)
		rs := []*enginetest.Replica{s.Rs["a"], s.Rs["b"], s.Rs["z"]}
		enginetest.SyncAll(rs...)
		enginetest.Expect(t, rs, "s")
		if got := strings.Replace(enginetest.Summary(rs[0]), ` active first "buy ." never`, "", 1); got != c.want {
			t.Errorf("%s: the sites show %s, want %s", name, got, c.want)
		}
	}
}

// TestRepeatedClaimIsOneClaim: taking over one of the two ops of a claim takes over the claim.
func TestRepeatedClaimIsOneClaim(t *testing.T) {
	t.Parallel()
	s := enginetest.NewSites(t)
	claim := session.ClaimTool{Tool: "pay", By: "first"}
	s.Run([]enginetest.Step{{At: "a", Key: "k", Do: claim}, {At: "z", Key: "k", Do: claim}})
	a, z := s.Rs["a"], s.Rs["z"]
	held, err := views.ToolOf(z.Tx, enginetest.Space, "s", claim)
	if err != nil {
		t.Fatal(err)
	}
	s.Run([]enginetest.Step{{At: "z", Key: "l", Do: session.ClaimTool{Tool: "pay", By: "second", Over: new(views.ClaimDot(held.Claim))}}})
	enginetest.SyncAll(a, z)
	got, err := views.ToolOf(a.Tx, enginetest.Space, "s", claim)
	if err != nil || got.Claim.By != "second" || len(got.Others) != 1 || len(a.View("s").Conflicts) > 0 {
		t.Errorf("the call is %+v, %v, with conflicts %+v", got, err, a.View("s").Conflicts)
	}
}

// TestRepeatsFollowTheRule draws requests, retries at other replicas and partial exchanges. It compares the stored
// items with the rule of repeat.go, worked out from all ops at once.
func TestRepeatsFollowTheRule(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		h := &enginetest.History{T: rt}
		for i := range 3 {
			r := enginetest.NewReplica(t, fmt.Sprintf("n%d", i))
			r.Wall += uint64(rapid.IntRange(0, 100).Draw(rt, "skew"))
			h.Rs = append(h.Rs, r)
		}
		h.Rs[0].Do("s", session.OpenSession{})
		h.Rs[0].Do("s", session.Append{Messages: []session.Draft{{ID: "m", Role: "user", Content: []byte(`"m"`)}}})
		enginetest.SyncAll(h.Rs...)
		var sent []session.Command
		for range rapid.IntRange(1, 40).Draw(rt, "steps") {
			r := rapid.SampledFrom(h.Rs).Draw(rt, "replica")
			r.Wall += uint64(rapid.IntRange(0, 40).Draw(rt, "wait"))
			switch kind := rapid.IntRange(0, 5).Draw(rt, "kind"); {
			case kind == 0:
				of := rapid.SampledFrom(h.Rs).Draw(rt, "of")
				r.Pull(of, of.Origin, rapid.IntRange(1, 6).Draw(rt, "limit"))
			case kind < 3 && len(sent) > 0:
				_, _ = r.Try(rapid.SampledFrom(sent).Draw(rt, "retry")) // a refusal is fine
			default:
				cmd := session.Command{Session: "s", Key: h.Value(), Do: h.ItemAction()}
				sum := sha256.Sum256([]byte(cmd.Key))
				cmd.Request = session.Digest(sum[:16])
				sent = append(sent, cmd)
				_, _ = r.Try(cmd)
			}
		}
		enginetest.SyncAll(h.Rs...)
		h.Equal()
		for _, r := range h.Rs {
			if got, want := enginetest.StoredItems(rt, r), itemsByTheRule(h); !slices.Equal(got, want) {
				rt.Fatalf("%s has the items\n%s\nwant\n%s", r.Origin, strings.Join(got, "\n"), strings.Join(want, "\n"))
			}
		}
		upgraded(h)
		h.Rebuilt()
	})
}

// upgraded applies all ops as an earlier version did, and checks that the upgrade makes the same session of that.
func upgraded(h *enginetest.History) {
	from, old := h.Rs[0], enginetest.NewReplica(h.Rs[0].TB, "old")
	for dot, err := range views.Uncovered(from.Tx, enginetest.Space, "s", vclock.Vector{}) {
		if err != nil {
			h.T.Fatal(err)
		}
		// With its key hidden, an op repeats none. The key is noted afterwards.
		op := h.Op(from, dot)
		key := string(session.NamedKey(enginetest.Space, "s", session.RecKey, op.Key))
		known, err := session.KeyRecordAt(old.Tx, enginetest.Space, "s", op.Key)
		if err == nil && len(known) > 0 {
			err = old.Tx.Delete([]byte(key))
		}
		if err == nil {
			err = old.Apply(op, from.Feeds[dot.Origin][dot.Seq-1])
		}
		if err == nil {
			err = (&merge.Applier{Tx: old.Tx, Head: &session.Head{}, Op: &op}).Remember(known)
		}
		if err != nil {
			h.T.Fatal(err)
		}
	}
	due, err := migrate.RetriedOps(old.Tx, enginetest.Space, "s")
	for _, dot := range slices.Concat(due, due) { // a start may be interrupted
		err = errors.Join(err, merge.MergeRetried(old.Tx, enginetest.Space, dot))
	}
	if got, want := old.Dump("s"), from.Dump("s"); err != nil || got != want || old.Digest("s") != from.Digest("s") {
		h.T.Fatalf("after the upgrade: %v\n%s\nwant\n%s", err, got, want)
	}
}

// itemsByTheRule lists the items that no write has cleared which follows theirs.
func itemsByTheRule(h *enginetest.History) (items []string) {
	r := h.Rs[0]
	writes := map[string]session.RetriedWrite{}
	for origin, feed := range r.Feeds {
		for i := range feed {
			if op := h.Op(r, vclock.Dot{Origin: origin, Seq: vclock.Seq(i + 1)}); op.Key != "" {
				writes[op.Key] = merge.WriteOf(&op, writes[op.Key])
			}
		}
	}
	for key, v := range writes {
		fills, _ := merge.CellsOf(v.Merged().Body)
	cells:
		for _, c := range fills {
			for other, w := range writes {
				if _, clears := merge.CellsOf(w.Merged().Body); other != key && merge.Cleared(c, clears) && w.Follows(v) {
					if v.Follows(w) {
						h.T.Fatalf("%s and %s follow each other", key, other)
					}
					continue cells
				}
			}
			items = append(items, fmt.Sprint(c, v[0].Dot))
		}
	}
	slices.Sort(items)
	return items
}

// BenchmarkRepeats takes in a site's retries of n patches of one leaf, all made while the two sites were apart.
func BenchmarkRepeats(b *testing.B) {
	for _, n := range []int{10, 100, 1000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				x, z := enginetest.NewReplica(b, "a"), enginetest.NewReplica(b, "z")
				x.Do("s", session.OpenSession{})
				enginetest.SyncAll(x, z)
				for _, r := range []*enginetest.Replica{x, z} {
					for i := range n {
						if _, err := r.Keyed("s", fmt.Sprint(i), enginetest.Patch(fmt.Sprintf(`{"v":%d}`, i))); err != nil {
							b.Fatal(err)
						}
					}
				}
				b.StartTimer()
				z.Pull(x, x.Origin, -1)
			}
		})
	}
}
