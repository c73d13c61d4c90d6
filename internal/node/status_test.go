package node_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/tool/aged"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

func briefStatus(t *testing.T, n *node.Node) service.Status {
	t.Helper()
	st, err := n.Status(service.WithBrief(t.Context()))
	if err != nil {
		t.Fatal(err)
	}
	return st
}

func headsOf(t *testing.T, n *node.Node, space string) (heads []protocol.FeedHead) {
	t.Helper()
	err := n.View(func(r session.Reader) (err error) {
		heads, err = replica.Heads(r, space)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return heads
}

// The plain status reads every feed, so it judges the brief one: before and after sync has started, while feeds grow, and
// while the core confirms ops and loses them again.
func TestBriefStatusHasTheSameBacklog(t *testing.T) {
	t.Parallel()
	for name, role := range map[string]node.Role{"edge": new(node.FakeLink), "like a core node": node.Standalone{}} {
		n, _ := openAs(t, "edge-1", t.TempDir(), role)
		other := open(t, "edge-2")
		rng, backlogs := rand.New(rand.NewPCG(1, 1)), map[uint64]bool{}
		write(t, n, "first", session.OpenSession{})
		for step := range 300 {
			heads := headsOf(t, n, "default")
			h := heads[rng.IntN(len(heads))]
			at := protocol.FeedSeq{Feed: h.Feed, Seq: h.Seq - vclock.Seq(rng.IntN(4)/3)}
			switch choice := rng.IntN(12); {
			case step == 20:
				n.Seed(heads)
			case choice == 0:
				write(t, n, fmt.Sprint("s", step), session.OpenSession{})
			case choice == 1:
				write(t, other, fmt.Sprint("o", step), session.OpenSession{})
				if _, refused, err := n.Ingest(t.Context(), frames(t, other), nil); err != nil || refused[0] != nil {
					t.Fatal(err, refused)
				}
			case choice == 2:
				n.Unacked(protocol.FeedSeq{Feed: h.Feed, Seq: h.Seq / 2})
			case choice < 8:
				n.Acked(at.Feed, at.Seq)
			default:
				n.Released(at)
			}
			plain, err := n.Status(t.Context())
			if err != nil || plain.Spaces[0].Version == "" {
				t.Fatalf("%s, step %d: plain status = %+v, %v, want a version", name, step, plain.Spaces, err)
			}
			want := plain.Spaces[0]
			want.Version = ""
			if got := briefStatus(t, n).Spaces[0]; !reflect.DeepEqual(got, want) {
				t.Fatalf("%s, step %d: brief status = %+v, want %+v", name, step, got, want)
			}
			backlogs[want.Backlog] = true
		}
		if !backlogs[0] || len(backlogs) < 5 {
			t.Errorf("%s: only the backlogs %v were compared", name, backlogs)
		}
	}
}

// ageShop gives the node a space of ended feeds, and returns its name.
func ageShop(t *testing.T, n *node.Node, shop, starts int) string {
	t.Helper()
	if err := n.Update(t.Context(), func(tx session.Tx) error { return aged.PutShop(tx, shop, starts) }); err != nil {
		t.Fatal(err)
	}
	return aged.Space(shop)
}

// A head that cannot be read shows who reads it.
func TestBriefStatusReadsNoConfirmedFeed(t *testing.T) {
	t.Parallel()
	n := open(t, "edge-1")
	heads := headsOf(t, n, ageShop(t, n, 0, 300))
	for _, h := range heads {
		n.Acked(h.Feed, h.Seq)
	}
	n.Seed(heads)
	briefStatus(t, n) // the first status counts the origins
	err := n.Update(t.Context(), func(tx session.Tx) error {
		return tx.Put([]byte("f/"+heads[7].Space+"\x00"+string(heads[7].Origin)), []byte("no head"))
	})
	if err != nil {
		t.Fatal(err)
	}
	if st := briefStatus(t, n); st.Spaces[1].Ops != 300*aged.OpsPerFeed || st.Spaces[1].Backlog != 0 {
		t.Errorf("brief status = %+v, want all ops and no backlog", st.Spaces[1])
	}
	if _, err := n.Status(t.Context()); !errors.Is(err, session.ErrCorrupt) {
		t.Errorf("plain status: %v, want the damage", err)
	}
}

// Only a space whose next checkpoint would have too many parts is marked.
func TestStatusTellsOfExhaustedCheckpoints(t *testing.T) {
	t.Parallel()
	const mode, maxParts, part = "checkpoints_exhausted", 256, 40
	n, _ := openAs(t, "core-1", t.TempDir(), node.Standalone{})
	space := ageShop(t, n, 0, maxParts*part+session.WideVersion)
	var covered vclock.Vector
	var base session.CheckpointID
	for heads := range slices.Chunk(headsOf(t, n, space)[:maxParts*part], part) {
		var dots []vclock.Dot
		for _, h := range heads {
			dots = append(dots, vclock.Dot{Origin: h.Origin, Seq: h.Seq})
		}
		if covered.Len() == (maxParts-1)*part {
			if st := briefStatus(t, n); inMode(st, mode) || st.Spaces[1].CheckpointsExhausted {
				t.Errorf("with room for a further part the status has %v and %+v", st.Degraded, st.Spaces[1])
			}
		}
		x := session.Checkpoint{Held: vclock.Of(dots...), Base: base}
		covered = covered.Merge(x.Held)
		if base != (session.CheckpointID{}) {
			x.Total = covered.Sum()
		}
		base = x.ID()
		if _, err := n.Write(t.Context(), session.Command{Space: space, Session: session.CheckpointSession, Do: x}, service.Local); err != nil {
			t.Fatal(err)
		}
	}
	st := briefStatus(t, n)
	for range 2 { // the last count has used the reads of further calls
		st = briefStatus(t, n)
	}
	if !inMode(st, mode) || st.Spaces[0].CheckpointsExhausted || !st.Spaces[1].CheckpointsExhausted {
		t.Errorf("without room the status has %v and %+v", st.Degraded, st.Spaces)
	}
}

// A node takes a version of any number of its own origins, but only so many of others.
func TestWideVersionIsTakenIfItsOriginsAreKnown(t *testing.T) {
	t.Parallel()
	n, _ := openAs(t, "core-1", t.TempDir(), node.Standalone{})
	space := ageShop(t, n, 0, vclock.MaxWidth+100)
	held, err := n.Held(space, "")
	if err != nil {
		t.Fatal(err)
	}
	for unknown, want := range map[int]error{0: nil, vclock.MaxWidth: nil, vclock.MaxWidth + 1: vclock.ErrTooWide} {
		dots := session.DotsOf(held)
		for i := range unknown {
			dots = append(dots, vclock.Dot{Origin: vclock.Origin(fmt.Sprint("other~", i)), Seq: 1})
		}
		v, err := session.ParseVersion(vclock.Of(dots...).String())
		if err != nil {
			t.Fatal(err)
		}
		if got, err := n.Expand(space, v); !errors.Is(err, want) || err == nil && got.Len() != len(dots) {
			t.Errorf("Expand with %d unknown origins = %d origins, %v, want %d, %v", unknown, got.Len(), err, len(dots), want)
		}
	}
}

func inMode(st service.Status, name string) bool {
	return slices.ContainsFunc(st.Degraded, func(d service.Degradation) bool { return d.Name == name })
}
