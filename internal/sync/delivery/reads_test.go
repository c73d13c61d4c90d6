package delivery

import (
	"errors"
	"fmt"
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// TestAttachOfFenced: evidence that another part of the node has kept counts too.
func TestAttachOfFenced(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "core-1")
	forked := protocol.NewFrame(protocol.Feed{Space: syncfixture.Space, Origin: "edge-1~a"}, protocol.Head{}, [][]byte{[]byte("x")})
	p.MustUpdate(func(tx session.Tx) error { return origins.KeepEvidence(tx, &forked) })
	p.MustView(func(r session.Reader) error {
		for origin, want := range map[vclock.Origin]bool{"edge-1~a": true, "edge-1~b": false} {
			in, damage, err := new(Reads).AttachAsked(r, protocol.Attach{Part: protocol.Part{N: 1}, Origin: origin}, true)
			if in.Fenced != want || damage != nil || err != nil {
				t.Errorf("attach of %s: fenced %v, want %v (%v, %v)", origin, in.Fenced, want, damage, err)
			}
		}
		return nil
	})
}

func TestExcuses(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		in   protocol.CoreInput
		err  error
		want bool
	}{
		{protocol.Received{}, protocol.ErrUnexpected, true},
		{protocol.FrameSeen{}, fmt.Errorf("head: %w", protocol.ErrDisorder), true},
		{protocol.FrameSeen{}, protocol.ErrMalformed, false},
		{protocol.Advanced{}, protocol.ErrDisorder, false},
	} {
		if got := Tolerates(c.in, c.err); got != c.want {
			t.Errorf("CoreExcuses(%T, %v) = %v, want %v", c.in, c.err, got, c.want)
		}
	}
	if !uplink.Tolerates(protocol.Received{}) || uplink.Tolerates(protocol.Persisted{}) {
		t.Error("EdgeExcuses: want messages alone excused")
	}
}

func TestAttachAsked(t *testing.T) {
	t.Parallel()
	p, e1, e2 := syncfixture.NewPeer(t, "core-1"), syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "edge-2")
	e1.Talk("s", 3)
	e2.Talk("t", 1)
	first, second := e1.Frame(e1.Feed(), 1, 9), e2.Frame(e2.Feed(), 1, 9)
	p.MustIngest(first, second)
	var damage error
	asked := func(everything bool, spaces ...protocol.SpaceHeads) (in protocol.AttachAsked) {
		p.MustView(func(r session.Reader) (err error) {
			in, damage, err = new(Reads).AttachAsked(r, protocol.Attach{Part: protocol.Part{N: 1}, Everything: everything, Spaces: spaces}, true)
			return err
		})
		return in
	}
	heads := protocol.SpaceHeads{Space: syncfixture.Space, Feeds: []protocol.OriginHead{
		{Origin: e1.Rep.Origin(), Seq: 2}, {Origin: "edge-9~a", Seq: 5},
	}}
	chain, _ := first.ChainAt(2)
	state := func(f *protocol.Frame, common protocol.Head) protocol.FeedState {
		return protocol.FeedState{Origin: f.Origin, Head: f.Head(), Common: common}
	}
	want := []protocol.SpaceState{{Space: syncfixture.Space, Feeds: []protocol.FeedState{
		state(first, protocol.Head{Seq: 2, Chain: chain}), state(second, protocol.Head{}),
	}}}
	if got := asked(false, heads); !got.Ready || !reflect.DeepEqual(got.Held, want) {
		t.Errorf("AttachAsked = %+v, want %+v", got.Held, want)
	}
	got := asked(true, protocol.SpaceHeads{Space: "zoo"}).Held
	if len(got) != 2 || got[0].Space != syncfixture.Space || got[1].Space != "zoo" {
		t.Errorf("AttachAsked for everything = %+v, want the spaces held and asked for", got)
	}
	p.Rot(e1.Feed(), 2) // the chain there cannot be told: as if nothing were common
	want[0].Feeds[0].Common = protocol.Head{}
	if got := asked(false, heads).Held; !reflect.DeepEqual(got, want) || !errors.Is(damage, session.ErrCorrupt) {
		t.Errorf("AttachAsked over damage = %+v, %v, want %+v and the damage", got, damage, want)
	}
}

