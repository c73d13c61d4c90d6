package ingest_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/ingest"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// TestIngestInParts: where one op fits into a transaction all are taken, in order. What is kept beside them
// comes with the last one, and a frame is refused when a part of it is.
func TestIngestInParts(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	for _, id := range []string{"a", "b", "c", "d", "e"} {
		s.Open(syncfixture.Space, id)
	}
	var frames []*protocol.Frame
	for _, ops := range [][2]int{{1, 1}, {2, 2}, {4, 2}} {
		m, err := protocol.DecodeMessage(s.Upload(vclock.Seq(ops[0]), ops[1]))
		if err != nil {
			t.Fatal(err)
		}
		frame := m.(protocol.Upload).Frame
		frames = append(frames, &frame)
	}
	refusal := errors.New("refused")
	var taken, beside []vclock.Seq
	commit := func(frames []*protocol.Frame, more func(session.Tx) error, then ingest.Ingested) {
		if len(frames) > 1 || len(frames[0].Entries) > 1 {
			then(nil, nil, session.ErrTooBig)
			return
		}
		at := frames[0].From
		if taken = append(taken, at); more != nil {
			beside = append(beside, at)
		}
		refused := []error{nil}
		if at == 2 {
			refused[0] = refusal
		}
		then([]replica.Ingested{{Added: 1}}, refused, nil)
	}
	var refused []error
	ingest.Frames(commit, frames, func(session.Tx) error { return nil }, func(_ []replica.Ingested, why []error, err error) {
		if refused = why; err != nil {
			t.Error(err)
		}
	})
	if want := []vclock.Seq{1, 2, 3, 4, 5}; !slices.Equal(taken, want) || !slices.Equal(beside, want[4:]) {
		t.Errorf("got ops %v and a position with %v, want %v and a position with the last", taken, beside, want)
	}
	if want := []error{nil, refusal, nil}; !slices.Equal(refused, want) {
		t.Errorf("got %v refused, want %v", refused, want)
	}
}

// TestIngestAroundDamage: frames that a damaged record is in the way of do not hold up the others, and the
// position is not kept.
func TestIngestAroundDamage(t *testing.T) {
	t.Parallel()
	var taken []vclock.Seq
	damage := &session.CorruptError{Key: []byte("s/shop")}
	commit := func(frames []*protocol.Frame, more func(session.Tx) error, then ingest.Ingested) {
		for _, f := range frames {
			if f.From == 2 {
				then(nil, nil, damage)
				return
			}
		}
		for _, f := range frames {
			taken = append(taken, f.From)
		}
		if more != nil {
			t.Error("the position is kept beside", frames[0].From)
		}
		then(make([]replica.Ingested, len(frames)), make([]error, len(frames)), nil)
	}
	var frames []*protocol.Frame
	for _, from := range []vclock.Seq{1, 2, 3, 4} {
		frames = append(frames, &protocol.Frame{From: from})
	}
	var got error
	ingest.Frames(commit, frames, func(session.Tx) error { return nil }, func(_ []replica.Ingested, _ []error, err error) { got = err })
	if want := []vclock.Seq{1, 3, 4}; !slices.Equal(taken, want) || !errors.Is(got, session.ErrCorrupt) {
		t.Errorf("got ops %v and the error %v, want %v and the damage", taken, got, want)
	}
}

// TestIngestGoesOnAfterARefusal takes what can be taken of a mixed commit.
func TestIngestGoesOnAfterARefusal(t *testing.T) {
	t.Parallel()
	from, to := syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "core-1")
	from.Talk("s", 5)
	f := from.Feed()
	forked := protocol.NewFrame(f, protocol.Head{}, [][]byte{[]byte("other")})
	noOp := protocol.NewFrame(protocol.Feed{Space: syncfixture.Space, Origin: "edge-3~a"}, protocol.Head{}, [][]byte{[]byte("no op")})
	done, refused := to.MustIngest(from.Frame(f, 1, 2), from.Frame(f, 4, 2), &forked, &noOp, from.Frame(f, 3, 9))
	for i, want := range []error{nil, replica.ErrGap, replica.ErrFork, session.ErrMalformed, nil} {
		if !errors.Is(refused[i], want) || refused[i] != nil && done[i].Added > 0 {
			t.Errorf("frame %d: %+v, %v, want %v", i, done[i], refused[i], want)
		}
	}
	if got := to.Head(f); got != from.Head(f) {
		t.Errorf("head %v, want %v", got, from.Head(f))
	}
	if to.Digest().Sum != from.Digest().Sum {
		t.Error("the digests differ")
	}
}

