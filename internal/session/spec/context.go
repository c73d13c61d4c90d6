package spec

import (
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

// The context is a JSON object. Writes are made to its leaves, which are named by paths such as /cart/size. A path may
// have a value, a counter and a set at once, if sites have written them concurrently. A write of a value replaces all
// three, as far as its author had seen them.

// contextWrites is the writes to the context that no clearing has taken.
type contextWrites []write

func (h history) contextWrites() contextWrites {
	writes := slices.Concat(all[session.Open](h), all[session.Set](h), all[session.Adjust](h)).writes()
	return slices.DeleteFunc(writes, func(w write) bool { return h.isCleared(w[0]) })
}

func leavesOf(body session.Body) []session.Leaf {
	if x, opens := body.(session.Open); opens {
		return x.Context
	}
	x, _ := body.(session.Set)
	return x.Leaves
}

// pathsOf returns the paths of the context that a body writes.
func pathsOf(body session.Body) (paths []string) {
	for _, leaf := range leavesOf(body) {
		paths = append(paths, leaf.Path)
	}
	x, _ := body.(session.Adjust)
	for _, change := range x.Changes {
		paths = append(paths, change.Path)
	}
	return paths
}

// paths returns all paths that were written, sorted.
func (c contextWrites) paths() (paths []string) {
	for _, o := range slices.Concat(c...) {
		paths = append(paths, pathsOf(o.Body)...)
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// setting returns the writes of a value to a path, and each value by the first try of its write. A deletion is "".
// A retry may name more paths than the first try, because a patch also deletes the leaves that its node has below it.
func (c contextWrites) setting(path string) (writes []write, values map[*op]string) {
	values = map[*op]string{}
	for _, w := range c {
		for _, try := range w {
			leaves := leavesOf(try.Body)
			if at := slices.IndexFunc(leaves, func(l session.Leaf) bool { return l.Path == path }); at >= 0 {
				writes = append(writes, w)
				values[w[0]] = string(leaves[at].Value)
				break
			}
		}
	}
	return writes, values
}

// changing returns the writes that make one kind of change to the counter or the set at a path, by the element.
func (c contextWrites) changing(path string, kind session.ChangeKind) map[string][]write {
	writes := map[string][]write{}
	for _, w := range c {
		x, _ := w[0].Body.(session.Adjust)
		for _, change := range x.Changes {
			if change.Path == path && change.Kind == kind {
				writes[string(change.Value)] = append(writes[string(change.Value)], w)
			}
		}
	}
	return writes
}

// counterAt returns the sum of the additions at a path that no value has replaced, or nil if there are none. Of the
// additions under one idempotency key only one counts, even if the requests differ.
func (c contextWrites) counterAt(path string) (sum *big.Int) {
	setting, _ := c.setting(path)
	additions := standing(c.changing(path, session.CounterAdd)[""], setting)
	if len(additions) == 0 {
		return nil
	}
	slices.SortFunc(additions, func(a, b *op) int { return a.Dot.Compare(b.Dot) })
	sum = new(big.Int)
	counted := map[request]bool{}
	for o, x := range each[session.Adjust](additions) {
		key := request{key: o.Key, index: o.KeyIndex, unkeyed: o.request.unkeyed}
		for _, change := range x.Changes {
			if !counted[key] && change.Path == path && change.Kind == session.CounterAdd {
				sum.Add(sum, big.NewInt(change.By))
			}
		}
		counted[key] = true
	}
	return sum
}

// setAt returns the set at a path as a sorted array, or "" if it is empty. An insertion wins against a concurrent
// removal.
func (c contextWrites) setAt(path string) string {
	setting, _ := c.setting(path)
	inserting, removing := c.changing(path, session.SetInsert), c.changing(path, session.SetRemove)
	var elements []string
	for _, e := range slices.Sorted(maps.Keys(inserting)) {
		if len(standing(inserting[e], slices.Concat(setting, inserting[e], removing[e]))) > 0 {
			elements = append(elements, e)
		}
	}
	if len(elements) == 0 {
		return ""
	}
	return "[" + strings.Join(elements, ",") + "]"
}

// part is what the context shows at a path.
type part struct {
	value  string            // "" if there is nothing
	writer *op               // the strongest write of a value that is shown; nil for counters and sets
	leaves map[string]string // the values that make up the part, by path
}

// beats reports whether a part has a value that is stronger than all values of another part.
func (p part) beats(q part) bool {
	return p.writer != nil && (q.writer == nil || byStrength(p.writer, q.writer) < 0)
}

func (s *Session) setContext(h history) {
	s.Context = s.objectBelow(h.contextWrites(), "").value
	if s.Context == "" {
		s.Context = "{}"
	}
}

// objectBelow returns the object that the longer paths make, if any of them shows something.
func (s *Session) objectBelow(c contextWrites, path string) part {
	members := map[string]bool{}
	for _, longer := range c.paths() {
		if rest, isBelow := strings.CutPrefix(longer, path+"/"); isBelow {
			name, _, _ := strings.Cut(rest, "/")
			members[session.PointerMembers("/" + name)[0]] = true
		}
	}
	object := part{leaves: map[string]string{}}
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(members)) {
		member := s.partAt(c, session.PointerTo(path, name))
		if member.value == "" {
			continue
		}
		pairs = append(pairs, string(session.MustEncode(name))+":"+member.value)
		maps.Copy(object.leaves, member.leaves)
		if member.beats(object) {
			object.writer = member.writer
		}
	}
	if len(pairs) > 0 {
		object.value = "{" + strings.Join(pairs, ",") + "}"
	}
	return object
}

// partAt chooses between the leaf at a path and the object below it. If both exist, they were written concurrently, and
// the side with the strongest value wins. An empty object always gives way.
func (s *Session) partAt(c contextWrites, path string) part {
	leaf, object := s.leafAt(c, path), s.objectBelow(c, path)
	switch {
	case object.value == "":
		return leaf
	case leaf.value == "" || leaf.value == "{}":
		return object
	case object.beats(leaf):
		s.addConflict("context", path, leaf.value)
		return object
	}
	for below, value := range object.leaves {
		s.addConflict("context", below, value)
	}
	return leaf
}

// leafAt chooses among the value, the counter and the set at a path, in that order. A counter is added to a value
// that is a whole number.
func (s *Session) leafAt(c contextWrites, path string) (leaf part) {
	setting, valueOf := c.setting(path)
	if writers := standing(setting, setting); len(writers) > 0 {
		var values []string
		for _, o := range writers {
			values = append(values, valueOf[o])
		}
		leaf.value = s.choose("context", path, values)
		if leaf.value != "" {
			leaf.writer = writers[0]
		}
	}
	if sum := c.counterAt(path); sum != nil {
		if number, isWhole := new(big.Int).SetString(leaf.value, 10); isWhole {
			leaf.value = number.Add(number, sum).String()
		} else if leaf.value == "" || leaf.value == "{}" {
			leaf = part{value: sum.String()}
		} else {
			s.addConflict("context", path, sum.String())
		}
	}
	if set := c.setAt(path); set != "" {
		if leaf.value == "" || leaf.value == "{}" {
			leaf = part{value: set}
		} else {
			s.addConflict("context", path, set)
		}
	}
	leaf.leaves = map[string]string{path: leaf.value}
	return leaf
}
