package merge

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// A removal may give an order, such as a summary and then the last turn. The listed messages form the trunk of the tree,
// whatever parents they name. Concurrent orders are merged. Any other message keeps its parent, with two exceptions, in
// which it follows the end of the trunk:
//
//   - Its parent was removed.
//   - Its author did not know the order, and it would stand at a place of the trunk that the order has made.
//
// The result depends only on the messages that are left and on the orders in force.

// placed is a message while the tree is built again.
type placed struct {
	id      string
	slot    uint64
	entry   session.LogEntry // as it is stored
	chatKey []byte           // likewise; nil unless the session is a chat
	system  bool             // one of its puts is a system message
	pinned  bool             // one of its puts pins it
	puts    []*session.Op    // by rank, without their contents; the first one is shown

	parent  *placed // nil: the root
	moved   bool    // the parent is not the author's choice
	place   int     // in the trunk, from 1
	replies int
	results []session.CallResult
}

func (p *placed) put() session.Put {
	x, _ := p.puts[0].Body.(session.Put)
	return x
}

func (p *placed) rank() conflict.Rank { return session.RankOf(p.puts[0]) }

// seenBy reports whether the author of an op had seen the message. p may be nil.
func (p *placed) seenBy(op *session.Op) bool {
	return p != nil && slices.ContainsFunc(p.puts, func(put *session.Op) bool { return op.Deps.Covers(put.Dot) })
}

// opAt reads an op of the session, which may be the one that is being applied.
func (a *applier) opAt(dot vclock.Dot) (session.Op, error) {
	if dot == a.Op.Dot {
		return *a.Op, nil
	}
	op, _, err := session.OutlineAt(a.Tx, a.Op.Space, dot)
	return op, err
}

// loadMessages reads the messages of the session by slot. Of a stem it reads only the last one.
func (a *applier) loadMessages(stem *session.Stem) (list []*placed, _ error) {
	space, id, m := a.Op.Space, a.Op.Session, a.Head
	if err := m.LoadLine(a.Tx, space, id); err != nil {
		return nil, err
	}
	inStem := conflict.PositionsIn(stem.Segments)
	for _, run := range m.Line.Runs {
		if run.From <= stem.Last() && stem.Last() <= run.To {
			run.From = stem.Last()
		} else if inStem.Index(run.From) >= 0 {
			continue
		}
		for slot := run.From; slot <= run.To; slot++ {
			e, err := session.LogEntryAt(a.Tx, space, id, slot)
			if err == nil && e.Message {
				list = append(list, &placed{slot: slot, entry: e})
				err = a.loadPuts(list[len(list)-1])
			}
			if err != nil {
				return nil, err
			}
		}
	}
	return list, nil
}

func (a *applier) loadPuts(p *placed) error {
	shown, err := a.opAt(p.entry.Shown)
	if err != nil {
		return err
	}
	p.id, p.puts = session.MessageID(&shown), []*session.Op{&shown}
	if a.Head.Order() == session.Chat {
		p.chatKey = p.entry.ChatKey(&shown)
	}
	if a.Head.PutAgain {
		dots, _, err := session.ReadNamed(a.Tx, a.key(session.RecPuts, p.id), session.DotsDecoder)
		for i := 0; i < len(dots) && err == nil; i++ {
			if other := new(session.Op); dots[i] != shown.Dot {
				*other, err = a.opAt(dots[i])
				p.puts = append(p.puts, other)
			}
		}
		if err != nil {
			return err
		}
	}
	for _, op := range p.puts {
		x, _ := op.Body.(session.Put)
		p.pinned = p.pinned || modelapi.Pinned(x.Metadata)
		x.Content, x.ToolCalls, x.Metadata, x.More = nil, nil, nil, nil
		op.Body, p.system = x, p.system || modelapi.RoleFor(x.Role) == modelapi.System
	}
	slices.SortFunc(p.puts, func(x, y *session.Op) int { return session.RankOf(x).Compare(session.RankOf(y)) })
	return nil
}

// knowsOrders reports whether the author of an op had seen all orders in force.
func (a *applier) knowsOrders(op *session.Op) bool {
	return !slices.ContainsFunc(a.Head.Removals.Orders, func(dot vclock.Dot) bool { return !op.Deps.Covers(dot) })
}