// TestIngestEndsAtDamage: damage is not the frame's fault, and what was written
// until then must not stay.
func TestIngestEndsAtDamage(t *testing.T) {
	t.Parallel()
	from, to := syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "core-1")
	from.Talk("s", 4)
	f := from.Feed()
	to.MustIngest(from.Frame(f, 1, 3))
	// The record of the session, which the next op is applied to.
	var key []byte
	to.MustView(func(r session.Reader) error {
		for e, err := range r.Scan([]byte("s/"+syncfixture.Space+"\x00s\x00m"), nil, false) {
			if err != nil {
				return err
			}
			key = e.Key
		}
		return nil
	})
	to.Disk.Rot(key, rand.New(rand.NewPCG(1, 2)))
	err := to.Disk.Update(func(tx session.Tx) error {
		_, _, err := ingest.InTx(tx, to.Rep, to.Moment(), []*protocol.Frame{from.Frame(f, 4, 1)})
		return err
	})
	if !errors.Is(err, session.ErrCorrupt) || to.Head(f).Seq != 3 {
		t.Errorf("Ingest over damage: %v, head %d, want ErrCorrupt, 3", err, to.Head(f).Seq)
	}
}

func TestIsRefusal(t *testing.T) {
	t.Parallel()
	inOurs := &session.CorruptError{Key: []byte("o/x"), Err: session.ErrMalformed}
	if ingest.IsRefusal(fmt.Errorf("take: %w", inOurs)) {
		t.Error("damage of our own counts as a refused frame")
	}
	if !ingest.IsRefusal(fmt.Errorf("op: %w", session.ErrMalformed)) || ingest.IsRefusal(errors.New("disk full")) {
		t.Error("want malformed ops refused, and other errors not")
	}
}

func TestOutcome(t *testing.T) {
	t.Parallel()
	fork := fmt.Errorf("frame: %w", &replica.ForkError{At: 3})
	gap := &replica.GapError{Want: 1, Got: 3}
	if got := ingest.Outcome(fork); got != nil {
		t.Errorf("Outcome of a fork = %v, want nil", got)
	}
	if got := ingest.Outcome(gap); !errors.Is(got, replica.ErrGap) {
		t.Errorf("Outcome of a gap = %v, want ErrGap", got)
	}
	if p := ingest.ForkProblem(fork); p == nil || p.Name != "feed_forked" || p.Detail == "" {
		t.Errorf("ForkProblem of a fork = %v", p)
	}
	if p := ingest.ForkProblem(gap); p != nil {
		t.Errorf("ForkProblem of a gap = %v, want nil", p)
	}
}

// TestDeliveries takes four deliveries in commits, of which one fails.
func TestDeliveriesTogether(t *testing.T) {
	t.Parallel()
	frame := func(ops int) protocol.Frame {
		return protocol.NewFrame(protocol.Feed{Space: syncfixture.Space, Origin: "edge-1~a"}, protocol.Head{}, make([][]byte, ops))
	}
	batch := []protocol.Ingest{
		{Attachment: 7, N: 1, Frames: []protocol.Frame{frame(200), frame(56)}},
		{Attachment: 7, N: 2, Frames: []protocol.Frame{frame(1)}},
		{Attachment: 7, N: 3, Frames: []protocol.Frame{frame(200), frame(200)}},
		{Attachment: 7, N: 4, Frames: []protocol.Frame{frame(300)}},
	}
	if got := ingest.OpsIn(batch[2]); got != 400 {
		t.Errorf("OpsIn = %d, want 400", got)
	}
	d := ingest.NewDeliveries(batch)
	chunks := d.Chunks()
	var sizes [][]int
	for _, c := range chunks {
		var of []int
		for _, f := range c.Frames {
			of = append(of, len(f.Entries))
		}
		sizes = append(sizes, of)
	}
	if got, want := fmt.Sprint(sizes), "[[200 56] [1 200] [200] [300]]"; got != want {
		t.Fatalf("commits of %s, want %s", got, want)
	}
	gap, full := &replica.GapError{}, errors.New("disk full")
	d.Done(chunks[0], []error{gap, nil}, nil)
	fork := &replica.ForkError{Feed: batch[1].Frames[0].Feed, At: 1}
	d.Done(chunks[1], []error{fork, nil}, nil)
	d.Done(chunks[2], nil, full)
	d.Done(chunks[3], []error{nil}, nil)
	for i, in := range d.Ingested() {
		want := []error{replica.ErrGap, nil, full, nil}[i]
		if in.Attachment != 7 || in.N != uint64(i+1) || !errors.Is(in.Err, want) {
			t.Errorf("delivery %d: %+v, want %v", i+1, in, want)
		}
	}
	ins := d.Inputs()
	if want := (protocol.ForkSeen{Attachment: 7, Feed: fork.Feed, At: 1}); len(ins) != 5 || ins[0] != want {
		t.Errorf("the machine is told %+v, want first %+v", ins, want)
	}
}
