package loop

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// crowd gives one frame for each writer of the session news. The first opens it, and the others answer unaware of each other.
func crowd(t *testing.T, writers int) (frames []*protocol.Frame) {
	t.Helper()
	for i := range uint32(writers) {
		origin := vclock.Origin(fmt.Sprintf("till~%08x", i*2654435761))
		op := session.Op{Dot: vclock.Dot{Origin: origin, Seq: 1}, Space: space, Session: "news", Body: session.Open{}}
		if i > 0 {
			op.Deps = vclock.Of(vclock.Dot{Origin: frames[0].Origin, Seq: 1})
			op.Body = session.Put{Role: "user", Content: []byte(`"yes"`)}
		}
		data, err := op.Append(nil)
		if err != nil {
			t.Fatal(err)
		}
		frames = append(frames, new(protocol.NewFrame(protocol.Feed{Space: space, Origin: origin}, protocol.Head{}, [][]byte{data})))
	}
	return frames
}

// dueAfter takes frames, and gives the checkpoints that are due then.
func (p *peer) dueAfter(frames ...*protocol.Frame) (due []session.Command) {
	p.t.Helper()
	if _, refused := p.ingest(frames...); errors.Join(refused...) != nil {
		p.t.Fatal(errors.Join(refused...))
	}
	p.view(func(r session.Reader) (err error) {
		due, err = Checkpoints(r, p.id.Node, Changed{Space: space, Sessions: []string{"news"}}, session.WideVersion, p.wall)
		return err
	})
	return due
}

func (p *peer) writeAll(commands []session.Command) {
	p.t.Helper()
	for _, cmd := range commands {
		p.must(cmd.Session, cmd.Do)
	}
}

// longestInReplay gives the bytes of the longest version in a replay. At the other node, each version must cover exactly
// the changes so far.
func (p *peer) longestInReplay(id string, other *peer) (longest int) {
	p.t.Helper()
	p.view(func(r session.Reader) error {
		changes, _, _, err := Changes(r, space, id, vclock.Vector{}, session.Bounds{Count: 1 << 20, Bytes: 1 << 30})
		known, given := session.CheckpointsOf(r, space), vclock.Vector{}
		for _, c := range changes {
			dot, malformed := vclock.ParseDot(c.Dot)
			given = given.With(dot)
			short, unread := known.Shorten(id, given)
			longest, err = max(longest, len(short.String())), errors.Join(err, malformed, unread)
			other.view(func(r session.Reader) error {
				covered, err := short.Vector(r, space)
				if covered.Compare(given) != vclock.Equal {
					p.t.Errorf("the version after %s covers %d ops, want the %d given", dot, covered.Sum(), given.Sum())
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
	core, other := newPeer(t, "core-1"), newPeer(t, "core-2")
	frames := crowd(t, 400)
	core.writeAll(core.dueAfter(frames[:100]...))
	other.takeAll(core)
	core.writeAll(core.dueAfter(frames[100:]...))
	for part := range slices.Chunk(frames[100:], 50) {
		slices.Reverse(part)
	}
	other.dueAfter(frames[100:]...)
	other.takeAll(core)
	for _, id := range []string{"news", ""} {
		for _, longest := range []int{core.longestInReplay(id, other), other.longestInReplay(id, core)} {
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
	if due := newPeer(t, "core-1").dueAfter(frames[:2*session.WideVersion-1]...); len(due) != 2 {
		t.Errorf("%d checkpoints for few writers, want that of the space and that of the session", len(due))
	}
	core := newPeer(t, "core-1")
	all := core.dueAfter(frames...)
	if len(all) != 20 {
		t.Fatalf("%d checkpoints, want ten for the space and ten for the session", len(all))
	}
	core.writeAll(all[:5])
	rest := core.dueAfter()
	if len(rest) != 15 {
		t.Errorf("%d checkpoints are due after 5 of 20", len(rest))
	}
	core.writeAll(rest)
	if due := core.dueAfter(); len(due) != 0 {
		t.Errorf("%d checkpoints are due after all were written", len(due))
	}
	core.view(func(r session.Reader) error {
		named, err := session.CheckpointsOf(r, space).Latest(1 << 20)
		if len(named) != 1 {
			t.Errorf("an attach may name %d checkpoints, want 1", len(named))
		}
		return err
	})
}

// A damaged op costs the steps, but not the checkpoint of its session.
func TestStepsWithADamagedOp(t *testing.T) {
	t.Parallel()
	core, frames := newPeer(t, "core-1"), crowd(t, 3*session.WideVersion)
	core.dueAfter(frames...)
	core.update(func(tx session.Tx) error { return tx.Put(session.OpKey(space, frames[9].Origin, 1), []byte{0xff}) })
	if due := core.dueAfter(); len(due) != 2 {
		t.Errorf("%d checkpoints, want that of the space and that of the session", len(due))
	}
}
