package merge_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/views"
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
