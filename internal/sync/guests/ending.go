package guests

import (
	"maps"
	"slices"
)

// longAgo is the [GuestRecord].Used of a visit that the application has ended.
const longAgo = 1

// Join is [Guests.Enter] for a request that neither begins nor renews a visit. It reports false if the space is not carried.
// Otherwise the caller calls [Guests.Part].
func (g *Guests) Join(space string) bool {
	t := g.list[space]
	if t == nil || t.leaves || space == g.gone {
		return false
	}
	t.users++
	t.passive++
	return true
}

// Part ends what [Guests.Join] began.
func (g *Guests) Part(space string) {
	t := g.list[space]
	t.users--
	t.passive--
}

// End ends the visit of a space as soon as its requests and followers have left. The next [Guests.Enter] renews the visit.
// A stored copy that is not carried counts as that of an ended visit too.
func (g *Guests) End(space string) {
	if t := g.list[space]; t != nil && !t.brief {
		t.ends = true
	} else if g.ended[space] == 0 {
		g.ended[space] = longAgo
	}
}

// Ended lists the copies that are left from visits and are not carried, by name.
func (g *Guests) Ended() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(g.ended)), func(space string) bool { return !g.isIdle(space) })
}

func (g *Guests) isIdle(space string) bool {
	return g.ended[space] != 0 && g.list[space] == nil && g.left[space] == nil && g.gone == ""
}

// InUse reports whether a request or a follower is in a space.
func (g *Guests) InUse(space string) bool {
	t := g.list[space]
	return t != nil && t.users > 0
}

// Watch names the copy that is to go next.
func (g *Guests) Watch(space string) { g.watched = space }

// BeginDeletion reports whether the copy of an ended visit may go now, because nobody has come since [Guests.Watch].
// If so, the caller calls [Guests.EndDeletion]. Until then the space is not carried, and whoever comes waits for a new copy.
func (g *Guests) BeginDeletion(space string) bool {
	if g.watched != space || !g.isIdle(space) {
		return false
	}
	g.gone = space
	return true
}

// EndDeletion ends what [Guests.BeginDeletion] began. deleted says that the copy is gone.
func (g *Guests) EndDeletion(deleted bool) {
	space := g.gone
	g.gone = ""
	if !deleted {
		return
	}
	delete(g.ended, space)
	for _, t := range []*guest{g.list[space], g.left[space]} {
		if t != nil {
			t.before, t.last, t.known, t.kept = 0, 0, false, GuestRecord{}
		}
	}
}
