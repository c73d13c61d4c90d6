package contexts

import (
	"encoding/json"
	"math/big"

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

	// [branch.resolve] sets the other fields.
	shown          shape
	showsMembers   bool // shown is made of the members, and is not the value at the path itself
	hasMembers     bool // a longer path has a value, shown or not
	hasUncontested bool // this path or a longer one has a value that competes with no deletion
}

// shape is a value that a branch shows, or could show.
type shape struct {
	value any             // nil: nothing
	best  *conflict.Value // the best write that the value is made of, nil if there is none
}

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
	root.resolve()
	if root.shown.value == nil {
		return map[string]any{}, conflictsOf(root)
	}
	return root.shown.value.(map[string]any), conflictsOf(root)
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

// resolve chooses between the value at b and the values below it. An empty object at b always loses. Otherwise the two sides are
// concurrent, and the one with the higher-ranked write is shown. Counters and sets win only if no value competes.
func (b *branch) resolve() {
	var object shape
	for name, member := range b.below {
		member.resolve()
		object.addMember(name, member.shown)
		b.hasMembers = b.hasMembers || member.hasValue() || member.hasMembers
		b.hasUncontested = b.hasUncontested || member.hasUncontested
	}
	b.hasUncontested = b.hasUncontested || b.hasValue() && b.deletion() == nil
	b.shown = b.plain()
	if object.value != nil && (b.shown.value == nil || isObject(b.shown.value) || outranks(object.best, b.shown.best)) {
		b.shown, b.showsMembers = object, true
	}
}

// addMember makes s an object with one more member, unless that member is nothing.
func (s *shape) addMember(name string, member shape) {
	if member.value == nil {
		return
	}
	if s.value == nil {
		s.value = map[string]any{}
	}
	s.value.(map[string]any)[name] = member.value
	if outranks(member.best, s.best) {
		s.best = member.best
	}
}

// outranks is [conflict.Beats] for writes that may be nil. Any write outranks nil.
func outranks(a, b *conflict.Value) bool { return a != nil && (b == nil || conflict.Beats(*a, *b)) }

func isObject(value any) bool {
	_, is := value.(map[string]any)
	return is
}

// hasValue reports whether the path itself has a value, a counter or a set, shown or not.
func (b *branch) hasValue() bool {
	return aliveRegister(b.register) || aliveCounter(b.counter) || aliveSet(b.set)
}

// deletion returns the best deletion that competes with a value of the register, or nil.
func (b *branch) deletion() *conflict.Value {
	if !aliveRegister(b.register) {
		return nil
	}
	for i := range b.register.Values {
		if b.register.Values[i].Deleted {
			return &b.register.Values[i]
		}
	}
	return nil
}

// plain returns the value at b by itself: the register's, to which a counter is
// added if it is a whole number; else the counter; else the set.
func (b *branch) plain() shape {
	var s shape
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

// wholeNumber reads a decoded number without fraction or exponent.
func wholeNumber(v any) (*big.Int, bool) {
	n, ok := v.(json.Number)
	if !ok || len(n) > 64 {
		return nil, false
	}
	return new(big.Int).SetString(n.String(), 10)
}
