package loop

import (
	"time"

	"github.com/causeway-sync/causeway/internal/sync/limits"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// SweepHost does the work of a [Sweep]. Its methods may call then at once.
type SweepHost interface {
	View(read func(session.Reader) error) error
	Update(do func(session.Tx) error, then func(error))
	// Write and Forget write a command. The former may be refused when the disk is down to its reserve.
	// The latter makes room, and may be written although the disk is nearly full.
	Write(cmd session.Command, then func(error))
	Forget(cmd session.Command, then func(error))

	// Idle lists sessions that may be due; see [drive.Idle.Due].
	Idle(r session.Reader) ([]session.Due, error)
	// Changed lists what has changed since the process had run for so long; see [drive.Idle.Since].
	Changed(since time.Duration) []drive.Changed
	// Cutoff is the time before which a session must have expired for this node to write that;
	// see [drive.SweepCutoff].
	Cutoff() uint64
	// Holds reports whether enough core stores are known to hold an op.
	Holds(space string, d vclock.Dot) bool
	// Stored is [Uplink.Stored]. It is called only with Settings.History.
	Stored(space string, d vclock.Dot) bool
	// Level reports whether this node has read what the streams hold now.
	Level() bool
	// Ran is for how long the process has been running.
	Ran() time.Duration

	Forgotten(o session.Over)
	Purged(sessions int)
	// PutOff tells of what could not be done and is done later.
	PutOff(err error)
}

// Sweep writes the expiry of idle sessions, removes what erased sessions left behind, and
// forgets sessions that have been over for a long time. It may also leave out history, and write
// checkpoints.
type Sweep struct {
	Host  SweepHost
	Node  string // our name
	Alone bool   // there is no core
	// Settings say when sessions are forgotten (Retention), and when the contents of idle ones are left out (History).
	Settings syncconfig.Settings
	// Wide is the number of origins from which versions get a checkpoint; zero: none do. See [session.Checkpoints.Due].
	Wide int

	idle         drive.IdleSessions
	nextRound    time.Duration // through all sessions, for History
	unsure       bool          // this round met ops that too few core stores are known to hold
	more         bool          // a step of this pass had more to do than it takes at a time
	failed       bool          // or was put off
	looked       []byte        // up to where ops that wait were looked at
	checkpointed time.Duration // when it looked for checkpoints last
	covered      time.Duration // what changed before has the checkpoints that were due
	forgetting   drive.Forgetting
	busy         bool
}

// Start reads for how long the store was in use before.
func (s *Sweep) Start() error {
	s.forgetting = drive.Forgetting{After: s.Settings.Retention, Node: s.Node}
	if s.Settings.Retention == 0 {
		return nil
	}
	return s.Host.View(s.forgetting.Start)
}

// Do sweeps once, unless the last time is not over yet.
func (s *Sweep) Do() {
	if s.busy {
		return
	}
	s.busy = true
	steps := []func(then func()){s.expire, s.purge, s.carry, s.settle, s.forget, s.leaveOut, s.checkpoint}
	passes := 0
	repeat(func(again func(bool)) {
		s.more, s.failed = false, false
		each(steps, func(step func(func()), next func()) { step(next) }, func() {
			passes++
			again(s.more && !s.failed && passes < maxPasses)
		})
	}, func() { s.busy = false })
}

// maxPasses bounds the batches of each step in one sweep.
const maxPasses = 64

// took notes how many sessions a step was given: after a full batch there may be more.
func (s *Sweep) took(sessions int) { s.more = s.more || sessions == drive.SweepBatch }

func (s *Sweep) putOff(err error) {
	s.failed = true
	s.Host.PutOff(err)
}

// inSteps commits step until it says that there is no more, or fails.
func (s *Sweep) inSteps(step func(session.Tx) (more bool, err error), done func()) {
	repeat(func(then func(bool)) {
		var more bool
		s.Host.Update(func(tx session.Tx) (err error) {
			more, err = step(tx)
			return err
		}, func(err error) {
			if err != nil {
				s.putOff(err)
			}
			then(more && err == nil)
		})
	}, done)
}

// try does something of which an error is told, and goes on.
func (s *Sweep) try(do func(then func(error)), then func()) {
	do(func(err error) {
		if err != nil {
			s.putOff(err)
		}
		then()
	})
}

func (s *Sweep) expire(then func()) {
	var due []session.Due
	err := s.Host.View(func(r session.Reader) (err error) {
		due, err = s.Host.Idle(r)
		return err
	})
	if err != nil {
		s.putOff(err)
	}
	s.took(len(due))
	each(due, func(d session.Due, next func()) {
		s.try(func(then func(error)) { s.expireOne(d, then) }, next)
	}, then)
}

// expireOne writes the expiry of a session that is idle, and puts off looking at one that
// was used since it was listed.
func (s *Sweep) expireOne(d session.Due, then func(error)) {
	postpone := func() { s.Host.Update(func(tx session.Tx) error { return session.Postpone(tx, d) }, then) }
	cmd, idle := drive.Expiry(d, s.Node)
	if !idle {
		postpone()
		return
	}
	if d.Expires > s.Host.Cutoff() { // the clock was put back since the session was listed
		then(nil)
		return
	}
	s.Host.Write(cmd, func(err error) {
		if drive.Settled(err) {
			postpone()
			return
		}
		then(err)
	})
}

func (s *Sweep) purge(then func()) {
	var gone []replica.Gone
	err := s.Host.View(func(r session.Reader) (err error) {
		holds := s.Host.Holds
		if s.Alone {
			holds = nil
		}
		gone, err = drive.Purgeable(r, holds)
		return err
	})
	if err != nil {
		s.putOff(err)
	}
	s.took(len(gone))
	each(gone, func(g replica.Gone, next func()) {
		s.inSteps(func(tx session.Tx) (bool, error) {
			done, err := drive.Purge(tx, g)
			s.Settings.Limits.Note(limits.PurgeBatch, !done && err == nil)
			return done, err
		}, next)
	}, func() {
		if len(gone) > 0 {
			s.Host.Purged(len(gone))
		}
		then()
	})
}

// carry brings what this node wrote to sessions that were cleared meanwhile to the next ones.
func (s *Sweep) carry(then func()) {
	var late []session.LateDot
	err := s.Host.View(func(r session.Reader) (err error) {
		late, err = session.LateCleared(r, s.Node, drive.SweepBatch)
		return err
	})
	if err != nil {
		s.putOff(err)
	}
	each(late, func(l session.LateDot, next func()) {
		cmd := session.Command{Space: l.Space, Session: l.Session, Actor: s.Node, Do: session.CarryLate{}}
		s.try(func(then func(error)) { s.Host.Forget(cmd, then) }, next)
	}, then)
}

// settle has ops be shown that wait for nothing any more; see [drive.Stranded].
func (s *Sweep) settle(then func()) {
	var due []drive.Repair
	err := s.Host.View(func(r session.Reader) (err error) {
		due, s.looked, err = drive.Stranded(r, s.looked)
		return err
	})
	if err != nil {
		s.putOff(err)
	}
	each(due, func(d drive.Repair, next func()) {
		s.try(func(then func(error)) {
			s.Host.Update(func(tx session.Tx) error { return replica.Rebuild(tx, d.Space, d.Session) }, then)
		}, next)
	}, then)
}

// forget notes which sessions are over, and forgets those that have been for long enough.
func (s *Sweep) forget(then func()) {
	if s.Settings.Retention == 0 {
		then()
		return
	}
	f, ran := &s.forgetting, s.Host.Ran()
	var fresh, due []session.Over
	list := func(r session.Reader) (err error) {
		due, err = f.Due(r, ran)
		return err
	}
	err := s.Host.View(func(r session.Reader) (err error) {
		if fresh, err = f.Fresh(r); err != nil {
			return err
		}
		return list(r)
	})
	if err != nil {
		s.putOff(err)
		then()
		return
	}
	s.took(len(fresh))
	s.notice(fresh, ran, func() {
		if len(due) == 0 || !s.Host.Level() {
			then()
			return
		}
		if err := s.Host.View(list); err != nil { // without those of which the streams told meanwhile
			s.putOff(err)
			due = nil
		}
		s.took(len(due))
		each(due, func(o session.Over, next func()) {
			s.try(func(then func(error)) { s.forgetOne(o, then) }, next)
		}, then)
	})
}

func (s *Sweep) notice(fresh []session.Over, ran time.Duration, then func()) {
	if len(fresh) == 0 && !s.forgetting.Keeps(ran) {
		then()
		return
	}
	s.Host.Update(func(tx session.Tx) error { return s.forgetting.Notice(tx, fresh, ran) }, func(err error) {
		if err != nil {
			s.putOff(err)
		} else {
			s.forgetting.Noticed(ran)
		}
		then()
	})
}

// forgetOne takes the next step with a session that is due.
func (s *Sweep) forgetOne(o session.Over, then func(error)) {
	s.Host.Forget(s.forgetting.Forget(o), func(err error) {
		switch {
		case drive.Settled(err):
			s.Host.Update(func(tx session.Tx) error {
				return s.forgetting.Notice(tx, []session.Over{o}, s.Host.Ran())
			}, then)
			return
		case err == nil && o.Expired:
			s.Host.Forgotten(o)
		}
		then(err)
	})
}
