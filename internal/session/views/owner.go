package views

import (
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

// overtaken reports whether a message answers an earlier turn, and its author did not know that the user had moved to another node. It
// uses only stamps, so that an imported copy, whose dots differ, gives the same result.
func (rd *Reading) overtaken(op *session.Op, e *session.LogEntry) (bool, error) {
	put, ok := op.Body.(session.Put)
	if !ok || rd.HidesOvertaken || put.Role == session.RoleUser || put.Epoch == 0 || put.Epoch >= rd.Head.Owner.Epoch || rd.Head.Order() == session.Chat {
		return false, nil
	}
	if rd.epoch != put.Epoch+1 {
		began, _, err := session.EpochAt(rd.Reader, rd.Space, rd.Session, put.Epoch+1)
		if err == nil && rd.Head.HasRemovals() && !began.Dot.IsZero() {
			began, err = rd.unlessCompacted(began)
		}
		if err != nil {
			return false, err
		}
		rd.epoch, rd.began = put.Epoch+1, began
	}
	if e.Place != 0 || rd.began.Dot.Seq == 0 || rd.began.Stamp.Compare(op.Stamp) >= 0 {
		return false, nil
	}
	turn, err := rd.turnOf(e.Parent(&put))
	return turn.Compare(rd.began.Stamp) < 0, err
}

// unlessCompacted returns the rank of a user message, or zero if a compaction has removed the message or given it a place.
func (rd *Reading) unlessCompacted(rank conflict.Rank) (conflict.Rank, error) {
	op, _, err := session.OutlineAt(rd.Reader, rd.Space, rank.Dot)
	if err != nil {
		return conflict.Rank{}, err
	}
	at, _, err := rd.Find(session.MessageID(&op))
	if err != nil || !slices.Contains(at.Puts, rank.Dot) {
		return conflict.Rank{}, err
	}
	if e, err := session.LogEntryAt(rd.Reader, rd.Space, rd.Session, at.Slot); err != nil || e.Place != 0 {
		return conflict.Rank{}, err
	}
	return rank, nil
}

// turnOf returns the stamp of the nearest user message at or above id, or zero if none is within maxAncestors.
func (rd *Reading) turnOf(id string) (clocksync.Stamp, error) {
	for n := 0; id != "" && n < maxAncestors; n++ {
		at, ok, err := rd.Find(id)
		if err != nil || !ok {
			return clocksync.Stamp{}, err
		}
		e, err := session.LogEntryAt(rd.Reader, rd.Space, rd.Session, at.Slot)
		if err != nil {
			return clocksync.Stamp{}, err
		}
		op, _, err := session.OutlineAt(rd.Reader, rd.Space, e.Shown)
		if err != nil {
			return clocksync.Stamp{}, err
		}
		put, _ := op.Body.(session.Put)
		if put.Role == session.RoleUser {
			return op.Stamp, nil
		}
		id = e.Parent(&put)
	}
	return clocksync.Stamp{}, nil
}
