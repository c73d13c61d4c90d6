package protocol

import (
	"maps"
	"slices"
)

// work sorts the feeds of an [Edge] by what they wait for, so that a step looks only at the feeds that it has changed, or
// that are due. Code that changes a feed calls [Edge.touch]. [Edge.review] then puts the feed where it belongs, and
// nothing else adds a feed to these sets.
type work struct {
	touched []*upFeed // since the last review

	busy        feedSet // with something to send, or to be released
	used        feedSet // busy at some time since the link came up or went down
	unreceipted feedSet // sent, or being sent again, and the stores have yet to say that they hold it
	differing   feedSet // of our own, of which a core may hold other content

	queue    agenda[*upFeed] // with ops to send, in turns
	attempts agenda[*upFeed] // with a question or a frame on its way, by when that is late
	searches agenda[*upFeed] // forked, by when the core is asked for chains
}

func newWork() work {
	return work{busy: feedSet{}, used: feedSet{}, unreceipted: feedSet{}, differing: feedSet{}}
}

type feedSet map[*upFeed]struct{}

func (s feedSet) keepIf(f *upFeed, belongs bool) {
	if belongs {
		s[f] = struct{}{}
	} else {
		delete(s, f)
	}
}

func (s feedSet) has(f *upFeed) bool {
	_, is := s[f]
	return is
}

func (s feedSet) sorted() []*upFeed {
	return slices.SortedFunc(maps.Keys(s), func(f, g *upFeed) int { return f.Compare(g.Feed) })
}

// touch notes that a feed is changed in this step.
func (e *Edge) touch(f *upFeed) {
	if !f.touched {
		f.touched = true
		e.work.touched = append(e.work.touched, f)
	}
}

// review files the touched feeds anew, and those whose turn depends on them.
func (e *Edge) review(at Instant) {
	w := &e.work
	changed := w.touched
	for _, f := range changed {
		for _, waiting := range f.holdsUp {
			e.touch(waiting)
		}
		f.holdsUp = nil
		if awaited := e.feeds[f.behind.Feed]; awaited != nil {
			e.touch(awaited)
		}
	}
	for _, f := range w.touched {
		f.touched = false
		f.mustHold()
		e.file(at, f)
	}
	w.touched = w.touched[:0]
}

// file puts a feed into the sets in which it belongs, and takes it out of the others.
func (e *Edge) file(at Instant, f *upFeed) {
	w := &e.work
	f.filed = at
	e.dropFormer(f)
	busy, wasBusy := f.isBusy(), w.busy.has(f)
	if busy || len(f.claims) > 0 {
		w.used.keepIf(f, true)
	}
	if !busy && !wasBusy {
		return
	}
	if !wasBusy {
		f.turn = at
	}
	admitted := e.admitted(f.Space)
	w.busy.keepIf(f, busy)
	w.unreceipted.keepIf(f, admitted && (f.waiting() || f.resending()))
	w.differing.keepIf(f, f.differs())
	if f.phase == idle && f.pending() && admitted {
		w.queue.set(f, max(f.due(), f.turn))
	} else {
		w.queue.remove(f)
	}
	if f.phase != idle {
		w.attempts.set(f, f.late())
	} else {
		w.attempts.remove(f)
	}
	if f.search.open() && admitted {
		w.searches.set(f, f.search.next)
	} else {
		w.searches.remove(f)
	}
}

// forgetConnection drops what holds only for one connection. Only feeds that were busy have any of that.
func (e *Edge) forgetConnection() {
	for _, f := range e.work.used.sorted() {
		f.forget()
		e.touch(f)
	}
	clear(e.work.used)
}
