package repair

import (
	"errors"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// SeekEvery is the time between two calls of [Seeker.Tick].
const SeekEvery = time.Second

// MaxSeekPause is the most ticks between two questions of a [Seeker].
const MaxSeekPause = 30

// Seeker asks for the ops of which the node has only stand-ins, and puts them back. Ordinary sync never brings such
// an op: a node that has it and a node that has its stand-in hold the same feed, according to their heads.
//
// The node that has the op may be away for long, so the search ends only when the session is erased. To keep that
// cheap, a node asks for one op at a time, in turns, and pauses longer after each question without an answer. The core
// nodes and the op's author ask everybody. Other edges ask only the core nodes. Core nodes ask other regions too.
type Seeker struct {
	Host SeekHost
	Node string // our name
	Core bool   // this is a core node

	last  protocol.FeedSeq // the stand-in whose turn it is, or was last
	pause int              // ticks between the last question and the next one
	wait  int              // ticks until the next question
}

// Tick asks for lost ops if a question is due. It blocks until a question fails, or no stand-in is left.
// The host calls Tick each [SeekEvery], and skips a call while the one before still blocks.
func (s *Seeker) Tick() {
	s.wait = max(s.wait-1, 0)
	if s.wait > 0 {
		return
	}
	for more := true; more; {
		more = s.visitNextStandIn()
	}
}

// visitNextStandIn asks for the op of the next stand-in, or deletes the stand-in's note if the op is no longer sought.
// It reports whether the next stand-in can follow without a pause.
func (s *Seeker) visitNextStandIn() (more bool) {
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
		return false
	case s.last.Space == "": // there is no stand-in
		s.pause = 0
		return false
	case !sought:
		err = s.Host.Update(s.deleteNote)
		return err == nil
	}
	if err := s.recoverOp(); err != nil {
		s.backOff()
		return false
	}
	s.pause = 0
	return true
}

// advance moves to the next stand-in, and from the last stand-in to the first.
func (s *Seeker) advance(r session.Reader) error {
	space, dot, err := session.NextStandIn(r, s.last.Space, s.dot())
	if err == nil && space == "" && s.last.Space != "" {
		space, dot, err = session.NextStandIn(r, "", vclock.Dot{})
	}
	if err == nil {
		s.last = protocol.FeedSeq{Space: space, Origin: dot.Origin, Seq: dot.Seq}
	}
	return err
}

func (s *Seeker) dot() vclock.Dot { return vclock.Dot{Origin: s.last.Origin, Seq: s.last.Seq} }

func (s *Seeker) backOff() {
	s.pause = min(max(2*s.pause, 1), MaxSeekPause)
	s.wait = s.pause
}

// deleteNote deletes the note of the current stand-in, unless its op is sought.
func (s *Seeker) deleteNote(tx session.Tx) error {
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

// recoverOp fetches the op of the current stand-in, and stores it. Usually no node answers.
func (s *Seeker) recoverOp() error {
	ask := protocol.OpAsk{Feed: s.last.Feed, Seq: s.last.Seq, Original: true}
	answer, err := s.fetchFirstAnswer(ask)
	if err != nil {
		return err
	}
	frame, err := CheckAnswer(ask, answer)
	if err != nil {
		return err
	}
	var sessions []string
	err = s.Host.Update(func(tx session.Tx) (err error) {
		sessions, err = replica.Recover(tx, frame)
		return err
	})
	if errors.Is(err, replica.ErrFork) || errors.Is(err, session.ErrNotReady) {
		return err // not worth a report: a node of an earlier release answers with its stand-in
	}
	s.Host.Recovered(s.last, err)
	if err != nil {
		return err
	}
	for _, id := range sessions {
		s.Host.Rebuilt(ask.Space, id)
	}
	return nil
}

// fetchFirstAnswer asks the sources in turn, until one answers.
func (s *Seeker) fetchFirstAnswer(ask protocol.OpAsk) (answer []byte, err error) {
	for _, source := range s.sources() {
		answer, err = s.Host.Fetch(source, ask)
		if err == nil {
			break
		}
	}
	return answer, err
}

// sources lists whom to ask for the op of the current stand-in.
func (s *Seeker) sources() []string {
	switch {
	case s.Core:
		return []string{protocol.OpAskSubject, OtherRegions}
	case s.last.Origin.Node() == s.Node:
		return []string{protocol.OpAskSubject}
	}
	return []string{protocol.CoreOpAskSubject}
}
