package origins

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/hidden"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Releases up to 0.8.0 wrote expiries into spaces that the edge may only read. The core never takes those ops, and writes
// expiries of its own. So the edge takes them out of its store.

// UnsentFeeds lists the node's own feeds in a space that have ops in the outbox, each with the last op that has left it.
// onlyExpiries reports whether the node's sweep has written all of those ops.
func UnsentFeeds(r session.Reader, space, node string) (sent []protocol.FeedSeq, onlyExpiries bool, _ error) {
	heads, damaged, err := replica.HeadsWithPrefix(r, space, node+"~")
	if err != nil {
		return nil, false, err
	}
	for _, f := range damaged { // this read returns the damage, so that it is repaired
		if _, err := replica.HeadOf(r, f); err != nil {
			return nil, false, err
		}
	}
	onlyExpiries = true
	for _, head := range heads {
		released, err := replica.ReleasedOf(r, head.Feed)
		if err != nil {
			return nil, false, err
		}
		if released < head.Seq {
			sent = append(sent, protocol.FeedSeq{Feed: head.Feed, Seq: released})
		}
		for seq := released + 1; seq <= head.Seq && onlyExpiries; seq++ {
			onlyExpiries, err = isOwnExpiry(r, space, vclock.Dot{Origin: head.Origin, Seq: seq})
			if err != nil {
				return nil, false, err
			}
		}
	}
	return sent, onlyExpiries, nil
}

func isOwnExpiry(r session.Reader, space string, dot vclock.Dot) (bool, error) {
	rec, held, err := session.RecordAt(r, space, dot)
	if err != nil || !held || rec.Fold != nil {
		return false, err
	}
	op, _, err := session.OutlineAt(r, space, dot)
	_, expires := op.Body.(session.Expire)
	return expires && op.Actor == dot.Origin.Node(), err
}

// DropExpiries takes the node's unsent ops out of a space, if all of them are expiries of its sweep. Otherwise it changes
// nothing, because a client's write may depend on an expiry. If the node writes under an origin whose feed is cut, it takes a new
// one, so no number gets a second content.
func DropExpiries(tx session.Tx, rep *replica.Replica, id Identity, space string) (done Reissued, _ error) {
	if err := rep.Settle(tx); err != nil {
		return done, err
	}
	sent, onlyExpiries, err := UnsentFeeds(tx, space, id.Node)
	if err != nil || !onlyExpiries {
		return done, err
	}
	for _, f := range sent {
		if err := keepHidden(tx, f); err != nil {
			return done, err
		}
	}
	if done.Cut, err = replica.CutFeeds(tx, space, sent); err != nil {
		return done, fmt.Errorf("drop expiries in %s: %w", space, err)
	}
	for _, cut := range done.Cut {
		if cut.Origin == rep.Origin() {
			done.Origin, err = Renew(tx, rep, id)
			break
		}
	}
	return done, err
}

// keepHidden notes the sessions that the ops behind a number have expired, so that clients do not see them again.
func keepHidden(tx session.Tx, after protocol.FeedSeq) error {
	head, err := replica.HeadOf(tx, after.Feed)
	if err != nil {
		return err
	}
	for seq := after.Seq + 1; seq <= head.Seq; seq++ {
		op, err := session.WideAt(tx, after.Space, vclock.Dot{Origin: after.Origin, Seq: seq})
		if err == nil {
			err = hidden.Note(tx, after.Space, op.Session, op.Deps)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
