package streams

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Message is a stored message of a stream. Without a subject it only says that the messages up to Seq are missing at
// the end of the stream.
type Message struct {
	Seq     uint64 // in the stream, counted from 1
	Subject string
	Header  map[string][]string // nil if there is none
	Data    []byte
	Stored  int64 // when, in nanoseconds since 1970; 0 if it is not known
	// Pending is how many more were stored when this one was read.
	Pending uint64
	// Missing is how many numbers before Seq the stream could not show at
	// any replica that answers: expired by age, or damage.
	Missing uint64
}

// StreamHost does the work of a [Stream]. Its methods may call then at once.
type StreamHost interface {
	View(read func(session.Reader) error) error
	Update(do func(session.Tx) error, then func(error))
	// Ingest takes frames in one commit, with what beside writes.
	Ingest(frames []*protocol.Frame, beside func(session.Tx) error, then func(refused []error, err error))
	// Passing reports whether an error of the store may pass by itself, as when a disk is full.
	Passing(err error) bool
	// Later calls do after a pause.
	Later(pause time.Duration, do func())

	// Applied tells that the store has the stream up to a position.
	Applied(through Position)
	// Seen tells [delivery.Delivery] of a frame that was refused.
	Seen(f protocol.FrameSeen)
	// Overruled calls [uplink.Uplink.Overruled].
	Overruled(after protocol.FeedSeq)
	// Gone tells that messages were gone from the stream before they were read.
	Gone(messages uint64)
	// Doubt has the node visit its peers, which may hold what the stream did not bring; see
	// [refill.Runner.Doubt].
	Doubt()
	// Paused tells why the stream is not applied; nil: it is.
	Paused(why error)
	// Dropped and Refused tell of a message that is no frame, and of a frame that the store
	// does not take. A frame that could not be compared is reported as an error of its own.
	Dropped(m *Message, why error)
	Refused(f *protocol.Frame, why error)
	// Fail says that the node cannot go on.
	Fail(doing string, err error)
}

// Stream takes the frames of one stream into the store of a core node.
type Stream struct {
	Host                  StreamHost
	Partition, Partitions int
}

// Take commits messages in order, in as few commits as their size allows. The position is
// committed with the frames that it stands for.
func (s *Stream) Take(stream StreamID, msgs []Message, done func()) {
	if len(msgs) == 0 {
		done()
		return
	}
	frames, n, dropped := s.decode(msgs)
	commit := func() { s.commit(stream, msgs, n, frames, dropped, done) }
	if len(frames) > 0 && !dropped && overrules(msgs[0].Subject) {
		s.makeWay(frames[0], commit)
		return
	}
	commit()
}

// commit takes the frames of the first n messages, and then the other messages.
func (s *Stream) commit(stream StreamID, msgs []Message, n int, frames []*protocol.Frame, dropped bool, done func()) {
	end := Position{Stream: stream, Seq: msgs[n-1].Seq, Stored: msgs[n-1].Stored}
	keep := func(tx session.Tx) error { return KeepPosition(tx, s.Partition, end) }
	var refused []error
	s.insist(func(then func(error)) {
		s.Host.Ingest(frames, keep, func(why []error, err error) {
			refused = why
			then(err)
		})
	}, func() {
		s.Host.Applied(end)
		var gone uint64
		for i := range msgs[:n] {
			gone += msgs[i].Missing
		}
		if gone > 0 || dropped { // first, so that the other core nodes are asked before the edges
			s.Host.Doubt()
		}
		if gone > 0 {
			s.Host.Gone(gone)
		}
		s.refuse(frames, refused, func() { s.Take(stream, msgs[n:], done) })
	})
}

// decode takes messages from the front until their ops fill a commit. A message that is no
// frame, or not that of its subject, is dropped.
func (s *Stream) decode(msgs []Message) (frames []*protocol.Frame, n int, dropped bool) {
	var fill Fill
	for i := range msgs {
		m := &msgs[i]
		if i > 0 && (overrules(m.Subject) || overrules(msgs[0].Subject)) { // such a frame has a commit of its own
			return fill.Frames, i, dropped
		}
		if m.Subject == "" {
			continue
		}
		got, err := DecodeFrames(m.Subject, m.Data, s.Partitions)
		if err != nil {
			s.Host.Dropped(m, err)
			dropped = true
			continue
		}
		if !fill.AddAll(got) {
			return fill.Frames, i, dropped
		}
	}
	return fill.Frames, len(msgs), dropped
}

// Pauses between tries to apply a stream.
const (
	minRetryPause = 50 * time.Millisecond
	maxRetryPause = 5 * time.Second
)

