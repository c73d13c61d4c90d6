package loop

import (
	"errors"
	"fmt"
	"maps"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// react acts on what the machine noticed, one fact after the other. What is written for
// one is durable before the next is looked at.
func (u *Uplink) react() {
	for len(u.facts) > 0 && u.is(stateRunning) {
		f := u.facts[0]
		u.facts = u.facts[1:]
		u.host.Noticed(f)
		switch f := f.(type) {
		case protocol.SpacesLeftOut:
			if u.Peers == nil { // a core node lacks nothing: others send it all spaces
				u.alerts.spacesLeftOut(f.Spaces)
			}
		case protocol.AttachGranted:
			u.alerts.attachGranted()
			u.toldUntil = u.host.Now().Later(grantCounts)
		}
		what := OnFact(f, u.host.Origin(), u.cfg.Machine.UploadOnly)
		if what.Problem != nil {
			u.host.Problem(*what.Problem)
		}
		switch {
		case what.GiveWay != nil:
			u.giveWay(*what.GiveWay)
		case what.Reissue != nil:
			u.reissue(what)
		case what.Renew:
			u.renew(what.Why)
		}
	}
}

// begin stops the machine for a [Rewrite], until goOn.
func (u *Uplink) begin(kind RewriteKind) {
	u.change(stateRunning, stateRewriting)
	if kind != KindRenew {
		u.Availability.feedsWillBeCut()
	}
}

// goOn continues after a write. The machine first gets the inputs that tell of it. If
// another write follows at once, it gets those of both afterwards, in their order.
func (u *Uplink) goOn(told ...protocol.EdgeInput) {
	u.change(stateRewriting, stateRunning)
	u.outcomes = append(u.outcomes, told...)
	u.react()
	if !u.is(stateRewriting) {
		u.inputs = append(u.outcomes, u.inputs...)
		u.outcomes = nil
	}
	u.run()
}

// reissue makes ops of our own again under a new origin. If a damaged record or a full
// disk is in the way, it is tried again.
func (u *Uplink) reissue(what Reaction) {
	u.begin(KindReissue)
	before, at, given := u.host.Origin(), *what.Reissue, maps.Clone(u.Neighbours.hold(true))
	u.host.Rewrite(Rewrite{Kind: KindReissue, At: at, Why: what.Why, Do: func(
		tx session.Tx, rep *replica.Replica, now replica.Now, id Identity,
	) (Reissued, error) {
		rep.Given = given
		return Reissue(tx, rep, now, id, at.Feed, at.Seq, u.Known)
	}}, func(done Reissued, err error) {
		u.Neighbours.hold(false)
		if err != nil {
			u.notReissued(what, err)
			return
		}
		u.host.Solved("ops_not_reissued")
		u.heldUp.Done(at.Feed)
		for _, cut := range done.Cut {
			u.heldUp.Done(cut.Feed)
		}
		u.goOn(done.Inputs(before)...)
	})
}

func (u *Uplink) notReissued(what Reaction, err error) {
	u.host.Problem(Problem{Name: "ops_not_reissued", Detail: err.Error()})
	var told []protocol.EdgeInput
	passing := u.host.Passing(err)
	if passing || errors.Is(err, session.ErrCorrupt) {
		u.heldUp.Add(u.host.Now(), what)
	} else {
		told = append(told, protocol.NotRemade{Feed: what.Reissue.Feed})
	}
	if what.Renew && !passing {
		u.outcomes = append(u.outcomes, told...)
		u.renew(what.Why)
		return
	}
	u.goOn(told...)
}

// Known is how far other nodes, or the stream, may hold a feed of our own. It may be asked
// from a transaction of [Store]: the machine stands still meanwhile.
func (u *Uplink) Known(f protocol.Feed) vclock.Seq {
	through, _ := u.machine.Known(f)
	return through
}

// originToLeave is the last origin that the node had to leave, and the reason.
type originToLeave struct {
	origin vclock.Origin
	why    string
}

// renew takes a new origin when the present one is in doubt. If the commit fails, [Uplink.Tick] tries again.
func (u *Uplink) renew(why string) {
	u.toLeave = originToLeave{u.host.Origin(), why}
	u.rewrite(Rewrite{Kind: KindRenew, Why: why, Do: func(
		tx session.Tx, rep *replica.Replica, _ replica.Now, id Identity,
	) (done Reissued, err error) {
		done.Origin, err = Renew(tx, rep, id)
		return done, err
	}})
}

// giveWay takes over what the core holds in a feed of others. If that fails, the machine
// finds the fork again when the node attaches the next time.
//
// What this node wrote on top of the branch that goes has to wait from then on. An origin cannot write behind an op of its
// own that waits, so the node takes a new origin, and its clients go on.
func (u *Uplink) giveWay(f protocol.FeedSeq) {
	why := fmt.Sprintf("this node wrote on top of ops of %s for which the core holds others", f.Origin)
	u.rewrite(Rewrite{Kind: KindGiveWay, At: f, Why: why, Do: func(
		tx session.Tx, rep *replica.Replica, now replica.Now, id Identity,
	) (done Reissued, err error) {
		if err := rep.Settle(tx); err != nil {
			return done, err
		}
		cut, err := GiveWay(tx, f.Feed, f.Seq)
		if err != nil {
			return done, err
		}
		done.Cut = []protocol.FeedHead{cut}
		if err := replica.DateWaiting(tx, f.Space, now); err != nil {
			return done, err
		}
		waits, err := replica.Waiting(tx, f.Space, "", func(o vclock.Origin) bool { return o == rep.Origin() })
		if waits {
			done.Origin, err = Renew(tx, rep, id)
		}
		return done, err
	}})
}

// rewrite makes a change, and goes on also if that fails.
func (u *Uplink) rewrite(r Rewrite) {
	u.begin(r.Kind)
	before := u.host.Origin()
	u.host.Rewrite(r, func(done Reissued, err error) {
		if err != nil {
			u.goOn()
			return
		}
		if r.Kind == KindGiveWay {
			u.host.Solved("feed_forked")
		}
		u.goOn(done.Inputs(before)...)
	})
}

// Problem is a degraded mode to put in force. Name is stable, Detail for people.
type Problem struct{ Name, Detail string }

// Reaction is what a node does about a fact of its edge half. The zero Reaction
// is nothing.
type Reaction struct {
	// Reissue makes ops of a feed of our own behind Seq again: see [Reissue].
	Reissue *protocol.FeedSeq
	// GiveWay takes what a feed of others has behind Seq out: see [GiveWay].
	GiveWay *protocol.FeedSeq
	// Renew takes a new origin: see [Renew]. Beside Reissue only if that fails.
	Renew   bool
	Why     string // of the new origin, for people
	Problem *Problem
}

// OnFact decides what a fact asks of a node that writes as ours; uploadOnly is
// that of its machine. For a feed of our own where the core holds other ops,
// ours are made again under a new origin, so that nothing that was acknowledged
// here is lost. As long as the place is only bounded it waits: what is written
// meanwhile under the old origin depends on ops that move, and has to move with
// them. Without an attachment nobody finds the place.
func OnFact(f protocol.Fact, ours vclock.Origin, uploadOnly bool) Reaction {
	switch f := f.(type) {
	case protocol.Regressed:
		if f.Origin != ours {
			return Reaction{}
		}
		// What is written until the new origin is kept has a number that the core's
		// op has, and what is written after that must not depend on it.
		return Reaction{Renew: true, Reissue: &protocol.FeedSeq{Feed: f.Feed, Seq: f.Ours}, Why: fmt.Sprintf(
			"the core holds op %d of %s, this node only %d: its storage was restored", f.Theirs, f.Origin, f.Ours)}
	case protocol.Fenced:
		return Reaction{Renew: f.Origin == ours, Why: fmt.Sprintf("the core refuses origin %s", f.Origin)}
	case protocol.Forked:
		return onFork(f, ours, uploadOnly)
	default:
		return Reaction{}
	}
}

func onFork(f protocol.Forked, ours vclock.Origin, uploadOnly bool) Reaction {
	found := f.At <= f.After+1
	if !f.Own {
		r := Reaction{Problem: &Problem{"feed_forked",
			fmt.Sprintf("%s of %s differs from the core's at op %d", f.Origin, f.Space, f.At)}}
		if found {
			r.GiveWay = &protocol.FeedSeq{Feed: f.Feed, Seq: f.After}
		}
		return r
	}
	r := Reaction{Why: fmt.Sprintf("the core holds other content of %s from op %d on", f.Origin, f.At)}
	if found {
		r.Reissue = &protocol.FeedSeq{Feed: f.Feed, Seq: f.After}
	}
	r.Renew = f.Origin == ours && (found || uploadOnly)
	return r
}

// leave takes a new origin if the node still writes under the given one.
func (u *Uplink) leave(origin vclock.Origin, why string) {
	if origin != u.host.Origin() {
		return
	}
	u.toLeave = originToLeave{origin, why}
	if u.ready() { // else the next tick does it
		u.renew(why)
	}
}
