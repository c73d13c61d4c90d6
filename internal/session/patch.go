package session

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// maxPathsBytes bounds the paths of all members of one patch together. The leaves that fit into
// an op have less.
const maxPathsBytes = 32 * MaxOpBytes

// checkPaths refuses an object whose paths would take far more memory than the object does,
// before any path is made. left is what remains of [maxPathsBytes].
func checkPaths(object JSONObject, prefix int, left *int) error {
	for name, value := range object {
		path := prefix + 1 + len(name)
		if *left -= path; *left < 0 {
			return &LimitError{Err: ErrTooBig, What: "context path", Got: maxPathsBytes + 1, Max: maxPathsBytes}
		}
		if inner, ok := value.(map[string]any); ok {
			if err := checkPaths(inner, path, left); err != nil {
				return err
			}
		}
	}
	return nil
}

// ParsedPatch is a [PatchContext] after parsing, which does not need the session. All writes of a node wait while [author.Run] runs,
// so a caller may do that work before: see [Command.Parsed]. A ParsedPatch never changes.
type ParsedPatch struct {
	text   []byte
	object map[string]any
	plain  []Leaf // see [plainLeaves]
}

// NewParsedPatch returns the patch that a parsed JSON object stands for.
func NewParsedPatch(object JSONObject) *ParsedPatch {
	return &ParsedPatch{object: object, plain: plainLeaves(object)}
}

// PatchParts returns the object of a patch, and its leaves as [plainLeaves] gives them. The caller must not change them.
func PatchParts(p *ParsedPatch) (object JSONObject, plain []Leaf) { return p.object, p.plain }

// ParsePatch parses a merge patch, or returns the error with which [author.Run] would refuse it. The result shares the bytes.
func ParsePatch(patch []byte) (*ParsedPatch, error) {
	if len(patch) > MaxOpBytes {
		return nil, &LimitError{Err: ErrTooBig, What: "patch", Got: len(patch), Max: MaxOpBytes}
	}
	object, err := ParseObject(patch)
	if err != nil {
		return nil, err
	}
	p := NewParsedPatch(object)
	p.text = patch
	return p, nil
}

// of reports whether p was parsed from these bytes. p may be nil.
func (p *ParsedPatch) of(patch []byte) bool { return p != nil && bytes.Equal(p.text, patch) }

// plainLeaves returns the leaves of a patch that only sets values and is within the limits, else nil.
func plainLeaves(patch JSONObject) []Leaf {
	if len(patch) == 0 || removes(patch) {
		return nil
	}
	list, err := ObjectLeaves(patch)
	if err != nil { // [contexts.Patch] reports it
		return nil
	}
	return list
}

// Paths are JSON pointers (RFC 6901). The context is always an object. Its leaves are the empty objects and the values that are not objects.

var (
	pointerEscaper   = strings.NewReplacer("~", "~0", "/", "~1")
	PointerUnescaper = strings.NewReplacer("~1", "/", "~0", "~")
)

// PointerTo returns the path of a member of the object at parent.
func PointerTo(parent, member string) string {
	return parent + "/" + pointerEscaper.Replace(member)
}

// PointerMembers splits a path into the names of members.
func PointerMembers(path string) []string {
	names := strings.Split(path, "/")[1:]
	for i := range names {
		names[i] = PointerUnescaper.Replace(names[i])
	}
	return names
}

// ParseObject decodes a JSON object; numbers stay as they were written.
func ParseObject(b []byte) (JSONObject, error) {
	if err := checkJSON(b); err != nil {
		return nil, err
	}
	object, ok := DecodeChecked(b).(map[string]any)
	if !ok {
		return nil, fmt.Errorf("not a JSON object: %w", ErrInvalid)
	}
	return object, checkPaths(object, 0, new(maxPathsBytes))
}

// Flatten returns the leaves below an object by path; null is a value.
func Flatten(object JSONObject) (map[string][]byte, error) {
	flat := map[string][]byte{}
	return flat, flattenInto(flat, "", object)
}

func flattenInto(flat map[string][]byte, path string, object JSONObject) error {
	for name, value := range object {
		at := PointerTo(path, name)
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

// ObjectLeaves returns the leaves of a whole context. Unlike in a patch, null is
// a value here.
func ObjectLeaves(object JSONObject) ([]Leaf, error) {
	flat, err := Flatten(object)
	if err != nil {
		return nil, err
	}
	list := make([]Leaf, 0, len(flat))
	for _, path := range slices.Sorted(maps.Keys(flat)) {
		list = append(list, Leaf{Path: path, Value: flat[path]})
	}
	return list, CheckLeaves(list)
}

// removes reports whether a merge patch removes a member.
func removes(patch JSONObject) bool {
	for _, v := range patch {
		if inner, ok := v.(map[string]any); v == nil || ok && removes(inner) {
			return true
		}
	}
	return false
}

// CheckLeaves checks the number of leaves and the length of their paths.
func CheckLeaves(list []Leaf) error {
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
