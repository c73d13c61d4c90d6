package session

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Paths are JSON pointers (RFC 6901). The context is always an object; what is
// no object is a leaf, and so is an object without members.

var (
	pointerEscaper   = strings.NewReplacer("~", "~0", "/", "~1")
	pointerUnescaper = strings.NewReplacer("~1", "/", "~0", "~")
)

func pointerTo(parent, member string) string {
	return parent + "/" + pointerEscaper.Replace(member)
}

func parentOf(path string) string { return path[:strings.LastIndexByte(path, '/')] }

// members splits a path into the names of members.
func members(path string) []string {
	names := strings.Split(path, "/")[1:]
	for i := range names {
		names[i] = pointerUnescaper.Replace(names[i])
	}
	return names
}

// related reports whether one path is the other or leads to it.
func related(p, q string) bool {
	if len(p) > len(q) {
		p, q = q, p
	}
	return strings.HasPrefix(q, p) && (len(p) == len(q) || q[len(p)] == '/')
}

// parseObject decodes a JSON object; numbers stay as they were written.
func parseObject(b []byte) (map[string]any, error) {
	if err := checkJSON(b); err != nil {
		return nil, err
	}
	object, ok := decodeChecked(b).(map[string]any)
	if !ok {
		return nil, fmt.Errorf("not a JSON object: %w", ErrInvalid)
	}
	return object, checkPaths(object, 0, new(maxPathsBytes))
}

// mergePatch gives target after patch, which it does not share members with
// as far as they are objects. Source: RFC 7396, section 2.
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

// flatten gives the leaves below an object by path; null is a value.
func flatten(object map[string]any) (map[string][]byte, error) {
	flat := map[string][]byte{}
	return flat, flattenInto(flat, "", object)
}

func flattenInto(flat map[string][]byte, path string, object map[string]any) error {
	for name, value := range object {
		at := pointerTo(path, name)
		if inner, ok := value.(map[string]any); ok && len(inner) > 0 {
			if err := flattenInto(flat, at, inner); err != nil {
				return err
			}
			continue
		}
		b, err := encodeJSON(value)
		if err != nil {
			return err
		}
		flat[at] = b
	}
	return nil
}

// objectLeaves gives the leaves of a whole context. Unlike in a patch, null is
// a value here.
func objectLeaves(object map[string]any) ([]Leaf, error) {
	flat, err := flatten(object)
	if err != nil {
		return nil, err
	}
	list := make([]Leaf, 0, len(flat))
	for _, path := range slices.Sorted(maps.Keys(flat)) {
		list = append(list, Leaf{Path: path, Value: flat[path]})
	}
	return list, checkLeaves(list)
}

// patch gives the leaves that a merge patch writes. Where the context has nothing but values at
// the paths that it sets, those are all; else see [patchLeaves].
func (l *leaves) patch(p *ParsedPatch) ([]Leaf, error) {
	if len(l.counters)+len(l.sets) == 0 && p.plain != nil && l.within(p.plain) {
		return slices.Clone(p.plain), nil
	}
	shown, _ := l.render()
	return patchLeaves(shown, p.object, l)
}

// removes reports whether a merge patch takes a member away.
func removes(patch map[string]any) bool {
	for _, v := range patch {
		if inner, ok := v.(map[string]any); v == nil || ok && removes(inner) {
			return true
		}
	}
	return false
}

// within reports whether all that was written to the context is at paths of list, which is in
// their order.
func (l *leaves) within(list []Leaf) bool {
	for path := range l.registers {
		if _, ok := slices.BinarySearchFunc(list, path, func(l Leaf, path string) int { return strings.Compare(l.Path, path) }); !ok {
			return false
		}
	}
	return true
}

// patchLeaves gives the leaves that turn the shown context into shown merged
// with patch: those that are new, other, or named by the patch, and deletions
// of those that vanish. Values that lost to concurrent ones and lie where the
// patch writes are deleted too: whoever writes decides the conflict.
func patchLeaves(shown, patch map[string]any, l *leaves) ([]Leaf, error) {
	before, err := flatten(shown)
	if err != nil {
		return nil, err
	}
	after, err := flatten(mergePatch(shown, patch))
	if err != nil {
		return nil, err
	}
	named, err := flatten(patch)
	if err != nil {
		return nil, err
	}
	write := map[string]Leaf{}
	for path, value := range after {
		old, there := before[path]
		if _, ok := named[path]; ok || !there || !bytes.Equal(old, value) {
			write[path] = Leaf{Path: path, Value: value}
		}
	}
	for path := range before {
		if _, stays := after[path]; !stays {
			write[path] = Leaf{Path: path, Deleted: true}
		}
	}
	for _, path := range l.hidden(named) {
		if _, stays := after[path]; !stays {
			write[path] = Leaf{Path: path, Deleted: true}
		}
	}
	list := make([]Leaf, 0, len(write))
	for _, path := range slices.Sorted(maps.Keys(write)) {
		list = append(list, write[path])
	}
	return list, checkLeaves(list)
}

// hidden lists the paths that hold something alive, shown or not, and are
// related to one of the named paths.
func (l *leaves) hidden(named map[string][]byte) []string {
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
	for path, reg := range l.registers {
		if aliveRegister(reg) {
			consider(path)
		}
	}
	for path, c := range l.counters {
		if aliveCounter(c) {
			consider(path)
		}
	}
	for path, s := range l.sets {
		if aliveSet(s) {
			consider(path)
		}
	}
	return paths
}

func checkLeaves(list []Leaf) error {
	if len(list) > MaxLeaves {
		return &LimitError{Err: ErrTooBig, What: "context leaves", Got: len(list), Max: MaxLeaves}
	}
	for i := range list {
		if n := len(list[i].Path); n > MaxPathBytes {
			return &LimitError{Err: ErrTooBig, What: "context path", Got: n, Max: MaxPathBytes}
		}
	}
	return nil
}
