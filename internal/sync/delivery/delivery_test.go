package delivery

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/fixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// deliveries is the host of a [Delivery] over a store in memory.
type deliveries struct {
	Host
	stub  *fixture.Host
	heads []protocol.FeedHead // that the machine was told

	asking   bool     // the peers
	detached int      // attachments that were ended
	answered []uint64 // attaches that were granted
}

func (d *deliveries) ChangedFeeds() []protocol.CoreInput { return d.stub.Changes.TakeCore() }

func (d *deliveries) Now() protocol.Instant { return d.stub.Time }

func (d *deliveries) Wake(protocol.Instant) {}

func (d *deliveries) Send(s protocol.Send) {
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

func (d *deliveries) Seed(heads []protocol.FeedHead) { d.stub.Changes.Seed(heads) }

func (d *deliveries) View(read func(session.Reader) error) error { return d.stub.Disk.View(read) }

func (d *deliveries) BeforeStep(in protocol.CoreInput) {
	if in, ok := in.(protocol.Advanced); ok {
		d.heads = append(d.heads, in.Feeds...)
	}
}

func (d *deliveries) Stepped(in protocol.CoreInput, _ *protocol.CoreOutput, err error) {
	if err != nil {
		d.stub.T.Errorf("%T is refused: %v", in, err)
	}
}

// TestWriteWhileStarting: a client writes after the store was read and before the loop turns for the first
// time. The machine is told of the older head first.
func TestWriteWhileStarting(t *testing.T) {
	t.Parallel()
	host := &deliveries{stub: fixture.NewHost(t, "core-1")}
	host.stub.Open(fixture.Space, "s1")
	cfg := protocol.DefaultCoreConfig()
	cfg.Node, cfg.Cluster, cfg.Incarnation = "core-1", "main", "i1"
	d, err := New(host, cfg, 0, rand.New(rand.NewPCG(1, 2)))
	if err == nil {
		err = d.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	host.stub.Open(fixture.Space, "s2")
	d.Wake()
	if len(host.heads) != 2 || host.heads[0].Seq >= host.heads[1].Seq {
		t.Errorf("the machine was told %v, want the head of the start and the one behind it", host.heads)
	}
}

// TestAsksAgain: a node that has asked twice while its attach waits is answered once, in the place of the
// first and with the number of the second. Another process of that name has its own answer.
func TestAsksAgain(t *testing.T) {
	t.Parallel()
	host := &deliveries{stub: fixture.NewHost(t, "core-1")}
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
