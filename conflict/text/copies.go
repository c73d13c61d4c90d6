package text

import (
	"fmt"
	"math"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// Copies names the events of one edit that several agents made, each without seeing the others. The first span is the
// original. The caller deletes what the other spans inserted, by events of their own.
type Copies []Span

// DeletedInCopies returns the edits that delete, from the text of a version, each character of an original whose
// counterpart in a copy somebody deleted. The deletions of agents for which ignored reports true do not count.
//
// A deletion counts until an event follows both the deletion and the original: the author of that event has made
// these edits, or has seen the character and kept it. So the result is empty for a version with one head, and the cost
// is that of a replay of the branches that are still open. It returns ErrUnknownVersion for events that are not held.
func (d *Doc) DeletedInCopies(version Version, all []Copies, ignored func(vclock.Origin) bool) ([]Edit, error) {
	if len(version) < 2 || len(all) == 0 {
		return nil, nil
	}
	if err := d.load(); err != nil {
		return nil, err
	}
	heads, err := d.resolve(version)
	if err != nil {
		return nil, err
	}
	return d.deletedInCopies(heads, all, ignored, math.MaxInt)
}

// EditAtCopies is [Doc.EditAt] for a document with copies. It also deletes what [Doc.DeletedInCopies] would give if the
// edits were events on base. So an author can delete the characters of a copy, which the present text has only as the original.
func (d *Doc) EditAtCopies(agent vclock.Origin, base Version, all []Copies, ignored func(vclock.Origin) bool, edits ...Edit) (
	Merged, error,
) {
	further, err := d.deletedAfter(agent, base, all, ignored, edits)
	if err != nil {
		return Merged{}, err
	}
	m, err := d.EditAt(agent, base, edits...)
	if err != nil || len(further) == 0 {
		return m, err
	}
	made, err := d.Edit(agent, further...)
	m.Span = Span{agent, made.From - vclock.Seq(m.Span.Len()), made.To}
	m.Edits, m.Others = append(m.Edits, further...), append(m.Others, further...)
	return m, err
}

// deletedAfter is [Doc.DeletedInCopies] for the present version together with edits on base. It adds these as events and
// takes them back.
func (d *Doc) deletedAfter(agent vclock.Origin, base Version, all []Copies, ignored func(vclock.Origin) bool, edits []Edit) (
	[]Edit, error,
) {
	if len(all) == 0 {
		return nil, nil
	}
	if err := d.room(agent, edits...); err != nil {
		return nil, err
	}
	at, err := d.resolve(base)
	if err != nil {
		return nil, err
	}
	for i := range edits {
		if err := edits[i].check(MaxPos); err != nil {
			return nil, fmt.Errorf("edit %d: %w", i, err)
		}
	}
	d.g.mark()
	d.o.mark()
	defer d.rollback()
	d.branch(agent, at, edits)
	return d.deletedInCopies(sorted(d.g.heads), all, ignored, d.limit())
}

func (d *Doc) deletedInCopies(heads []lv, all []Copies, ignored func(vclock.Origin) bool, limit int) ([]Edit, error) {
	if len(heads) < 2 {
		return nil, nil
	}
	base := d.g.criticalBefore(slices.Min(heads))
	var w *walker
	deleted := map[lv]bool{}
	for _, copies := range all {
		original, err := d.numbers(copies[:1])
		if err != nil {
			return nil, err
		}
		if len(original) == 0 || original[0].from <= base { // all heads follow it
			continue
		}
		counterparts, err := d.counterparts(original, copies[1:])
		if err != nil {
			return nil, err
		}
		if len(counterparts) > 0 && w == nil {
			if w, err = d.walkTo(base, heads, limit); err != nil {
				return nil, err
			}
		}
		if len(counterparts) > 0 {
			d.findDeleted(w, d.blindTo(original[0].from, heads), counterparts, ignored, deleted)
		}
	}
	if len(deleted) == 0 {
		return nil, nil
	}
	return w.deletions(deleted), nil
}

// walkTo returns a walker that has visited the events between a critical version and heads.
func (d *Doc) walkTo(base lv, heads []lv, limit int) (*walker, error) {
	w := &walker{g: d.g, o: d.o, limit: limit}
	w.reset(base, endless)
	var start []lv
	if base != lv(none) {
		start = []lv{base}
	}
	events, _ := d.g.diff(heads, start, nil, nil)
	slices.Reverse(events)
	return w, w.visitAll(events, false)
}

// counterparts maps the inserts of each copy to those of the original. A copy that inserts a text of another length is left out.
// The characters are not compared, because a clearing blanks them in one copy after the other.
func (d *Doc) counterparts(original []span, copies []Span) (map[lv]lv, error) {
	want := d.inserts(original)
	of := map[lv]lv{}
	for _, c := range copies {
		events, err := d.numbers([]Span{c})
		if err != nil {
			return nil, err
		}
		if got := d.inserts(events); len(got) == len(want) {
			for i, v := range got {
				of[v] = want[i]
			}
		}
	}
	return of, nil
}

// inserts returns the inserts among some events.
func (d *Doc) inserts(events []span) (list []lv) {
	for _, s := range events {
		for v := s.from; v < s.to; v++ {
			if d.o.runs[d.o.runOf(v)].kind == opInsert {
				list = append(list, v)
			}
		}
	}
	return list
}

// blindTo returns the events of a version that precede none of those heads which follow the event v.
func (d *Doc) blindTo(v lv, heads []lv) []span {
	informed := slices.DeleteFunc(slices.Clone(heads), func(head lv) bool {
		lacking, _ := d.g.diff([]lv{v}, []lv{head}, nil, nil)
		return len(lacking) > 0
	})
	events, _ := d.g.diff(heads, informed, nil, nil)
	return events
}

// findDeleted adds to deleted the counterparts of the characters that some events have deleted.
func (d *Doc) findDeleted(w *walker, events []span, counterparts map[lv]lv, ignored func(vclock.Origin) bool, deleted map[lv]bool) {
	for _, s := range events {
		for v := max(s.from, w.base+1); v < s.to; v++ {
			if d.o.runs[d.o.runOf(v)].kind == opInsert {
				continue
			}
			target := w.x.at[v-w.base-1]
			original, copied := counterparts[w.base+1+lv(target)]
			if target >= 0 && copied && !ignored(d.g.dot(v).Origin) {
				deleted[original] = true
			}
		}
	}
}

// deletions returns the edits that delete the characters of the given inserts from the effect version.
func (w *walker) deletions(inserts map[lv]bool) []Edit {
	var edits []Edit
	pos := 0
	for l := w.x.tree.first; l != none; l = w.x.tree.leaves[l].next {
		c := &w.x.content[l]
		for _, e := range c.list[:c.n] {
			it := &w.x.items[e.item]
			pos += int(it.gap)
			for k := int32(0); k < it.n && !it.gone; k++ {
				switch last := len(edits) - 1; {
				case it.old || !inserts[w.base+1+lv(it.id+k)]:
					pos++
				case last >= 0 && edits[last].Pos == pos:
					edits[last].Del++
				default:
					edits = append(edits, Edit{Pos: pos, Del: 1})
				}
			}
		}
	}
	return edits
}
