package redisapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/contexts"
	"github.com/causeway-sync/causeway/vclock"
)

// A counter has a tally for each start of a node that added to it, and most of those never change again. So reading
// and adding go by a running sum, and additions of other nodes are taken from their ops.

// counter is the tallies of a string or a field. Nobody changes one; nil has no tallies.
type counter struct {
	older, newer tallies // newer replaces some of older, which later versions share
	origins      int

	stored  json.RawMessage // the value that is added to, as the context has it
	plain   json.RawMessage // that value without the mark [since]
	seen    tallies         // the tallies when it was set
	deleted tallies         // how much of each tally a deletion has taken; see [deletions]
	more    tally           // what was added since then
}

// maxNewer bounds the tallies that an addition copies.
const maxNewer = 64

// newCounter returns the counter of a stored value. It keeps added.
func newCounter(stored json.RawMessage, added, deleted tallies) *counter {
	if len(added) == 0 {
		return nil
	}
	c := &counter{older: added, origins: len(added), stored: stored, deleted: deleted}
	c.plain, c.seen = cutSince(stored)
	for name, n := range added {
		c.more += n - c.spent(name)
	}
	return c
}

// spent returns how much of a tally no longer counts, because the counter was set or deleted.
func (c *counter) spent(name tallyName) tally {
	if n, set := c.seen[name]; set {
		return n
	}
	return c.deleted[name]
}

// cutSince takes apart what [setAfter] has made.
func cutSince(stored json.RawMessage) (plain json.RawMessage, seen tallies) {
	var list []json.RawMessage
	if json.Unmarshal(stored, &list) == nil && len(list) == 3 && string(list[0]) == strconv.Quote(since) &&
		json.Unmarshal(list[2], &seen) == nil {
		return list[1], seen
	}
	return stored, nil
}

func (c *counter) len() int {
	if c == nil {
		return 0
	}
	return c.origins
}

// all returns a copy of the tallies.
func (c *counter) all() tallies {
	if c == nil {
		return nil
	}
	return merged(c.older, c.newer)
}

// of returns the tally to which an origin adds. It is a new one if the origin has none.
func (c *counter) of(origin vclock.Origin) (tallyName, tally) {
	if c != nil {
		for _, some := range []tallies{c.newer, c.older} {
			for name, n := range some {
				if name.origin() == origin {
					return name, n
				}
			}
		}
	}
	return newTallyName(origin), 0
}

func (c *counter) find(name tallyName) (n tally, there bool) {
	n, there = c.newer[name]
	if !there {
		n, there = c.older[name]
	}
	return n, there
}

// on returns the counter with the same tallies for a stored value.
func (c *counter) on(stored json.RawMessage) *counter {
	if c == nil || bytes.Equal(c.stored, stored) {
		return c
	}
	return newCounter(stored, c.all(), c.deleted)
}

// with returns the counter of a stored value in which the named tally is n.
func (c *counter) with(stored json.RawMessage, name tallyName, n tally) *counter {
	if c == nil {
		return newCounter(stored, tallies{name: n}, nil)
	}
	next := *c.on(stored)
	before, there := next.find(name)
	if !there {
		before, next.origins = next.spent(name), next.origins+1
	}
	next.more += n - before
	next.newer = merged(next.newer, tallies{name: n})
	if len(next.newer) > maxNewer {
		next.older, next.newer = next.all(), nil
	}
	return &next
}

// Bounds of [txn.withAdditions].
const (
	leastCaughtUp = 64 // origins of a session; one with fewer is read again
	// A repair can change a session without a new op. So a view is made from ops only for so long after it was read.
	maxCaughtUp = time.Minute
)

