package sweep

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/changelog"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// crowd gives one frame for each writer of the session news. The first opens it, and the others answer unaware of each other.
func crowd(t *testing.T, writers int) (frames []*protocol.Frame) {
	t.Helper()
	for i := range uint32(writers) {
		origin := vclock.Origin(fmt.Sprintf("till~%08x", i*2654435761))
		op := session.Op{Dot: vclock.Dot{Origin: origin, Seq: 1}, Space: syncfixture.Space, Session: "news", Body: session.Open{}}
		if i > 0 {
			op.Deps = vclock.Of(vclock.Dot{Origin: frames[0].Origin, Seq: 1})
			op.Body = session.Put{Role: "user", Content: []byte(`"yes"`)}
		}
		data, err := op.Append(nil)
		if err != nil {
			t.Fatal(err)
		}
		frames = append(frames, new(protocol.NewFrame(protocol.Feed{Space: syncfixture.Space, Origin: origin}, protocol.Head{}, [][]byte{data})))
	}
	return frames
}

// dueAfter takes frames, and gives the checkpoints that are due then.
func dueAfter(p *syncfixture.Peer, frames ...*protocol.Frame) (due []session.Command) {
	p.T.Helper()
	if _, refused := p.MustIngest(frames...); errors.Join(refused...) != nil {
		p.T.Fatal(errors.Join(refused...))
	}
	p.MustView(func(r session.Reader) (err error) {
		due, err = Checkpoints(r, p.ID.Node, Changed{Space: syncfixture.Space, Sessions: []string{"news"}}, session.WideVersion, p.WallTime)
		return err
	})
	return due
}

// longestInReplay gives the bytes of the longest version in a replay. At the other node, each version must cover exactly
// the changes so far.
func longestInReplay(p *syncfixture.Peer, id string, other *syncfixture.Peer) (longest int) {
	p.T.Helper()
	p.MustView(func(r session.Reader) error {
		changes, _, _, err := changelog.List(r, syncfixture.Space, id, vclock.Vector{}, session.Bounds{Count: 1 << 20, Bytes: 1 << 30})
		known, given := session.CheckpointsOf(r, syncfixture.Space), vclock.Vector{}
		for _, c := range changes {
			dot, malformed := vclock.ParseDot(c.Dot)
			given = given.With(dot)
			short, unread := known.Shorten(id, given)
			longest, err = max(longest, len(short.String())), errors.Join(err, malformed, unread)
			other.MustView(func(r session.Reader) error {
				covered, err := short.Vector(r, syncfixture.Space)
				if covered.Compare(given) != vclock.Equal {
					p.T.Errorf("the version after %s covers %d ops, want the %d given", dot, covered.Sum(), given.Sum())
				}
				return err
			})
		}
		return err
	})
	return longest
}

// The versions in a replay do not grow with the writers who came between two checkpoints, also at a node that got their
// ops in a somewhat different order.
func TestReplayOfACrowd(t *testing.T) {
	t.Parallel()
	const mostBytes = 1400 // the second 300 origins take 3,800
	core, other := syncfixture.NewPeer(t, "core-1"), syncfixture.NewPeer(t, "core-2")
	frames := crowd(t, 400)
	core.WriteAll(dueAfter(core, frames[:100]...))
	other.TakeAll(core)
	core.WriteAll(dueAfter(core, frames[100:]...))
	for part := range slices.Chunk(frames[100:], 50) {
		slices.Reverse(part)
	}
	dueAfter(other, frames[100:]...)
	other.TakeAll(core)
	for _, id := range []string{"news", ""} {
		for _, longest := range []int{longestInReplay(core, id, other), longestInReplay(other, id, core)} {
			if longest == 0 || longest > mostBytes {
				t.Errorf("the longest version of %q has %d bytes, want at most %d", id, longest, mostBytes)
			}
		}
	}
}

// Few writers get no steps, no step is written twice, and an attach names none.
func TestStepsOfACrowd(t *testing.T) {
	t.Parallel()
	frames := crowd(t, 10*session.WideVersion)
	if due := dueAfter(syncfixture.NewPeer(t, "core-1"), frames[:2*session.WideVersion-1]...); len(due) != 2 {
		t.Errorf("%d checkpoints for few writers, want that of the space and that of the session", len(due))
	}
	core := syncfixture.NewPeer(t, "core-1")
	all := dueAfter(core, frames...)
	if len(all) != 20 {
		t.Fatalf("%d checkpoints, want ten for the space and ten for the session", len(all))
	}
	core.WriteAll(all[:5])
	rest := dueAfter(core)
	if len(rest) != 15 {
		t.Errorf("%d checkpoints are due after 5 of 20", len(rest))
	}
	core.WriteAll(rest)
	if due := dueAfter(core); len(due) != 0 {
		t.Errorf("%d checkpoints are due after all were written", len(due))
	}
	core.MustView(func(r session.Reader) error {
		named, err := session.CheckpointsOf(r, syncfixture.Space).Latest(1 << 20)
		if len(named) != 1 {
			t.Errorf("an attach may name %d checkpoints, want 1", len(named))
		}
		return err
	})
}

// A damaged op costs the steps, but not the checkpoint of its session.
func TestStepsWithADamagedOp(t *testing.T) {
	t.Parallel()
	core, frames := syncfixture.NewPeer(t, "core-1"), crowd(t, 3*session.WideVersion)
	dueAfter(core, frames...)
	core.MustUpdate(func(tx session.Tx) error {
		return tx.Put(session.OpKey(syncfixture.Space, frames[9].Origin, 1), []byte{0xff})
	})
	if due := dueAfter(core); len(due) != 2 {
		t.Errorf("%d checkpoints, want that of the space and that of the session", len(due))
	}
}
