package vclock

import (
	"slices"
	"strings"
)

// Order is how two versions stand to each other.
type Order uint8

// The four outcomes of [Vector.Compare].
const (
	Equal      Order = iota // the same set
	Before                  // a proper subset: the left precedes the right
	After                   // a proper superset: the left follows the right
	Concurrent              // each holds something that the other lacks
)

// String names the order in lower case.
func (o Order) String() string {
	switch o {
	case Equal:
		return "equal"
	case Before:
		return "before"
	case After:
		return "after"
	default:
		return "concurrent"
	}
}

// Compare tells how v stands to w. It takes at most the time of a walk
// over the origins of both; an absent origin counts as zero.
func (v Vector) Compare(w Vector) Order {
	if v.base != nil || w.base != nil {
		return orderOf(!v.Includes(w), !w.Includes(v))
	}
	if v.shares(w) {
		return Equal
	}
	less, greater := false, false
	i, j := 0, 0
	for i < len(v.entries) && j < len(w.entries) {
		a, b := &v.entries[i], &w.entries[j]
		switch c := strings.Compare(string(a.Origin), string(b.Origin)); {
		case c < 0:
			greater = true
			i++
		case c > 0:
			less = true
			j++
		default:
			less = less || a.Seq < b.Seq
			greater = greater || a.Seq > b.Seq
			i++
			j++
		}
		if less && greater {
			return Concurrent
		}
	}
	return orderOf(less || j < len(w.entries), greater || i < len(v.entries))
}

// orderOf gives the order of a vector that lacks something of another (less), or has something more (greater).
func orderOf(less, greater bool) Order {
	switch {
	case less && greater:
		return Concurrent
	case less:
		return Before
	case greater:
		return After
	default:
		return Equal
	}
}

// shares reports whether the entries of both are the same piece of memory.
func (v Vector) shares(w Vector) bool {
	return len(v.entries) == len(w.entries) && (len(v.entries) == 0 || &v.entries[0] == &w.entries[0])
}

// Includes reports whether every dot of w is in v: Equal or After.
func (v Vector) Includes(w Vector) bool {
	switch {
	case w.few(v):
		return !slices.ContainsFunc(w.entries, func(d Dot) bool { return !v.Covers(d) })
	case v.few(w): // w has an origin that v lacks
		return false
	case v.base != nil || w.base != nil:
		return w.Beyond(v).IsEmpty()
	case v.shares(w):
		return true
	}
	i := 0
	for j := range w.entries {
		b := &w.entries[j]
		for i < len(v.entries) && v.entries[i].Origin < b.Origin {
			i++
		}
		if i == len(v.entries) || v.entries[i].Origin != b.Origin || v.entries[i].Seq < b.Seq {
			return false
		}
	}
	return true
}
