package session

import (
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/memo"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/vclock"
)

// thought tells which messages are on the line of thought that a model is shown.
//
// Of several replies to one message a later one replaces an earlier one of the same
// role whose author it had seen: an answer was asked for again, a question was
// edited. Replies that were written without knowledge of each other all stay.
type thought struct {
	kept []conflict.Segment // by slot; nil: all messages
}

func (t *thought) has(slot uint64) bool {
	if t.kept == nil {
		return true
	}
	i, _ := slices.BinarySearchFunc(t.kept, slot, func(s conflict.Segment, at uint64) int {
		if s.To < at {
			return -1
		}
		return 1
	})
	return i < len(t.kept) && t.kept[i].From <= slot
}

// thought finds the line of thought; through is the slot of a message that is on it,
// whatever replaced it, or 0.
func (rd *reading) thought(through uint64) (thought, error) {
	if len(rd.m.line.Runs) < 2 || through == 0 && rd.m.order() == Chat { // many speak there, and reply to each other
		return thought{}, nil
	}
	if err := rd.loadLine(); err != nil {
		return thought{}, err
	}
	path := rd.m.line.Path(through)
	kept, err := rd.m.line.Pruned(func(fork []conflict.Branch) ([]bool, error) {
		out := make([]bool, len(fork))
		on := slices.IndexFunc(fork, func(b conflict.Branch) bool { return slices.Contains(path, b.From) })
		if on >= 0 {
			for i := range out {
				out[i] = i != on
			}
			return out, nil
		}
		return out, rd.replaced(fork, out)
	})
	slices.SortFunc(kept, func(a, b conflict.Segment) int { return int(int64(a.From) - int64(b.From)) })
	return thought{kept}, err
}

// sibling is what decides whether a branch replaces another.
type sibling struct {
	dot     vclock.Dot
	seen    vclock.Vector
	role    string
	open    bool // it calls tools and is not finished: what follows goes on with it
	deleted bool // and nobody went on with it
}

func (rd *reading) replaced(fork []conflict.Branch, out []bool) error {
	replies := make([]sibling, len(fork))
	for i, b := range fork {
		key := memo.Key{Kind: pieceSibling, Slot: b.From, Name: nameOfSlots(b.To, boolNumber(b.Ends))}
		reply, err := piece(rd, key, func() (sibling, int, error) {
			s, err := rd.sibling(b)
			return s, (s.seen.Len() + 1) * (bytesOf[vclock.Dot](1) + originBytes), err
		})
		if err != nil {
			return err
		}
		replies[i] = *reply
	}
	for i := range replies {
		old := &replies[i]
		if old.role != modelapi.User && old.role != modelapi.Assistant || old.open {
			continue
		}
		out[i] = slices.ContainsFunc(replies, func(by sibling) bool {
			return by.role == old.role && !by.deleted && by.seen.Covers(old.dot)
		})
	}
	return nil
}

func (rd *reading) sibling(b conflict.Branch) (sibling, error) {
	msg, op, err := rd.put(b.From)
	if err == nil {
		err = Widen(rd.r, &op)
	}
	if err != nil {
		return sibling{}, err
	}
	r := sibling{dot: op.Dot, seen: op.Deps, role: msg.Role, deleted: b.Ends && b.From == b.To && msg.ID == "", open: len(msg.Results) > 0}
	if len(msg.Calls) == 0 || !b.Ends {
		return r, nil
	}
	last := msg
	if b.To != b.From {
		if last, _, err = rd.put(b.To); err != nil {
			return sibling{}, err
		}
	}
	r.open = len(last.Calls) > 0 || last.Role == modelapi.Tool
	return r, nil
}

// put reads the message at a slot as it was put. One that was redacted has no id.
func (rd *reading) put(slot uint64) (modelapi.Message, Op, error) {
	e, err := entryAt(rd.r, rd.space, rd.session, slot)
	if err != nil {
		return modelapi.Message{}, Op{}, err
	}
	op, _, err := opAt(rd.r, rd.space, e.shown)
	if err != nil {
		return modelapi.Message{}, Op{}, err
	}
	put, ok := op.Body.(Put)
	if !ok {
		return modelapi.Message{}, op, nil
	}
	msg := modelapi.Read(storedPut(&put))
	msg.ID = MessageID(&op)
	if e.edited {
		done, err := editsAt(rd.r, rd.space, rd.session, msg.ID)
		if err != nil {
			return msg, op, err
		}
		if done.redacted {
			msg.ID = ""
		}
	}
	return msg, op, nil
}

func storedPut(x *Put) modelapi.Stored {
	return modelapi.Stored{
		ID: x.ID, Role: x.Role, Name: x.Name, ToolCallID: x.ToolCallID, Content: x.Content, ToolCalls: x.ToolCalls, More: x.More,
		Metadata: x.Metadata,
	}
}
