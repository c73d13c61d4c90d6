package protocol

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// misfiled is the slow twin of [Edge.review]: it looks at all feeds, and reports one that a step has changed without
// filing it anew. It leaves out machines with many feeds, where that would take minutes.
func misfiled(e *Edge) error {
	if len(e.feeds) > 200 {
		return nil
	}
	w := &e.work
	for _, f := range e.feeds {
		admitted := e.admitted(f.Space)
		sends := f.phase == idle && f.pending() && admitted
		queued, attempt := w.queue.entries[f], w.attempts.entries[f]
		blocker := e.waitsFor(f)
		for what, wrong := range [...]bool{
			w.busy.has(f) != f.isBusy(),
			f.isBusy() && !w.used.has(f),
			w.differing.has(f) != f.differs(),
			w.unreceipted.has(f) != (admitted && (f.waiting() || f.resending())),
			queued != nil && (!sends || queued.at < f.due()),
			queued == nil && sends && blocker == nil,
			(attempt != nil) != (f.phase != idle) || attempt != nil && attempt.at != f.late(),
			(w.searches.entries[f] != nil) != (admitted && f.search.open()),
			f.watched != slices.Contains(f.space.formers, f) || f.watched && f.settled(),
		} {
			if wrong {
				return fmt.Errorf("feed %s %s is filed wrongly (rule %d): %+v", f.Space, f.Origin, what, *f)
			}
		}
	}
	return nil
}

// TestAgendaAgainstASortedList: things come back by their times, and with equal times in the order in which they got them.
func TestAgendaAgainstASortedList(t *testing.T) {
	t.Parallel()
	type entry struct {
		thing int
		at    Instant
	}
	rapid.Check(t, func(t *rapid.T) {
		var a agenda[int]
		var list []entry
		for range rapid.IntRange(0, 200).Draw(t, "steps") {
			e := entry{rapid.IntRange(0, 30).Draw(t, "thing"), Instant(rapid.IntRange(1, 10).Draw(t, "at"))}
			same := func(x entry) bool { return x.thing == e.thing }
			switch step := rapid.IntRange(0, 4).Draw(t, "step"); {
			case step == 0:
				a.remove(e.thing)
				list = slices.DeleteFunc(list, same)
			case step == 1 && len(list) > 0:
				if next, got := a.next(), a.take(); (entry{got, next}) != list[0] {
					t.Fatalf("took %d at %d, want %+v", got, next, list[0])
				}
				list = list[1:]
			case !slices.Contains(list, e):
				a.set(e.thing, e.at)
				list = append(slices.DeleteFunc(list, same), e)
				slices.SortStableFunc(list, func(x, y entry) int { return cmp.Compare(x.at, y.at) })
			}
			if a.len() != len(list) {
				t.Fatalf("len() = %d, want %d", a.len(), len(list))
			}
		}
	})
}

// allFeeds returns every feed, by space and origin.
func (e *Edge) allFeeds() (feeds []*upFeed) {
	for _, name := range e.names {
		feeds = append(feeds, e.spaces[name].feeds...)
	}
	return feeds
}
