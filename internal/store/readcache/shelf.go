package readcache

import (
	"cmp"
	"slices"
	"sort"
)

// shelf holds results in a few arrays. Only values has pointers, so the garbage collector has little to follow.
type shelf struct {
	results []result // in a window, sorted by [compare]
	hashes  []uint32 // of the keys and ranges that were read for the results
	data    []byte   // the names of their keys, and the packed results. Readers share it, so it is only appended to.
	values  []any    // the results that are not packed

	held, valueBytes int // sums over the results
}

type result struct {
	slot  uint64 // of its key, plus a hash of the key's name
	since uint64 // the result holds from this commit on

	form, kind uint32
	used       uint32 // when it was last found

	hashes, data          span
	value                 uint32 // its index in values, plus one; 0 if it is packed
	nameBytes, valueBytes uint32
}

type span struct{ from, to uint32 }

func (s span) len() int { return int(s.to - s.from) }

func compare(a, b *result) int {
	switch {
	case a.form != b.form:
		return cmp.Compare(a.form, b.form)
	case a.kind != b.kind:
		return cmp.Compare(a.kind, b.kind)
	}
	return cmp.Compare(a.slot, b.slot)
}

func (r *result) bytes() int {
	return resultBytes + 4*r.hashes.len() + r.data.len() + int(r.valueBytes)
}

func (h *shelf) bytes() int {
	return cap(h.results)*resultBytes + 4*cap(h.hashes) + cap(h.data) + 16*cap(h.values) + h.valueBytes
}

func (h *shelf) hashesOf(r *result) []uint32 { return h.hashes[r.hashes.from:r.hashes.to] }
func (h *shelf) dataOf(r *result) []byte     { return h.data[r.data.from:r.data.to:r.data.to] }

func (h *shelf) valueOf(r *result) any {
	if r.value == 0 {
		return nil
	}
	return h.values[r.value-1]
}

// find returns the result with the same key, or nil.
func (h *shelf) find(key *result) *result {
	if at, found := sort.Find(len(h.results), func(i int) int { return compare(key, &h.results[i]) }); found {
		return &h.results[at]
	}
	return nil
}

// store appends the contents of a result, and notes their positions in r.
func (h *shelf) store(r *result, hashes []uint32, name string, data []byte, value any) {
	r.hashes.from, r.data.from = uint32(len(h.hashes)), uint32(len(h.data))
	h.hashes, h.data = append(h.hashes, hashes...), append(append(h.data, name...), data...)
	r.hashes.to, r.data.to = uint32(len(h.hashes)), uint32(len(h.data))
	if value != nil {
		h.values = append(h.values, value)
		r.value = uint32(len(h.values))
	}
	h.held, h.valueBytes = h.held+r.bytes(), h.valueBytes+int(r.valueBytes)
}

// copyFrom stores the contents of another shelf's results, which then point into h.
func (h *shelf) copyFrom(other *shelf) {
	for i := range other.results {
		r := &other.results[i]
		h.store(r, other.hashesOf(r), "", other.dataOf(r), other.valueOf(r))
	}
}

// drop removes results. It reports whether data of theirs stays until [shelf.compact].
func (h *shelf) drop(goes func(*result) bool) (dataStays bool) {
	kept := 0
	for i := range h.results {
		r := &h.results[i]
		if !goes(r) {
			h.results[kept] = *r
			kept++
			continue
		}
		if r.value != 0 {
			h.values[r.value-1] = nil
		}
		h.held, h.valueBytes, dataStays = h.held-r.bytes(), h.valueBytes-int(r.valueBytes), dataStays || r.data.len() > 0
	}
	h.results = h.results[:kept]
	return dataStays
}

// size returns how many hashes and bytes of data the results have.
func (h *shelf) size() (hashes, data int) {
	for i := range h.results {
		hashes, data = hashes+h.results[i].hashes.len(), data+h.results[i].data.len()
	}
	return hashes, data
}

// worthCompacting reports whether the data is quickly copied, or much of it is unused. Commits wait for the copy.
func (h *shelf) worthCompacting() bool {
	_, used := h.size()
	return used <= offeredBytes || used < len(h.data)/8*7
}

// compact copies the results into new arrays, which have room for those of another shelf and a few turns more.
func (h *shelf) compact(coming *shelf) {
	old := *h
	hashes, data := old.size()
	moreHashes, moreData := coming.size()
	hashes, data = hashes+moreHashes, data+moreData
	*h = shelf{results: old.results, hashes: slices.Grow([]uint32(nil), hashes+hashes/4), data: slices.Grow([]byte(nil), data+data/20)}
	h.copyFrom(&old)
}

// merge takes the sorted results of another shelf. The arrays grow by what they need, and not to twice their size.
func (h *shelf) merge(other *shelf) {
	if hashes, data := other.size(); len(h.hashes)+hashes > cap(h.hashes) || len(h.data)+data > cap(h.data) {
		h.compact(other)
	}
	h.copyFrom(other)
	old, size := len(h.results), len(h.results)+len(other.results)
	if size > cap(h.results) || size < cap(h.results)/2 {
		h.results = append(slices.Grow([]result(nil), size), h.results...)
	}
	h.results = h.results[:size]
	for left := len(other.results); left > 0; {
		if old > 0 && compare(&h.results[old-1], &other.results[left-1]) > 0 {
			old--
			h.results[old+left] = h.results[old]
		} else {
			left--
			h.results[old+left] = other.results[left]
		}
	}
}

// reset empties a shelf that no reader shares, and keeps its arrays unless they are large.
func (h *shelf) reset() {
	clear(h.values)
	if *h = (shelf{results: h.results[:0], hashes: h.hashes[:0], data: h.data[:0], values: h.values[:0]}); h.bytes() > offeredBytes {
		*h = shelf{}
	}
}
