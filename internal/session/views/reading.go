package views

import (
	"cmp"
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
)

// Reading walks the messages of a session in one of its orders.
type Reading struct {
	session.Source
	tree           bool               // depth first, whatever the session's order
	Allowance      *session.Allowance // counts the messages that are shown; may be nil
	Pieces         pieces
	HidesOvertaken bool // the answer has no [session.Message.Overtaken], so nothing is read for it

	// Filter may change the stored JSON of a message, before that is counted and its large values are read. It sets
	// Pieces.Volatile if its result depends on more than the message. It may be nil.
	Filter func(of TextOfMessage, role string, text json.RawMessage) json.RawMessage

	epoch uint64 // of the owner, whose beginning was read last
	began conflict.Rank

	Firsts map[string]string // for package modelview: by call id, the first message that used it

	Segments []conflict.Segment // of the line, once SpotOf has needed them or package modelview has reordered them
	// Ending, unless it is nil, is all that Segments has. A read that needs more fails with [ErrBeyondEnding].
	Ending *conflict.Ending

	replies *conflict.ReplyIndex // see [Reading.Replies]
	ahead   logAhead
}

// Read starts a reading of the session that has the head m.
func Read(r session.Reader, space, sessionID string, m *session.Head) Reading {
	return Reading{Reader: r, Space: space, Session: sessionID, Head: m}
}

// ReadTree is [Read], but walks a session of the order turns depth first, and not as it is listed.
func ReadTree(r session.Reader, space, sessionID string, m *session.Head) Reading {
	rd := Read(r, space, sessionID, m)
	rd.tree = m.Order() == session.Turns
	return rd
}

// LoadLine loads the older runs of the timeline into the head.
func (rd *Reading) LoadLine() error { return rd.Head.LoadLine(rd.Reader, rd.Space, rd.Session) }

// PutAt reads the message at a slot as it was put. One that was redacted has no id.
func (rd *Reading) PutAt(slot uint64) (modelapi.Message, session.Op, error) {
	e, err := session.LogEntryAt(rd.Reader, rd.Space, rd.Session, slot)
	if err != nil {
		return modelapi.Message{}, session.Op{}, err
	}
	op, _, err := session.OpAt(rd.Reader, rd.Space, e.Shown)
	if err != nil {
		return modelapi.Message{}, session.Op{}, err
	}
	put, ok := op.Body.(session.Put)
	if !ok {
		return modelapi.Message{}, op, nil
	}
	msg := modelapi.Read(session.StoredPut(&put))
	msg.ID = session.MessageID(&op)
	if e.Edited {
		done, err := session.EditsAt(rd.Reader, rd.Space, rd.Session, msg.ID)
		if err != nil {
			return msg, op, err
		}
		if done.Redacted {
			put = session.Reduced(op, session.Blanked).Body.(session.Put) // as it will be stored
			msg = modelapi.Read(session.StoredPut(&put))
			msg.ID = ""
		}
	}
	return msg, op, nil
}

// Stop is one message of a walk: its slot, and in a tree the number of forks above it.
type Stop struct {
	Slot  uint64
	depth int
	Entry *session.LogEntry // of the slot, if it was read
	Call  uint32            // which call the message closes, if it stands with another
}

// From yields the messages behind the one at slot, or before it, nearest
// first, when back is set. Slot 0 is the beginning, or with back the end.
func (rd *Reading) From(slot uint64, back bool) iter.Seq2[Stop, error] {
	if rd.Head.Order() == session.Chat && !rd.tree {
		return rd.chat(slot, back)
	}
	return rd.turns(slot, back)
}

func (rd *Reading) turns(slot uint64, back bool) iter.Seq2[Stop, error] {
	return func(yield func(Stop, error) bool) {
		if err := rd.walkTurns(slot, back, yield); err != nil {
			yield(Stop{}, err)
		}
	}
}

func (rd *Reading) walkTurns(slot uint64, back bool, yield func(Stop, error) bool) error {
	if rd.Ending != nil && !back {
		return ErrBeyondEnding
	}
	if rd.Segments != nil {
		if rd.walk(rd.Segments, slot, back, yield) && rd.Ending != nil {
			return ErrBeyondEnding
		}
		return nil
	}
	if back || slot != 0 {
		ending, err := rd.FindEnding(walkedRuns)
		if err != nil {
			return err
		}
		if ending != nil && (slot == 0 || ending.Has(slot)) {
			if !rd.walk(ending.Segments(), slot, back, yield) || !back {
				return nil
			}
			slot = ending.Way(ending.Depth).From
		}
	}
	if err := rd.LoadLine(); err != nil {
		return err
	}
	rd.walk(rd.order(), slot, back, yield)
	return nil
}

