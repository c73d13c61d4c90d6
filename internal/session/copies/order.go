package copies

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// order returns the messages that stay as one branch, in the order in which one node would have stored them. An order lists
// all earlier messages too, and each node then builds the whole tree again. So a long session gets none, and there the turn behind
// a copy begins a branch at the root. Neither is there an order if clients have made branches, which it would join.
func (w *window) order() ([]session.Kept, error) {
	if w.Head.Messages > session.MaxOrdered {
		return nil, nil
	}
	if branched, err := w.isBranched(); branched || err != nil {
		return nil, err
	}
	earlier, branched, err := w.earlierMessages()
	if branched || err != nil {
		return nil, err
	}
	ids, err := w.orderedByClients()
	if err != nil {
		return nil, err
	}
	ids = append(ids, earlier...)
	for _, m := range w.inOrderOfTurns() {
		ids = append(ids, m.id)
	}
	var keep []session.Kept
	listed := map[string]bool{}
	for _, id := range ids {
		if !listed[id] {
			listed[id], keep = true, append(keep, session.Kept{ID: id})
		}
	}
	return keep, nil
}

// earlierMessages lists the messages before the window. An order must name them all, because a branch that it leaves out
// is listed last. branched says that one of them replaces another.
func (w *window) earlierMessages() (ids []string, branched bool, _ error) {
	rd := views.Reading{Source: w.Source}
	replies := map[string][]views.Reply{}
	for at, err := range rd.From(0, false) {
		if err != nil {
			return nil, false, err
		}
		entry, err := session.LogEntryAt(w.Reader, w.Space, w.Session, at.Slot)
		if err != nil {
			return nil, false, err
		}
		if !entry.Message {
			continue
		}
		op, _, err := session.OutlineAt(w.Reader, w.Space, entry.Shown)
		if err != nil {
			return nil, false, err
		}
		if w.byID[session.MessageID(&op)] != nil {
			continue
		}
		ids = append(ids, session.MessageID(&op))
		if entry.Place != 0 {
			continue
		}
		reply, _, err := rd.ReplyAt(at.Slot)
		put, _ := op.Body.(session.Put)
		parent := entry.Parent(&put)
		if err != nil || slices.ContainsFunc(replies[parent], func(old views.Reply) bool { return reply.Replaces(&old) }) {
			return nil, true, err
		}
		replies[parent] = append(replies[parent], reply)
	}
	return ids, false, nil
}

// lacksEarlierTurns reports whether the request of a message had earlier turns that its node lacked, and did not store. Then
// only the time ties the message to the turns of another site.
func (m *message) lacksEarlierTurns() bool { return m.turn != nil && m.turn.Doubt.Unmatched }

// hasOrder reports whether the tree already has the messages of keep in that order. Only the messages in the window
// count.
func (w *window) hasOrder(keep []session.Kept) (bool, error) {
	line, err := w.Head.WholeLine(w.Reader, w.Space, w.Session)
	if err != nil {
		return false, err
	}
	segments := line.Segments()
	var spots []views.Spot
	for _, k := range keep {
		if m := w.byID[k.ID]; m != nil {
			slot := m.loggedPut().slot
			in := slices.IndexFunc(segments, func(s conflict.Segment) bool { return s.From <= slot && slot <= s.To })
			spots = append(spots, views.Spot{Segment: in, Slot: slot})
		}
	}
	return slices.IsSortedFunc(spots, views.Spot.Compare), nil
}

// isBranched reports whether a message of the window replaces another, or its response has a history of its own, or the window
// continues several older messages.
func (w *window) isBranched() (bool, error) {
	rd := views.Reading{Source: w.Source}
	replies, continued := map[string][]views.Reply{}, map[string]bool{}
	for _, m := range w.messages {
		if m.turn != nil && m.turn.Apart != nil {
			return true, nil
		}
		if !m.live || m.loggedPut().entry.Place != 0 {
			continue
		}
		reply, _, err := rd.ReplyAt(m.loggedPut().slot)
		if err != nil {
			return false, err
		}
		parent := m.loggedPut().entry.Parent(new(m.put()))
		if slices.ContainsFunc(replies[parent], func(old views.Reply) bool { return reply.Replaces(&old) }) {
			return true, nil
		}
		replies[parent] = append(replies[parent], reply)
		if parent != "" && w.byID[parent] == nil && !m.loggedPut().entry.Root {
			continued[parent] = true
		}
	}
	return len(continued) > 1, nil
}

