package vclock

import (
	"slices"
	"strings"
)

// A wide vector changes in a few entries at a time: most of its origins have ended. So a vector that is made from a wide
// one does not copy it. It has two layers: it shares the wide one as its base, and holds only the entries that go beyond
// the base. Two vectors with the same base are compared and merged by these entries alone.

// Sizes of the layers.
const (
	leastBase = 256 // origins of a vector that is shared instead of copied
	mostAbove = 512 // entries above a base; with more, both layers are copied into one
)

// base is the lower layer of vectors. Nobody changes one.
type base struct {
	entries []Dot

	// Set by [Vector.Shared].
	name *byte  // stands for the entries in other bases, which must not keep them in memory
	sum  uint64 // of the counters

	// Set by [Vector.Against].
	other         *byte   // the name of another base
	ahead, behind *Vector // what this base has beyond the other, and the other beyond this one; nil: too much to keep
}

func (b *base) total() uint64 {
	if b.name != nil {
		return b.sum
	}
	return Vector{entries: b.entries}.Sum()
}

// beyond returns the entries that another base does not cover.
func (b *base) beyond(other *base) Vector {
	switch {
	case b.ahead != nil && b.other == other.name:
		return *b.ahead
	case other.behind != nil && other.other == b.name:
		return *other.behind
	}
	return Vector{entries: b.entries}.Beyond(Vector{entries: other.entries})
}

// Shared returns v in the form for a wide vector that is kept, and from which many others are made. [Vector.Sum] of
// those takes no walk over all origins, and [Vector.Against] can prepare for them.
func (v Vector) Shared() Vector {
	if v = v.flat(); len(v.entries) < leastBase {
		return v
	}
	return Vector{base: &base{entries: v.entries, name: new(byte), sum: v.Sum()}}
}

// Against returns v prepared for comparisons with all vectors that were made from the same [Vector.Shared] as w. These
// then cost only the origins that differ. Keep the result: preparing it for the same vectors again costs nothing.
func (v Vector) Against(w Vector) Vector {
	if v.base == nil || w.base == nil || w.base.name == nil || w.base.name == v.base.name || w.base.name == v.base.other {
		return v
	}
	short := func(difference Vector) *Vector {
		if len(difference.entries) > 2*mostAbove {
			return nil
		}
		return &difference
	}
	b := *v.base
	b.other, b.ahead, b.behind = w.base.name, short(v.base.beyond(w.base)), short(w.base.beyond(v.base))
	return Vector{entries: v.entries, base: &b}
}

// Advanced is [Vector.Merge] without a search for the origins of w.
//
// HAZARD: each counter of w must be higher than that of v.
func (v Vector) Advanced(w Vector) Vector {
	if v.base == nil {
		return v.Merge(w)
	}
	return v.withUpper(v.upper().mergeFlat(w.flat()))
}

// lower returns the base as a vector of one layer. It is empty if v has no base.
func (v Vector) lower() Vector {
	if v.base == nil {
		return Vector{}
	}
	return Vector{entries: v.base.entries}
}

// upper returns the entries above the base as a vector of one layer, or v itself if it has no base.
func (v Vector) upper() Vector { return Vector{entries: v.entries} }

// layered returns v with a base if it is wide enough for one.
func (v Vector) layered() Vector {
	if v.base != nil || len(v.entries) < leastBase {
		return v
	}
	return Vector{base: &base{entries: v.entries}}
}

// withUpper returns the vector of v's base and other entries, which must all go beyond that base.
func (v Vector) withUpper(above Vector) Vector {
	if len(above.entries) > mostAbove {
		return v.lower().mergeFlat(above).layered()
	}
	return Vector{entries: above.entries, base: v.base}
}

// uppers returns what goes beyond the base in both vectors, if they have the same base or one is the base of the other.
func (v Vector) uppers(w Vector) (a, b Vector, same bool) {
	switch {
	case v.base != nil && w.base != nil:
		return v.upper(), w.upper(), v.lower().shares(w.lower())
	case v.base != nil:
		return v.upper(), Vector{}, v.lower().shares(w)
	default:
		return Vector{}, w.upper(), w.base != nil && w.lower().shares(v)
	}
}

// flat returns v in one layer.
func (v Vector) flat() Vector {
	if v.base == nil {
		return v
	}
	return v.lower().mergeFlat(v.upper())
}

// few reports whether v has so few entries that it is cheaper to search for each in w than to walk both.
func (v Vector) few(w Vector) bool {
	return v.base == nil && len(v.entries) < (len(w.entries)+len(w.lower().entries))/fewer
}

// runs yields the entries of both layers in order, as slices of the layers.
func (v Vector) runs(yield func([]Dot) bool) {
	if v.base == nil {
		yield(v.entries)
		return
	}
	rest := v.base.entries
	for i, d := range v.entries {
		at, found := slices.BinarySearchFunc(rest, d.Origin, byOrigin)
		if !yield(rest[:at]) || !yield(v.entries[i:i+1]) {
			return
		}
		if found {
			at++
		}
		rest = rest[at:]
	}
	yield(rest)
}

func byOrigin(d Dot, o Origin) int { return strings.Compare(string(d.Origin), string(o)) }

// beyondLayered is [Vector.Beyond] where either vector has a base. It walks only the two bases.
func (v Vector) beyondLayered(w Vector) Vector {
	if a, b, same := v.uppers(w); same {
		return a.Beyond(b)
	}
	if v.base != nil && w.base != nil {
		return v.base.beyond(w.base).Beyond(w.upper()).mergeFlat(v.upper().Beyond(w))
	}
	if v.base != nil {
		return v.lower().Beyond(w).mergeFlat(v.upper().Beyond(w))
	}
	return v.Beyond(w.lower()).Beyond(w.upper())
}

// mergeLayered is [Vector.Merge] where either vector has a base.
func (v Vector) mergeLayered(w Vector) Vector {
	if v.base == nil || w.base != nil && len(w.base.entries) > len(v.base.entries) {
		v, w = w, v
	}
	more := w.Beyond(v)
	if more.IsEmpty() {
		return v
	}
	return v.withUpper(v.upper().mergeFlat(more.flat()))
}
