package session

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
)

// Stem is a beginning of a session that a compaction leaves as it is, so that neither its author nor the merge has to read it.
// The order in force has placed its messages, and each but the last has exactly one reply. All other messages follow from the last.
//
// The zero Stem has no messages.
type Stem struct {
	IDs      []string           // of its messages, first to last
	Segments []conflict.Segment // likewise
}

// Last returns the slot of the stem's last message, or 0.
func (s *Stem) Last() uint64 {
	if len(s.Segments) == 0 {
		return 0
	}
	return s.Segments[len(s.Segments)-1].To
}

// StemBefore finds a stem without the named messages. next is nil, or a removal whose order must begin with the stem too.
// It loads the timeline.
func (rd *Source) StemBefore(named []string, next *Op) (Stem, error) {
	m := rd.Head
	if len(m.Removals.Orders) != 1 || m.Order() != Turns || m.PutAgain || m.HasHoles || m.HasLiveStubs() || m.Listing.Cyclic {
		return Stem{}, nil
	}
	ids, err := rd.commonOrder(next)
	if err != nil {
		return Stem{}, err
	}
	for _, id := range named {
		e, _, err := rd.entryByID(id)
		if err != nil {
			return Stem{}, err
		}
		if e.Place != 0 {
			ids = ids[:min(uint64(len(ids)), e.Place-1)]
		}
	}
	for ; len(ids) > 0; ids = ids[:len(ids)-1] {
		e, slot, err := rd.entryByID(ids[len(ids)-1])
		if err != nil || e.Place != uint64(len(ids)) { // the order lists a message that is not there
			return Stem{}, err
		}
		if e.Caller == 0 { // a result is read with its call
			return rd.stemTo(ids, slot)
		}
	}
	return Stem{}, nil
}

// commonOrder returns the order in force, as far as the removal next repeats it. next may be nil.
func (rd *Source) commonOrder(next *Op) ([]string, error) {
	op, _, err := OutlineAt(rd.Reader, rd.Space, rd.Head.Removals.Orders[0])
	old, _ := op.Body.(Remove)
	if err != nil || next == nil {
		return old.Order, err
	}
	if !next.Deps.Includes(op.Deps.With(op.Dot)) {
		return nil, nil
	}
	x, _ := next.Body.(Remove)
	n := 0
	for n < min(len(old.Order), len(x.Order)) && old.Order[n] == x.Order[n] {
		n++
	}
	return old.Order[:n], nil
}

// entryByID returns the entry and the slot of a message. Both are zero if the session lacks the message.
func (rd *Source) entryByID(id string) (LogEntry, uint64, error) {
	at, live, err := LocateMessage(rd.Reader, rd.Space, rd.Session, rd.Head, id)
	if err != nil || !live {
		return LogEntry{}, 0, err
	}
	e, err := LogEntryAt(rd.Reader, rd.Space, rd.Session, at.Slot)
	return e, at.Slot, err
}

// stemTo returns the stem that ends at a slot, or the zero Stem if the tree has a fork above that slot.
func (rd *Source) stemTo(ids []string, slot uint64) (Stem, error) {
	err := rd.Head.LoadLine(rd.Reader, rd.Space, rd.Session)
	tree := rd.Head.Line.Segments()
	i := slices.IndexFunc(tree, func(s conflict.Segment) bool { return s.Has(slot) })
	if err != nil || i < 0 || tree[i].Depth > 0 {
		return Stem{}, err
	}
	tree[i].To = slot
	return Stem{ids, tree[:i+1]}, nil
}

// Runs returns the runs of the stem by slot. line is the timeline in which the stem was found.
func (s *Stem) Runs(line conflict.Timeline) (runs []conflict.Run) {
	for _, seg := range s.Segments {
		run := line.RunOf(seg.From)
		run.To = seg.To
		runs = append(runs, run)
	}
	slices.SortFunc(runs, func(x, y conflict.Run) int { return cmp.Compare(x.From, y.From) })
	return runs
}
