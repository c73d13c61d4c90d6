package drive

import (
	"errors"
	"time"

	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// SweepCutoff gives the time, in milliseconds since 1970, before which a session
// must have been due for a node with this grace to look at it. now is the wall
// clock in the same unit.
func SweepCutoff(now uint64, grace time.Duration) uint64 {
	return now - min(now, uint64(grace.Milliseconds()))
}

// Expiry gives the command that expires a session which is due, unless it was
// used meanwhile; false if it is not idle: then [session.Postpone] looks at it
// later. The command is written also in a space that is carried no longer.
func Expiry(d session.Due, node string) (session.Command, bool) {
	if !d.Idle {
		return session.Command{}, false
	}
	return session.Command{Space: d.Space, Session: d.Session, Actor: node,
		IfMatch: &d.Version, Do: session.ExpireSession{}}, true
}

// Settled reports whether the answer to an expiry means that there is nothing to
// expire any more, or not yet: then [session.Postpone] looks at it later.
func Settled(err error) bool {
	return errors.Is(err, session.ErrSessionExpired) || errors.Is(err, session.ErrSessionErased) ||
		errors.Is(err, session.ErrNoSession) || errors.Is(err, session.ErrVersionMoved)
}

// Purgeable lists erased sessions of which the remains may be removed: those of which the
// core has the erasure and all that this node knows. Else emptied ops could come to others
// and the erasure be lost with this node, or what came too late to a session that was
// forgotten reach the core without what it said. holds tells what the core has, of the
// node's own ops what enough core stores hold: a frame may be damaged in the stream. A nil
// one says that there is no core.
func Purgeable(r session.Reader, holds func(space string, d vclock.Dot) bool) ([]replica.Gone, error) {
	if holds == nil {
		return replica.Unpurged(r, SweepBatch, nil)
	}
	return replica.Unpurged(r, SweepBatch, func(g replica.Gone) (bool, error) { return mayPurge(r, g, holds) })
}

func mayPurge(r session.Reader, g replica.Gone, holds func(string, vclock.Dot) bool) (bool, error) {
	at, err := session.Vector(r, g.Space, g.Session)
	return err == nil && holdsAll(g.Space, at, holds), err
}

func holdsAll(space string, version vclock.Vector, holds func(string, vclock.Dot) bool) bool {
	for o, seq := range version.All() {
		if !holds(space, vclock.Dot{Origin: o, Seq: seq}) {
			return false
		}
	}
	return true
}

// Purge removes a part of what an erased session left behind, the answers kept
// for retries included, and reports whether there is more.
func Purge(tx session.Tx, g replica.Gone) (more bool, err error) {
	if err := dropAnswers(tx, g); err != nil {
		return false, err
	}
	return replica.Purge(tx, g, PurgeBatch)
}
