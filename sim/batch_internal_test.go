package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol"
)

func threeFrames(subject, id string, expect uint64) []trust.Message {
	return trust.FrameMessages(subject, [][]byte{{1}, {2}, {3}}, id, expect)
}

// received has the leader take messages, and returns the answers.
func (s *stream) received(messages ...trust.Message) (answers []published) {
	for _, m := range messages {
		s.receive(s.leader, m, func(got published) { answers = append(answers, got) })
	}
	s.w.pass(100 * time.Millisecond)
	return answers
}

// A stream stores all frames of a batch or none.
func TestBatchIsAtomic(t *testing.T) {
	t.Parallel()
	refused := published{kind: protocol.BatchRefused}
	for name, c := range map[string]struct {
		before func(s *stream, batch []trust.Message) // the last frame is sent
		want   published
		held   uint64
	}{
		"whole":            {func(s *stream, b []trust.Message) { s.received(b[:2]...) }, published{seq: 4, ok: true}, 4},
		"without a first":  {func(s *stream, b []trust.Message) { s.received(b[1]) }, refused, 1},
		"with a gap":       {func(s *stream, b []trust.Message) { s.received(b[0]) }, refused, 1},
		"with a duplicate": {func(s *stream, b []trust.Message) { s.received(b[0], b[1], b[1]) }, refused, 1},
		"too slow": {func(s *stream, b []trust.Message) {
			s.received(b[:2]...)
			s.w.pass(batchTimeout)
		}, refused, 1},
		"under a new leader": {func(s *stream, b []trust.Message) {
			s.received(b[:2]...)
			s.deposed(s.leader)
			s.elect()
		}, refused, 1},
		"overtaken by another frame": {func(s *stream, b []trust.Message) {
			s.received(b[:2]...)
			s.received(trust.FrameMessages("a", [][]byte{{9}}, "other", 1)...)
		}, published{kind: protocol.WrongSequence}, 2},
	} {
		_, s := stream3(t)
		s.mustStore(t, "a", "first", 0)
		batch := threeFrames("a", "batch", 1)
		c.before(s, batch)
		if got := s.received(batch[2]); !slices.Equal(got, []published{c.want}) || s.committed != c.held {
			t.Errorf("%s: the answers are %+v and %d messages are stored, want %+v and %d", name, got, s.committed, c.want, c.held)
		}
	}
}

func TestOpenBatchesAreLimited(t *testing.T) {
	t.Parallel()
	w, s := stream3(t)
	for i := range maxOpenBatches {
		s.received(threeFrames(fmt.Sprint(i), fmt.Sprint(i), 0)[0])
	}
	if got := s.received(threeFrames("a", "early", 0)...); !slices.Equal(got, []published{{kind: protocol.BatchRefused}}) {
		t.Errorf("beside %d open batches the answers are %+v, want a refusal", maxOpenBatches, got)
	}
	s.mustStore(t, "a", "single", 0)
	w.pass(batchTimeout)
	for i, expect := range []uint64{1, 4} { // frames without an id are no duplicates of each other
		if got := s.received(threeFrames("a", fmt.Sprint("late", i), expect)...); !slices.Equal(got, []published{{seq: expect + 3, ok: true}}) {
			t.Errorf("after the open batches have expired the answers are %+v, want number %d", got, expect+3)
		}
	}
}
