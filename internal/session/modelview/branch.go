package modelview

import (
	"cmp"
	"slices"
	"sort"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// shownBranches is the set of messages that a model is shown: all but the replaced branches.
//
// A reply replaces an earlier reply with the same parent and role if its author had seen that reply, as when an answer is regenerated
// or a question is edited. Concurrent replies all stay.
type shownBranches struct {
	kept   []conflict.Segment // by slot; nil: all messages
	ending *conflict.Ending   // of which kept was made; nil: of the whole timeline
}

// has is true for all slots before the ending. Those that lead to the ending are shown, and [views.Reading.SpotOf] refuses the others.
func (t *shownBranches) has(slot uint64) bool {
	if t.kept == nil || t.ending != nil && !t.ending.Has(slot) {
		return true
	}
	i, _ := slices.BinarySearchFunc(t.kept, slot, func(s conflict.Segment, at uint64) int { return cmp.Compare(s.To, at) })
	return i < len(t.kept) && t.kept[i].From <= slot
}

// ShownSlots returns a function that reports whether the message at a slot is outside all replaced branches.
func ShownSlots(r session.Reader, space, sessionID string, m *session.Head) (func(slot uint64) bool, error) {
	v := modelView{Reading: views.Read(r, space, sessionID, m)}
	if err := v.loadTree(0, 0); err != nil {
		return nil, err
	}
	shown, err := v.shownBranches(0)
	return shown.has, err
}

// loadTree sets v.tree to an ending of the timeline within so many runs if there is one, or else to the whole timeline. It leaves
// v.tree empty if the view needs no tree. through is 0, or a slot that the tree must have.
func (v *modelView) loadTree(runs int, through uint64) error {
	if !v.Head.HasSeveralRuns() || through == 0 && v.Head.Order() == session.Chat { // in a chat many people reply to each other
		return nil
	}
	if runs > 0 {
		ending, err := v.shownEnding(runs)
		if err != nil {
			return err
		}
		if ending != nil && (through == 0 || ending.Has(through)) {
			v.tree, v.Ending = ending.Timeline, ending
			return nil
		}
	}
	err := v.LoadLine()
	v.tree = v.Head.Line
	return err
}

// shownEnding is [views.Reading.FindEnding], but returns nil if a message that leads to the ending may be replaced.
//
// Only a reply that an order has placed can replace such a message, because only such a reply is listed before what its author
// had seen. The placed messages form one chain from the root, so that reply stands where the way to the ending leaves the chain.
func (v *modelView) shownEnding(runs int) (*conflict.Ending, error) {
	ending, err := v.FindEnding(runs)
	if err != nil || ending == nil || len(v.Head.Removals.Orders) == 0 {
		return ending, err
	}
	depth := sort.Search(ending.Depth+1, func(depth int) bool {
		placed, unread := v.isPlaced(ending.Way(depth).From)
		err = cmp.Or(err, unread)
		return !placed
	})
	if err != nil || depth > ending.Depth {
		return ending, err
	}
	for _, run := range ending.Beside(depth) {
		placed, err := v.isPlaced(run.From)
		if err != nil {
			return nil, err
		}
		if !placed {
			continue
		}
		reply, _, err := v.ReplyAt(run.From)
		if err != nil || reply.Seen.Covers(ending.Way(depth).Rank.Dot) {
			return nil, err
		}
	}
	return ending, nil
}

// isPlaced reports whether an order has given the message at a slot its place.
func (v *modelView) isPlaced(slot uint64) (bool, error) {
	e, err := session.LogEntryAt(v.Reader, v.Space, v.Session, slot)
	return e.Place != 0, err
}

// shownBranches finds the messages to show. through is 0, or the slot of a message to include even if it was replaced.
func (v *modelView) shownBranches(through uint64) (shownBranches, error) {
	if len(v.tree.Runs) == 0 {
		return shownBranches{}, nil
	}
	onPath := map[uint64]bool{}
	for _, from := range v.tree.Path(through) {
		onPath[from] = true
	}
	kept, err := v.tree.Pruned(func(fork []conflict.Branch) ([]bool, error) {
		out := make([]bool, len(fork))
		on := slices.IndexFunc(fork, func(b conflict.Branch) bool { return onPath[b.From] })
		if on >= 0 {
			if goesOn, err := v.followsCopy(fork[on]); goesOn || err != nil {
				err = cmp.Or(err, v.replaced(fork, out))
				out[on] = false
				return out, err
			}
			for i := range out {
				out[i] = i != on
			}
			return out, nil
		}
		if err := v.replaced(fork, out); err != nil && !v.skips(err) {
			return nil, err
		}
		return out, nil
	})
	slices.SortFunc(kept, func(a, b conflict.Segment) int { return int(int64(a.From) - int64(b.From)) })
	return shownBranches{kept, v.Ending}, err
}

// followsCopy reports whether a branch stands where it does only because its parent was removed as a copy. It then continues
// the branches beside it.
func (v *modelView) followsCopy(b conflict.Branch) (bool, error) {
	if !v.Head.HasHearsay || !v.Head.HasRemovals() {
		return false, nil
	}
	e, err := session.LogEntryAt(v.Reader, v.Space, v.Session, b.From)
	if err != nil || !e.Root || e.Place != 0 {
		return false, err
	}
	op, _, err := session.OutlineAt(v.Reader, v.Space, e.Shown)
	if err != nil {
		return false, err
	}
	put, _ := op.Body.(session.Put)
	settling, err := v.SettlingRemoval(put.Parent)
	return settling != nil, err
}

// sibling is what decides whether a branch replaces another.
type sibling struct {
	views.Reply
	open    bool // it calls tools and is not finished: what follows goes on with it
	deleted bool // it is redacted and has no reply
}

func (v *modelView) replaced(fork []conflict.Branch, out []bool) error {
	replies := make([]sibling, len(fork))
	for i, b := range fork {
		key := session.MemoKey{Kind: views.PieceSibling, Slot: b.From, Name: nameOfSlots(b.To, session.BoolNumber(b.Ends))}
		reply, err := views.Piece(&v.Reading, key, func() (sibling, int, error) {
			s, err := v.sibling(b)
			return s, (s.Seen.Len() + 2) * (views.BytesOf[vclock.Dot](1) + views.OriginBytes), err
		})
		if err != nil {
			return err
		}
		replies[i] = *reply
	}
	for i := range replies {
		old := &replies[i]
		if old.Role != modelapi.User && old.Role != modelapi.Assistant || old.open {
			continue
		}
		out[i] = slices.ContainsFunc(replies, func(by sibling) bool {
			return !by.deleted && by.Replaces(&old.Reply)
		})
	}
	return nil
}

func (v *modelView) sibling(b conflict.Branch) (sibling, error) {
	reply, msg, err := v.ReplyAt(b.From)
	if err != nil {
		return sibling{}, err
	}
	r := sibling{Reply: reply, deleted: b.Ends && b.From == b.To && msg.ID == "", open: len(msg.Results) > 0}
	if len(msg.Calls) == 0 || !b.Ends {
		return r, nil
	}
	last := msg
	if b.To != b.From {
		if last, _, err = v.PutAt(b.To); err != nil {
			return sibling{}, err
		}
	}
	r.open = len(last.Calls) > 0 || last.Role == modelapi.Tool
	return r, nil
}
