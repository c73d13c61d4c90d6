package replica_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
	"pgregory.net/rapid"
)

// rankedWrite is a write to a leaf of the context or to a message, both named by
// place. Its value is its number.
type rankedWrite struct {
	place string
	dot   vclock.Dot
	deps  vclock.Vector
}

// rankedHistory is what some peers wrote to the session s and saw in it.
type rankedHistory struct {
	writes []rankedWrite
	lost   map[[2]int]string // where the first write was seen to lose against the second
}

func (h *rankedHistory) write(t *rapid.T, p *peer, now replica.Now, place string) {
	value := fmt.Sprint(len(h.writes))
	var do session.Action = session.PatchContext{Patch: []byte(`{"` + place + `":` + value + `}`)}
	if strings.HasPrefix(place, "message") {
		do = session.EditMessage{ID: place, Content: []byte(value)}
	}
	op := p.at(now.Wall, now.Trust, "s", do).Ops[0]
	h.writes = append(h.writes, rankedWrite{place, op.Dot, op.Deps})
	t.Logf("%s writes %s to %s at %v, ranked %v", op.Dot, value, place, op.Made(), op.Stamp)
}

// read notes which writes lose at a peer.
func (h *rankedHistory) read(t *rapid.T, p *peer) {
	shown := map[string]int{}
	var seen vclock.Vector
	p.view(func(r session.Reader) error {
		doc, err := views.View(r, space, "s")
		if err != nil {
			return err
		}
		if err := json.Unmarshal(doc.Context, &shown); err != nil {
			return err
		}
		page, _, err := views.Messages(r, space, "s", session.Query{})
		for _, m := range page {
			if m.EditedAt == nil {
				continue
			}
			var n int
			if err := json.Unmarshal(m.Content, &n); err != nil {
				return err
			}
			shown[m.ID] = n
		}
		if err == nil {
			seen, err = session.Vector(r, space, "s")
		}
		return err
	})
	for i, w := range h.writes {
		if top, ok := shown[w.place]; ok && top != i && seen.Covers(w.dot) {
			h.lost[[2]int{i, top}] = string(p.r.Origin())
		}
	}
}

// unordered gives the writes that no order places which has each behind what its
// author had seen and behind those that lost against it.
func (h *rankedHistory) unordered() []int {
	var left []int
	for i := range h.writes {
		left = append(left, i)
	}
	for {
		var kept []int
		for _, i := range left {
			for _, before := range left {
				if h.lost[[2]int{before, i}] != "" || h.writes[i].deps.Covers(h.writes[before].dot) {
					kept = append(kept, i)
					break
				}
			}
		}
		if len(kept) == len(left) {
			return kept
		}
		left = kept
	}
}

// One order of all writes explains which values win, in all leaves and messages of
// a session, whatever the clocks of their authors show and whoever vouches for them.
func TestOneOrderExplainsWhoWins(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		now := uint64(1_000_000_000)
		peers := []*peer{newPeer(t, "a~1"), newPeer(t, "b~1"), newPeer(t, "c~1"), newPeer(t, "d~1")}
		clock := func() replica.Now {
			now += rapid.SampledFrom([]uint64{0, 1, 700, 5000}).Draw(t, "later")
			trust := rapid.SampledFrom([]clocksync.Trust{clocksync.Unsynced, clocksync.Holdover, clocksync.Synced}).Draw(t, "trust")
			wall := now
			if trust == clocksync.Unsynced {
				wall = rapid.SampledFrom([]uint64{now - hour, now, now + 300, now + hour}).Draw(t, "wall")
			}
			return replica.Now{Wall: wall, Trust: trust}
		}
		opened := clock()
		peers[0].at(opened.Wall, opened.Trust, "s", session.OpenSession{})
		for _, id := range []string{"message-1", "message-2"} {
			peers[0].at(opened.Wall, opened.Trust, "s", session.Append{Messages: []session.Draft{{ID: id, Role: "user", Content: []byte(`0`)}}})
		}
		for _, p := range peers[1:] {
			p.pull(peers[0], 100)
		}
		h := rankedHistory{lost: map[[2]int]string{}}
		for range rapid.IntRange(4, 30).Draw(t, "steps") {
			p := rapid.SampledFrom(peers).Draw(t, "peer")
			if from := rapid.SampledFrom(peers).Draw(t, "from"); from != p {
				p.pull(from, 100)
				h.read(t, p)
				continue
			}
			place := rapid.SampledFrom([]string{"x", "y", "z", "message-1", "message-2"}).Draw(t, "place")
			h.write(t, p, clock(), place)
		}
		for range peers {
			for i, p := range peers {
				p.pull(peers[(i+1)%len(peers)], 100)
				h.read(t, p)
			}
		}
		if bad := h.unordered(); len(bad) > 0 {
			t.Fatalf("no order explains who won among writes %v; lost against: %v", bad, h.lost)
		}
		want, _ := peers[0].digest()
		for _, p := range peers[1:] {
			if got, _ := p.digest(); got != want {
				t.Fatalf("%s and a~1 show different states", p.r.Origin())
			}
		}
	})
}

