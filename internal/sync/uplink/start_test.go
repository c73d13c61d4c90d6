package uplink

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// confirmedHost notes what the core has confirmed.
type confirmedHost struct {
	*syncfixture.Host
	acked map[vclock.Origin]vclock.Seq
}

func (h confirmedHost) Acked(a protocol.FeedSeq) { h.acked[a.Origin] = a.Seq }

// The store is as an earlier release left it: with a checkpoint, and without a baseline.
func TestStartLeavesOutCoveredFeeds(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	writeAs := func(origin vclock.Origin) protocol.Feed {
		s.Rep.Renew(origin)
		s.Open(syncfixture.Space, "s-"+origin.Node()+string(origin[len(origin)-1:]))
		return protocol.Feed{Space: syncfixture.Space, Origin: origin}
	}
	released, unsent, foreign, carried := writeAs("edge-1~a"), writeAs("edge-1~b"), writeAs("edge-2~a"), writeAs("edge-2~b")
	lost := writeAs("edge-2~c")
	s.Rep.Renew("core-1~a")
	s.MustUpdate(func(tx session.Tx) error { return replica.KeepReleased(tx, released, 1) })
	s.MustUpdate(func(tx session.Tx) error { return MarkUnconfirmed(tx, carried) })
	var due []session.Command
	s.MustUpdate(func(tx session.Tx) (err error) {
		due, err = sweep.Checkpoints(tx, "core-1", sweep.Changed{Space: syncfixture.Space}, 2, s.WallTime)
		return err
	})
	s.Do(syncfixture.Space, session.CheckpointSession, due[0].Do)
	s.Rep.Renew("edge-1~c")

	wantDiffering := func(want ...vclock.Origin) {
		t.Helper()
		s.MustUpdate(func(tx session.Tx) error {
			spaces, err := feedheads.DifferingStart(tx, "edge-1")
			var got []vclock.Origin
			for _, p := range spaces[0].Feeds {
				got = append(got, p.Origin)
			}
			if !slices.Equal(got, want) {
				t.Errorf("a start reads %v, want %v", got, want)
			}
			return err
		})
	}
	startUplink(s, Config{}).Tick()
	wantDiffering("core-1~a", unsent.Origin, carried.Origin)
	if head := s.Changes.Head(foreign); head.Seq != 0 {
		t.Errorf("the head of a covered feed stays in memory: %v", head)
	}

	s.Disk.Rot([]byte("f/"+syncfixture.Space+"\x00"+string(foreign.Origin)), rand.New(rand.NewPCG(1, 1)))
	host := confirmedHost{s, map[vclock.Origin]vclock.Seq{}}
	m := protocol.DefaultEdgeConfig()
	m.Node, m.Instance, m.Cluster, m.Origin = "edge-1", "i2", "main", s.Rep.Origin()
	u, err := New(host, Config{Machine: m}, rand.New(rand.NewPCG(1, 2)))
	if err == nil {
		err = u.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	u.Wake()
	want := map[vclock.Origin]vclock.Seq{"core-1~a": 1, released.Origin: 1, foreign.Origin: 1, lost.Origin: 1, unsent.Origin: 0, carried.Origin: 0}
	if !maps.Equal(host.acked, want) {
		t.Errorf("the core has confirmed %v, want %v", host.acked, want)
	}
	if loaded, listed := u.InMemory(); loaded != 2 || listed != 3 || u.machine.Held(foreign) != 1 {
		t.Errorf("the machine has %d feeds loaded and %d listed, and a covered one up to %d; want 2, 3 and 1", loaded, listed, u.machine.Held(foreign))
	}

	s.MustUpdate(func(tx session.Tx) error { return replica.KeepReleased(tx, released, 0) })
	s.MustUpdate(func(tx session.Tx) error { return MarkUnconfirmed(tx, lost) }) // as after a restore of the core
	wantDiffering("core-1~a", released.Origin, unsent.Origin, carried.Origin, lost.Origin)
}

func TestRebaseWritesNothingToADeletedSpace(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	readBefore := protocol.Checkpoint{ID: session.CheckpointID{1}, Heads: []protocol.OriginHead{{Origin: "edge-2~a", Seq: 1}}}
	startUplink(s, Config{}).rebase(syncfixture.Space, readBefore)
	s.MustUpdate(func(tx session.Tx) error {
		baseline, feeds, err := replica.Differing(tx, syncfixture.Space)
		if baseline != (session.CheckpointID{}) || len(feeds) > 0 {
			t.Errorf("an empty space has the baseline %x and lists %v", baseline, feeds)
		}
		return err
	})
}
