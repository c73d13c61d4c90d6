package session

import (
	"errors"
	"math"
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// An op depends on all ops of its session that its author had seen. In a session of many origins it lists only some:
//
//   - the tips, on which no other op depends. A node applies an op after those that it lists, and so after all.
//   - the ops that [Apply] asks about: the parent of a message, the values that a write replaces, the heads of a text, and so on.
//   - the origins that have written since the session's last checkpoint, which the op names. Only views need these: the
//     checkpoint and the list together are the version of the op.
//
// So a merge never needs the checkpoint, and a node that does not know [Op.Checkpoint] merges the op as all others do.
// Without a checkpoint an op lists all origins as long as it has room for them.
//
// An erasure and an expiry must list all origins. If they are too many, it is written as several ops, each with a part.

// partWidth is how many origins an op lists of a list that is spread over several ops.
const partWidth = vclock.MaxWidth / 4

// listing is how the ops of one command list their dependencies.
type listing struct {
	narrow     bool          // false: they list all
	always     vclock.Vector // what each of them lists
	checkpoint CheckpointID  // zero: none

	ahead   []Op          // written before them, with the dependencies for which they have no room
	spreads vclock.Vector // what these list together

	// What the first op of the command follows, behind those ahead.
	next      vclock.Dot
	seen      vclock.Vector
	last, top clocksync.Stamp
}

// planListing decides how the ops of the command list their dependencies. first is the body of the first op; nil for an import.
func (w *author) planListing(env Env, first Body) error {
	l := &w.listing
	*l = listing{next: env.Next(), seen: w.m.vector, last: w.m.latest, top: w.m.top}
	width := l.seen.With(l.next).Len()
	if width <= manyOrigins || w.m.holes && width <= vclock.MaxWidth { // see withBase
		return nil
	}
	l.narrow = width > vclock.MaxWidth
	if part, all := listsAll(first); all {
		if !l.narrow {
			return nil
		}
		return w.spread(env, l.seen, part)
	}
	found, err := CheckpointsOf(w.tx, w.cmd.Space).within(CheckpointOf(w.cmd.Session), l.seen, math.MaxUint64, checkpointTries)
	if err != nil && !errors.Is(err, ErrCorrupt) { // the write does not need that record; whoever reads it has it repaired
		return err
	}
	if beyond := l.seen.Beyond(found.held); found.parts != nil && beyond.Len() <= partWidth {
		l.narrow, l.always, l.checkpoint = true, beyond, found.id
	}
	if !l.narrow {
		return nil
	}
	if _, sets := first.(Set); sets { // to write the same values again changes nothing
		replaced, err := w.needed(first)
		if err != nil {
			return err
		}
		if list := restrict(l.seen, replaced); list.Len() > partWidth {
			return w.spread(env, list.Merge(w.m.tips()), first)
		}
	}
	return w.spread(env, w.m.tips(), Set{})
}

// listsAll reports whether an op with this body must list all origins, and gives the body of its parts but the last.
func listsAll(body Body) (part Body, all bool) {
	if x, erases := body.(Erase); erases {
		x.More = true
		return x, true
	}
	_, expires := body.(Expire)
	return body, expires
}

// spread has the command list all of v. What is too much for one op is listed by ops ahead of it, with the given body.
func (w *author) spread(env Env, v vclock.Vector, body Body) error {
	l, dots := &w.listing, dotsOf(v.Beyond(w.listing.always))
	for ; len(dots) > partWidth; dots = dots[partWidth:] {
		stamp, err := stampAfter(env, l.last)
		if err != nil {
			return err
		}
		op := Op{
			Dot: l.next, Space: w.cmd.Space, Session: w.cmd.Session, Stamp: stamp, Actor: w.cmd.Actor,
			Subject: w.cmd.subjectBeside(w.cmd.Actor), Body: body,
			Deps: vclock.Of(dots[:partWidth]...).With(vclock.Dot{Origin: l.next.Origin, Seq: l.seen.At(l.next.Origin)}),
		}
		if err := op.rank(l.top); err != nil {
			return err
		}
		if err := op.fits(); err != nil {
			return err
		}
		l.ahead, l.seen, l.last, l.top = append(l.ahead, op), l.seen.With(op.Dot), stamp, higher(l.top, op.Stamp)
		l.next.Seq++
		l.spreads = l.spreads.Merge(op.Deps)
	}
	l.always = l.always.Merge(vclock.Of(dots...))
	return nil
}

// narrow takes out of the Deps of an op, which are all that it has seen, those that it need not list.
func (w *author) narrow(op *Op) error {
	l := &w.listing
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
	if op.Deps.Includes(w.m.vector) { // an imported value may be older than what is here
		op.Checkpoint = l.checkpoint
	}
	op.Deps = restrict(op.Deps, append(append(needed, op.Dot), dotsOf(l.always)...))
	if width := op.Deps.With(op.Dot).Len(); width > vclock.MaxWidth {
		return &LimitError{Err: ErrTooBig, What: "origins whose writes this one replaces or builds on", Got: width, Max: vclock.MaxWidth}
	}
	return nil
}

// repeated reports whether the ops ahead write the values that this body writes.
func (l *listing) repeated(body Body) bool {
	if _, sets := body.(Set); !sets || len(l.ahead) == 0 {
		return false
	}
	written, _ := leavesOf(l.ahead[0].Body)
	return len(written) > 0
}

// restrict gives the entries of v for the origins of the dots.
func restrict(v vclock.Vector, dots []vclock.Dot) vclock.Vector {
	kept := make([]vclock.Dot, len(dots))
	for i, d := range dots {
		kept[i] = vclock.Dot{Origin: d.Origin, Seq: v.At(d.Origin)}
	}
	return vclock.Of(kept...)
}

func dotsOf(v vclock.Vector) []vclock.Dot {
	dots := make([]vclock.Dot, 0, v.Len())
	for o, seq := range v.All() {
		dots = append(dots, vclock.Dot{Origin: o, Seq: seq})
	}
	return dots
}

// needed gives the ops of which the merge of a body asks whether its author had seen them.
func (w *author) needed(body Body) (dots []vclock.Dot, err error) {
	switch x := body.(type) {
	case Put:
		return w.neededByPut(&x)
	case TextEdit:
		return w.follows, nil
	case Claim:
		return []vclock.Dot{x.Over}, nil
	case Complete:
		return []vclock.Dot{x.Claim}, nil
	case Redact:
		return w.putsOf(x.Message)
	case Edit:
		dots, err = w.putsOf(x.Message)
	case Open, Set, Adjust, Transition, Deadline, Expire, Erase, Erased, Checkpoint, Relabel, LabelErasure, Unknown:
	}
	_, clears := cellsOf(body)
	for i := 0; i < len(clears) && err == nil; i++ {
		var items []vclock.Dot
		items, err = w.itemsIn(clears[i])
		dots = append(dots, items...)
	}
	return dots, err
}

// neededByPut gives the puts of the messages that a put names, and of the other replies to its parent, which it may replace.
func (w *author) neededByPut(x *Put) ([]vclock.Dot, error) {
	ids := []string{x.Parent, x.CallOf}
	if x.Parent != w.m.tail.id {
		replies, err := w.replies(x.Parent)
		if err != nil {
			return nil, err
		}
		ids = append(ids, replies[max(len(replies)-partWidth, 0):]...)
	}
	return w.putsOf(ids...)
}

// putsOf gives the ops that have put the named messages.
func (w *author) putsOf(ids ...string) (dots []vclock.Dot, err error) {
	for _, id := range ids {
		if id == "" {
			continue
		}
		at, _, err := locate(w.tx, w.cmd.Space, w.cmd.Session, w.m, id)
		if err != nil {
			return nil, err
		}
		dots = append(dots, at.puts...)
	}
	return dots, nil
}

// replies gives the ids of the stored replies to a message, or of the messages at the root if parent is empty.
func (w *author) replies(parent string) ([]string, error) {
	rd := reading{r: w.tx, space: w.cmd.Space, session: w.cmd.Session, m: w.m}
	slot, err := rd.marked(parent)
	if errors.Is(err, ErrNoMessage) { // the same command writes it
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return rd.children(slot)
}

// itemsIn gives the ops whose items lie in a cell.
func (w *author) itemsIn(c cell) (dots []vclock.Dot, err error) {
	key := namedKey(w.cmd.Space, w.cmd.Session, c.kind, c.name)
	var values []conflict.Value
	switch c.kind {
	case recRegister:
		var reg conflict.Register
		reg, _, err = readNamed(w.tx, key, conflict.DecodeRegister)
		values = reg.Values
	case recEdits:
		var e edits
		e, _, err = readNamed(w.tx, key, wholeEdits)
		values = slices.Concat(e.content.Values, e.metadata.Values)
	case recCounter:
		var n conflict.Counter
		n, _, err = readNamed(w.tx, key, conflict.DecodeCounter)
		for _, x := range n.Additions {
			dots = append(dots, x.Dot)
		}
	case recSet:
		var s conflict.Set
		s, _, err = readNamed(w.tx, key, conflict.DecodeSet)
		for _, e := range s.Elements {
			if c.part == "" || c.part == string(e.Value) {
				dots = append(dots, e.Dots...)
			}
		}
	case recMeta:
		if c.part == partLabel {
			return w.m.writersOf(c.name), nil
		}
		for _, move := range w.m.life.Moves {
			dots = append(dots, move.Dot)
		}
		for _, d := range w.m.deadlines {
			dots = append(dots, d.dot)
		}
	}
	for _, v := range values {
		dots = append(dots, v.Dot)
	}
	return dots, err
}