// orderedByClients returns the messages that compactions in the window have placed, with survivors in place of their copies.
func (w *window) orderedByClients() (ids []string, _ error) {
	places := map[string]uint64{}
	for _, op := range slices.Concat(w.feeds...) {
		x, _ := op.Body.(session.Remove)
		if x.Settles {
			continue
		}
		for _, id := range x.Order {
			id, err := w.Survivor(id)
			if err != nil {
				return nil, err
			}
			at, live, err := session.LocateMessage(w.Reader, w.Space, w.Session, w.Head, id)
			if err != nil {
				return nil, err
			}
			if _, known := places[id]; known || !live {
				continue
			}
			entry, err := session.LogEntryAt(w.Reader, w.Space, w.Session, at.Slot)
			if err != nil {
				return nil, err
			}
			if entry.Place != 0 {
				places[id], ids = entry.Place, append(ids, id)
			}
		}
	}
	slices.SortFunc(ids, func(a, b string) int { return cmp.Compare(places[a], places[b]) })
	for i, id := range ids {
		if m := w.byID[id]; m != nil && m.drop {
			ids[i] = m.survivor
		}
	}
	return slices.DeleteFunc(ids, func(id string) bool { return id == "" || w.byID[id] != nil && w.byID[id].drop }), nil
}

// inOrderOfTurns merges the messages of all origins by their stamps, turn by turn. A message stands behind all that its author
// had seen, and behind the originals of the copies before it, whatever the clocks say. The result has only messages that stay.
func (w *window) inOrderOfTurns() (list []*message) {
	var queues [][]*write
	seen := map[*write]vclock.Vector{} // by the author of a put, and by its client
	for _, feed := range w.feeds {
		var puts []*write
		var byClients vclock.Vector
		for _, op := range feed {
			if x, saw := op.Body.(session.Saw); saw && x.Of.IsZero() {
				byClients = byClients.Merge(x.Version)
			}
			if op.message != nil {
				puts, seen[op] = append(puts, op), op.Deps.Merge(byClients)
			}
		}
		queues = append(queues, puts)
	}
	listed := map[*message]bool{}
	ready := func(op *write) bool {
		m := op.message
		original := w.byID[m.survivor]
		if m.hearsay && original != nil && original != m.movedTo && !listed[original] || m.behind != nil && !listed[m.behind] {
			return false
		}
		return !slices.ContainsFunc(queues, func(q []*write) bool { return len(q) > 0 && q[0] != op && seen[op].Covers(q[0].Dot) })
	}
	for current := -1; ; {
		next, nextReady := -1, false
		for i, q := range queues {
			if len(q) == 0 {
				continue
			}
			isReady := ready(q[0])
			if isReady && i == current && q[0].message.role != modelapi.User { // the turn goes on
				next = i
				break
			}
			earlier := next < 0 || q[0].spokenRank().Compare(queues[next][0].spokenRank()) < 0
			if isReady && !nextReady || isReady == nextReady && earlier { // none is ready if two programs disagree on the order
				next, nextReady = i, isReady
			}
		}
		if next < 0 {
			return list
		}
		m := queues[next][0].message
		queues[next] = queues[next][1:]
		if m.movedTo != nil { // that one takes its place
			listed[m], m = true, m.movedTo
		}
		if m.live && !m.drop && !listed[m] {
			list, current = append(list, m), next
			if said.IsClosing(m.id) {
				current = -1
			}
		}
		listed[m] = true
	}
}

// spokenRank is the rank of a put at the time when its message was said. A turn whose client had left is stored when the model
// has finished, which can be after the client's next turn at another site. What an edit keeps of a dropped turn keeps its stamp.
func (op *write) spokenRank() conflict.Rank {
	rank := session.RankOf(&op.Op)
	if t := op.message.turn; t != nil && t.Doubt.Left != 0 && !t.stopped {
		rank.Stamp.Wall = min(rank.Stamp.Wall, t.began())
	}
	return rank
}
