package build

import (
	"errors"
	"math"
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// An op depends on all ops of its session that its author had seen. In a session of many origins it lists only some:
//
//   - the tips, on which no other op depends. A node applies an op after those that it lists, and so after all.
//   - the ops that [merge.Apply] asks about: the parent of a message, the values that a write replaces, the heads of a text, and so on.
//   - the origins that have written since the session's last checkpoint, which the op names. Only views need these: the
//     checkpoint and the list together are the version of the op.
//
// So a merge never needs the checkpoint, and a node that does not know [session.Op.Checkpoint] merges the op as all others do.
// Without a checkpoint an op lists all origins as long as it has room for them.
//
// An erasure, a clearing and an expiry must list all origins. If they are too many, it is written as several ops, each with a part.

// partWidth is how many origins an op lists of a list that is spread over several ops.
const partWidth = vclock.MaxWidth / 4

// dependencies is how the ops of one command list their dependencies.
type dependencies struct {
	narrow     bool                 // false: they list all
	always     vclock.Vector        // what each of them lists
	checkpoint session.CheckpointID // zero: none

	ahead   []session.Op  // written before them: the dependencies for which they have no room, what the client had seen, or a second put
	spreads vclock.Vector // what these list together

	// The state after the ops in ahead, on which the command's first op builds.
	Next      vclock.Dot
	Seen      vclock.Vector
	last, top clocksync.Stamp
}

// PlanDeps decides how the ops of the command list their dependencies. first is the body of the first op; nil for an import.
func (w *Builder) PlanDeps(env Env, first session.Body) error {
	l := &w.Deps
	*l = dependencies{Next: env.Next(), Seen: w.Head.Vector, last: w.Head.Latest, top: w.Head.Top}
	width := l.Seen.With(l.Next).Len()
	if width <= session.ManyOrigins || w.Head.HasHoles && width <= vclock.MaxWidth { // see withBase
		return nil
	}
	l.narrow = width > vclock.MaxWidth
	if session.WritesDefaults(first) && !l.narrow { // see [session.BeatsDefault]
		return nil
	}
	if part, all := listsAll(first); all {
		if !l.narrow {
			return nil
		}
		return w.spread(env, l.Seen, part)
	}
	known := session.CheckpointsOf(w.Tx, w.Cmd.Space)
	found, err := session.CheckpointWithin(known, session.CheckpointOf(w.Cmd.Session), l.Seen, math.MaxUint64, session.CheckpointTries)
	if err != nil && !errors.Is(err, session.ErrCorrupt) { // the write does not need that record; whoever reads it has it repaired
		return err
	}
	if beyond := l.Seen.Beyond(found.Held); found.Parts != nil && beyond.Len() <= partWidth {
		l.narrow, l.always, l.checkpoint = true, beyond, found.ID
	}
	if !l.narrow {
		return nil
	}
	if _, sets := first.(session.Set); sets { // to write the same values again changes nothing
		replaced, err := w.needed(first)
		if err != nil {
			return err
		}
		if list := session.Restrict(l.Seen, replaced); list.Len() > partWidth {
			return w.spread(env, list.Merge(w.Head.Tips()), first)
		}
	}
	return w.spread(env, w.Head.Tips(), session.Set{})
}

// listsAll reports whether an op with this body must list all origins, and gives the body of its parts but the last.
func listsAll(body session.Body) (part session.Body, all bool) {
	if x, erases := body.(session.Erase); erases {
		x.More = true
		return x, true
	}
	if x, removes := body.(session.Remove); removes {
		x.Messages, x.Partial = nil, false
		return x, x.Scope != session.OnlyMessages
	}
	_, expires := body.(session.Expire)
	return body, expires
}

// spread makes the command list all of v. Dependencies that do not fit into one op go into extra ops before it, with the given body.
func (w *Builder) spread(env Env, v vclock.Vector, body session.Body) error {
	l, dots := &w.Deps, session.DotsOf(v.Beyond(w.Deps.always))
	for ; len(dots) > partWidth; dots = dots[partWidth:] {
		op := session.Op{
			Dot: l.Next, Space: w.Cmd.Space, Session: w.Cmd.Session, Actor: w.Cmd.Actor,
			Subject: session.SubjectBeside(w.Cmd, w.Cmd.Actor), Body: body,
			Deps: vclock.Of(dots[:partWidth]...).With(vclock.Dot{Origin: l.Next.Origin, Seq: l.Seen.At(l.Next.Origin)}),
		}
		if err := w.planAhead(env, op); err != nil {
			return err
		}
		l.spreads = l.spreads.Merge(op.Deps)
	}
	l.always = l.always.Merge(vclock.Of(dots...))
	return nil
}

// planAhead stamps an op, and has it written before those of the command.
func (w *Builder) planAhead(env Env, op session.Op) error {
	l := &w.Deps
	stamp, err := StampAfter(env, l.last)
	if err != nil {
		return err
	}
	op.Stamp = stamp
	if err := rankAbove(&op, l.top); err != nil {
		return err
	}
	if err := CheckSize(&op); err != nil {
		return err
	}
	l.ahead, l.Seen, l.last, l.top = append(l.ahead, op), l.Seen.With(op.Dot), stamp, session.HigherStamp(l.top, op.Stamp)
	l.Next.Seq++
	return nil
}

// Narrow reduces the Deps of an op from all that it has seen to those that it must list.
func (w *Builder) Narrow(op *session.Op) error {
	l := &w.Deps
	if !l.narrow {
		return nil
	}
	needed, err := w.needed(op.Body)
	if err != nil {
		return err
	}
	if l.repeated(op.Body) {
		needed = slices.DeleteFunc(needed, l.spreads.Covers)
	}
	if op.Deps.Includes(w.Head.Vector) { // an imported value may be older than what is here
		op.Checkpoint = l.checkpoint
	}
	op.Deps = session.Restrict(op.Deps, append(append(needed, op.Dot), session.DotsOf(l.always)...))
	if width := op.Deps.With(op.Dot).Len(); width > vclock.MaxWidth {
		return &session.LimitError{Err: session.ErrTooBig, What: "origins whose writes this one replaces or builds on", Got: width, Max: vclock.MaxWidth}
	}
	return nil
}

// repeated reports whether the ops ahead write the values that this body writes.
func (l *dependencies) repeated(body session.Body) bool {
	if _, sets := body.(session.Set); !sets || len(l.ahead) == 0 {
		return false
	}
	written, _ := session.LeavesOf(l.ahead[0].Body)
	return len(written) > 0
}

// needed returns the ops that the merge of a body looks up in Deps.
func (w *Builder) needed(body session.Body) (dots []vclock.Dot, err error) {
	switch x := body.(type) {
	case session.Put:
		dots, err = w.neededByPut(&x)
		return append(dots, w.Head.Removals.Orders...), err
	case session.Remove:
		if x.Scope == session.OnlyMessages {
			dots, err = w.putsOf(slices.Concat(x.Messages, x.Order)...)
		}
		return append(dots, w.Head.Removals.Orders...), err
	case session.Open:
		for i := 0; i < len(w.Head.Opens) && x.After == session.AfterExpiry; i++ {
			dots = append(dots, w.Head.Opens[i].Rank.Dot)
		}
	case session.TextEdit:
		return append(slices.Clip(w.Follows), w.Head.Removals.LastClear.Dot), nil
	case session.Claim:
		return []vclock.Dot{x.Over}, nil
	case session.Complete:
		return []vclock.Dot{x.Claim}, nil
	case session.Redact:
		return w.putsOf(x.Message)
	case session.Edit:
		dots, err = w.putsOf(x.Message)
	case session.Set, session.Adjust, session.Transition, session.Deadline, session.Expire, session.Erase, session.Erased,
		session.Checkpoint, session.Relabel, session.LabelErasure, session.Saw, session.Unknown:
	}
	_, clears := merge.CellsOf(body)
	for i := 0; i < len(clears) && err == nil; i++ {
		var items []vclock.Dot
		items, err = w.itemsIn(clears[i])
		dots = append(dots, items...)
	}
	return dots, err
}

// neededByPut returns the puts of the messages that a put names, and of the other replies to its parent, which it may replace.
func (w *Builder) neededByPut(x *session.Put) ([]vclock.Dot, error) {
	ids := []string{x.Parent, x.CallOf}
	if x.Parent != w.Head.Tail.ID {
		replies, err := w.replies(x.Parent)
		if err != nil {
			return nil, err
		}
		ids = append(ids, replies[max(len(replies)-partWidth, 0):]...)
	}
	return w.putsOf(ids...)
}

// putsOf returns the ops that have put the named messages.
func (w *Builder) putsOf(ids ...string) (dots []vclock.Dot, err error) {
	for _, id := range ids {
		if id == "" {
			continue
		}
		at, _, err := session.LocateMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, id)
		if err != nil {
			return nil, err
		}
		dots = append(dots, at.Puts...)
	}
	return dots, nil
}