// insist tries again while what is in the way may pass: a record that is damaged until it
// is repaired, a disk that is full. The stream keeps what comes meanwhile.
func (s *Stream) insist(try func(then func(error)), then func()) {
	pause, paused := minRetryPause, false
	var again func()
	again = func() {
		try(func(err error) {
			switch {
			case err == nil:
				if paused {
					s.Host.Paused(nil)
				}
				then()
			case errors.Is(err, session.ErrCorrupt) || s.Host.Passing(err):
				paused = true
				s.Host.Paused(err)
				wait := pause
				pause = min(2*pause, maxRetryPause)
				s.Host.Later(wait, again)
			default:
				s.Host.Fail(fmt.Sprintf("apply stream %d", s.Partition), err)
			}
		})
	}
	again()
}

// refuse tells the core half of the frames that the store did not take, and keeps the
// evidence of a fork before.
func (s *Stream) refuse(frames []*protocol.Frame, refused []error, then func()) {
	for i, why := range refused {
		if why == nil {
			continue
		}
		f := frames[i]
		seen, err := storeread.Value(s.Host.View, func(r session.Reader) (protocol.FrameSeen, error) { return RefusedFrame(r, f) })
		s.Host.Refused(f, errors.Join(why, err))
		switch {
		case errors.Is(err, session.ErrCorrupt): // it is repaired, and the frame comes again if it is needed
		case err != nil:
			s.Host.Fail("look into a refused frame", err)
			return
		case errors.Is(why, replica.ErrFork) || seen.Ours.Differs(seen.Theirs): // other content may have filled its gap
			s.insist(func(then func(error)) {
				s.Host.Update(func(tx session.Tx) error { return origins.KeepEvidence(tx, f) }, then)
			}, func() {
				s.Host.Seen(seen)
				s.refuse(frames[i+1:], refused[i+1:], then)
			})
			return
		default:
			s.Host.Seen(seen)
		}
	}
	then()
}

// StreamID tells one life of a stream from the next: a stream that was deleted
// and made again has another one, though name and settings are the same.
type StreamID string

// Position is how far a partition's stream has been applied. The zero Position
// is the beginning of whatever stream there is.
type Position struct {
	Stream StreamID
	Seq    uint64
	// Stored is when message Seq was stored, in nanoseconds since 1970; 0 if that is not known.
	Stored int64
}

func positionKey(partition int) []byte { return fmt.Appendf(nil, "n/stream/%d", partition) }

// PositionAt gives what [KeepPosition] kept, zero if nothing. After an error
// that wraps [session.ErrCorrupt] the stream is read from its beginning: what is
// held is recognised by feed numbers.
func PositionAt(r session.Reader, partition int) (Position, error) {
	key := positionKey(partition)
	b, err := r.Get(key)
	if err != nil || b == nil {
		return Position{}, err
	}
	if len(b) < 8 {
		return Position{}, &session.CorruptError{Key: key, Err: fmt.Errorf("position of %d bytes", len(b)),
			Hint: "the stream is read from its beginning"}
	}
	p := Position{Seq: binary.BigEndian.Uint64(b)}
	stream, stored, _ := bytes.Cut(b[8:], []byte{0})
	if len(stored) == 8 {
		p.Stored = int64(binary.BigEndian.Uint64(stored))
	}
	p.Stream = StreamID(stream)
	return p, nil
}

// KeepPosition keeps a position, in the transaction of the frames before it.
func KeepPosition(tx session.Tx, partition int, p Position) error {
	b := append(binary.BigEndian.AppendUint64(nil, p.Seq), p.Stream...)
	if p.Stored != 0 { // records without it have nothing behind the stream
		b = binary.BigEndian.AppendUint64(append(b, 0), uint64(p.Stored))
	}
	return tx.Put(positionKey(partition), b)
}

// ErrStreamRecreated says that a position means nothing in the present stream:
// it was made again, or lost what was stored. Reading starts at the zero
// Position; what was applied already is recognised by feed numbers.
var ErrStreamRecreated = errors.New("drive: stream was made again")

// ErrStreamShort says that the stream ends before the position, perhaps because
// its new leader has not caught up: ask again.
var ErrStreamShort = errors.New("drive: stream ends before the position")

// Against holds a position against the stream as its leader shows it, with its
// last number. It returns [ErrStreamRecreated], or [ErrStreamShort] until the
// stream has been short for patience ([RewindPatience]); short is for how long,
// zero when it is seen for the first time.
func (p Position) Against(stream StreamID, last uint64, short, patience time.Duration) error {
	switch {
	case p.Stream != "" && p.Stream != stream:
		return fmt.Errorf("stream was created %s, position is from %s: %w", stream, p.Stream, ErrStreamRecreated)
	case last >= p.Seq:
		return nil
	case short >= patience:
		return fmt.Errorf("stream ends at %d, position is %d: %w", last, p.Seq, ErrStreamRecreated)
	default:
		return fmt.Errorf("stream ends at %d, position is %d: %w", last, p.Seq, ErrStreamShort)
	}
}

