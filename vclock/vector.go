package vclock

import (
	"iter"
	"slices"
	"strings"
)

// MaxWidth bounds the origins that a vector may name in an op or in a token of a client.
const MaxWidth = 4096

// Vector is a causally closed set of dots: for each origin every op up to a
// counter. The zero value is the empty vector. An absent origin means zero.
//
// Invariant: entries are sorted by origin, without repetition, and none has
// counter zero or an empty origin. Vectors are immutable and may be shared
// freely.
//
// HAZARD: only decoders enforce MaxWidth and MaxOriginBytes. Whoever lets new
// origins in checks [Vector.Len] and the origin's length first, or makes
// vectors that no node can decode.
type Vector struct {
	entries []Dot
	base    *base // nil, or the entries of a wide vector, beyond which all entries go; see layers.go
}

// Of gives the vector that holds exactly the highest of the given dots per
// origin (and all that precede them). Dots that name nothing, because their
// counter is zero or their origin empty, are ignored. It keeps no reference to
// dots.
func Of(dots ...Dot) Vector {
	sorted := slices.Clone(dots)
	if !slices.IsSortedFunc(sorted, Dot.Compare) {
		slices.SortFunc(sorted, Dot.Compare)
	}
	entries := sorted[:0]
	for i, d := range sorted {
		if last := i+1 == len(sorted) || sorted[i+1].Origin != d.Origin; last && !d.namesNothing() {
			entries = append(entries, d)
		}
	}
	if len(entries) == 0 {
		return Vector{}
	}
	return Vector{entries: entries}
}

// At returns the highest counter held of o, zero if none.
func (v Vector) At(o Origin) Seq {
	if i, ok := v.find(o); ok {
		return v.entries[i].Seq
	}
	if v.base != nil {
		return v.lower().At(o)
	}
	return 0
}

// Covers reports whether d is in the set. A dot with counter zero is in every set.
func (v Vector) Covers(d Dot) bool { return d.Seq <= v.At(d.Origin) }

// IsEmpty reports whether the set holds nothing.
func (v Vector) IsEmpty() bool { return len(v.entries) == 0 && v.base == nil }

// Len is the number of origins named.
func (v Vector) Len() int {
	if v.base == nil {
		return len(v.entries)
	}
	n := len(v.base.entries)
	for _, d := range v.entries {
		if v.lower().At(d.Origin) == 0 {
			n++
		}
	}
	return n
}

// Sum adds all counters. A vector that includes another one has at least its sum.
func (v Vector) Sum() (sum uint64) {
	if v.base != nil {
		sum = v.base.total()
	}
	for _, d := range v.entries {
		sum += uint64(d.Seq - v.lower().At(d.Origin))
	}
	return sum
}

// All yields origins and counters in the order of the origins.
func (v Vector) All() iter.Seq2[Origin, Seq] {
	return func(yield func(Origin, Seq) bool) {
		for run := range v.runs {
			for _, d := range run {
				if !yield(d.Origin, d.Seq) {
					return
				}
			}
		}
	}
}

// With returns the union of v with every op of d's origin up to d. It never
// lowers a counter, and ignores a dot that names nothing.
func (v Vector) With(d Dot) Vector {
	if d.namesNothing() {
		return v
	}
	if v.base == nil && len(v.entries) < leastBase {
		return v.withFlat(d)
	}
	if v.Covers(d) {
		return v
	}
	v = v.layered()
	return v.withUpper(v.upper().withFlat(d))
}

// withFlat is [Vector.With] for a vector without a base. The result has none either.
func (v Vector) withFlat(d Dot) Vector {
	i, ok := v.find(d.Origin)
	if ok {
		if d.Seq <= v.entries[i].Seq {
			return v
		}
		next := slices.Clone(v.entries)
		next[i].Seq = d.Seq
		return Vector{entries: next}
	}
	next := make([]Dot, 0, len(v.entries)+1)
	next = append(next, v.entries[:i]...)
	next = append(next, d)
	return Vector{entries: append(next, v.entries[i:]...)}
}

