package loop

import (
	"errors"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// TestIngestInParts: where one op fits into a transaction all are taken, in order. What is kept beside them
// comes with the last one, and a frame is refused when a part of it is.
func TestIngestInParts(t *testing.T) {
	t.Parallel()
	s := newStub(t, "edge-1")
	for _, id := range []string{"a", "b", "c", "d", "e"} {
		s.write(shop, id)
	}
	var frames []*protocol.Frame
	for _, ops := range [][2]int{{1, 1}, {2, 2}, {4, 2}} {
		m, err := protocol.DecodeMessage(s.message(1, vclock.Seq(ops[0]), ops[1]).Data)
		if err != nil {
			t.Fatal(err)
		}
		frame := m.(protocol.Upload).Frame
		frames = append(frames, &frame)
	}
	refusal := errors.New("refused")
	var taken, beside []vclock.Seq
	commit := func(frames []*protocol.Frame, more func(session.Tx) error, then Ingested) {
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
	Ingest(commit, frames, func(session.Tx) error { return nil }, func(_ []replica.Ingested, why []error, err error) {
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
	commit := func(frames []*protocol.Frame, more func(session.Tx) error, then Ingested) {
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
	Ingest(commit, frames, func(session.Tx) error { return nil }, func(_ []replica.Ingested, _ []error, err error) { got = err })
	if want := []vclock.Seq{1, 3, 4}; !slices.Equal(taken, want) || !errors.Is(got, session.ErrCorrupt) {
		t.Errorf("got ops %v and the error %v, want %v and the damage", taken, got, want)
	}
}
