package delivery

import (
	"cmp"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// deliveries is the host of a [Delivery] over a store in memory.
type deliveries struct {
	Host
	stub *syncfixture.Host
	told []protocol.CoreInput // to the machine
	sent []protocol.Message

	asking   bool     // the peers
	detached int      // attachments that were ended
	answered []uint64 // attaches that were granted
}

func (d *deliveries) ChangedFeeds() []protocol.CoreInput { return d.stub.Changes.TakeCore() }

func (d *deliveries) Now() protocol.Instant { return d.stub.Time }

func (d *deliveries) Wake(protocol.Instant) {}

func (d *deliveries) Send(s protocol.Send) {
	d.sent = append(d.sent, s.Message)
	if m, ok := s.Message.(protocol.Attached); ok {
		d.answered = append(d.answered, m.Request)
	}
	if _, ok := s.Message.(protocol.Detach); ok {
		d.detached++
	}
}

func (d *deliveries) ViewAround(read func(session.Reader) (damage, err error)) error {
	return d.View(func(r session.Reader) error {
		damage, err := read(r)
		return cmp.Or(err, damage)
	})
}

func (d *deliveries) Admits(string) bool { return true }

func (d *deliveries) AskingPeers() bool { return d.asking }

func (d *deliveries) Noticed(protocol.Fact) {}

func (d *deliveries) View(read func(session.Reader) error) error { return d.stub.Disk.View(read) }

func (d *deliveries) BeforeStep(in protocol.CoreInput) { d.told = append(d.told, in) }

func (d *deliveries) Stepped(in protocol.CoreInput, _ *protocol.CoreOutput, err error) {
	if err != nil {
		d.stub.T.Errorf("%T is refused: %v", in, err)
	}
}

// A start tells the machine of no head. Receipts, gaps and forks go by the store.
func TestHeadsComeFromTheStore(t *testing.T) {
	t.Parallel()
	host := &deliveries{stub: syncfixture.NewHost(t, "core-1")}
	host.stub.Open(syncfixture.Space, "s1")
	held := host.stub.Changes.Take()[0]
	forked := protocol.NewFrame(protocol.Feed{Space: syncfixture.Space, Origin: "edge-1~a"}, protocol.Head{}, [][]byte{[]byte("x")})
	host.stub.MustUpdate(func(tx session.Tx) error { return origins.KeepEvidence(tx, &forked) })
	cfg := protocol.DefaultCoreConfig()
	cfg.Node, cfg.Cluster, cfg.Incarnation = "core-1", "main", "i1"
	d, err := New(host, cfg, 0, rand.New(rand.NewPCG(1, 2)))
	if err == nil {
		err = d.Start()
	}
	if want := []protocol.CoreInput{protocol.Fence{Origin: "edge-1~a"}}; err != nil || !reflect.DeepEqual(host.told, want) {
		t.Fatalf("the start tells the machine %+v, %v; want %+v", host.told, err, want)
	}

	host.stub.Time = 1
	d.Input(
		protocol.Received{Message: protocol.HeadsAsk{Node: "edge-1", Feeds: []protocol.Feed{held.Feed, forked.Feed}}},
		protocol.FrameSeen{Feed: held.Feed, From: held.Seq + 2, To: held.Seq + 2},
		protocol.FrameSeen{Feed: held.Feed, From: 1, To: held.Seq, Meet: held.Seq, Ours: held.Chain, Theirs: forked.Last},
	)
	receipt := protocol.Receipt{Feed: held.Feed, Head: held.Head, Store: "core-1", Incarnation: "i1"}
	want := []protocol.Message{
		protocol.Receipts{Receipts: []protocol.Receipt{receipt, {Feed: forked.Feed, Store: "core-1", Incarnation: "i1"}}},
		protocol.Want{Feed: held.Feed, From: held.Seq + 1},
		protocol.Receipts{Receipts: []protocol.Receipt{receipt}},
	}
	if !reflect.DeepEqual(host.sent, want) {
		t.Errorf("sent are %+v, want %+v", host.sent, want)
	}
}

// TestAsksAgain: a node that has asked twice while its attach waits is answered once, in the place of the
// first and with the number of the second. Another process of that name has its own answer.
func TestAsksAgain(t *testing.T) {
	t.Parallel()
	host := &deliveries{stub: syncfixture.NewHost(t, "core-1")}
	cfg := protocol.DefaultCoreConfig()
	cfg.Node, cfg.Cluster, cfg.Incarnation = "core-1", "main", "i1"
	d, err := New(host, cfg, 0, rand.New(rand.NewPCG(1, 2)))
	if err != nil {
		t.Fatal(err)
	}
	ask := func(node, instance string, request uint64) protocol.CoreInput {
		return protocol.Received{Message: protocol.Attach{Part: protocol.Part{N: 1}, Request: request, Node: node, Instance: instance, Cluster: "main",
			Origin: vclock.Origin(node + "~1")}}
	}
	d.Input(ask("edge-1", "a", 1), ask("edge-2", "b", 2), ask("edge-1", "c", 3), ask("edge-1", "a", 4)) // not started: they wait
	if err := d.Start(); err != nil {
		t.Fatal(err)
	}
	d.Wake()
	if want := []uint64{4, 2, 3}; !slices.Equal(host.answered, want) {
		t.Errorf("answered are the requests %d, want %d", host.answered, want)
	}
}
