package streams

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// streamStub is a core node's store that says of each frame why it is refused.
type streamStub struct {
	*syncfixture.Host
	refuse func(f *protocol.Frame) error
	commit []string // the frames of each commit, and the position kept with them
	events []string
}

func (s *streamStub) Update(do func(session.Tx) error, then func(error)) {
	s.events = append(s.events, "evidence")
	then(s.Disk.Update(do))
}

func (s *streamStub) Ingest(frames []*protocol.Frame, beside func(session.Tx) error, then func([]error, error)) {
	refused := make([]error, len(frames))
	for i, f := range frames {
		refused[i] = s.refuse(f)
	}
	s.MustUpdate(func(tx session.Tx) error {
		if err := beside(tx); err != nil {
			return err
		}
		at, err := PositionAt(tx, 0)
		s.commit = append(s.commit, fmt.Sprintf("%d frames, position %d", len(frames), at.Seq))
		return err
	})
	then(refused, nil)
}

func (s *streamStub) Passing(error) bool               { return false }
func (s *streamStub) Later(_ time.Duration, do func()) { do() }
func (s *streamStub) Applied(Position)                 {}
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

// TestStreamPositions: each commit keeps the position of its own last frame, and none is left out.
func TestStreamPositions(t *testing.T) {
	t.Parallel()
	const ops = 100
	s := &streamStub{Host: syncfixture.NewHost(t, "core-1"), refuse: func(*protocol.Frame) error { return nil }}
	for i := range ops {
		s.Open(syncfixture.Space, fmt.Sprint("s", i))
	}
	each := MaxCoreIngestOps / ops
	var msgs []Message
	for i := range 2*each + 1 {
		msgs = append(msgs, message(s.Host, uint64(i+1), 1, ops))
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
	s := &streamStub{Host: syncfixture.NewHost(t, "core-1"), refuse: func(f *protocol.Frame) error { return why[f.From] }}
	var msgs []Message
	for i := range vclock.Seq(4) {
		s.Open(syncfixture.Space, fmt.Sprint("s", i))
		msgs = append(msgs, message(s.Host, uint64(i+1), i+1, 1))
	}
	msgs[2].Missing = 5
	stream := Stream{Host: s, Partitions: 1}
	stream.Take("ops", msgs, func() { s.events = append(s.events, "done") })
	if want := []string{"doubt", "gone 5", "evidence", "seen 1", "seen 3", "seen 4", "done"}; !slices.Equal(s.events, want) {
		t.Errorf("got %q, want %q", s.events, want)
	}
}

// TestDroppedMessage: after a message that is no frame, the node asks its peers for what the message held.
func TestDroppedMessage(t *testing.T) {
	t.Parallel()
	s := &streamStub{Host: syncfixture.NewHost(t, "core-1"), refuse: func(*protocol.Frame) error { return nil }}
	var msgs []Message
	for i := range vclock.Seq(2) {
		s.Open(syncfixture.Space, fmt.Sprint("s", i))
		msgs = append(msgs, message(s.Host, uint64(i+1), i+1, 1))
	}
	msgs[1].Data[len(msgs[1].Data)/2] ^= 1
	stream := Stream{Host: s, Partitions: 1}
	stream.Take("ops", msgs, func() { s.events = append(s.events, "done") })
	if want := []string{"dropped 2", "doubt", "done"}; !slices.Equal(s.events, want) {
		t.Errorf("got %q, want %q", s.events, want)
	}
}

func TestPosition(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "core-1")
	at := func(partition int) (got Position, err error) {
		p.MustView(func(r session.Reader) error {
			got, err = PositionAt(r, partition)
			return nil
		})
		return got, err
	}
	for _, want := range []Position{
		{Stream: "2026-01-02T03:04:05Z", Seq: 77}, {Stream: "2026-01-02T03:04:05Z", Seq: 78, Stored: 1797825623535000000},
	} {
		p.MustUpdate(func(tx session.Tx) error { return KeepPosition(tx, 1, want) })
		if got, err := at(1); got != want || err != nil {
			t.Errorf("PositionAt(1) = %v, %v, want %v", got, err, want)
		}
	}
	if got, err := at(0); got != (Position{}) || err != nil {
		t.Errorf("PositionAt(0) = %v, %v, want none", got, err)
	}
	p.MustUpdate(func(tx session.Tx) error { return tx.Put(positionKey(0), []byte("short")) })
	p.Disk.Rot(positionKey(1), rand.New(rand.NewPCG(1, 2)))
	for partition := range 2 {
		if got, err := at(partition); got != (Position{}) || !errors.Is(err, session.ErrCorrupt) {
			t.Errorf("PositionAt(%d) of damage = %v, %v, want ErrCorrupt", partition, got, err)
		}
	}
}

