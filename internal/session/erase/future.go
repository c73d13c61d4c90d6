package erase

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// A request to erase by label spares a write of that label that is dated later, even if the write's author did not know
// of the request. A date in the future proves nothing. But whether a date is in the future depends on who looks, and
// when. So the first core node that sees such a date records its verdict: it repeats the request, with the write in
// [session.LabelErasure.Held]. From then on the ops decide, alike at every node.

// repeatForFutureDates repeats a request that spares the label of a session only because of a date in this node's
// future. The repeat leaves a note, by which the session is erased as usual.
func (e *erasing) repeatForFutureDates(note session.DueNote) error {
	if !e.env.Trusted || note.Kind == session.DueAsked {
		return nil
	}
	writes, err := session.LabelWrites(e.tx, e.space, note.Session, note.Label)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(writes, func(op session.Op) bool { return session.DatedAfter(&op, e.env.Wall) }) {
		return nil
	}
	requests, err := session.ErasureRequestsFor(e.tx, e.space, note.Label) // with the repeats of this commit
	if err != nil {
		return err
	}
	q, held, err := session.SparedByFuture(e.tx, requests, writes, e.env.Wall)
	if q == nil || err != nil {
		return err
	}
	labelled, err := session.HeadAt(e.tx, e.space, note.Session)
	if err != nil {
		return err
	}
	for _, write := range writes { // the turns that follow an asker's name have the same wrong clock
		if origin := write.Dot.Origin; held.Covers(write.Dot) && session.DatedAfter(&write, e.env.Wall) {
			held = held.Merge(vclock.Of(vclock.Dot{Origin: origin, Seq: max(labelled.Vector.At(origin), write.Dot.Seq)}))
		}
	}
	m, err := session.HeadAt(e.tx, e.space, session.ErasureSession)
	if err != nil {
		return err
	}
	cmd := session.Command{Space: e.space, Actor: q.Op.Actor, Subject: q.Op.Subject, Key: q.Op.Key, Request: q.Op.Request}
	op, err := newRequest(e.tx, e.env, &cmd, m, session.LabelErasure{Key: q.Body.Key, Label: q.Body.Label, At: q.Body.At, Held: held})
	if err != nil {
		return fmt.Errorf("repeat request %v: %w", q.Op.Dot, err)
	}
	repeat := op.Body.(session.LabelErasure)
	repeat.Follows = nil // who knew of the first op has come back, so that op must stay in force
	op.Body = repeat
	e.ops = append(e.ops, op)
	return e.env.Emit(op)
}
