package spec

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// listByCauses returns the listing of a session of the order [session.Turns]. The next message is always the first one
// of the tree that waits for no other. A message waits for its parent, and for all that its author had seen.
func (h history) listByCauses(tree messages) (listed messages) {
	u := unlisted{rest: slices.Clone(tree), versions: h.clientVersions()}
	for len(u.rest) > 0 {
		at := slices.IndexFunc(u.rest, func(m *message) bool { return len(u.awaitedBy(m)) == 0 })
		if at < 0 {
			at = slices.Index(u.rest, u.breakCycle())
		}
		listed = append(listed, u.rest[at])
		u.rest = slices.Delete(u.rest, at, at+1)
	}
	return listed
}

// clientVersion says what a client had seen at other nodes when it came to a node that lacked those messages.
type clientVersion struct {
	from   vclock.Dot      // it holds for each message that was written in knowledge of this op
	covers vclock.Vector   // the client had seen the messages with one of these puts,
	before clocksync.Stamp // and all messages with an earlier stamp
}

func (h history) clientVersions() (versions []clientVersion) {
	saws := all[session.Saw](h)
	slices.SortFunc(saws, func(a, b *op) int { return a.Dot.Compare(b.Dot) })
	for o, x := range each[session.Saw](saws) {
		v := clientVersion{from: cmp.Or(x.Of, o.Dot), covers: x.Version}
		if x.Earlier {
			v.before = o.Stamp
		}
		versions = append(versions, v)
	}
	return versions
}

func (v clientVersion) holdsFor(m *message) bool {
	return m.shown().Dot == v.from || m.shown().Deps.Covers(v.from)
}

// saw reports whether the client had seen a message. It cannot have seen one that was written after it came.
func (v clientVersion) saw(m *message) bool {
	return !v.holdsFor(m) && (coversAny(v.covers, m.puts) || m.shown().Stamp.Compare(v.before) < 0)
}

// sawOtherPut reports whether the client had seen a message whose shown put was written after the client came.
func (v clientVersion) sawOtherPut(m *message) bool {
	return v.holdsFor(m) && coversAny(v.covers, m.puts[1:])
}

// unlisted is the messages that are still to be listed.
type unlisted struct {
	rest     messages // in the order of the tree
	versions []clientVersion
}

// awaitedBy returns the messages that m waits for. Their order matters only to [unlisted.breakCycle].
func (u unlisted) awaitedBy(m *message) messages {
	awaited := u.knownToNode(m)
	for _, v := range u.versions {
		if m.placed || !v.holdsFor(m) {
			continue
		}
		for _, other := range u.rest {
			if other != m && v.sawOtherPut(other) && !other.shown().saw(m.puts...) {
				awaited = append(awaited, other)
			}
		}
		for _, other := range slices.Backward(u.rest) {
			if v.saw(other) {
				awaited = append(awaited, other)
			}
		}
	}
	return awaited
}

// knownToNode returns the parent of m, and then the messages that its node had: by origin, the latest first. A message
// that a compaction has placed waits only for its parent.
func (u unlisted) knownToNode(m *message) (known messages) {
	if parent := u.rest.find(m.Parent); parent != nil {
		known = append(known, parent)
	}
	if m.placed {
		return known
	}
	var seen history
	messageOf := map[*op]*message{}
	for _, other := range u.rest {
		for _, put := range other.puts {
			if other != m && m.shown().saw(put) {
				seen = append(seen, put)
				messageOf[put] = other
			}
		}
	}
	slices.SortFunc(seen, func(a, b *op) int {
		return cmp.Or(cmp.Compare(a.Dot.Origin, b.Dot.Origin), cmp.Compare(b.Dot.Seq, a.Dot.Seq))
	})
	for _, put := range seen {
		known = append(known, messageOf[put])
	}
	return known
}

// breakCycle chooses the next message when all of them wait. That has two causes. A message was put twice, so that two
// authors had each seen the other's message. Or a client's version is false, because a node has used a number again.
//
// What a node had counts before what a client says. Among equals, the order of the tree decides a cycle with a second
// put, and the stamps decide one with a false version.
func (u unlisted) breakCycle() *message {
	var cycle messages
	m := u.rest[0]
	for !slices.Contains(cycle, m) {
		cycle = append(cycle, m)
		m = u.awaitedBy(m)[0]
	}
	cycle = cycle[slices.Index(cycle, m):]

	hasSecondPut := slices.ContainsFunc(cycle, func(m *message) bool {
		awaited := u.awaitedBy(m)[0]
		return len(awaited.puts) > 1 && !m.shown().saw(awaited.shown())
	})
	slices.SortFunc(cycle, func(a, b *message) int { return slices.Index(u.rest, a) - slices.Index(u.rest, b) })
	if !hasSecondPut {
		slices.SortStableFunc(cycle, func(a, b *message) int { return a.shown().Stamp.Compare(b.shown().Stamp) })
	}
	for _, m := range cycle {
		if len(u.knownToNode(m)) == 0 {
			return u.earliestKnownToClient(m)
		}
	}
	return cycle[0]
}

// earliestKnownToClient returns m, unless its client had seen an earlier message that also waits only because of a
// client's version. So a version that is wrong about one message still holds for the others.
func (u unlisted) earliestKnownToClient(m *message) *message {
	earliest := m
	for _, v := range u.versions {
		for _, other := range u.rest {
			isEarlier := other.shown().Stamp.Compare(earliest.shown().Stamp) < 0
			if v.holdsFor(m) && v.saw(other) && isEarlier && len(u.knownToNode(other)) == 0 {
				earliest = other
			}
		}
	}
	if earliest == m {
		return m
	}
	return u.earliestKnownToClient(earliest)
}

// withResultsAtCalls moves each tool result behind the message with its call, in the order of the calls and then by
// stamp. A result of a result stays where it is.
func (list messages) withResultsAtCalls() (moved messages) {
	results := map[*message]messages{}
	var others messages
	for _, m := range list {
		if caller := list.callerOf(m); caller != nil && list.callerOf(caller) == nil {
			results[caller] = append(results[caller], m)
		} else {
			others = append(others, m)
		}
	}
	for _, m := range others {
		slices.SortFunc(results[m], func(a, b *message) int {
			return cmp.Or(cmp.Compare(a.put().CallIndex, b.put().CallIndex), byStamp(a.shown(), b.shown()))
		})
		moved = append(moved, m)
		moved = append(moved, results[m]...)
	}
	return moved
}

// callerOf returns the message whose call m answers, or nil. The author of m must have seen that message.
func (list messages) callerOf(m *message) *message {
	caller := list.find(m.put().CallOf)
	if m.Role != session.RoleTool || caller == nil || caller == m || !m.shown().saw(caller.puts...) {
		return nil
	}
	return caller
}
