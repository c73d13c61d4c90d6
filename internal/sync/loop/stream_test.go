package loop

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// streamStub is a core node's store that says of each frame why it is refused.
type streamStub struct {
	*stub
	refuse func(f *protocol.Frame) error
	commit []string // the frames of each commit, and the position kept with them
	events []string
}

func (s *streamStub) Update(do func(session.Tx) error, then func(error)) {
	s.events = append(s.events, "evidence")
	then(s.disk.Update(do))
}

func (s *streamStub) Ingest(frames []*protocol.Frame, beside func(session.Tx) error, then func([]error, error)) {
	refused := make([]error, len(frames))
	for i, f := range frames {
		refused[i] = s.refuse(f)
	}
	s.update(func(tx session.Tx) error {
		if err := beside(tx); err != nil {
			return err
		}
		at, err := drive.PositionAt(tx, 0)
		s.commit = append(s.commit, fmt.Sprintf("%d frames, position %d", len(frames), at.Seq))
		return err
	})
	then(refused, nil)
}

func (s *streamStub) Passing(error) bool               { return false }
func (s *streamStub) Later(_ time.Duration, do func()) { do() }
func (s *streamStub) Applied(drive.Position)           {}
func (s *streamStub) Seen(f protocol.FrameSeen) {
	s.events = append(s.events, fmt.Sprint("seen ", f.From))
}
func (s *streamStub) Gone(messages uint64) {
	s.events = append(s.events, fmt.Sprint("gone ", messages))
}
func (s *streamStub) Doubt()       { s.events = append(s.events, "doubt") }
func (s *streamStub) Paused(error) {}
func (s *streamStub) Dropped(m *Message, _ error) {
	s.events = append(s.events, fmt.Sprint("dropped ", m.Seq))
}
func (s *streamStub) Refused(*protocol.Frame, error) {}

// message puts ops of the node's feed on a stream.
func (s *stub) message(seq uint64, from vclock.Seq, ops int) Message {
	s.t.Helper()
	f := protocol.Feed{Space: shop, Origin: s.Origin()}
	var data []byte
	err := s.disk.View(func(r session.Reader) error {
		p := protocol.Publish{Feed: f, From: from, MaxOps: ops, MaxBytes: protocol.FrameBytesBudget}
		frame, err := replica.PublishFrame(r, p)
		if err == nil {
			data, err = protocol.AppendMessage(nil, protocol.Upload{Frame: *frame})
		}
		return err
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return Message{Seq: seq, Subject: protocol.OpSubject(f, 1), Data: data}
}

// TestStreamPositions: each commit keeps the position of its own last frame, and none is left out.
func TestStreamPositions(t *testing.T) {
	t.Parallel()
	const ops = 100
	s := &streamStub{stub: newStub(t, "core-1"), refuse: func(*protocol.Frame) error { return nil }}
	for i := range ops {
		s.write(shop, fmt.Sprint("s", i))
	}
	each := drive.MaxCoreIngestOps / ops
	var msgs []Message
	for i := range 2*each + 1 {
		msgs = append(msgs, s.message(uint64(i+1), 1, ops))
	}
	done := false
	stream := Stream{Host: s, Partitions: 1}
	stream.Take("ops", msgs, func() { done = true })
	want := []string{
		fmt.Sprintf("%d frames, position %d", each, each), fmt.Sprintf("%d frames, position %d", each, 2*each),
		fmt.Sprintf("1 frames, position %d", 2*each+1),
	}
	if !done || !slices.Equal(s.commit, want) {
		t.Errorf("got commits %q, done %v, want %q", s.commit, done, want)
	}
}

// TestRefusedFrames: the core half is told of each frame that is refused, of one that forked when the
// evidence is kept, and of messages that are gone.
func TestRefusedFrames(t *testing.T) {
	t.Parallel()
	why := map[vclock.Seq]error{1: replica.ErrFork, 3: replica.ErrGap, 4: errors.New("other")}
	s := &streamStub{stub: newStub(t, "core-1"), refuse: func(f *protocol.Frame) error { return why[f.From] }}
	var msgs []Message
	for i := range vclock.Seq(4) {
		s.write(shop, fmt.Sprint("s", i))
		msgs = append(msgs, s.message(uint64(i+1), i+1, 1))
	}
	msgs[2].Missing = 5
	stream := Stream{Host: s, Partitions: 1}
	stream.Take("ops", msgs, func() { s.events = append(s.events, "done") })
	if want := []string{"gone 5", "doubt", "evidence", "seen 1", "seen 3", "seen 4", "done"}; !slices.Equal(s.events, want) {
		t.Errorf("got %q, want %q", s.events, want)
	}
}

// TestDroppedMessage: after a message that is no frame, the node asks its peers for what the message held.
func TestDroppedMessage(t *testing.T) {
	t.Parallel()
	s := &streamStub{stub: newStub(t, "core-1"), refuse: func(*protocol.Frame) error { return nil }}
	var msgs []Message
	for i := range vclock.Seq(2) {
		s.write(shop, fmt.Sprint("s", i))
		msgs = append(msgs, s.message(uint64(i+1), i+1, 1))
	}
	msgs[1].Data[len(msgs[1].Data)/2] ^= 1
	stream := Stream{Host: s, Partitions: 1}
	stream.Take("ops", msgs, func() { s.events = append(s.events, "done") })
	if want := []string{"dropped 2", "doubt", "done"}; !slices.Equal(s.events, want) {
		t.Errorf("got %q, want %q", s.events, want)
	}
}
