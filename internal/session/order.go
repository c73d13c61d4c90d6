package session

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/memo"
)

// reading walks the messages of a session in one of its orders.
type reading struct {
	r              Reader
	space, session string
	m              *meta
	tree           bool       // depth first, whatever the session's order
	allowance      *Allowance // counts the messages that are shown; may be nil
	pieces         pieces
	hidesOvertaken bool // the answer has no [Message.Overtaken], so nothing is read for it

	epoch uint64 // of the owner, whose beginning was read last
	began conflict.Rank

	firsts map[string]string // by id of a call; see firstWith

	segments []conflict.Segment // of the line, once spotOf has needed them or orderAnswers has changed their order
	ahead    logAhead
}

func (rd *reading) loadLine() error { return rd.m.loadLine(rd.r, rd.space, rd.session) }

// stop is a message on the way: its slot, and in a tree the forks above it.
type stop struct {
	slot  uint64
	depth int
	entry *entry // of the slot, if it was read
	call  uint32 // which call the message closes, if it stands with another
}

// from yields the messages behind the one at slot, or before it, nearest
// first, when back is set. Slot 0 is the beginning, or with back the end.
func (rd *reading) from(slot uint64, back bool) iter.Seq2[stop, error] {
	if rd.m.order() == Chat && !rd.tree {
		return rd.chat(slot, back)
	}
	return rd.turns(slot, back)
}

func (rd *reading) turns(slot uint64, back bool) iter.Seq2[stop, error] {
	return func(yield func(stop, error) bool) {
		if err := rd.loadLine(); err != nil {
			yield(stop{}, err)
			return
		}
		segments := slices.Clone(rd.segments)
		if segments == nil {
			segments = rd.m.line.Segments()
		}
		if back {
			slices.Reverse(segments)
		}
		begun := slot == 0
		for _, seg := range segments {
			from, to := seg.From, seg.To
			if !begun {
				if slot < from || slot > to {
					continue
				}
				begun = true
				if from = slot + 1; back {
					from, to = seg.From, slot-1
				}
			}
			if !rd.segment(conflict.Segment{From: from, To: to, Depth: seg.Depth}, back, yield) {
				return
			}
		}
	}
}

// segment yields the messages of a stretch of slots, false to stop.
func (rd *reading) segment(seg conflict.Segment, back bool, yield func(stop, error) bool) bool {
	for i := seg.From; i <= seg.To; i++ {
		slot := i
		if back {
			slot = seg.To - (i - seg.From)
		}
		if !yield(stop{slot: slot, depth: seg.Depth}, nil) {
			return false
		}
	}
	return true
}

func (rd *reading) chat(slot uint64, back bool) iter.Seq2[stop, error] {
	return func(yield func(stop, error) bool) {
		var from []byte
		if slot != 0 {
			at, err := rd.spotOf(slot)
			if err != nil {
				yield(stop{}, err)
				return
			}
			from = []byte(at.chat)
		}
		for e, err := range rd.r.Scan(namedKey(rd.space, rd.session, recChat, ""), from, back) {
			if err != nil {
				yield(stop{}, fmt.Errorf("scan chat order of session %s: %w", rd.session, err))
				return
			}
			p := packed{rest: e.Value}
			at := stop{slot: p.uint()}
			if err := p.end(e.Key); err != nil {
				yield(stop{}, err)
				return
			}
			if at.slot != slot && !yield(at, nil) {
				return
			}
		}
	}
}

// spot is where a message stands in the order of the session.
type spot struct {
	chat    string // key in the order of a chat
	segment int    // of the line, and the slot in it
	slot    uint64
}

func (s spot) compare(t spot) int {
	return cmp.Or(strings.Compare(s.chat, t.chat), cmp.Compare(s.segment, t.segment), cmp.Compare(s.slot, t.slot))
}

// spotOf finds the message at a slot in the order of the session.
func (rd *reading) spotOf(slot uint64) (spot, error) {
	if rd.m.order() == Chat {
		key, err := piece(rd, memo.Key{Kind: pieceSpot, Slot: slot}, func() (string, int, error) {
			e, err := entryAt(rd.r, rd.space, rd.session, slot)
			if err != nil {
				return "", 0, err
			}
			op, _, err := outlineAt(rd.r, rd.space, e.shown)
			key := chatKey(rd.space, rd.session, op.Stamp, op.Dot)
			return string(key), len(key), err
		})
		return spot{chat: *key}, err
	}
	if rd.segments == nil {
		if err := rd.loadLine(); err != nil {
			return spot{}, err
		}
		rd.segments = rd.m.line.Segments()
	}
	in := slices.IndexFunc(rd.segments, func(s conflict.Segment) bool { return s.From <= slot && slot <= s.To })
	return spot{segment: in, slot: slot}, nil
}

// lastMessage is the id of the last message of the session's order, empty if
// there is none. On a linear session it reads nothing.
func lastMessage(r Reader, space, session string, m *meta) (string, error) {
	var slot uint64
	if m.order() != Chat {
		var err error
		if slot, err = m.lastSlot(r, space, session); err != nil {
			return "", err
		}
	} else {
		rd := reading{r: r, space: space, session: session, m: m}
		for at, err := range rd.from(0, true) {
			if err != nil {
				return "", err
			}
			slot = at.slot
			break
		}
	}
	switch slot {
	case 0:
		return "", nil
	case m.tail.slot:
		return m.tail.id, nil
	}
	return idAt(r, space, session, slot)
}

func idAt(r Reader, space, session string, slot uint64) (string, error) {
	e, err := entryAt(r, space, session, slot)
	if err != nil {
		return "", err
	}
	op, _, err := outlineAt(r, space, e.shown)
	if err != nil {
		return "", err
	}
	return MessageID(&op), nil
}
