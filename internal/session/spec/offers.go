package spec

import (
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

// A conflict of the context offers only values that were written at its path. So it is listed at the shortest path at
// which writes compete, and longer paths then have no conflict of their own.

// addContextConflicts adds the conflicts below a path.
func (s *Session) addContextConflicts(c contextWrites, parent string) {
	for _, name := range c.membersOf(parent) {
		path := session.PointerTo(parent, name)
		others := c.othersAt(path)
		if len(others) == 0 {
			s.addContextConflicts(c, path)
			continue
		}
		for _, value := range others {
			s.addConflict("context", path, value)
		}
		// A patch does not say that its object has no further members. So a member that only one of the rivals has
		// written stays, and the conflict names it.
		if parent != "" && len(c.objectsAt(path)) == 0 {
			for _, rival := range c.rivalsAt(path) {
				s.WrittenWith = append(s.WrittenWith, c.writtenOnlyBy(rival.writer, parent)...)
			}
		}
	}
}

// othersAt returns what a conflict at a path offers beside the shown value, with "" for a deletion. It returns nothing if
// no writes compete at that very path.
func (c contextWrites) othersAt(path string) (others []string) {
	shown, own, objects := c.partAt(path).value, c.ownValuesAt(path), c.objectsAt(path)
	leaf, _ := c.leafAt(path)
	isDeleted := c.isDeletedBesideValue(path) && len(objects) == 0
	if len(own) == 0 {
		isDeleted = len(objects) > 0 && leaf.value == "" && c.deletionsLeaveNothing(path)
		if !isDeleted {
			return nil
		}
	}
	if shown != "" && shown == leaf.value {
		own = own[1:]
	} else {
		objects = slices.DeleteFunc(objects, func(object string) bool { return object == shown })
	}
	others = append(own, objects...)
	if isDeleted && shown != "" {
		others = append(others, "")
	}
	return others
}

// ownValuesAt returns the values at a path itself, without deletions. An empty object that has no rival gives way to members.
func (c contextWrites) ownValuesAt(path string) []string {
	leaf, lost := c.leafAt(path)
	if leaf.value == "" || leaf.value == "{}" && c.rivalsAt(path) == nil && len(c.objectsAt(path)) > 0 {
		return lost
	}
	return append([]string{leaf.value}, lost...)
}

// objectsAt returns the objects that the values below a path make. The nth object has the nth value of each member, or
// that member's last.
func (c contextWrites) objectsAt(path string) (objects []string) {
	values, most := map[string][]string{}, 0
	for _, name := range c.membersOf(path) {
		member := session.PointerTo(path, name)
		if all := append(c.ownValuesAt(member), c.objectsAt(member)...); len(all) > 0 {
			values[name] = all
			most = max(most, len(all))
		}
	}
	for n := range most {
		members := map[string]string{}
		for name, all := range values {
			members[name] = all[min(n, len(all)-1)]
		}
		objects = append(objects, objectOf(members))
	}
	return objects
}

func (c contextWrites) hasValueAt(path string) bool {
	leaf, lost := c.leafAt(path)
	return leaf.value != "" || len(lost) > 0
}

func (c contextWrites) isDeletedBesideValue(path string) bool {
	return slices.ContainsFunc(c.rivalsAt(path), func(v part) bool { return v.value == "" })
}

// deletionsLeaveNothing reports whether each value below a path competes with a deletion. The conflict is then about the
// whole object, because settling it member by member would leave an empty object that nobody wrote.
func (c contextWrites) deletionsLeaveNothing(path string) bool {
	return !slices.ContainsFunc(c.paths(), func(longer string) bool {
		return strings.HasPrefix(longer, path+"/") && c.hasValueAt(longer) && !c.isDeletedBesideValue(longer)
	})
}

// writtenOnlyBy returns the leaves below a path that are in no conflict, and to which only one op has given a value.
func (c contextWrites) writtenOnlyBy(writer *op, parent string) (paths []string) {
	for _, name := range c.membersOf(parent) {
		path := session.PointerTo(parent, name)
		switch {
		case len(c.othersAt(path)) > 0:
		case len(c.objectsAt(path)) > 0:
			paths = append(paths, c.writtenOnlyBy(writer, path)...)
		case c.partAt(path).writer == writer && len(c.valuesAt(path)) == 1:
			paths = append(paths, path)
		}
	}
	return paths
}