// replies returns the ids of the stored replies to a message, or of the messages at the root if parent is empty.
func (w *Builder) replies(parent string) ([]string, error) {
	rd := views.Read(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head)
	slot, err := rd.Marked(parent)
	if errors.Is(err, session.ErrNoMessage) { // the same command writes it
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return rd.Children(slot)
}

// itemsIn returns the ops whose items lie in a cell.
func (w *Builder) itemsIn(c merge.Cell) (dots []vclock.Dot, err error) {
	key := session.NamedKey(w.Cmd.Space, w.Cmd.Session, c.Kind, c.Name)
	var values []conflict.Value
	switch c.Kind {
	case session.RecRegister:
		var reg conflict.Register
		reg, _, err = session.ReadNamed(w.Tx, key, conflict.DecodeRegister)
		values = reg.Values
	case session.RecEdits:
		var e session.StoredEdits
		e, _, err = session.ReadNamed(w.Tx, key, session.EditsDecoder)
		values = slices.Concat(e.Content.Values, e.Metadata.Values)
	case session.RecCounter:
		var n conflict.Counter
		n, _, err = session.ReadNamed(w.Tx, key, conflict.DecodeCounter)
		for _, x := range n.Additions {
			dots = append(dots, x.Dot)
		}
	case session.RecSet:
		var s conflict.Set
		s, _, err = session.ReadNamed(w.Tx, key, conflict.DecodeSet)
		for _, e := range s.Elements {
			if c.Part == "" || c.Part == string(e.Value) {
				dots = append(dots, e.Dots...)
			}
		}
	case session.RecHead:
		if c.Part == merge.PartLabel {
			return w.Head.WritersOf(c.Name), nil
		}
		for _, move := range w.Head.Life.Moves {
			dots = append(dots, move.Dot)
		}
		for _, d := range w.Head.Deadlines {
			dots = append(dots, d.Dot)
		}
	}
	for _, v := range values {
		dots = append(dots, v.Dot)
	}
	return dots, err
}

// In a session that has a checkpoint, a message lists only what its author saw beyond an earlier op of its own: see
// [session.Op.Base]. That op precedes it in its feed, so it is applied first, and no fork separates the two. The short list has
// all that [merge.Apply] looks up, so the message merges as it would with the whole one, also at nodes that do not know Base.

// maxShortDeps is how many origins may have written since a base. The message after that lists all, and is the next base.
const maxShortDeps = session.WideVersion / 2

// shortened returns the op with short Deps, or as it is if it cannot have them.
func shortened(r session.Reader, op session.Op) (session.Op, error) {
	short, err := withBase(r, op)
	if errors.Is(err, session.ErrCorrupt) { // the write does not need that record; whoever reads it has it repaired
		return op, nil
	}
	return short, err
}

func withBase(r session.Reader, op session.Op) (session.Op, error) {
	put, isPut := op.Body.(session.Put)
	last := vclock.Dot{Origin: op.Dot.Origin, Seq: op.Deps.At(op.Dot.Origin)}
	if !isPut || last.Seq == 0 || op.Deps.Len() < 3 { // else nothing is saved
		return op, nil
	}
	if has, err := session.HasCheckpoint(r, op.Space, op.Session); !has || err != nil {
		return op, err
	}
	base, _, err := session.CoveredOp(r, op.Space, op.Session, last)
	if err == nil && base.Base != 0 {
		base, _, err = session.CoveredOp(r, op.Space, op.Session, vclock.Dot{Origin: last.Origin, Seq: base.Base})
	}
	if err != nil || base.Session != op.Session || base.Base != 0 || base.Checkpoint != op.Checkpoint {
		return op, err
	}
	m, err := session.HeadAt(r, op.Space, op.Session)
	if err != nil || m.HasHoles { // the full list tells other nodes which causes the author did without
		return op, err
	}
	seen := op.Deps
	if op.Checkpoint != (session.CheckpointID{}) { // the author has seen more than Deps lists
		seen = m.Vector
	}
	if !seen.Includes(base.Deps) {
		return op, nil
	}
	deps := op.Deps.Beyond(base.Deps)
	if deps.Len() > maxShortDeps {
		return op, nil
	}
	for _, id := range []string{put.Parent, put.CallOf} {
		if id == "" {
			continue
		}
		at, _, err := session.LocateMessage(r, op.Space, op.Session, m, id)
		if err != nil {
			return op, err
		}
		for _, dot := range at.Puts {
			deps = deps.With(vclock.Dot{Origin: dot.Origin, Seq: op.Deps.At(dot.Origin)})
		}
	}
	deps = deps.Merge(session.Restrict(op.Deps, m.Removals.Orders))
	if deps.Len() < op.Deps.Len() {
		op.Deps, op.Base = deps, base.Dot.Seq
	}
	return op, nil
}
