package delivery

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/limits"
)

func readPart(t *testing.T, view func(func(session.Reader) error) error, k *Reads, ask protocol.Attach, ready bool) (in protocol.AttachAsked) {
	t.Helper()
	err := view(func(r session.Reader) error {
		var damage, err error
		in, damage, err = k.AttachAsked(r, ask, ready)
		return errors.Join(damage, err)
	})
	if err != nil {
		t.Fatal(err)
	}
	return in
}

// withheld keeps one space from every node.
type withheld string

func (w withheld) Shares(_, space string) bool { return space != string(w) }

// One step reads the spaces of one part, however many the store has. A node that knows no parts still gets all.
func TestPartReadsOnlyItsSpaces(t *testing.T) {
	t.Parallel()
	core := syncfixture.NewHost(t, "core")
	for i := range 7 {
		core.Open(fmt.Sprint("s", i), "x")
	}
	k := &Reads{limits: &limits.Set{Small: map[limits.Name]int{limits.SpacesPerNode: 2}}, placement: withheld("s4")}
	at := func(space string) protocol.Feed { return protocol.Feed{Space: space} }
	for _, c := range []struct {
		part  protocol.Part
		ready bool
		read  []string
		end   string
	}{
		{protocol.Part{N: 1}, true, []string{"s0", "s1"}, "s2"},
		{protocol.Part{N: 1, To: at("s1")}, true, []string{"s0"}, "s1"},
		{protocol.Part{N: 2, From: at("s2")}, true, []string{"s2", "s3"}, "s5"},
		{protocol.Part{N: 3, From: at("s5")}, true, []string{"s5", "s6"}, ""},
		{protocol.Part{}, true, nil, ""},
		{protocol.Part{N: 1}, false, nil, ""},
	} {
		in := readPart(t, core.Disk.View, k, protocol.Attach{Everything: true, Part: c.part}, c.ready)
		var read []string
		for _, s := range in.Held {
			read = append(read, s.Space)
		}
		if !slices.Equal(read, c.read) || in.Attach.Part.To != at(c.end) {
			t.Errorf("part %+v, ready %v: read %v up to %v, want %v up to %q", c.part, c.ready, read, in.Attach.Part.To, c.read, c.end)
		}
	}
}

// In a space that is divided, a checkpoint stands only for the feeds of the part, in the question and in its answer.
func TestCheckpointWithinAPart(t *testing.T) {
	t.Parallel()
	core := syncfixture.NewPeer(t, "core")
	core.Restarts("till", 60)
	checkpoint(core)
	all := core.Heads()
	var c protocol.Checkpoint
	core.MustView(func(r session.Reader) (err error) {
		c, _, err = new(feedheads.CheckpointCache).Latest(r, syncfixture.Space, protocol.OpsOf(all))
		return err
	})
	part := protocol.Part{N: 2, From: protocol.Feed{Space: syncfixture.Space, Origin: all[20].Origin}, To: protocol.Feed{Space: syncfixture.Space, Origin: all[40].Origin}}
	shown := protocol.SpaceHeads{Space: syncfixture.Space, Checkpoint: c.ID, Known: c.Known()}
	in := readPart(t, core.Disk.View, new(Reads), protocol.Attach{Part: part, Spaces: []protocol.SpaceHeads{shown}}, true)
	short := in.Short[syncfixture.Space]
	if !slices.Equal(in.Attach.Spaces[0].Feeds, all[20:40]) || len(short.Feeds) > 0 || short.Checkpoint != c.ID {
		t.Fatalf("the question stands for %d feeds, and the answer lists %d; want 20 and none", len(in.Attach.Spaces[0].Feeds), len(short.Feeds))
	}
	if got := part.Checkpoint(syncfixture.Space, c).ExpandStates(short.Feeds); len(got) != 20 || !slices.Equal(got, in.Held[0].Feeds) {
		t.Errorf("the answer stands for %d feeds, want the 20 of the part", len(got))
	}
}

// After messages are gone from a stream, edges are asked what they hold only when the other core nodes were.
func TestGreetingWaitsForThePeers(t *testing.T) {
	t.Parallel()
	host := &deliveries{stub: syncfixture.NewHost(t, "core-1"), asking: true}
	cfg := protocol.DefaultCoreConfig()
	cfg.Node, cfg.Cluster, cfg.Incarnation = "core-1", "main", "i1"
	d, err := New(host, cfg, 0, rand.New(rand.NewPCG(1, 2)))
	if err == nil {
		err = d.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	d.Input(protocol.Received{Message: protocol.Attach{Part: protocol.Part{N: 1}, Request: 1, Node: "edge-1", Instance: "i", Cluster: "main"}})
	d.GreetAgain()
	if host.detached > 0 || d.due() != host.Now().Later(askingEvery) {
		t.Errorf("while the peers are asked, %d edges are greeted, and the next look is at %v", host.detached, d.due())
	}
	host.asking = false
	d.Wake()
	d.Wake()
	if host.detached != 1 {
		t.Errorf("afterwards the edge is greeted %d times, want once", host.detached)
	}
}