// Holds tells by when message Seq was stored, 0 if the stream does not show it, whether it is
// still the one that was read. If not, the stream lost its end and has given the numbers to
// other messages: [ErrStreamRecreated].
func (p Position) Holds(stored int64) error {
	if p.Stored == 0 || stored == 0 || p.Stored == stored {
		return nil
	}
	return fmt.Errorf("message %d is another one than was read: %w", p.Seq, ErrStreamRecreated)
}

// Goal is where a stream ended when a node began to read it. The node is caught up when it has come
// so far: under load it never reaches the present end.
type Goal struct {
	Seq   uint64
	since time.Duration // when the stream was first seen to end before Seq; zero: it does not
}

// Shown takes note of where the stream ends now. One that lost its end before the node read it
// never gets back there without further writes: after [RewindPatience] its present end counts.
func (g *Goal) Shown(now time.Duration, last uint64) {
	switch {
	case last >= g.Seq:
		g.since = 0
	case g.since == 0:
		g.since = max(now, 1)
	case now-g.since >= RewindPatience:
		*g = Goal{Seq: last}
	}
}

// MissingBefore looks at the numbers from next on that a consumer left out
// before message seq, when the stream's first message is first. So many of them
// are gone from the leader; those in [ask, seq) are asked of it one by one. What it
// does not show is gone, unless a follower has it. If anything is gone,
// everybody who is attached is greeted again: [delivery.Attached.Again].
func MissingBefore(next, first, seq uint64) (gone, ask uint64) {
	if first > next {
		gone = min(first, seq) - next
	}
	return gone, next + gone
}

// DecodeFrame reads a stored message. It returns an error for what is no frame,
// or not that of its subject in a cluster of so many partitions: such a message
// is dropped, and what it should have held is asked for like any gap.
func DecodeFrame(subject string, data []byte, partitions int) (*protocol.Frame, error) {
	feed, err := protocol.ParseOpSubject(subject, partitions)
	if err != nil {
		return nil, err
	}
	frame, err := protocol.DecodeUpload(data)
	if err != nil {
		return nil, err
	}
	if frame.Feed != feed {
		return nil, protocol.ForeignFrameError(frame)
	}
	return frame, nil
}

// DecodeFrames is [DecodeFrame] for a message that may be a [protocol.Pack].
func DecodeFrames(subject string, data []byte, partitions int) ([]*protocol.Frame, error) {
	if overrules(subject) {
		frame, err := protocol.DecodeUpload(data)
		if err != nil {
			return nil, err
		}
		return []*protocol.Frame{frame}, nil
	}
	if !strings.HasSuffix(subject, ".pack") || strings.Count(subject, ".") != 3 {
		frame, err := DecodeFrame(subject, data, partitions)
		if err != nil {
			return nil, err
		}
		return []*protocol.Frame{frame}, nil
	}
	m, err := protocol.DecodeMessage(data)
	if err != nil {
		return nil, err
	}
	pack, ok := m.(protocol.Pack)
	if !ok {
		return nil, fmt.Errorf("%T where a pack belongs: %w", m, protocol.ErrUnexpected)
	}
	frames := make([]*protocol.Frame, len(pack.Frames))
	for i := range pack.Frames {
		if frames[i] = &pack.Frames[i]; protocol.PackedSubject(protocol.Partition(frames[i].Space, partitions)) != subject {
			return nil, protocol.ForeignFrameError(frames[i])
		}
	}
	return frames, nil
}

// Fill collects frames off a stream for one commit: at most MaxCoreIngestOps
// ops, unless a single message has more. The zero value is empty.
type Fill struct {
	Frames []*protocol.Frame
	ops    int
}

// AddAll takes the frames of one message. It returns false if they have to wait for the next commit.
func (c *Fill) AddAll(frames []*protocol.Frame) bool {
	ops := c.ops
	for _, f := range frames {
		ops += len(f.Entries)
	}
	if len(c.Frames) > 0 && ops > MaxCoreIngestOps {
		return false
	}
	c.Frames, c.ops = append(c.Frames, frames...), ops
	return true
}

// RefusedFrame tells the core half of a frame that [ingest.InTx] refused. After an
// error that wraps [session.ErrCorrupt] it is forgotten: the record is repaired,
// and the frame comes again if it is needed. Else, if the refusal is a
// [replica.ErrFork] or the chains differ, [origins.KeepEvidence] comes before the machine is told.
func RefusedFrame(r session.Reader, f *protocol.Frame) (protocol.FrameSeen, error) {
	seen := protocol.FrameSeen{Feed: f.Feed, From: f.From, To: f.To()}
	head, err := replica.HeadOf(r, f.Feed)
	if err != nil {
		return seen, err
	}
	seen.Meet = min(head.Seq, f.To())
	if seen.Meet+1 < f.From {
		return seen, nil
	}
	seen.Theirs, _ = f.ChainAt(seen.Meet)
	seen.Ours, _, err = replica.ChainAt(r, f.Feed, seen.Meet)
	return seen, err
}