// walk yields the slots of an order as [Reading.From] does. It returns false if yield has stopped it.
func (rd *Reading) walk(order []conflict.Segment, slot uint64, back bool, yield func(Stop, error) bool) bool {
	begun := slot == 0
	for i, seg := range order {
		if back {
			seg = order[len(order)-1-i]
		}
		if !begun {
			if !seg.Has(slot) {
				continue
			}
			begun = true
			if back {
				seg.To = slot - 1
			} else {
				seg.From = slot + 1
			}
		}
		if !rd.segment(seg, back, yield) {
			return false
		}
	}
	return true
}

// order returns the loaded timeline as a tree or as the listing, whichever is being read.
func (rd *Reading) order() []conflict.Segment {
	if rd.tree {
		return rd.Head.Line.Segments()
	}
	return rd.Head.Line.Listed()
}

// segment yields the messages of a stretch of slots, false to stop.
func (rd *Reading) segment(seg conflict.Segment, back bool, yield func(Stop, error) bool) bool {
	for i := seg.From; i <= seg.To; i++ {
		slot := i
		if back {
			slot = seg.To - (i - seg.From)
		}
		if !yield(Stop{Slot: slot, depth: seg.Depth}, nil) {
			return false
		}
	}
	return true
}

func (rd *Reading) chat(slot uint64, back bool) iter.Seq2[Stop, error] {
	return func(yield func(Stop, error) bool) {
		var from []byte
		if slot != 0 {
			at, err := rd.SpotOf(slot)
			if err != nil {
				yield(Stop{}, err)
				return
			}
			from = []byte(at.Chat)
		}
		for e, err := range rd.Reader.Scan(session.NamedKey(rd.Space, rd.Session, session.RecChat, ""), from, back) {
			if err != nil {
				yield(Stop{}, fmt.Errorf("scan chat order of session %s: %w", rd.Session, err))
				return
			}
			p := session.Unpacker{Rest: e.Value}
			at := Stop{Slot: p.Uint()}
			if err := p.End(e.Key); err != nil {
				yield(Stop{}, err)
				return
			}
			if at.Slot != slot && !yield(at, nil) {
				return
			}
		}
	}
}

// Spot is the sort key of a message in the order of the session.
type Spot struct {
	Chat    string // key in the order of a chat
	Segment int    // of the line, and the slot in it; negative before [Reading.Ending]
	Slot    uint64
}

func (s Spot) Compare(t Spot) int {
	return cmp.Or(strings.Compare(s.Chat, t.Chat), cmp.Compare(s.Segment, t.Segment), cmp.Compare(s.Slot, t.Slot))
}

// SpotOf finds the message at a slot in the order of the session.
func (rd *Reading) SpotOf(slot uint64) (Spot, error) {
	if rd.Head.Order() == session.Chat {
		key, err := Piece(rd, session.MemoKey{Kind: pieceSpot, Slot: slot}, func() (string, int, error) {
			e, err := session.LogEntryAt(rd.Reader, rd.Space, rd.Session, slot)
			if err != nil {
				return "", 0, err
			}
			op, _, err := session.OutlineAt(rd.Reader, rd.Space, e.Shown)
			key := e.ChatKey(&op)
			return string(key), len(key), err
		})
		return Spot{Chat: *key}, err
	}
	if rd.Segments == nil {
		if err := rd.LoadLine(); err != nil {
			return Spot{}, err
		}
		rd.Segments = rd.order()
	}
	in := slices.IndexFunc(rd.Segments, func(s conflict.Segment) bool { return s.From <= slot && slot <= s.To })
	if in >= 0 || rd.Ending == nil {
		return Spot{Segment: in, Slot: slot}, nil
	}
	runs := rd.Ending.RunsFrom(slot)
	if runs == 0 {
		return Spot{}, ErrBeyondEnding
	}
	return Spot{Segment: -runs, Slot: slot}, nil
}

// Replies is [conflict.Timeline.Replies] of the whole timeline, which it indexes once.
func (rd *Reading) Replies(slot uint64) (heads []uint64, inside bool, _ error) {
	if rd.replies == nil {
		if err := rd.LoadLine(); err != nil {
			return nil, false, err
		}
		rd.replies = rd.Head.Line.IndexReplies()
	}
	heads, inside = rd.replies.Of(slot)
	return heads, inside, nil
}

// LastMessage is the id of the usual parent: the last message of the tree, or of a chat. It is empty if
// there is none. On a linear session it reads nothing.
func LastMessage(r session.Reader, space, sessionID string, m *session.Head) (string, error) {
	var slot uint64
	if m.Order() != session.Chat {
		var err error
		if slot, err = m.LastSlot(r, space, sessionID); err != nil {
			return "", err
		}
	} else {
		rd := Read(r, space, sessionID, m)
		for at, err := range rd.From(0, true) {
			if err != nil {
				return "", err
			}
			slot = at.Slot
			break
		}
	}
	switch slot {
	case 0:
		return "", nil
	case m.Tail.Slot:
		return m.Tail.ID, nil
	}
	return session.IDAt(r, space, sessionID, slot)
}
