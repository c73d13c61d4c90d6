package contexts

import (
	"cmp"
	"encoding/json"
	"maps"
	"math/big"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

// branch is a node of the context's tree: the records at one path, and the members below it.
type branch struct {
	path     string
	register conflict.Register
	counter  conflict.Counter
	set      conflict.Set
	below    map[string]*branch
}

// shape is the rendered result of a branch.
type shape struct {
	value  any             // nil: nothing is shown here
	best   *conflict.Value // the best write among those shown, nil if there is none
	leaves []*branch       // where the shown values come from
}

// renderer puts the context together and gathers conflicts.
type renderer struct{ conflicts []session.Conflict }

// Render returns the context as it is shown, decoded, and its conflicts in the
// order of their paths.
func Render(l *session.ContextLeaves) (session.JSONObject, []session.Conflict) {
	root := &branch{}
	for path, reg := range l.Registers {
		root.at(path).register = reg
	}
	for path, c := range l.Counters {
		root.at(path).counter = c
	}
	for path, s := range l.Sets {
		root.at(path).set = s
	}
	var r renderer
	below := r.inside(root)
	slices.SortStableFunc(r.conflicts, ByPath)
	if below.value == nil {
		return map[string]any{}, r.conflicts
	}
	return below.value.(map[string]any), r.conflicts
}

func (b *branch) at(path string) *branch {
	here := ""
	for _, name := range session.PointerMembers(path) {
		here = session.PointerTo(here, name)
		next := b.below[name]
		if next == nil {
			next = &branch{path: here}
			if b.below == nil {
				b.below = map[string]*branch{}
			}
			b.below[name] = next
		}
		b = next
	}
	return b
}

// inside returns what lies below b: an object, or nothing.
func (r *renderer) inside(b *branch) shape {
	var s shape
	object := map[string]any{}
	for _, name := range slices.Sorted(maps.Keys(b.below)) {
		inner := r.resolve(b.below[name])
		if inner.value == nil {
			continue
		}
		object[name] = inner.value
		s.leaves = append(s.leaves, inner.leaves...)
		if inner.best != nil && (s.best == nil || conflict.Beats(*inner.best, *s.best)) {
			s.best = inner.best
		}
	}
	if len(object) > 0 {
		s.value = object
	}
	return s
}

// resolve chooses between the value at b and the values below it. An empty object at b always loses. Otherwise the two sides are
// concurrent, and the one with the higher-ranked write is shown. Counters and sets win only if no value competes.
func (r *renderer) resolve(b *branch) shape {
	own, below := r.own(b), r.inside(b)
	_, placeholder := own.value.(map[string]any)
	switch {
	case own.value == nil:
		return below
	case below.value == nil:
		return own
	case placeholder:
		return below
	case below.best != nil && (own.best == nil || conflict.Beats(*below.best, *own.best)):
		shown := session.Variant{Value: session.MustEncode(below.value)}
		session.DescribeVariant(&shown, *below.best)
		r.conflicts = append(r.conflicts, session.Conflict{
			Kind: "context", Path: b.path, Shown: shown, Others: b.variants(own, below.best),
		})
		return below
	}
	for _, leaf := range below.leaves {
		shown := session.Variant{Value: session.MustEncode(own.value)}
		if own.best != nil {
			session.DescribeVariant(&shown, *own.best)
		}
		r.conflicts = append(r.conflicts, session.Conflict{
			Kind: "context", Path: leaf.path, Shown: shown, Others: leaf.variants(leaf.plain(), own.best),
		})
	}
	return own
}

// own returns what is stored exactly at b and lists what loses there.
func (r *renderer) own(b *branch) shape {
	s := b.plain()
	if c, ok := RegisterConflict("context", b.path, b.register); ok {
		r.conflicts = append(r.conflicts, c)
	}
	for _, lost := range b.lost(s) {
		c := session.Conflict{Kind: "context", Path: b.path, Shown: session.Variant{Value: session.MustEncode(s.value)}, Others: []session.Variant{lost}}
		if s.best != nil {
			session.DescribeVariant(&c.Shown, *s.best)
		}
		r.conflicts = append(r.conflicts, c)
	}
	return s
}

// plain returns the value at b by itself: the register's, to which a counter is
// added if it is a whole number; else the counter; else the set.
func (b *branch) plain() shape {
	s := shape{leaves: []*branch{b}}
	v, ok := b.register.Shown()
	held := ok && !v.Deleted
	if held {
		s.value, s.best = session.DecodeValue(v.Data), &v
		if object, is := s.value.(map[string]any); is && len(object) == 0 {
			held = false // gives way to a counter or a set as well
		}
	}
	total, _ := b.counter.Total() // views show the nearest number
	switch counted := len(b.counter.Additions) > 0; {
	case counted && !held:
		s.value, s.best = json.Number(big.NewInt(total).String()), nil
	case counted:
		if n, whole := wholeNumber(s.value); whole {
			s.value = json.Number(n.Add(n, big.NewInt(total)).String())
		}
	case !held && len(b.set.Elements) > 0:
		s.value, s.best = b.elements(), nil
	}
	return s
}

func (b *branch) elements() []any {
	list := make([]any, 0, len(b.set.Elements))
	for _, e := range b.set.Elements {
		list = append(list, session.DecodeValue(e.Value))
	}
	return list
}

// lost lists the counter and the set at b that s, the result of [branch.plain], does not show.
func (b *branch) lost(s shape) []session.Variant {
	var lost []session.Variant
	counted := len(b.counter.Additions) > 0
	if _, whole := wholeNumber(s.value); counted && !whole {
		total, _ := b.counter.Total() // the nearest number
		lost = append(lost, session.Variant{
			Value: json.RawMessage(big.NewInt(total).String()), Reason: session.ReasonCounter,
			Origin: string(b.counter.Additions[0].Dot.Origin),
		})
	}
	if _, list := s.value.([]any); len(b.set.Elements) > 0 && (!list || s.best != nil) {
		lost = append(lost, session.Variant{
			Value: session.MustEncode(b.elements()), Reason: session.ReasonSet, Origin: string(b.set.Elements[0].Dots[0].Origin),
		})
	}
	return lost
}

// variants describes what is stored at b for the list of what is not shown.
func (b *branch) variants(own shape, winner *conflict.Value) []session.Variant {
	if own.best == nil {
		v := session.Variant{Value: session.MustEncode(own.value), Reason: session.ReasonBelow}
		if len(b.counter.Additions) > 0 {
			v.Origin = string(b.counter.Additions[0].Dot.Origin)
		} else if len(b.set.Elements) > 0 {
			v.Origin = string(b.set.Elements[0].Dots[0].Origin)
		}
		return []session.Variant{v}
	}
	v := variantOf(*own.best)
	v.Value, v.Reason = session.MustEncode(own.value), session.ReasonBelow
	if winner != nil {
		v.Reason = conflict.Reason(*winner, *own.best)
	}
	return []session.Variant{v}
}

func variantOf(v conflict.Value) session.Variant {
	out := session.Variant{Value: json.RawMessage(v.Data), Deleted: v.Deleted}
	session.DescribeVariant(&out, v)
	return out
}

// wholeNumber reads a decoded number without fraction or exponent.
func wholeNumber(v any) (*big.Int, bool) {
	n, ok := v.(json.Number)
	if !ok || len(n) > 64 {
		return nil, false
	}
	return new(big.Int).SetString(n.String(), 10)
}

// RegisterConflict describes a register that has more than one value.
func RegisterConflict(kind, path string, reg conflict.Register) (session.Conflict, bool) {
	shown, ok := reg.Shown()
	others := reg.Others()
	if !ok || len(others) == 0 {
		return session.Conflict{}, false
	}
	c := session.Conflict{Kind: kind, Path: path, Shown: variantOf(shown)}
	for _, v := range others {
		o := variantOf(v)
		o.Reason = conflict.Reason(shown, v)
		c.Others = append(c.Others, o)
	}
	return c, true
}

// ByPath orders conflicts by path.
func ByPath(a, b session.Conflict) int { return cmp.Compare(a.Path, b.Path) }
