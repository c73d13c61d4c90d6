package feedheads_test

import (
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
)

// TestEdgeStart tells heads with cursors, one of which is beyond its feed's end,
// as after a fork that was taken out.
func TestEdgeStart(t *testing.T) {
	t.Parallel()
	p, other := syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "edge-2")
	p.Talk("s", 2)
	other.Talk("t", 0)
	p.MustIngest(other.Frame(other.Feed(), 1, 9))
	p.MustUpdate(func(tx session.Tx) error {
		return uplink.KeepCursors(tx, []protocol.FeedSeq{{Feed: p.Feed(), Seq: 2}, {Feed: other.Feed(), Seq: 7}})
	})
	p.MustView(func(r session.Reader) error {
		got, err := feedheads.EdgeStartOf(r, "edge-1")
		want := []protocol.Persisted{
			{Feed: p.Feed(), Head: p.Head(p.Feed()), Released: 2, Began: 1},
			{Feed: other.Feed(), Head: p.Head(other.Feed()), Released: 1},
		}
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("EdgeStart = %+v, %v, want %+v", got, err, want)
		}
		for node, began := range map[string]uint64{"edge-1": 1, "edge-2": 0} {
			if got, err := feedheads.EdgeStartOf(r, node); err != nil || got[0].Began != began || got[1] != want[1] {
				t.Errorf("EdgeStartOf(%s) = %+v, %v, want the first feed begun at %d", node, got, err, began)
			}
		}
		gone := protocol.Feed{Space: syncfixture.Space, Origin: "edge-9~x"}
		heads, _, _, err := feedheads.EdgeHeads(r, []protocol.Feed{gone, p.Feed()})
		want[0].Released, want[0].Began = 0, 0
		if err != nil || !reflect.DeepEqual(heads, want[:1]) {
			t.Errorf("EdgeHeads = %+v, %v, want %+v", heads, err, want[:1])
		}
		return nil
	})
}

// TestEdgeHeadsOverDamage: the heads that can be read are told, the others later.
func TestEdgeHeadsOverDamage(t *testing.T) {
	t.Parallel()
	p, other := syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "edge-2")
	p.Talk("s", 1)
	other.Talk("t", 1)
	p.MustIngest(other.Frame(other.Feed(), 1, 9))
	f := p.Feed()
	p.Disk.Rot([]byte("f/"+f.Space+"\x00"+string(f.Origin)), rand.New(rand.NewPCG(1, 1)))
	p.MustView(func(r session.Reader) error {
		ins, left, damage, err := feedheads.EdgeHeads(r, []protocol.Feed{f, other.Feed()})
		if len(ins) != 1 || ins[0].Feed != other.Feed() || !slices.Equal(left, []protocol.Feed{f}) ||
			!errors.Is(damage, session.ErrCorrupt) || err != nil {
			t.Errorf("EdgeHeads = %+v, left %v, %v, %v, want that of %v, %v left", ins, left, damage, err, other.Feed(), f)
		}
		return nil
	})
}