func TestReadMissing(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "core-1")
	p.Talk("s", 9)
	f := p.Feed()
	read := func(after vclock.Seq, ops int) (got Missed) {
		p.MustView(func(r session.Reader) (err error) {
			got, err = new(Reads).Missing(r, protocol.ReadMissing{Attachment: 3, Space: syncfixture.Space, MaxOps: ops, MaxBytes: 1 << 20,
				After: vclock.Of(vclock.Dot{Origin: f.Origin, Seq: after})})
			return err
		})
		return got
	}
	check := func(name string, got Missed, to vclock.Seq, more, damaged bool) {
		t.Helper()
		if got.Read.Attachment != 3 || got.Read.Space != syncfixture.Space || got.Read.Frames != len(got.Frames) ||
			got.Read.Reached.At(f.Origin) != to || got.Read.More != more ||
			errors.Is(got.Damage, session.ErrCorrupt) != damaged {
			t.Errorf("%s: ReadMissing = %+v, %v, want up to %d, more %v, damage %v",
				name, got.Read, got.Damage, to, more, damaged)
		}
	}
	check("all", read(2, 99), 10, false, false)
	check("a part", read(2, 3), 5, true, false)
	check("nothing", read(10, 99), 10, false, false)
	p.Rot(f, 7)
	check("up to damage", read(2, 99), 6, false, true)
	if got := read(6, 9); len(got.Frames) != 0 || got.Damage == nil || got.Read.More {
		t.Errorf("at damage: %+v, want nothing and the damage", got)
	}
}

// inTurns gives a core node that has 50 ops of each of two edges, which came in turns.
func inTurns(t *testing.T) (p, a, b *syncfixture.Peer) {
	t.Helper()
	p, a, b = syncfixture.NewPeer(t, "core-1"), syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "edge-2")
	a.Talk("s", 49)
	b.Talk("t", 49)
	for n := range vclock.Seq(50) {
		p.MustIngest(a.Frame(a.Feed(), n+1, 1), b.Frame(b.Feed(), n+1, 1))
	}
	return p, a, b
}

// TestReadMissingBoundsFrames reads feeds that took turns, one frame an op.
func TestReadMissingBoundsFrames(t *testing.T) {
	t.Parallel()
	p, a, b := inTurns(t)
	p.MustView(func(r session.Reader) error {
		got, err := new(Reads).Missing(r, protocol.ReadMissing{Space: syncfixture.Space, MaxOps: 500, MaxBytes: 1 << 20})
		n := vclock.Seq(protocol.MaxDeliverFrames / 2)
		want := vclock.Of(vclock.Dot{Origin: a.Rep.Origin(), Seq: n}, vclock.Dot{Origin: b.Rep.Origin(), Seq: n})
		if err != nil || got.Read.Frames != protocol.MaxDeliverFrames || !got.Read.More ||
			got.Read.Reached.String() != want.String() {
			t.Errorf("ReadMissing = %d frames, reached %v, more %v, %v, want %d, %v, true",
				got.Read.Frames, got.Read.Reached, got.Read.More, err, protocol.MaxDeliverFrames, want)
		}
		return nil
	})
}

func TestDeliverOf(t *testing.T) {
	t.Parallel()
	f := protocol.Feed{Space: syncfixture.Space, Origin: "edge-1~a"}
	to := protocol.Delivery{Node: "edge-2", Attachment: 4, N: 9}
	for bytes, want := range map[int]protocol.Compression{
		protocol.CompressAbove: protocol.Plain, protocol.CompressAbove + 1: protocol.Zstd,
	} {
		frame := protocol.NewFrame(f, protocol.Head{}, [][]byte{make([]byte, bytes)})
		got := protocol.DeliverOf(to, []*protocol.Frame{&frame})
		if got.Attachment != 4 || got.N != 9 || got.Compression != want ||
			!reflect.DeepEqual(got.Frames, []protocol.Frame{frame}) {
			t.Errorf("DeliverOf %d bytes = %d, %d, compression %d, want %d",
				bytes, got.Attachment, got.N, got.Compression, want)
		}
	}
}

