package session

import "bytes"

// ParsedPatch is the work on a [PatchContext] that does not depend on the session. All writes of a node wait while
// [Author] runs, so a caller may do that work before: see [Command.Parsed]. A ParsedPatch never changes.
type ParsedPatch struct {
	text   []byte
	object map[string]any
	plain  []Leaf // see [plainLeaves]
}

// ParsePatch parses a merge patch, or returns the error with which [Author] would refuse it. The result shares the bytes.
func ParsePatch(patch []byte) (*ParsedPatch, error) {
	if len(patch) > MaxOpBytes {
		return nil, &LimitError{Err: ErrTooBig, What: "patch", Got: len(patch), Max: MaxOpBytes}
	}
	object, err := parseObject(patch)
	if err != nil {
		return nil, err
	}
	return &ParsedPatch{text: patch, object: object, plain: plainLeaves(object)}, nil
}

// of reports whether p was parsed from these bytes. p may be nil.
func (p *ParsedPatch) of(patch []byte) bool { return p != nil && bytes.Equal(p.text, patch) }

// plainLeaves returns the leaves of a patch that only sets values and is within the limits, else nil.
func plainLeaves(patch map[string]any) []Leaf {
	if len(patch) == 0 || removes(patch) {
		return nil
	}
	list, err := objectLeaves(patch)
	if err != nil { // patchLeaves reports it
		return nil
	}
	return list
}