func TestPositionAgainst(t *testing.T) {
	t.Parallel()
	pos := Position{Stream: "a", Seq: 5}
	for _, c := range []struct {
		pos    Position
		stream StreamID
		last   uint64
		short  time.Duration
		want   error
	}{
		{pos, "a", 5, 0, nil}, {pos, "a", 9, time.Hour, nil}, {Position{}, "a", 0, 0, nil},
		{pos, "b", 9, 0, ErrStreamRecreated},
		{pos, "a", 4, RewindPatience - 1, ErrStreamShort}, {pos, "a", 4, RewindPatience, ErrStreamRecreated},
	} {
		err := c.pos.Against(c.stream, c.last, c.short, RewindPatience)
		if !errors.Is(err, c.want) || (err == nil) != (c.want == nil) {
			t.Errorf("%v.Against(%s, %d, %v) = %v, want %v", c.pos, c.stream, c.last, c.short, err, c.want)
		}
	}
}

func TestPositionHolds(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		read, shown int64
		want        error
	}{{5, 5, nil}, {5, 0, nil}, {0, 5, nil}, {5, 6, ErrStreamRecreated}} {
		if err := (Position{Seq: 1, Stored: c.read}).Holds(c.shown); !errors.Is(err, c.want) || (err == nil) != (c.want == nil) {
			t.Errorf("message read was stored at %d, shown at %d: %v, want %v", c.read, c.shown, err, c.want)
		}
	}
}

func TestMissingBefore(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ next, first, seq, gone, ask uint64 }{
		{5, 1, 5, 0, 5}, {5, 1, 8, 0, 5}, {5, 7, 9, 2, 7}, {5, 9, 9, 4, 9}, {5, 12, 9, 4, 9}, {1, 1, 1, 0, 1},
	} {
		if gone, ask := MissingBefore(c.next, c.first, c.seq); gone != c.gone || ask != c.ask {
			t.Errorf("MissingBefore(%d, %d, %d) = %d, %d, want %d, %d", c.next, c.first, c.seq, gone, ask, c.gone, c.ask)
		}
	}
}

func TestDecodeFrame(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.Talk("s", 2)
	frame := p.Frame(p.Feed(), 1, 9)
	sound := syncfixture.Encode(t, protocol.Upload{Frame: *frame})
	subject := protocol.OpSubject(p.Feed(), 4)
	got, err := DecodeFrame(subject, sound, 4)
	if err != nil || got.Feed != p.Feed() || got.Head() != frame.Head() {
		t.Errorf("DecodeFrame = %+v, %v", got, err)
	}
	broken := append([]byte{}, sound...)
	broken[9] ^= 1
	foreign := protocol.OpSubject(protocol.Feed{Space: syncfixture.Space, Origin: "edge-2~a"}, 4)
	for _, c := range []struct {
		name, subject string
		data          []byte
		want          error
	}{
		{"damaged", subject, broken, protocol.ErrChecksum},
		{"no frame", subject, syncfixture.Encode(t, protocol.Credit{Attachment: 1}), protocol.ErrUnexpected},
		{"foreign subject", foreign, sound, protocol.ErrUnexpected},
		{"wrong partition", "cw.op.9." + subject[len("cw.op.0."):], sound, protocol.ErrMalformed},
	} {
		if got, err := DecodeFrame(c.subject, c.data, 4); got != nil || !errors.Is(err, c.want) {
			t.Errorf("%s: DecodeFrame = %v, %v, want %v", c.name, got, err, c.want)
		}
	}
}