// meetsTrunk reports whether an order decides the place of a new message. parent and known are what [applier.place] gave.
func (a *applier) meetsTrunk(parent uint64, known bool) (bool, error) {
	if len(a.Head.Removals.Orders) == 0 || known && a.knowsOrders(a.Op) {
		return false, nil
	}
	if parent == 0 {
		return true, nil
	}
	e, err := session.LogEntryAt(a.Tx, a.Op.Space, a.Op.Session, parent)
	return e.Place != 0, err
}

// rearrange builds the tree again, after the op has got its entry in the log.
func (a *applier) rearrange() error {
	list, err := a.loadMessages(&session.Stem{})
	if err != nil {
		return err
	}
	return a.arrange(&session.Stem{}, list)
}

// arrange builds the tree of the messages, and stores what has changed. If the stem has messages, its last one begins the
// trunk here, and keeps its place.
func (a *applier) arrange(stem *session.Stem, list []*placed) error {
	byID := make(map[string]*placed, len(list))
	for _, p := range list {
		byID[p.id] = p
	}
	trunk, err := a.trunk(byID)
	if err != nil {
		return err
	}
	var end *placed
	for i, p := range trunk {
		named, known := namedParent(p, byID)
		p.place, p.parent, p.moved, end = i+1, end, !known || named != end, p
	}
	callers := map[*placed]uint64{}
	for _, p := range list {
		if p.place == 0 {
			named, known := namedParent(p, byID)
			p.parent = named
			if !known || !a.knowsOrders(p.puts[0]) && a.madeByOrder(named, trunk) {
				p.parent, p.moved = end, true
			}
		}
		if p.parent != nil {
			p.parent.replies++
		}
		x := p.put()
		if caller := byID[x.CallOf]; x.Role == session.RoleTool && caller != p && caller.seenBy(p.puts[0]) {
			callers[p], caller.results = caller.slot, append(caller.results, session.CallResult{Index: x.CallIndex, Slot: p.slot})
		}
	}
	unread := max(len(stem.IDs)-1, 0)
	for _, p := range list {
		e := p.entry
		if p.slot != stem.Last() {
			e = p.entryInPlace(unread, callers[p])
		}
		if err := a.storePlace(p, e); err != nil {
			return fmt.Errorf("place message %s: %w", p.id, err)
		}
	}
	a.setListingStep(func() error { return a.sortBehind(stem.Last()) })
	m := a.Head
	m.Line, m.Messages = lineOf(list, stem.Runs(m.Line)), uint64(unread+len(list))
	return a.findTail(list)
}

// findTail sets the head's tail and the tip of its timeline, after the runs were built from list.
func (a *applier) findTail(list []*placed) error {
	m := a.Head
	if len(list) == 0 {
		m.Tail = session.Tail{}
		return nil
	}
	tail := list[len(list)-1]
	if slot := m.Line.Runs[len(m.Line.Runs)-1].To; slot != tail.slot { // it lies in the stem
		e, _, err := a.entryAt(slot)
		if err != nil {
			return err
		}
		tail = &placed{slot: slot, entry: e}
		if err := a.loadPuts(tail); err != nil {
			return err
		}
	}
	m.Tail, m.Line.Tip = session.Tail{Slot: tail.slot, ID: tail.id}, tail.rank()
	return nil
}

// namedParent is [applier.place] among loaded messages.
func namedParent(p *placed, byID map[string]*placed) (parent *placed, known bool) {
	id := p.put().Parent
	parent = byID[id]
	if id == "" || parent == nil {
		return nil, id == ""
	}
	return parent, slices.ContainsFunc(parent.puts, func(put *session.Op) bool {
		return p.puts[0].Deps.Covers(put.Dot) && session.RankOf(put).Compare(p.rank()) < 0
	})
}

// madeByOrder reports whether the trunk has decided what follows a message, or the root for nil.
func (a *applier) madeByOrder(parent *placed, trunk []*placed) bool {
	if parent == nil {
		return len(trunk) > 0
	}
	return parent.place != 0 && (parent.place == len(trunk) || trunk[parent.place].moved || a.Head.Order() == session.Chat)
}

