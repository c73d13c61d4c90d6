package protocol

// agenda gives each of some things a time, and hands them back in that order. Things with the same time keep the order
// in which they got it. The machines use it so that a step looks only at what is due. The zero value is empty.
type agenda[T comparable] struct {
	heap    []*agendaEntry[T] // binary, with the earliest entry first
	entries map[T]*agendaEntry[T]
	serial  uint64
}

type agendaEntry[T comparable] struct {
	thing  T
	at     Instant
	serial uint64
	index  int // in the heap
}

func (a *agenda[T]) len() int { return len(a.heap) }

// set gives a thing its time, in place of the one that it had.
func (a *agenda[T]) set(thing T, at Instant) {
	entry := a.entries[thing]
	if entry != nil && entry.at == at {
		return
	}
	if a.entries == nil {
		a.entries = map[T]*agendaEntry[T]{}
	}
	if entry == nil {
		entry = &agendaEntry[T]{thing: thing, index: len(a.heap)}
		a.entries[thing] = entry
		a.heap = append(a.heap, entry)
	}
	a.serial++
	entry.at, entry.serial = at, a.serial
	a.sift(entry.index)
}

// setBy is set, unless the thing is due sooner already.
func (a *agenda[T]) setBy(thing T, at Instant) {
	if entry := a.entries[thing]; entry == nil || at < entry.at {
		a.set(thing, at)
	}
}

func (a *agenda[T]) remove(thing T) {
	entry := a.entries[thing]
	if entry == nil {
		return
	}
	delete(a.entries, thing)
	i, last := entry.index, len(a.heap)-1
	a.swap(i, last)
	a.heap[last] = nil
	a.heap = a.heap[:last]
	if i < last {
		a.sift(i)
	}
}

// next returns the earliest time, or zero if the agenda is empty.
func (a *agenda[T]) next() Instant {
	if len(a.heap) == 0 {
		return 0
	}
	return max(a.heap[0].at, 1)
}

// due reports whether the time of some thing has come.
func (a *agenda[T]) due(now Instant) bool { return len(a.heap) > 0 && a.heap[0].at <= now }

// take removes the first thing and returns it. The agenda must not be empty.
func (a *agenda[T]) take() T {
	thing := a.heap[0].thing
	a.remove(thing)
	return thing
}

// sift moves the entry at an index of the heap up or down to its place.
func (a *agenda[T]) sift(i int) {
	for i > 0 && a.before(i, (i-1)/2) {
		a.swap(i, (i-1)/2)
		i = (i - 1) / 2
	}
	for child := 2*i + 1; child < len(a.heap); child = 2*i + 1 {
		if child+1 < len(a.heap) && a.before(child+1, child) {
			child++
		}
		if !a.before(child, i) {
			return
		}
		a.swap(i, child)
		i = child
	}
}

func (a *agenda[T]) before(i, j int) bool {
	x, y := a.heap[i], a.heap[j]
	return x.at < y.at || x.at == y.at && x.serial < y.serial
}

func (a *agenda[T]) swap(i, j int) {
	a.heap[i], a.heap[j] = a.heap[j], a.heap[i]
	a.heap[i].index, a.heap[j].index = i, j
}