// Behind what a trusted clock wrote, one that nobody vouches for wins against that and
// loses against what is newer, however far ahead it is. People are told when it was
// written, and the session counts as used then.
func TestUntrustedClockRanksBehindWhatItHadSeen(t *testing.T) {
	t.Parallel()
	const wall = 1_000_000_000
	for _, off := range []uint64{0, hour} {
		a, b, c := newPeer(t, "a~1"), newPeer(t, "b~1"), newPeer(t, "c~1")
		a.at(wall, clocksync.Synced, "s", session.OpenSession{TTL: time.Hour})
		c.pull(a, 100)
		a.at(wall+1000, clocksync.Synced, "s", session.Append{Messages: []session.Draft{{ID: "m", Role: "user", Content: []byte(`0`)}}})
		b.pull(a, 100)
		c.at(wall+500, clocksync.Synced, "s", session.PatchContext{Patch: []byte(`{"old":"trusted"}`)})
		at := wall + 5000 + off
		b.at(at, clocksync.Unsynced, "s", session.PatchContext{Patch: []byte(`{"x":"first","old":"untrusted"}`)})
		b.at(at+1, clocksync.Unsynced, "s", session.PatchContext{Patch: []byte(`{"x":"untrusted"}`)})
		b.at(at+2, clocksync.Unsynced, "s", session.EditMessage{ID: "m", Content: []byte(`"untrusted"`)})
		a.at(wall+2000, clocksync.Synced, "s", session.PatchContext{Patch: []byte(`{"x":"newer"}`)})
		a.pull(c, 100)
		a.pull(b, 100)
		b.pull(a, 100)
		for _, p := range []*peer{a, b} {
			p.view(func(r session.Reader) error {
				doc, err := views.View(r, space, "s")
				if err != nil {
					return err
				}
				made := time.UnixMilli(int64(at)).UTC()
				if got := doc.UpdatedAt; !got.Equal(made.Add(2 * time.Millisecond)) {
					t.Errorf("updated at %v, want %v", got, made)
				}
				if got := doc.ExpiresAt; !got.Equal(made.Add(time.Hour + 2*time.Millisecond)) {
					t.Errorf("expires at %v, an hour after %v", got, made)
				}
				if got := string(doc.Context); got != `{"old":"untrusted","x":"newer"}` || len(doc.Conflicts) != 2 {
					t.Fatalf("context %s, conflicts %+v", got, doc.Conflicts)
				}
				lost := doc.Conflicts[1].Others[0]
				if string(lost.Value) != `"untrusted"` || lost.Reason != "concurrent; untrusted clock" || !lost.At.Equal(made.Add(time.Millisecond)) {
					t.Errorf("lost: %+v", lost)
				}
				m, err := views.MessageByID(r, space, "s", "m")
				if err == nil && (string(m.Content) != `"untrusted"` || !m.EditedAt.Equal(made.Add(2*time.Millisecond))) {
					t.Errorf("message %s edited at %v", m.Content, m.EditedAt)
				}
				return err
			})
		}
	}
}
