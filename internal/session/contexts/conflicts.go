package contexts

import (
	"cmp"
	"encoding/json"
	"math/big"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Writes compete at leaves, but people write whole values: "pickup" in place of an address also deletes the address's
// street. So a conflict is listed at the shortest path at which the writes differ, and has all that competes below that
// path. A client settles it by a merge patch that has one of the offered values at that path.

// conflictsOf lists the conflicts of a resolved tree, in the order of their paths.
func conflictsOf(root *branch) []session.Conflict {
	conflicts := root.appendConflicts(nil)
	slices.SortFunc(conflicts, func(a, b session.Conflict) int { return cmp.Compare(a.Path, b.Path) })
	return conflicts
}

// appendConflicts appends the conflicts of b's members.
func (b *branch) appendConflicts(conflicts []session.Conflict) []session.Conflict {
	var disputed []string
	for name, member := range b.below {
		if member.isDisputed() {
			disputed = append(disputed, name)
		} else {
			conflicts = member.appendConflicts(conflicts)
		}
	}
	if len(disputed) == 0 {
		return conflicts
	}
	slices.Sort(disputed)
	companions := map[vclock.Dot][]string{}
	if b.path != "" { // the members of the whole context are separate fields
		b.findUndisputed(companions)
	}
	for _, name := range disputed {
		conflicts = append(conflicts, b.below[name].describeConflict(companions))
	}
	return conflicts
}

// isDisputed reports whether b has a conflict, if no shorter path has one.
func (b *branch) isDisputed() bool {
	switch {
	case b.competes():
		return true
	case b.hasValue():
		return b.hasMembers && b.coversMembers()
	}
	return b.hasMembers && !b.hasUncontested // the deletions would leave no object
}

// findUndisputed adds the paths below b that have the value of a single write and no conflict, by that write.
func (b *branch) findUndisputed(paths map[vclock.Dot][]string) {
	for _, member := range b.below {
		switch {
		case member.isDisputed():
		case member.hasMembers:
			member.findUndisputed(paths)
		case member.shown.best != nil && len(member.register.Values) == 1:
			dot := member.shown.best.Dot
			paths[dot] = append(paths[dot], member.path)
		}
	}
}

// offer is one of the values of a conflict.
type offer struct {
	shape
	origin vclock.Origin // of a counter or a set, which have no best write
	reason string        // why it is not shown, if its rank is not the reason
}

// describeConflict returns the conflict of a disputed branch. It takes out of companions what it lists as [session.Variant].With.
func (b *branch) describeConflict(companions map[vclock.Dot][]string) session.Conflict {
	offers := b.offers()
	variants := make([]session.Variant, len(offers))
	for i, o := range offers {
		v := session.Variant{Deleted: o.value == nil, Origin: string(o.origin), Reason: o.reason}
		if o.value != nil {
			v.Value = session.MustEncode(replacing(o.value, offers))
		}
		if o.best != nil {
			session.DescribeVariant(&v, *o.best)
		}
		if o.best != nil && !b.hasMembers && len(b.register.Others()) > 0 {
			v.With = slices.Sorted(slices.Values(companions[o.best.Dot]))
			delete(companions, o.best.Dot)
		}
		switch {
		case i == 0 || o.reason != "":
		case outranks(offers[0].best, o.best) && o.best != nil:
			v.Reason = conflict.Reason(*offers[0].best, *o.best)
		default:
			v.Reason = session.ReasonBelow
		}
		variants[i] = v
	}
	return session.Conflict{Kind: "context", Path: b.path, Shown: variants[0], Others: variants[1:]}
}

// offers returns what b shows, and then all else that was written at its path.
func (b *branch) offers() []offer {
	own, objects := b.ownOffers(), b.objectOffers()
	var shown offer
	switch {
	case b.shown.value == nil:
		shown.best = b.bestDeletion()
	case b.showsMembers:
		shown = offer{shape: b.shown}
		if shown.best == nil {
			shown.origin = objects[0].origin
		}
		objects = slices.DeleteFunc(objects, func(o offer) bool { return sameValue(o.value, shown.value) })
	default:
		shown, own = own[0], own[1:]
	}
	offers := slices.Concat([]offer{shown}, own, objects)
	// To write members, a patch deletes the value at their object's path. So beside members, that deletion is nobody's wish.
	deletedHere := !b.hasMembers && b.deletion() != nil
	if shown.value != nil && (deletedHere || !b.hasValue()) {
		offers = append(offers, offer{best: b.bestDeletion()})
	}
	return offers
}

// ownOffers returns the values at b's path itself, without deletions. The result of [branch.plain] comes first.
func (b *branch) ownOffers() (offers []offer) {
	plain, others := b.plain(), b.register.Others()
	givesWay := isObject(plain.value) && b.hasMembers && len(others) == 0
	if plain.value != nil && !givesWay {
		offers = append(offers, offer{shape: plain, origin: b.adjuster()})
	}
	if len(others) > 0 && plain.best == nil {
		others = slices.Insert(others, 0, b.register.Values[0])
	}
	for _, v := range others {
		if !v.Deleted {
			offers = append(offers, offer{value: session.DecodeValue(v.Data), best: &v})
		}
	}
	return append(offers, b.lost(plain)...)
}

// adjuster returns an origin that has changed the counter at b, or else the set.
func (b *branch) adjuster() vclock.Origin {
	switch {
	case aliveCounter(b.counter):
		return b.counter.Additions[0].Dot.Origin
	case aliveSet(b.set):
		return b.set.Elements[0].Dots[0].Origin
	}
	return ""
}

// lost lists the counter and the set at b that s, the result of [branch.plain], does not show.
func (b *branch) lost(s shape) (lost []offer) {
	if _, whole := wholeNumber(s.value); aliveCounter(b.counter) && !whole {
		total, _ := b.counter.Total() // the nearest number
		lost = append(lost, offer{value: json.Number(big.NewInt(total).String()), origin: b.adjuster(), reason: session.ReasonCounter})
	}
	if _, list := s.value.([]any); aliveSet(b.set) && (!list || s.best != nil) {
		lost = append(lost, offer{value: b.elements(), origin: b.set.Elements[0].Dots[0].Origin, reason: session.ReasonSet})
	}
	return lost
}

// objectOffers returns the objects that the values below b make. There is one, unless those values compete too. Then the
// first object has the first offer of each member, the second has the second, and so on. A member with fewer repeats its last.
func (b *branch) objectOffers() []offer {
	members, most := map[string][]offer{}, 0
	for name, member := range b.below {
		if offers := append(member.ownOffers(), member.objectOffers()...); len(offers) > 0 {
			members[name] = offers
			most = max(most, len(offers))
		}
	}
	objects := make([]offer, most)
	for _, name := range session.SortedKeys(members) {
		for i := range objects {
			member := members[name][min(i, len(members[name])-1)]
			objects[i].addMember(name, member.shape)
			objects[i].origin = cmp.Or(objects[i].origin, member.origin)
		}
	}
	return objects
}

// bestDeletion returns the best deletion at b or below it that competes with a value, or nil.
func (b *branch) bestDeletion() *conflict.Value {
	best := b.deletion()
	for _, member := range b.below {
		if d := member.bestDeletion(); outranks(d, best) {
			best = d
		}
	}
	return best
}

func sameValue(a, b any) bool { return slices.Equal(session.MustEncode(a), session.MustEncode(b)) }

// replacing returns a value as a merge patch that replaces each of the rivals. A merge patch keeps the members that it does not
// name, so an object gets null for each member that only a rival has.
func replacing(value any, rivals []offer) any {
	object, is := value.(map[string]any)
	if !is {
		return value
	}
	members := map[string][]offer{}
	for _, rival := range rivals {
		other, _ := rival.value.(map[string]any)
		for name, member := range other {
			members[name] = append(members[name], offer{value: member})
		}
	}
	patch := make(map[string]any, len(members))
	for name := range members {
		patch[name] = replacing(object[name], members[name])
	}
	return patch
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

func variantOf(v conflict.Value) session.Variant {
	out := session.Variant{Value: json.RawMessage(v.Data), Deleted: v.Deleted}
	session.DescribeVariant(&out, v)
	return out
}
