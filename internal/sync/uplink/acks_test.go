package uplink

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/backlog"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

func TestCursors(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.Talk("s", 3)
	var c Cursors
	a, b := protocol.Feed{Space: "a", Origin: "x~1"}, protocol.Feed{Space: "a", Origin: "a~1"}
	for _, r := range []protocol.FeedSeq{{Feed: a, Seq: 1}, {Feed: b, Seq: 4}, {Feed: a, Seq: 3}} {
		c.Note(r)
	}
	got := c.Take()
	if want := []protocol.FeedSeq{{Feed: b, Seq: 4}, {Feed: a, Seq: 3}}; !reflect.DeepEqual(got, want) {
		t.Errorf("Take() = %v, want %v", got, want)
	}
	if again := c.Take(); len(again) != 0 {
		t.Errorf("Take() again = %v, want nothing", again)
	}
	p.MustUpdate(func(tx session.Tx) error { return KeepCursors(tx, got) })
	p.MustView(func(r session.Reader) error {
		if seq, err := replica.ReleasedOf(r, a); seq != 3 || err != nil {
			t.Errorf("ReleasedOf = %d, %v, want 3", seq, err)
		}
		return nil
	})
}

// TestStoredAfterAStoreWasReplaced: what a core store said counts no more when it has lost its storage.
func TestStoredAfterAStoreWasReplaced(t *testing.T) {
	t.Parallel()
	f := protocol.Feed{Space: syncfixture.Space, Origin: "edge-1~a"}
	u := Uplink{Availability: &Availability{cfg: &Config{}}}
	stored := func() bool { return u.Stored(syncfixture.Space, vclock.Dot{Origin: f.Origin, Seq: 3}) }
	u.stores.note(protocol.Wake{}, []protocol.Fact{protocol.AttachGranted{Required: 2}})
	for _, store := range []string{"core-1", "core-1", "core-2"} {
		if stored() {
			t.Fatalf("stored before the receipt of %s", store)
		}
		receipt := protocol.Receipt{Feed: f, Store: store, Seq: 3}
		u.stores.note(protocol.Received{Message: protocol.Receipts{Receipts: []protocol.Receipt{receipt}}}, nil)
	}
	if !stored() {
		t.Fatal("not stored after the receipts of two stores")
	}
	u.stores.note(protocol.Wake{}, []protocol.Fact{protocol.StoreReplaced{Store: "core-2"}})
	if stored() {
		t.Error("stored although one of the two stores was replaced")
	}
}

// ackedHost notes confirmations as a node does.
type ackedHost struct {
	Host
	acks backlog.Acks
}

func (h *ackedHost) Acked(a protocol.FeedSeq)   { h.acks.Note(a.Feed, a.Seq) }
func (h *ackedHost) Unacked(a protocol.FeedSeq) { h.acks.Lower(a.Feed, a.Seq) }
func (*ackedHost) Released(protocol.FeedSeq)    {}

// A restored core confirms a write before it says that it has lost the write's cause.
func TestNoLevelCoreBeforeTheAttach(t *testing.T) {
	t.Parallel()
	write, cause := vclock.Dot{Origin: "edge-1~a", Seq: 1}, vclock.Dot{Origin: "core-1~a", Seq: 9}
	through := func(d vclock.Dot, seq vclock.Seq) []protocol.FeedSeq {
		return []protocol.FeedSeq{{Space: syncfixture.Space, Origin: d.Origin, Seq: seq}}
	}
	h := &ackedHost{acks: backlog.Acks{Near: true}}
	u := Uplink{host: h}
	step := func(in protocol.EdgeInput, out protocol.EdgeOutput, want bool) {
		t.Helper()
		u.noteAcks(in, &out)
		if h.acks.HoldsAll("edge-1", syncfixture.Space, vclock.Of(write, cause)) != want {
			t.Errorf("level core: %v, want %v", !want, want)
		}
	}
	step(protocol.Wake{}, protocol.EdgeOutput{Acked: through(cause, 9)}, false)
	step(protocol.LinkUp{}, protocol.EdgeOutput{}, false)
	step(protocol.Wake{}, protocol.EdgeOutput{Released: through(write, 1)}, false)
	step(protocol.Wake{}, protocol.EdgeOutput{Unacked: through(cause, 2), Facts: []protocol.Fact{protocol.AttachGranted{}}}, false)
	step(protocol.Wake{}, protocol.EdgeOutput{Acked: through(cause, 9)}, true)

	// In a list of several parts, the last one may be that which tells.
	write.Seq++
	step(protocol.LinkUp{}, protocol.EdgeOutput{Released: through(write, 2)}, false)
	step(protocol.Wake{}, protocol.EdgeOutput{Facts: []protocol.Fact{protocol.AttachGranted{Unanswered: protocol.Unanswered{From: "a"}}}}, false)
	step(protocol.Wake{}, protocol.EdgeOutput{Facts: []protocol.Fact{protocol.PartAnswered{N: 2}}}, true)

	// Only the answer for the space of the write counts, also after a move to another region.
	answered := func(before string) protocol.EdgeOutput {
		return protocol.EdgeOutput{Facts: []protocol.Fact{protocol.PartAnswered{Unanswered: protocol.Unanswered{From: before}}}}
	}
	for _, in := range []protocol.EdgeInput{protocol.LinkUp{}, protocol.InRegion{Name: "eu"}, protocol.LinkUp{}} {
		write.Seq++
		step(in, protocol.EdgeOutput{Released: through(write, write.Seq)}, false)
		step(protocol.Wake{}, answered(syncfixture.Space), false)
		step(protocol.Wake{}, answered(syncfixture.Space+"2"), true)
		write.Seq++
		step(protocol.InRegion{Name: u.region}, protocol.EdgeOutput{Released: through(write, write.Seq)}, true)
	}
}

// keeps notes how an uplink has its records committed.
type keeps struct {
	Host
	calls []string
}

func (k *keeps) Keep(string, func(session.Tx) error)      { k.calls = append(k.calls, "now") }
func (k *keeps) KeepLater(string, func(session.Tx) error) { k.calls = append(k.calls, "later") }

// A higher confirmation can wait for another commit. That the core lacks ops cannot: after a crash the edge would take them for safe.
func TestLoweredConfirmationIsKeptAtOnce(t *testing.T) {
	t.Parallel()
	cfg := protocol.DefaultEdgeConfig()
	cfg.Node, cfg.Instance, cfg.Cluster, cfg.Origin, cfg.Everything = "edge-1", "i", "c", "edge-1~a", true
	machine, err := protocol.NewEdge(cfg, rand.New(rand.NewPCG(1, 1)))
	if err != nil {
		t.Fatal(err)
	}
	host := &keeps{}
	u := Uplink{host: host, machine: machine, kept: keptAcks{stored: map[protocol.Feed]vclock.Seq{}}}
	for _, seq := range []vclock.Seq{3, 5, 5, 4} {
		u.kept.due.Note(protocol.FeedSeq{Space: syncfixture.Space, Origin: "edge-2~a", Seq: seq})
		u.KeepProgress()
	}
	if want := []string{"now", "later", "now"}; !slices.Equal(host.calls, want) {
		t.Errorf("confirmations 3, 5, 5, 4 were kept %v, want %v", host.calls, want)
	}
}
