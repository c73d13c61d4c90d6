package migrate

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// forgetRank has the next op ranked by its own clock alone, as the earlier version did.
func forgetRank(r *enginetest.Replica, sessionID string) {
	r.TB.Helper()
	m, err := session.HeadAt(r.Tx, enginetest.Space, sessionID)
	if err == nil {
		m.Top = clocksync.Stamp{}
		err = session.PutHead(r.Tx, enginetest.Space, sessionID, m)
	}
	if err != nil {
		r.TB.Fatal(err)
	}
}

// ordered reports whether some order has each write behind those that its author had seen and behind
// those that lost against it. shown gives the number of the winning write for each write.
func ordered(writes []session.Op, shown func(int) int) bool {
	var left []int
	for i := range writes {
		left = append(left, i)
	}
	for len(left) > 0 {
		first := slices.IndexFunc(left, func(i int) bool {
			return !slices.ContainsFunc(left, func(j int) bool {
				return j != i && (shown(j) == i || writes[i].Deps.Covers(writes[j].Dot))
			})
		})
		if first < 0 {
			return false
		}
		left = slices.Delete(left, first, first+1)
	}
	return true
}

// Winners that no order explains are always reported, and none of this version's are. Writing a value
// again ends the report.
func TestMisranked(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		earlier := rapid.Bool().Draw(rt, "earlier version")
		rs := []*enginetest.Replica{enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b"), enginetest.NewReplica(t, "c")}
		a := rs[0]
		a.Trust = clocksync.Unsynced
		a.Do("s", session.OpenSession{})
		enginetest.SyncAll(rs...)
		var writes []session.Op
		var places []string
		for range rapid.IntRange(1, 3).Draw(rt, "rounds") {
			for range rapid.IntRange(4, 8).Draw(rt, "writes") {
				r, place := rapid.SampledFrom(rs).Draw(rt, "author"), rapid.SampledFrom([]string{"x", "y"}).Draw(rt, "place")
				r.Trust = rapid.SampledFrom([]clocksync.Trust{clocksync.Unsynced, clocksync.Holdover, clocksync.Synced}).Draw(rt, "trust")
				if earlier {
					forgetRank(r, "s")
				}
				writes = append(writes, r.Do("s", session.PatchContext{Patch: fmt.Appendf(nil, `{%q:%d}`, place, len(writes))}).Ops[0])
				places = append(places, place)
			}
			enginetest.SyncAll(rs...)
		}
		var shown map[string]json.Number
		if err := json.Unmarshal(a.View("s").Context, &shown); err != nil {
			rt.Fatal(err)
		}
		found, err := misrankedConflicts(a.Tx, enginetest.Space, "s")
		if err != nil || !earlier && len(found) > 0 {
			rt.Fatalf("reported: %+v, %v", found, err)
		}
		if len(found) == 0 && !ordered(writes, func(i int) int {
			n, err := strconv.Atoi(shown[places[i]].String())
			if err != nil {
				rt.Fatal(err)
			}
			return n
		}) {
			rt.Fatal("no order explains the winners, and nothing is reported")
		}
		for _, c := range found {
			a.Do("s", session.PatchContext{Patch: fmt.Appendf(nil, `{%q:%s}`, c.Path[1:], c.Shown.Value)})
		}
		if found, err = misrankedConflicts(a.Tx, enginetest.Space, "s"); err != nil || len(found) > 0 {
			rt.Fatalf("after the values were written again: %+v, %v", found, err)
		}
	})
}
