package contexts

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

func parentOf(path string) string { return path[:strings.LastIndexByte(path, '/')] }

// Related reports whether two paths are equal or one is an ancestor of the other.
func Related(p, q string) bool {
	if len(p) > len(q) {
		p, q = q, p
	}
	return strings.HasPrefix(q, p) && (len(p) == len(q) || q[len(p)] == '/')
}

// mergePatch returns target with patch applied. The result shares no objects with patch. Source: RFC 7396, section 2.
func mergePatch(target any, patch map[string]any) map[string]any {
	merged := map[string]any{}
	if object, ok := target.(map[string]any); ok {
		maps.Copy(merged, object)
	}
	for name, value := range patch {
		switch v := value.(type) {
		case nil:
			delete(merged, name)
		case map[string]any:
			merged[name] = mergePatch(merged[name], v)
		default:
			merged[name] = v
		}
	}
	return merged
}

// Patch returns the leaves that a merge patch writes. Where the context has nothing but values at
// the paths that it sets, those are all; else see [PatchLeaves].
func Patch(l *session.ContextLeaves, p *session.ParsedPatch) ([]session.Leaf, error) {
	object, plain := session.PatchParts(p)
	if len(l.Counters)+len(l.Sets) == 0 && plain != nil && leavesWithin(l, plain) {
		return slices.Clone(plain), nil
	}
	shown, _ := Render(l)
	return PatchLeaves(shown, object, l)
}

// leavesWithin reports whether the path of each register in l is in list, which is sorted by path.
func leavesWithin(l *session.ContextLeaves, list []session.Leaf) bool {
	for path := range l.Registers {
		if _, ok := slices.BinarySearchFunc(list, path, func(l session.Leaf, path string) int { return strings.Compare(l.Path, path) }); !ok {
			return false
		}
	}
	return true
}

// PatchLeaves returns the leaves that apply patch to the shown context: those that are new, changed or named by the patch, and
// deletions of those that vanish. It also deletes losing concurrent values where the patch writes, so a write resolves the conflict.
func PatchLeaves(shown, patch session.JSONObject, l *session.ContextLeaves) ([]session.Leaf, error) {
	before, err := session.Flatten(shown)
	if err != nil {
		return nil, err
	}
	after, err := session.Flatten(mergePatch(shown, patch))
	if err != nil {
		return nil, err
	}
	named, err := session.Flatten(patch)
	if err != nil {
		return nil, err
	}
	write := map[string]session.Leaf{}
	for path, value := range after {
		old, there := before[path]
		if _, ok := named[path]; ok || !there || !bytes.Equal(old, value) {
			write[path] = session.Leaf{Path: path, Value: value}
		}
	}
	for path := range before {
		if _, stays := after[path]; !stays {
			write[path] = session.Leaf{Path: path, Deleted: true}
			if !isEmptyObject(before[path]) { // the members that this value hides must not appear in its place
				named[path] = nil
			}
		}
	}
	for _, path := range hiddenLeaves(l, named) {
		value, stays := after[path]
		if !stays || len(l.Registers[path].Others()) > 0 {
			write[path] = session.Leaf{Path: path, Value: value, Deleted: !stays}
		}
	}
	list := make([]session.Leaf, 0, len(write))
	for _, path := range slices.Sorted(maps.Keys(write)) {
		list = append(list, write[path])
	}
	return list, session.CheckLeaves(list)
}

func isEmptyObject(leaf []byte) bool { return string(leaf) == "{}" }

// hiddenLeaves lists the paths that hold something alive, shown or not, and are
// related to one of the named paths.
func hiddenLeaves(l *session.ContextLeaves, named map[string][]byte) []string {
	leads := map[string]bool{} // to a named path
	for path := range named {
		for at := parentOf(path); at != "" && !leads[at]; at = parentOf(at) {
			leads[at] = true
		}
	}
	var paths []string
	consider := func(path string) {
		if leads[path] {
			paths = append(paths, path)
			return
		}
		for at := path; at != ""; at = parentOf(at) {
			if _, ok := named[at]; ok {
				paths = append(paths, path)
				return
			}
		}
	}
	for path, reg := range l.Registers {
		if aliveRegister(reg) {
			consider(path)
		}
	}
	for path, c := range l.Counters {
		if aliveCounter(c) {
			consider(path)
		}
	}
	for path, s := range l.Sets {
		if aliveSet(s) {
			consider(path)
		}
	}
	return paths
}
