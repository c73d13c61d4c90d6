package spec

import (
	"cmp"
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

// filledPaths returns the paths at which a value, an addition or an insertion was written.
func (c contextWrites) filledPaths() []string {
	return slices.DeleteFunc(c.paths(), func(path string) bool {
		setting, _ := c.setting(path)
		return len(setting)+len(c.changing(path, session.CounterAdd))+len(c.changing(path, session.SetInsert)) == 0
	})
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
	value  string // "" if there is nothing
	writer *op    // the strongest write of a value that is shown; nil for counters and sets
}

// beats reports whether a part has a value that is stronger than all values of another part.
func (p part) beats(q part) bool {
	return p.writer != nil && (q.writer == nil || byStrength(p.writer, q.writer) < 0)
}

func (s *Session) setContext(h history) {
	c := h.contextWrites()
	s.Context = cmp.Or(c.objectBelow("").value, "{}")
	s.addContextConflicts(c, "")
	slices.Sort(s.WrittenWith)
	s.WrittenWith = slices.Compact(s.WrittenWith)
}

// membersOf returns the names that longer paths have behind a path, sorted.
func (c contextWrites) membersOf(path string) (names []string) {
	for _, longer := range c.paths() {
		if rest, isBelow := strings.CutPrefix(longer, path+"/"); isBelow {
			name, _, _ := strings.Cut(rest, "/")
			names = append(names, session.PointerMembers("/" + name)[0])
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// objectOf returns the object with those of the members that are not "", or "" if there are none.
func objectOf(members map[string]string) string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if members[name] != "" {
			pairs = append(pairs, string(session.MustEncode(name))+":"+members[name])
		}
	}
	if len(pairs) == 0 {
		return ""
	}
	return "{" + strings.Join(pairs, ",") + "}"
}

// objectBelow returns the object that the longer paths make, if any of them shows something.
func (c contextWrites) objectBelow(path string) (object part) {
	members := map[string]string{}
	for _, name := range c.membersOf(path) {
		member := c.partAt(session.PointerTo(path, name))
		members[name] = member.value
		if member.beats(object) {
			object.writer = member.writer
		}
	}
	object.value = objectOf(members)
	return object
}

// partAt chooses between the leaf at a path and the object below it. If both exist, they were written concurrently, and
// the side with the strongest value wins. An empty object always gives way.
func (c contextWrites) partAt(path string) part {
	leaf, _ := c.leafAt(path)
	object := c.objectBelow(path)
	if object.value != "" && (leaf.value == "" || leaf.value == "{}" || object.beats(leaf)) {
		return object
	}
	return leaf
}

// valuesAt returns the values and deletions at a path that nothing has replaced, the strongest first.
func (c contextWrites) valuesAt(path string) (values []part) {
	setting, valueOf := c.setting(path)
	for _, o := range standing(setting, setting) {
		values = append(values, part{valueOf[o], o})
	}
	return values
}

// rivalsAt returns the different values and deletions at a path, each with its strongest write, if there are several.
func (c contextWrites) rivalsAt(path string) (rivals []part) {
	for _, v := range c.valuesAt(path) {
		if !slices.ContainsFunc(rivals, func(r part) bool { return r.value == v.value }) {
			rivals = append(rivals, v)
		}
	}
	if len(rivals) < 2 {
		return nil
	}
	return rivals
}

// leafAt chooses among the values, the counter and the set at a path, in that order. It also returns those that lose,
// without deletions. A counter is added to a value that is a whole number.
func (c contextWrites) leafAt(path string) (leaf part, lost []string) {
	if values := c.valuesAt(path); len(values) > 0 && values[0].value != "" {
		leaf = values[0]
	}
	if sum := c.counterAt(path); sum != nil {
		if number, isWhole := new(big.Int).SetString(leaf.value, 10); isWhole {
			leaf.value = number.Add(number, sum).String()
		} else if leaf.value == "" || leaf.value == "{}" {
			leaf = part{value: sum.String()}
		} else {
			lost = append(lost, sum.String())
		}
	}
	if set := c.setAt(path); set != "" {
		if leaf.value == "" || leaf.value == "{}" {
			leaf = part{value: set}
		} else {
			lost = append(lost, set)
		}
	}
	var values []string
	for _, rival := range c.rivalsAt(path) {
		if rival.writer != leaf.writer && rival.value != "" {
			values = append(values, rival.value)
		}
	}
	return leaf, append(values, lost...)
}