// trunk merges the orders in force. An order goes out of force when none of its messages is left.
func (a *applier) trunk(byID map[string]*placed) (trunk []*placed, err error) {
	orders := make([]session.Op, len(a.Head.Removals.Orders))
	for i, dot := range a.Head.Removals.Orders {
		if orders[i], err = a.opAt(dot); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(orders, func(x, y session.Op) int { return session.MadeOrder(&x, &y) })
	a.Head.Removals.Orders = nil
	for i := range orders {
		var listed []*placed
		x, _ := orders[i].Body.(session.Remove)
		for _, id := range x.Order {
			if p := byID[id]; p.seenBy(&orders[i]) {
				listed = append(listed, p)
			}
		}
		if len(listed) > 0 {
			trunk, a.Head.Removals.Orders = interleave(trunk, listed), append(a.Head.Removals.Orders, orders[i].Dot)
		}
	}
	return trunk, nil
}

// interleave adds the messages that first lacks, each before the next message of second that both lists have.
func interleave(first, second []*placed) (merged []*placed) {
	before, added := make(map[*placed][]*placed, len(first)), map[*placed]bool{}
	for _, p := range first {
		before[p] = nil
	}
	var waiting []*placed
	for _, p := range second {
		if earlier, shared := before[p]; shared {
			before[p], waiting = append(earlier, waiting...), nil
		} else if !added[p] {
			added[p], waiting = true, append(waiting, p)
		}
	}
	for _, p := range first {
		merged = append(append(merged, before[p]...), p)
	}
	return append(merged, waiting...)
}

// entryInPlace returns the log entry of an arranged message. unread messages of the trunk precede the loaded ones.
func (p *placed) entryInPlace(unread int, caller uint64) session.LogEntry {
	e := p.entry
	e.Shown, e.Root, e.Under, e.Place, e.Caller = p.puts[0].Dot, p.moved, "", 0, caller
	if p.place != 0 {
		e.Place = uint64(unread + p.place)
	}
	if p.moved && p.parent != nil {
		e.Under = p.parent.id
	}
	return e
}

func (a *applier) storePlace(p *placed, e session.LogEntry) error {
	e.Called = e.Called || len(p.results) > 0
	if e.Called {
		stored, err := session.ResultsAt(a.Tx, a.Op.Space, a.Op.Session, p.slot)
		if err == nil && !slices.Equal(stored, p.results) {
			err = a.putResults(p.slot, p.results)
		}
		if err != nil {
			return err
		}
	}
	if e == p.entry {
		return nil
	}
	if p.chatKey != nil {
		if err := errors.Join(a.Tx.Delete(p.chatKey), putChat(a.Tx, &e, p.puts[0], p.slot)); err != nil {
			return err
		}
	}
	return errors.Join(a.listSystem(new(p.put()), p.slot), putEntry(a.Tx, a.Op.Space, a.Op.Session, p.slot, e))
}

// longestStep is the largest distance between two messages of a run that spans a removal. A reader visits each slot of a run.
const longestStep = 16

// lineOf returns the runs of the messages, among those of the stem. Both lists are by slot. The tip is left to [applier.findTail].
func lineOf(list []*placed, stem []conflict.Run) conflict.Timeline {
	var runs []conflict.Run
	for _, p := range list {
		for len(stem) > 0 && stem[0].From <= p.slot {
			runs, stem = append(runs, stem[0]), stem[1:]
		}
		var end uint64
		if len(runs) > 0 {
			end = runs[len(runs)-1].To
		}
		switch up := p.parent; {
		case end == p.slot: // it ends the stem
		case up != nil && up.slot == end && up.replies == 1 && up.rank().Compare(p.rank()) < 0 && p.slot-end <= longestStep:
			runs[len(runs)-1].To = p.slot
		default:
			runs = append(runs, conflict.Run{From: p.slot, To: p.slot, Parent: cmp.Or(up, &placed{}).slot, Rank: p.rank()})
		}
	}
	return conflict.Timeline{Runs: append(runs, stem...)}
}
