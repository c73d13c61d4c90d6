package copies

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/memories"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// Next returns the next commands that settle the session of a note, its forks and its memories, or none if they are settled. node is the actor
// of the removals. No command depends on another one.
func Next(r session.Reader, n session.Unsettled, node string) ([]session.Command, error) {
	cmds, err := memories.Settle(r, n.Space, n.Session, node)
	if len(cmds) > 0 || err != nil {
		return cmds, err
	}
	src, err := sourceOf(r, n.Space, n.Session)
	if src == nil {
		return nil, err
	}
	cmds, err = settleHearsay(src, n, node)
	if len(cmds) > 0 || err != nil {
		return cmds, err
	}
	return settleForks(src, n.From, node)
}

// sourceOf returns nil for a session that is unknown or erased.
func sourceOf(r session.Reader, space, id string) (*session.Source, error) {
	m, err := session.HeadAt(r, space, id)
	if err != nil || m == nil || m.Gone() {
		return nil, err
	}
	return &session.Source{Reader: r, Space: space, Session: id, Head: m}, nil
}

// settleHearsay is [Next] for the copies whose originals are in the same session.
func settleHearsay(src *session.Source, n session.Unsettled, node string) ([]session.Command, error) {
	m := src.Head
	if !m.HasHearsay || !m.Visible() {
		return nil, nil
	}
	w, err := readWindow(*src, n.From)
	if err != nil {
		return nil, err
	}
	if err := w.findCopies(); err != nil {
		return nil, err
	}
	if cmds, err := w.carryOver(); len(cmds) > 0 || err != nil {
		return cmds, err
	}
	if cmds, err := w.moveResults(); len(cmds) > 0 || err != nil {
		return cmds, err
	}
	if w.leavesWaitingList() {
		return []session.Command{{Space: n.Space, Session: n.Session, Actor: node, IfMatch: &m.Vector, Do: waiting.Failed.Removal()}}, nil
	}
	rw := &session.Rewrite{Compacts: true, Settles: true}
	for _, msg := range w.messages {
		if msg.drop && msg.live {
			rw.Replaces, rw.Survivors = append(rw.Replaces, msg.id), append(rw.Survivors, msg.survivor)
		}
	}
	if len(rw.Replaces) == 0 && !slices.ContainsFunc(w.messages, (*message).lacksEarlierTurns) {
		return nil, nil
	}
	if rw.Keep, err = w.order(); err != nil {
		return nil, err
	}
	if len(rw.Replaces) == 0 {
		if sorted, err := w.hasOrder(rw.Keep); sorted || err != nil {
			return nil, err
		}
	}
	return []session.Command{{Space: n.Space, Session: n.Session, Actor: node, IfMatch: &m.Vector, Do: session.ClearSession{}, Rewrite: rw}}, nil
}

// findCopies decides which messages go.
func (w *window) findCopies() error {
	var resent, batches [][]*message
	for _, feed := range w.feeds {
		resent, batches = append(resent, resentRows(feed)...), append(batches, batchRows(feed)...)
	}
	w.dropStopped()
	w.dropMoved()
	earlier := func(a, b []*message) int { return a[0].rank().Compare(b[0].rank()) }
	for _, row := range slices.SortedFunc(slices.Values(resent), earlier) {
		w.pairResent(row)
	}
	for _, row := range slices.SortedFunc(slices.Values(batches), earlier) {
		if err := w.pairBatch(row); err != nil {
			return err
		}
	}
	w.dropRetried()
	w.keepNeeded()
	return nil
}

// missedBy returns the messages that may be the originals of a row: its node lacked them, and their authors lacked the row.
func (w *window) missedBy(row []*message) (missed []*message) {
	first := row[0]
	compared := first.comparedVersion()
	for _, m := range w.messages {
		switch {
		case m == first || m.seenBy(compared) || m.saw(first):
		case m.hearsay && first.rank().Compare(m.rank()) < 0:
		case m.drop && (m.hearsay || m.survivor == "" && !m.live): // another message is the original
		case !m.live && !m.drop && !m.removedWithoutSeeing(first): // somebody has seen both, and has kept the row
		default:
			missed = append(missed, m)
		}
	}
	return missed
}

// dropCopies drops one message of each pair. The dropped one is the hearsay, unless the session needs the hearsay and can do
// without its original. Of two resent results, the one that answers the model's own call stays.
func (a *alignment) dropCopies() {
	for i, m := range a.row {
		guessed := a.byPlaceAlone(i) && !a.follows(i+1) // no neighbour confirms the pair, so it says nothing about the order
		if a.has(i) && i > 0 && !a.has(i-1) && !guessed {
			a.missed[a.at[i]].behind = a.row[i-1]
		}
		if !a.has(i) || a.like[i] == paired || m.drop {
			continue
		}
		original := a.missed[a.at[i]]
		open := m.call != "" && !slices.ContainsFunc(a.row[i:], func(r *message) bool { return r.put().CallOf == m.id })
		switch {
		case original.drop && len(original.removers) == 0: // the program has resent a part of a stopped turn
			original.survivor = m.id
		case original.hearsay && original.answersResentCall() && !m.answersResentCall(): // the copy of the call can then go too
			original.drop, original.survivor = true, m.id
		case !open:
			m.drop, m.survivor = true, original.id
		default:
			m.survivor, original.neededCopy = original.id, m
		}
	}
}

// keepNeeded spares an edited message that has no survivor, and a call whose result stays. If a copy of a call was stored as
// open, a result may still come for it, so an original without a result goes.
func (w *window) keepNeeded() {
	answered := map[string]bool{}
	for _, m := range w.messages {
		if m.live && len(m.removers) == 0 && m.edited() && m.survivor == "" {
			m.drop = false
		}
		if m.role == modelapi.Tool && m.live && !m.drop {
			answered[m.put().CallOf] = true
		}
	}
	for _, m := range w.messages {
		if m.hearsay && m.live && answered[m.id] {
			m.drop = false
		}
		switch {
		case m.neededCopy == nil || m.drop:
		case m.intact() && answered[m.neededCopy.id] && m.neededCopy.lacksArguments(): // see [window.moveResults]
		case m.live && !answered[m.id]:
			m.drop, m.survivor, m.neededCopy.survivor = true, m.neededCopy.id, ""
		case len(m.removers) > 0:
			m.survivor = m.neededCopy.id
		}
	}
}