// Without returns v with nothing held of o.
func (v Vector) Without(o Origin) Vector {
	if v.At(o) == 0 {
		return v
	}
	v = v.flat()
	i, _ := v.find(o)
	if len(v.entries) == 1 {
		return Vector{}
	}
	return Vector{entries: slices.Delete(slices.Clone(v.entries), i, i+1)}
}

// Beyond returns the entries of v that w does not cover. Merged with w they give the union of both.
func (v Vector) Beyond(w Vector) Vector {
	if w.IsEmpty() {
		return v
	}
	var beyond []Dot
	switch {
	case v.few(w):
		for _, d := range v.entries {
			if !w.Covers(d) {
				beyond = append(beyond, d)
			}
		}
		return Vector{entries: beyond}
	case v.base != nil || w.base != nil:
		return v.beyondLayered(w)
	}
	rest := w.entries
	for _, d := range v.entries {
		if len(rest) > 0 && rest[0] == d { // the usual case
			rest = rest[1:]
			continue
		}
		for len(rest) > 0 && rest[0].Origin < d.Origin {
			rest = rest[1:]
		}
		if len(rest) == 0 || rest[0].Origin != d.Origin || rest[0].Seq < d.Seq {
			beyond = append(beyond, d)
		}
	}
	return Vector{entries: beyond}
}

// Merge returns the least upper bound: the union of both sets. If that is one of them, both
// share their memory from then on, which [Vector.Compare] notices.
func (v Vector) Merge(w Vector) Vector {
	if w.few(v) {
		if w = w.Beyond(v); w.IsEmpty() {
			return v
		}
		v = v.layered()
	}
	if v.base != nil || w.base != nil {
		return v.mergeLayered(w)
	}
	return v.mergeFlat(w)
}

// mergeFlat is [Vector.Merge] for vectors without a base. The result has none either.
func (v Vector) mergeFlat(w Vector) Vector {
	switch v.Compare(w) {
	case Equal, After:
		return v
	case Before:
		return w
	}
	if len(w.entries) < len(v.entries)/fewer {
		return v.withFew(w)
	}
	next := make([]Dot, 0, max(len(v.entries), len(w.entries)))
	i, j := 0, 0
	for i < len(v.entries) && j < len(w.entries) {
		a, b := v.entries[i], w.entries[j]
		switch c := strings.Compare(string(a.Origin), string(b.Origin)); {
		case c < 0:
			next = append(next, a)
			i++
		case c > 0:
			next = append(next, b)
			j++
		default:
			a.Seq = max(a.Seq, b.Seq)
			next = append(next, a)
			i++
			j++
		}
	}
	next = append(next, v.entries[i:]...)
	return Vector{entries: append(next, w.entries[j:]...)}
}

// fewer is the factor from which it is cheaper to search for the origins of a vector than to walk both.
const fewer = 16

// withFew is Merge for a w that is much shorter than v.
func (v Vector) withFew(w Vector) Vector {
	next := make([]Dot, 0, len(v.entries)+len(w.entries))
	for _, d := range w.entries {
		at, found := v.find(d.Origin)
		next, v.entries = append(next, v.entries[:at]...), v.entries[at:]
		if found {
			d.Seq, v.entries = max(d.Seq, v.entries[0].Seq), v.entries[1:]
		}
		next = append(next, d)
	}
	return Vector{entries: append(next, v.entries...)}
}

func (v Vector) find(o Origin) (int, bool) {
	if n := len(v.entries); n <= 8 {
		for i := range v.entries {
			switch {
			case v.entries[i].Origin == o:
				return i, true
			case v.entries[i].Origin > o:
				return i, false
			}
		}
		return n, false
	}
	return slices.BinarySearchFunc(v.entries, o, byOrigin)
}