func TestChainsAndDigest(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "core-1")
	p.Talk("s", 4)
	frame, before := p.Frame(p.Feed(), 1, 9), p.Digest()
	if before.Vector.At(p.Rep.Origin()) != 5 || before.Sum == (protocol.Sum{}) {
		t.Errorf("Digest = %+v, want that of 5 ops", before)
	}
	p.Must("s", syncfixture.Say("more"))
	if p.Digest().Sum == before.Sum {
		t.Error("the digest does not tell states apart")
	}
	p.Rot(p.Feed(), 2)
	p.MustView(func(r session.Reader) error {
		got, damage, err := Chains(r, protocol.LookupChains{Node: "edge-1", Feed: p.Feed(), Seqs: []vclock.Seq{1, 2, 5, 7}})
		one, _ := frame.ChainAt(1)
		want := protocol.ChainsFound{Node: "edge-1", Feed: p.Feed(),
			Heads: []protocol.Head{{Seq: 1, Chain: one}, frame.Head()}}
		if err != nil || !errors.Is(damage, session.ErrCorrupt) || !reflect.DeepEqual(got, want) {
			t.Errorf("Chains = %+v, %v, %v, want %+v and the damage", got, damage, err, want)
		}
		d, damage, err := repair.DigestOf(r, protocol.DigestAsk{Space: syncfixture.Space})
		if err != nil || !errors.Is(damage, session.ErrCorrupt) || d.Sum != (protocol.Sum{}) {
			t.Errorf("Digest over damage: %+v, %v, %v, want the damage and no sum", d, damage, err)
		}
		return nil
	})
}

func TestAttachedAgain(t *testing.T) {
	t.Parallel()
	var a Attached
	if got := a.Again(); got != nil {
		t.Errorf("Again() with nobody = %v", got)
	}
	for _, f := range []protocol.Fact{
		protocol.NodeAttached{Node: "edge-2", Attachment: 1}, protocol.NodeAttached{Node: "edge-1", Attachment: 2},
		protocol.NodeAttached{Node: "edge-3", Attachment: 3}, protocol.NodeAttached{Node: "edge-2", Attachment: 4},
		protocol.NodeGone{Node: "edge-2", Attachment: 1}, protocol.NodeGone{Node: "edge-3", Attachment: 3},
	} {
		a.Note(f)
	}
	detach := func(node string, n uint64) protocol.Send {
		return protocol.Send{Place: protocol.ToNode, Name: node, Message: protocol.Detach{Attachment: n}}
	}
	if got, want := a.Again(), []protocol.Send{detach("edge-1", 2), detach("edge-2", 4)}; !reflect.DeepEqual(got, want) {
		t.Errorf("Again() = %v, want %v", got, want)
	}
}

// Nodes that lack the same share a read, unless they take different numbers of frames.
func TestReadsKeepToMaxFrames(t *testing.T) {
	t.Parallel()
	p, _, _ := inTurns(t)
	var reads Reads
	p.MustView(func(r session.Reader) error {
		for _, c := range []struct{ most, want int }{{protocol.MaxDeliverOps, 100}, {0, protocol.MaxDeliverFrames}} {
			got, err := reads.Missing(r, protocol.ReadMissing{Space: syncfixture.Space, MaxOps: 500, MaxBytes: 1 << 20, MaxFrames: c.most})
			if err != nil || len(got.Frames) != c.want {
				t.Errorf("MaxFrames %d: %d frames, %v; want %d", c.most, len(got.Frames), err, c.want)
			}
		}
		return nil
	})
}
