package repair

import (
	"errors"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// SeekEvery is the time between two calls of [Seeker.Tick].
const SeekEvery = time.Second

// MaxSeekPause is the most ticks between two questions of a [Seeker].
const MaxSeekPause = 30

// SeekHost does the work of a [Seeker]. The methods are those of [Host].
type SeekHost interface {
	View(read func(session.Reader) error) error
	Update(do func(session.Tx) error, then func(error))
	Fetch(subject string, ask protocol.OpAsk, then func(answer []byte, err error))
	Rebuilt(space, session string)
	// Recovered tells that a lost op has turned up, or, with an error, that a node gave the op and it could not be stored.
	Recovered(op protocol.FeedSeq, err error)
}

// Seeker asks for the ops of which the node has only stand-ins, and puts them back. Ordinary sync never brings such
// an op: a node that has it and a node that has its stand-in hold the same feed, as far as their heads tell.
//
// The node that has the op may be away for long, so the search ends only when the session is erased. To keep that
// cheap, a node asks for one op at a time, in turns, and pauses longer after each question without an answer. The core
// nodes and the op's author ask everybody. Other edges ask only the core nodes. Core nodes ask other regions too.
type Seeker struct {
	Host SeekHost
	Node string // our name
	Core bool   // this is a core node

	last  protocol.FeedSeq // the stand-in that had its turn last
	busy  bool
	pause int // ticks after the last question
	wait  int // ticks until the next one
}

// Tick asks for the next op, if a question is due.
func (s *Seeker) Tick() {
	if s.wait = max(s.wait-1, 0); s.busy || s.wait > 0 {
		return
	}
	s.busy = true
	storeread.Repeat(s.step, func() { s.busy = false })
}

// step sees to the next note of a stand-in, and tells whether to go on at once.
func (s *Seeker) step(then func(more bool)) {
	var sought bool
	err := s.Host.View(func(r session.Reader) (err error) {
		if err := s.advance(r); err != nil || s.last.Space == "" {
			return err
		}
		sought, err = replica.Sought(r, s.last.Space, s.dot())
		return err
	})
	switch {
	case err != nil: // the host has damage repaired, and reports a store that fails
		s.backOff()
		then(false)
	case s.last.Space == "":
		s.pause = 0
		then(false)
	case sought:
		s.ask(then)
	default:
		s.Host.Update(s.dropNote, func(err error) { then(err == nil) })
	}
}

// advance moves to the next note, and from the last one to the first.
func (s *Seeker) advance(r session.Reader) error {
	space, dot, err := session.NextStandIn(r, s.last.Space, s.dot())
	if err == nil && space == "" && s.last.Space != "" {
		space, dot, err = session.NextStandIn(r, "", vclock.Dot{})
	}
	if err == nil {
		s.last = protocol.FeedSeq{Feed: protocol.Feed{Space: space, Origin: dot.Origin}, Seq: dot.Seq}
	}
	return err
}

func (s *Seeker) dot() vclock.Dot { return vclock.Dot{Origin: s.last.Origin, Seq: s.last.Seq} }

func (s *Seeker) backOff() {
	s.pause = min(max(2*s.pause, 1), MaxSeekPause)
	s.wait = s.pause
}

// dropNote deletes the note that has its turn, unless its op is sought.
func (s *Seeker) dropNote(tx session.Tx) error {
	if sought, err := replica.Sought(tx, s.last.Space, s.dot()); sought || err != nil {
		return err
	}
	if err := session.DropStandIn(tx, s.last.Space, s.dot()); err != nil {
		return err
	}
	if rec, _, err := session.RecordAt(tx, s.last.Space, s.dot()); err != nil || !rec.Hollow || rec.Slot == 0 {
		return err
	}
	return merge.MergeRetried(tx, s.last.Space, s.dot()) // release 0.3.0 does not find the repeats of a freed op
}

// ask asks for the op that has its turn.
func (s *Seeker) ask(then func(more bool)) {
	ask := protocol.OpAsk{Feed: s.last.Feed, Seq: s.last.Seq, Original: true}
	var frame *protocol.Frame // nil without a valid answer, which is the usual case
	var sessions []string
	opFetch{
		sources: s.sources(),
		ask:     func(source string, then func([]byte, error)) { s.Host.Fetch(source, ask, then) },
		accept: func(_ string, answer []byte) (_ func(session.Tx) error, err error) {
			frame, err = CheckAnswer(ask, answer)
			return func(tx session.Tx) (err error) {
				sessions, err = replica.Recover(tx, frame)
				return err
			}, err
		},
	}.run(s.Host.Update, func(err error) {
		// A node of an earlier release answers with its stand-in.
		if frame != nil && !errors.Is(err, replica.ErrFork) && !errors.Is(err, session.ErrNotReady) {
			s.Host.Recovered(s.last, err)
		}
		if err != nil {
			s.backOff()
			then(false)
			return
		}
		for _, id := range sessions {
			s.Host.Rebuilt(ask.Space, id)
		}
		s.pause = 0
		then(true)
	})
}

// sources lists whom to ask for the op that has its turn.
func (s *Seeker) sources() []string {
	switch {
	case s.Core:
		return []string{protocol.OpAskSubject, OtherRegions}
	case s.last.Origin.Node() == s.Node:
		return []string{protocol.OpAskSubject}
	}
	return []string{protocol.CoreOpAskSubject}
}
