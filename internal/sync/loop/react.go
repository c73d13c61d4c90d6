package loop

import (
	"errors"
	"fmt"
	"maps"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// react acts on what the machine noticed, one fact after the other. What is written for
// one is durable before the next is looked at.
func (u *Uplink) react() {
	for len(u.facts) > 0 && !u.writing && !u.ended {
		f := u.facts[0]
		u.facts = u.facts[1:]
		u.host.Noticed(f)
		switch f := f.(type) {
		case protocol.SpacesLeftOut:
			if u.refill == nil { // a core node lacks nothing: others send it all spaces
				u.leftOut = true
				u.host.Problem(leftOut(f.Spaces))
			}
		case protocol.AttachGranted:
			if !u.leftOut {
				u.host.Solved("spaces_left_out")
			}
			u.leftOut, u.toldUntil = false, u.host.Now().Later(grantCounts)
		}
		what := drive.OnFact(f, u.host.Origin(), u.cfg.Machine.UploadOnly)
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

// leftOut says what it means that there was no room for spaces in an attach.
func leftOut(spaces []string) drive.Problem {
	return drive.Problem{Name: "spaces_left_out", Detail: fmt.Sprintf(
		"%d spaces do not fit into an attach, the first is %s: there is room for %d spaces, and for %d origins beyond their checkpoints; "+
			"the rest is fetched again each time", len(spaces), spaces[0], protocol.MaxSpacesPerNode, protocol.MaxFeedsPerAttach)}
}

// begin stops the machine for a [Rewrite], until goOn.
func (u *Uplink) begin(kind RewriteKind) {
	u.writing = true
	if kind != KindRenew && u.fetcher != nil {
		u.fetcher.dropAll()
	}
}

// goOn continues after a write. The machine first gets the inputs that tell of it. If
// another write follows at once, it gets those of both afterwards, in their order.
func (u *Uplink) goOn(told ...protocol.EdgeInput) {
	u.writing = false
	u.outcomes = append(u.outcomes, told...)
	u.react()
	if !u.writing {
		u.inputs = append(u.outcomes, u.inputs...)
		u.outcomes = nil
	}
	u.run()
}

// reissue makes ops of our own again under a new origin. If a damaged record or a full
// disk is in the way, it is tried again.
func (u *Uplink) reissue(what drive.Reaction) {
	u.begin(KindReissue)
	before, at, given := u.host.Origin(), *what.Reissue, maps.Clone(u.near.hold(true))
	u.host.Rewrite(Rewrite{Kind: KindReissue, At: at, Why: what.Why, Do: func(
		tx session.Tx, rep *replica.Replica, now replica.Now, id drive.Identity,
	) (drive.Reissued, error) {
		rep.Given = given
		return drive.Reissue(tx, rep, now, id, at.Feed, at.Seq, u.Known)
	}}, func(done drive.Reissued, err error) {
		u.near.hold(false)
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

func (u *Uplink) notReissued(what drive.Reaction, err error) {
	u.host.Problem(drive.Problem{Name: "ops_not_reissued", Detail: err.Error()})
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
		tx session.Tx, rep *replica.Replica, _ replica.Now, id drive.Identity,
	) (done drive.Reissued, err error) {
		done.Origin, err = drive.Renew(tx, rep, id)
		return done, err
	}})
}

// giveWay takes over what the core holds in a feed of others. If that fails, the machine
// finds the fork again when the node attaches the next time.
func (u *Uplink) giveWay(f protocol.FeedSeq) {
	u.rewrite(Rewrite{Kind: KindGiveWay, At: f, Do: func(
		tx session.Tx, _ *replica.Replica, _ replica.Now, _ drive.Identity,
	) (drive.Reissued, error) {
		cut, err := drive.GiveWay(tx, f.Feed, f.Seq)
		return drive.Reissued{Cut: []protocol.FeedHead{cut}}, err
	}})
}

// rewrite makes a change, and goes on also if that fails.
func (u *Uplink) rewrite(r Rewrite) {
	u.begin(r.Kind)
	before := u.host.Origin()
	u.host.Rewrite(r, func(done drive.Reissued, err error) {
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
