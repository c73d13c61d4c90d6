package readcache

import "iter"

// dependents says which windows have results that were computed from a key or a range, by its hash. A collision of
// hashes only drops a valid result. Nearly every record belongs to one session, so the large map has no pointers for
// the garbage collector to follow.
type dependents struct {
	first  map[uint32]dependent
	others map[uint32]map[uint32]uint32 // the results of further windows, by hash and window
}

type dependent struct{ window, results uint32 }

func newDependents() dependents {
	return dependents{first: map[uint32]dependent{}, others: map[uint32]map[uint32]uint32{}}
}

func (all dependents) add(hash, window uint32) {
	if d, taken := all.first[hash]; !taken || d.window == window {
		all.first[hash] = dependent{window, d.results + 1}
		return
	}
	if all.others[hash] == nil {
		all.others[hash] = map[uint32]uint32{}
	}
	all.others[hash][window]++
}

func (all dependents) remove(hash, window uint32) {
	switch d, taken := all.first[hash]; {
	case taken && d.window == window && d.results > 1:
		all.first[hash] = dependent{window, d.results - 1}
	case taken && d.window == window:
		delete(all.first, hash)
	case all.others[hash][window] > 1:
		all.others[hash][window]--
	case len(all.others[hash]) > 1:
		delete(all.others[hash], window)
	default:
		delete(all.others, hash)
	}
}

// of yields the numbers of the windows that depend on a hash. One may come twice.
func (all dependents) of(hash uint32) iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		if d, taken := all.first[hash]; taken && !yield(d.window) {
			return
		}
		for window := range all.others[hash] {
			if !yield(window) {
				return
			}
		}
	}
}