// withAdditions makes the view of a session from an earlier one, if other nodes have only added to its counters since. Else it
// returns nil.
func (t *txn) withAdditions(id string, at vclock.Vector) (*held, error) {
	origins := at.Len()
	if origins < leastCaughtUp {
		return nil, nil
	}
	h, err := t.usable(t.views.find(t.space+"/"+id, at.Includes))
	if h == nil || !h.there || t.now.Sub(*h.readAt).Abs() > maxCaughtUp {
		return nil, err
	}
	written, ok, err := contexts.LeavesSince(t, t.space, id, h.version, origins)
	if isOver(err) {
		return nil, nil
	}
	if !ok || slices.ContainsFunc(written, func(l contexts.WrittenLeaf) bool { return !h.takeAddition(l) }) {
		return nil, err
	}
	h.version = at
	if err := t.readExpiry(h, id); err != nil {
		return nil, err
	}
	return h, nil
}

// isOver reports whether an error says that there is no session to show.
func isOver(err error) bool {
	return errors.Is(err, session.ErrNoSession) || errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrSessionExpired)
}

// takeAddition takes in a leaf that INCR or HINCRBY has written to a counter of h. It returns false for any other leaf.
func (h *held) takeAddition(l contexts.WrittenLeaf) bool {
	if len(l.Members) < 3 || l.Members[0] != root || h.parts[l.Members[1]] == nil {
		return false
	}
	member, path := l.Members[1], l.Members[2:]
	p := h.parts[member]
	name := tallyName(path[len(path)-1])
	// A deleted tally that comes back needs its note, which the counter may not have read.
	fits := func(c *counter) bool {
		if c == nil {
			return false
		}
		_, there := c.find(name)
		return there || takenBy(h.deletions)[name] == 0
	}
	var n tally
	switch {
	case len(path) == 1 && path[0] == "key":
		return bytes.Equal(l.Value, encode(p.Key))
	case name.origin() != l.By || json.Unmarshal(l.Value, &n) != nil:
		return false
	case len(path) == 2 && path[0] == "added" && fits(p.Added):
		h.change(member, p.Key).Added = p.Added.with(p.String, name, n)
		return true
	case len(path) == 3 && path[0] == "sums" && storedField(place{part: member}, path[1]) == path[1]:
		if r, _ := p.Hash.find(path[1]); fits(r.added) {
			r.added = r.added.with(r.value, name, n)
			h.change(member, p.Key).Hash = p.Hash.with([]row{r})
			return true
		}
	}
	return false
}

// dropTallies removes the tallies of a string and of fields, if they are too many to go in one write with their values.
func (t *txn) dropTallies(at place, ofString *counter, fields []row) error {
	count := ofString.len()
	for _, r := range fields {
		count += r.added.len()
	}
	if count <= partArgs {
		return nil
	}
	h, err := t.hold(at.session)
	if err != nil {
		return err
	}
	delete(t.held, at.session)
	err = t.dropCounter(h.id, ofString, root, at.part, "added")
	for i := 0; i < len(fields) && err == nil; i++ {
		err = t.dropCounter(h.id, fields[i].added, root, at.part, "sums", storedField(at, fields[i].name))
	}
	return err
}

// dropCounter removes the tallies below a path in the context, by as many writes as that takes.
func (t *txn) dropCounter(id string, c *counter, path ...string) error {
	origins, longest := slices.Sorted(maps.Keys(c.all())), 0
	for _, origin := range origins {
		longest = max(longest, len(origin))
	}
	pathBytes := 2 * (len(strings.Join(path, "/")) + 1 + longest) // escaping doubles a path at most
	for some := range slices.Chunk(origins, min(session.MaxLeaves, session.MaxOpBytes/2/min(pathBytes, session.MaxPathBytes))) {
		patch := map[string]any{}
		for _, origin := range some {
			patch[string(origin)] = nil
		}
		for _, member := range slices.Backward(path) {
			patch = map[string]any{member: patch}
		}
		if _, err := t.say(id, session.PatchContext{Patch: encode(patch)}); err != nil {
			return err
		}
	}
	return nil
}