func TestFill(t *testing.T) {
	t.Parallel()
	frame := func(ops int) *protocol.Frame {
		return &protocol.Frame{From: 1, Entries: make([]protocol.Entry, ops)}
	}
	var fill Fill
	for i, c := range []struct {
		ops  int
		want bool
	}{{1000, true}, {24, true}, {1, false}} {
		if got := fill.AddAll([]*protocol.Frame{frame(c.ops)}); got != c.want {
			t.Errorf("frame %d of %d ops: Add = %v, want %v", i, c.ops, got, c.want)
		}
	}
	if len(fill.Frames) != 2 {
		t.Errorf("%d frames, want 2", len(fill.Frames))
	}
	var big Fill
	if !big.AddAll([]*protocol.Frame{frame(MaxCoreIngestOps + 1)}) || big.AddAll([]*protocol.Frame{frame(1)}) {
		t.Error("a frame over the bound: want it alone")
	}
}

// TestRefusedFrame tells the core half where the chains meet.
func TestRefusedFrame(t *testing.T) {
	t.Parallel()
	p, from := syncfixture.NewPeer(t, "core-1"), syncfixture.NewPeer(t, "edge-1")
	from.Talk("s", 3)
	f := from.Feed()
	whole := from.Frame(f, 1, 9)
	p.MustIngest(from.Frame(f, 1, 2))
	ours, _ := whole.ChainAt(2)
	seen := func(frame *protocol.Frame) (got protocol.FrameSeen, err error) {
		p.MustView(func(r session.Reader) error {
			got, err = RefusedFrame(r, frame)
			return nil
		})
		return got, err
	}
	fork := protocol.NewFrame(f, protocol.Head{}, [][]byte{[]byte("x"), []byte("y"), []byte("z")})
	theirs, _ := fork.ChainAt(2)
	got, err := seen(&fork)
	want := protocol.FrameSeen{Feed: f, From: 1, To: 3, Meet: 2, Ours: ours, Theirs: theirs}
	if got != want || err != nil {
		t.Errorf("RefusedFrame of a fork = %+v, %v, want %+v", got, err, want)
	}
	got, err = seen(from.Frame(f, 4, 1))
	if want := (protocol.FrameSeen{Feed: f, From: 4, To: 4, Meet: 2}); got != want || err != nil {
		t.Errorf("RefusedFrame behind a gap = %+v, %v, want %+v", got, err, want)
	}
	next := protocol.NewFrame(f, protocol.Head{Seq: 2, Chain: theirs}, [][]byte{[]byte("z")})
	got, err = seen(&next)
	if want.From = 3; got != want || err != nil {
		t.Errorf("RefusedFrame on top of another chain = %+v, %v, want %+v", got, err, want)
	}
	short := protocol.NewFrame(f, protocol.Head{}, [][]byte{[]byte("x")})
	p.Rot(f, 1)
	if _, err = seen(&short); !errors.Is(err, session.ErrCorrupt) {
		t.Errorf("RefusedFrame at a damaged record = %v, want ErrCorrupt", err)
	}
}

// A stream that lost its end before it was read counts as read when that has been so for a while.
func TestGoal(t *testing.T) {
	t.Parallel()
	g := Goal{Seq: 10}
	for _, look := range []struct {
		at   time.Duration
		last uint64
		want uint64
	}{
		{time.Second, 4, 10}, // perhaps the leader has not caught up
		{10 * time.Second, 12, 10},
		{20 * time.Second, 3, 10},
		{20*time.Second + RewindPatience - 1, 3, 10},
		{20*time.Second + RewindPatience, 4, 4},
		{60 * time.Second, 9, 4},
	} {
		if g.Shown(look.at, look.last); g.Seq != look.want {
			t.Errorf("%v after the start the stream ends at %d: the goal is %d, want %d", look.at, look.last, g.Seq, look.want)
		}
	}
}

func (*streamStub) Overruled(protocol.FeedSeq) { panic("no frame of these tests overrules") }

// message puts ops of the node's feed on a stream.
func message(s *syncfixture.Host, seq uint64, from vclock.Seq, ops int) Message {
	s.T.Helper()
	f := protocol.Feed{Space: syncfixture.Space, Origin: s.Origin()}
	return Message{Seq: seq, Subject: protocol.OpSubject(f, 1), Data: s.Upload(from, ops)}
}
