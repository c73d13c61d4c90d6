package views

import (
	"fmt"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// maxAncestors bounds how far a branch is followed to where it begins.
const maxAncestors = 1024

// Explain sets the [session.Placing] of each message of a page. It skips synthetic messages, which have no op.
func (rd *Reading) Explain(page []session.Message) error {
	var last *session.Message // that somebody wrote
	var before session.Op     // of last
	for i := range page {
		if page[i].Synthetic != "" {
			continue
		}
		op, err := session.WideAt(rd.Reader, rd.Space, page[i].Dot)
		if err != nil {
			return err
		}
		p := &session.Placing{Why: "first", Detail: "the first message of the page", Op: op.Dot.String(),
			Stamp: op.Stamp.Time(), Count: op.Stamp.Logical, Trust: op.Stamp.Trust.String()}
		if op.Stamp.Trust != clocksync.Unsynced {
			p.BoundMS = new(clocksync.MaxAhead.Milliseconds())
		}
		if i > 0 {
			p.After, p.Detail = page[i-1].ID, "the first message of the page that somebody wrote"
		}
		if with := standsBehind(op, before); with != "" {
			p.Why, p.Detail = "result", "it closes a call of "+with+" and stands with it"
		} else if last != nil {
			if err := rd.place(p, []session.Message{*last, page[i]}, before, op); err != nil {
				return err
			}
		}
		page[i].Placing, last, before = p, &page[i], op
	}
	return nil
}

// standsBehind returns the message whose call op closes, if the message before is
// that one or has closed a call of it too.
func standsBehind(op, before session.Op) string {
	put, ok := op.Body.(session.Put)
	if !ok || put.CallOf == "" {
		return ""
	}
	earlier, _ := before.Body.(session.Put)
	if before.Body != nil && session.MessageID(&before) == put.CallOf || earlier.CallOf == put.CallOf {
		return put.CallOf
	}
	return ""
}

// place explains the second of two messages, by the ops a and b.
func (rd *Reading) place(p *session.Placing, msgs []session.Message, a, b session.Op) error {
	if b.Deps.Covers(a.Dot) || a.Dot.Origin == b.Dot.Origin && a.Dot.Seq < b.Dot.Seq {
		p.Why = "causality"
		p.Path = fmt.Sprintf("%v was written after its author had seen %v:%d", b.Dot, a.Dot.Origin, seenOf(b, a.Dot.Origin))
		p.Detail = "its author had seen the message before it"
		if msgs[1].Parent == p.After {
			p.Detail = "it replies to the message before it"
		}
		return nil
	}
	if rd.Head.Order() == session.Chat {
		placeByRank(p, a, b, "the message before it")
		return nil
	}
	waited, err := rd.waitedFor(msgs[1].ID, msgs[0].ID)
	if err != nil {
		return err
	}
	if waited {
		p.Why, p.Detail = "causality", "its author had seen the message before it at another node"
		p.Path = fmt.Sprintf("%v was written after its author had seen %v", b.Dot, a.Dot)
		return nil
	}
	// Depth first: b begins a branch beside the one that ends with a.
	top, found, err := rd.branchTop(msgs[0], msgs[1].Parent)
	if err != nil {
		return err
	}
	if !found {
		p.Why, p.Detail = "stamp", fmt.Sprintf(
			"its branch stands behind the one before it, which begins more than %d messages back", maxAncestors)
		return nil
	}
	if top.Parent != msgs[1].Parent && len(rd.Head.Line.Waits) > 0 {
		p.Why, p.Detail = "stamp", "concurrent to the message before it, whose branch began earlier"
		return nil
	}
	first, _, err := session.OutlineAt(rd.Reader, rd.Space, top.Dot)
	if err != nil {
		return err
	}
	where := "the branch before it, which begins with " + top.ID
	if top.ID == p.After {
		where = "the message before it"
	}
	if b.Deps.Covers(first.Dot) {
		p.Why, p.Detail = "causality", "its author had seen the beginning of "+where
		p.Path = fmt.Sprintf("%v was written after its author had seen %v", b.Dot, first.Dot)
		return nil
	}
	placeByRank(p, first, b, where)
	return nil
}

// waitedFor reports whether a message is listed behind another one although the tree has it first.
func (rd *Reading) waitedFor(id, other string) (bool, error) {
	if err := rd.LoadLine(); err != nil || len(rd.Head.Line.Waits) == 0 {
		return false, err
	}
	slot, err := rd.Marked(id)
	if err != nil {
		return false, err
	}
	otherSlot, err := rd.Marked(other)
	return err == nil && conflict.PositionsIn(rd.Head.Line.Segments()).Compare(slot, otherSlot) < 0, err
}

// placeByRank explains two concurrent messages by their ranks. A message that was put
// twice is shown with the put of the lesser rank, which decides its place.
func placeByRank(p *session.Placing, a, b session.Op, where string) {
	if a.Stamp.Compare(b.Stamp) == 0 {
		p.Why, p.Detail = "tie", fmt.Sprintf("concurrent to %s, with the same stamp; origin %s is larger than %s",
			where, b.Dot.Origin, a.Dot.Origin)
		return
	}
	p.Why, p.Detail = "stamp", fmt.Sprintf("concurrent to %s; stamp %v is later than %v", where, b.Stamp, a.Stamp)
}

// branchTop is the ancestor of m, or m, whose parent is given; false if it is too
// far back.
func (rd *Reading) branchTop(m session.Message, parent string) (session.Message, bool, error) {
	for range maxAncestors {
		if m.Parent == parent || m.Parent == "" {
			return m, true, nil
		}
		var err error
		if m, err = MessageByID(rd.Reader, rd.Space, rd.Session, m.Parent); err != nil {
			return m, false, err
		}
	}
	return m, false, nil
}

func seenOf(op session.Op, o vclock.Origin) vclock.Seq {
	if o == op.Dot.Origin {
		return op.Dot.Seq - 1
	}
	return op.Deps.At(o)
}
