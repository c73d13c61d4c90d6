package sweep

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

// brokenBacklog is a core node and an edge. The edge has opened "kiosk", "guest" and "own" for Ann, and has then given the
// first to Bob and removed the label of the second.
type brokenBacklog struct {
	*labelSweeper
	t          *testing.T
	core, edge *syncfixture.Peer
	sweep      Sweep
	revoked    bool
}

func newBrokenBacklog(t *testing.T) *brokenBacklog {
	h := &labelSweeper{sweeper: &sweeper{Host: syncfixture.NewHost(t, "core-1"), level: true}}
	b := &brokenBacklog{labelSweeper: h, t: t, edge: syncfixture.NewPeer(t, "edge-1"), core: &syncfixture.Peer{T: t, Disk: h.Disk, Rep: h.Rep, WallTime: h.WallTime}}
	b.sweep = Sweep{Host: h, Node: "core-1", Erases: true, Backlogs: Backlogs{Patience: time.Hour,
		MaySend: func(string, FreeingWait) bool { return !b.revoked }}}
	for _, id := range []string{"kiosk", "guest", "own"} {
		b.edge.Must(id, session.OpenSession{Labels: map[string]string{"user": "ann"}})
	}
	b.edge.Must("kiosk", session.PatchLabels{Set: map[string]string{"user": "bob"}})
	b.edge.Must("guest", session.PatchLabels{Remove: []string{"user"}})
	return b
}

func (b *brokenBacklog) eraseAnn() {
	b.Do(syncfixture.Space, session.ErasureSession, session.EraseLabel{Label: "user=ann"})
}

// want sweeps for a minute, and compares the refusals of the two corrected sessions. Ann's own session must be erased.
func (b *brokenBacklog) want(when string, kiosk, guest error, awaited ...string) {
	b.t.Helper()
	for range 3 {
		b.ran += 20 * time.Second
		b.sweep.Do()
	}
	b.core.MustView(func(r session.Reader) error {
		for id, want := range map[string]error{"kiosk": kiosk, "guest": guest, "own": session.ErrSessionErased} {
			if _, err := session.ShownHead(r, syncfixture.Space, id); !errors.Is(err, want) {
				b.t.Errorf("%s: %s answers %v, want %v", when, id, err, want)
			}
		}
		nodes, err := session.AwaitedNodes(r, syncfixture.Space, session.LabelHash("user=ann"))
		if !slices.Equal(nodes, awaited) {
			b.t.Errorf("%s: the erasure awaits %v, want %v", when, nodes, awaited)
		}
		return err
	})
}

func TestErasureWaitsForAReplacedLabel(t *testing.T) {
	t.Parallel()
	for _, first := range []string{"request", "upload", "upload through a neighbour"} {
		b := newBrokenBacklog(t)
		front := b.edge.Frame(b.edge.Feed(), 1, 3)
		if first == "upload through a neighbour" {
			neighbour := syncfixture.NewPeer(t, "edge-2")
			neighbour.MustIngest(front)
			front = neighbour.Frame(b.edge.Feed(), 1, 3)
		}
		if first == "request" {
			b.eraseAnn()
			b.core.MustIngest(front)
		} else {
			b.core.MustIngest(front)
			b.eraseAnn()
		}
		b.want(first+" first", session.ErrSessionExpired, session.ErrSessionExpired, "edge-1")
		written := len(b.erased)
		b.ran += 1000 * time.Hour
		b.want("much later", session.ErrSessionExpired, session.ErrSessionExpired, "edge-1")
		if len(b.erased) != written {
			t.Errorf("the sweep keeps writing while it waits: %v", b.erased[written:])
		}
		b.core.MustIngest(b.edge.Frame(b.edge.Feed(), 4, 1))
		b.want("one correction has come", nil, session.ErrSessionExpired, "edge-1")
		b.core.MustIngest(b.edge.Frame(b.edge.Feed(), 5, 1))
		b.want("both have come", nil, nil)
		b.core.MustView(func(r session.Reader) error {
			left, err := session.AwaitingSessions(r, "")
			if len(left) > 0 {
				t.Errorf("records are left for %v", left)
			}
			return err
		})
	}
}

func TestRevokedEdgeHoldsUpNoErasure(t *testing.T) {
	t.Parallel()
	b := newBrokenBacklog(t)
	b.eraseAnn()
	b.core.MustIngest(b.edge.Frame(b.edge.Feed(), 1, 3))
	b.want("the edge is dead", session.ErrSessionExpired, session.ErrSessionExpired, "edge-1")
	b.revoked = true
	b.want("the edge is revoked", session.ErrSessionErased, session.ErrSessionErased)
}

func TestRetentionSparesASessionThatAwaitsItsLabel(t *testing.T) {
	t.Parallel()
	b := newBrokenBacklog(t)
	b.sweep.Settings.Retention = time.Minute
	if err := b.sweep.Start(); err != nil {
		t.Fatal(err)
	}
	b.eraseAnn()
	b.core.MustIngest(b.edge.Frame(b.edge.Feed(), 1, 3))
	for range 5 {
		b.want("the edge is dead", session.ErrSessionExpired, session.ErrSessionExpired, "edge-1")
	}
}
