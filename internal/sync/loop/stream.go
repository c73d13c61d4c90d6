package loop

import (
	"errors"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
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
	Applied(through drive.Position)
	// Seen tells [Delivery] of a frame that was refused.
	Seen(f protocol.FrameSeen)
	// Gone tells that messages were gone from the stream before they were read.
	Gone(messages uint64)
	// Doubt has the node visit its peers, which may hold what the stream did not bring; see
	// [Uplink.Doubt].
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
func (s *Stream) Take(stream drive.StreamID, msgs []Message, done func()) {
	if len(msgs) == 0 {
		done()
		return
	}
	frames, n, dropped := s.decode(msgs)
	end := drive.Position{Stream: stream, Seq: msgs[n-1].Seq, Stored: msgs[n-1].Stored}
	keep := func(tx session.Tx) error { return drive.KeepPosition(tx, s.Partition, end) }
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
		if gone > 0 {
			s.Host.Gone(gone)
		}
		if gone > 0 || dropped {
			s.Host.Doubt()
		}
		s.refuse(frames, refused, func() { s.Take(stream, msgs[n:], done) })
	})
}

// decode takes messages from the front until their ops fill a commit. A message that is no
// frame, or not that of its subject, is dropped.
func (s *Stream) decode(msgs []Message) (frames []*protocol.Frame, n int, dropped bool) {
	var fill drive.Fill
	for i := range msgs {
		m := &msgs[i]
		if m.Subject == "" {
			continue
		}
		got, err := drive.DecodeFrames(m.Subject, m.Data, s.Partitions)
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
		var seen protocol.FrameSeen
		err := s.Host.View(func(r session.Reader) (err error) {
			seen, err = drive.RefusedFrame(r, f)
			return err
		})
		s.Host.Refused(f, errors.Join(why, err))
		switch {
		case errors.Is(err, session.ErrCorrupt): // it is repaired, and the frame comes again if it is needed
		case err != nil:
			s.Host.Fail("look into a refused frame", err)
			return
		case errors.Is(why, replica.ErrFork) || seen.Ours.Differs(seen.Theirs): // other content may have filled its gap
			s.insist(func(then func(error)) {
				s.Host.Update(func(tx session.Tx) error { return drive.KeepEvidence(tx, f) }, then)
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
