package httpapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// wrapperDepth is how deep a client's value may lie within what it sends:
// {"type":"append","body":{"messages":[{"content":…}]}} over a WebSocket.
const wrapperDepth = 4

// maxBodyDepth bounds the nesting of a whole body.
const maxBodyDepth = session.MaxJSONDepth + wrapperDepth

// checkJSON refuses bytes that are not one JSON value in UTF-8, and values
// nested deeper than any body may be.
func checkJSON(b []byte) (rawjson.Shape, error) {
	if !utf8.Valid(b) {
		return rawjson.Shape{}, problem("invalid_utf8", "the body is not UTF-8")
	}
	s, ok := rawjson.Scan(b, maxBodyDepth)
	if !ok {
		if s.Depth > maxBodyDepth {
			return s, problem("too_deep", "a value in the body is nested more than %d deep", session.MaxJSONDepth).
				limit(session.MaxJSONDepth)
		}
		return s, problem("malformed_json", "%s", syntaxDetail(b, s.End))
	}
	if at := modelapi.Half(b); at >= 0 {
		p := problem("invalid_utf8", "byte %d begins half of a surrogate pair, %.6s", at, b[at:])
		p.Hint = "cut text between characters; half of one is no Unicode, and models refuse it"
		return s, p
	}
	return s, nil
}

func syntaxDetail(b []byte, at int) string {
	if len(bytes.TrimSpace(b)) == 0 {
		return "the body is empty"
	}
	if at >= len(b) {
		return "the body ends too early"
	}
	return fmt.Sprintf("unexpected character at byte %d", at)
}

// The functions below walk bytes that [checkJSON] has passed.

func hasPadding(b []byte) bool {
	for i := 0; i < len(b); i++ {
		switch b[i] {
		case '"':
			i = rawjson.StringEnd(b, i) - 1
		case ' ', '\n', '\t', '\r':
			return true
		}
	}
	return false
}

// valueEnd gives the index behind the value that begins at b[i].
func valueEnd(b []byte, i int) int {
	open := 0
	for i < len(b) {
		switch b[i] {
		case '"':
			i = rawjson.StringEnd(b, i)
			if open == 0 {
				return i
			}
			continue
		case '{', '[':
			open++
		case '}', ']':
			if open == 0 {
				return i // a scalar that ends with its container
			}
			if open--; open == 0 {
				return i + 1
			}
		case ',', ' ', '\n', '\t', '\r':
			if open == 0 {
				return i
			}
		}
		i++
	}
	return len(b)
}

// reader walks one body. wide says that some value may be too deep, padded
// that there is whitespace to take out of values.
type reader struct{ wide, padded bool }

// newReader checks b and gives a reader for it.
func newReader(b []byte) (reader, error) {
	rd, s, err := readerOf(b)
	if err == nil && s.Huge != nil {
		err = problem("invalid_body", "%.40s is more than a number of 64 bits holds", s.Huge)
	}
	return rd, err
}

// readerOf is newReader for what was taken before, whatever its numbers.
func readerOf(b []byte) (reader, rawjson.Shape, error) {
	s, err := checkJSON(b)
	return reader{wide: s.Depth > session.MaxJSONDepth, padded: s.Padded}, s, err
}

// members calls visit with each member of the object b, in order. A body that
// is no object, a repeated name, and an error of visit end the walk.
func (rd reader) members(b []byte, path string, visit func(name string, value []byte) error) error {
	i := rawjson.SkipSpace(b, 0)
	if b[i] != '{' {
		return wrongType(path, "an object")
	}
	seen := make(map[string]bool)
	for i = rawjson.SkipSpace(b, i+1); b[i] != '}'; i = rawjson.SkipSpace(b, i) {
		if b[i] == ',' {
			i = rawjson.SkipSpace(b, i+1)
		}
		end := rawjson.StringEnd(b, i)
		name, err := unquote(b[i:end])
		if err != nil {
			return err
		}
		i = rawjson.SkipSpace(b, rawjson.SkipSpace(b, end)+1) // over the colon
		end = valueEnd(b, i)
		if seen[name] {
			return problem("invalid_body", "%s stands twice", join(path, name)).at(join(path, name))
		}
		if len(seen) == MaxMembers {
			return tooManyMembers(path)
		}
		seen[name] = true
		if err := visit(name, b[i:end]); err != nil {
			return err
		}
		i = end
	}
	return nil
}

// unique refuses a value in which a member stands twice: which one counts is anybody's guess.
// It takes one pass, and makes a path only for the member at fault.
func (rd reader) unique(b []byte, path string) error {
	type level struct {
		names map[string]bool // nil in an array, and before the first member
		name  string          // of the present member
		index int             // of the present element; -1 in an object
	}
	var open []level
	for i := 0; i < len(b); i++ {
		switch b[i] {
		case '{':
			open = append(open, level{index: -1})
		case '[':
			open = append(open, level{})
		case '}', ']':
			open = open[:len(open)-1]
		case ',':
			if in := &open[len(open)-1]; in.index >= 0 {
				in.index++
			}
		case '"':
			begin, end := i, rawjson.StringEnd(b, i)
			i = end - 1
			if colon := rawjson.SkipSpace(b, end); colon == len(b) || b[colon] != ':' {
				continue
			}
			name, err := unquote(b[begin:end])
			if err != nil {
				return err
			}
			in := &open[len(open)-1]
			if in.name = name; !in.names[name] {
				if len(in.names) == MaxMembers {
					return tooManyMembers(path)
				}
				if in.names == nil {
					in.names = map[string]bool{}
				}
				in.names[name] = true
				continue
			}
			for _, l := range open {
				if l.index < 0 {
					path = join(path, clipped(l.name))
				} else {
					path += "[" + strconv.Itoa(l.index) + "]"
				}
			}
			return problem("invalid_body", "%s stands twice", path).at(path)
		}
	}
	return nil
}

// MaxMembers bounds the members of one object whose names are read. No op holds so many.
const MaxMembers = 1 << 16

func tooManyMembers(path string) error {
	return problem("too_large", "an object has more than %d members", MaxMembers).at(path).limit(MaxMembers)
}

// elements calls visit with each element of the array b.
func (rd reader) elements(b []byte, path string, visit func(i int, value []byte) error) error {
	i := rawjson.SkipSpace(b, 0)
	if b[i] != '[' {
		return wrongType(path, "an array")
	}
	count := 0
	for i = rawjson.SkipSpace(b, i+1); b[i] != ']'; i = rawjson.SkipSpace(b, i) {
		if b[i] == ',' {
			i = rawjson.SkipSpace(b, i+1)
		}
		end := valueEnd(b, i)
		if err := visit(count, b[i:end]); err != nil {
			return err
		}
		count++
		i = end
	}
	return nil
}

// value gives the client's bytes less whitespace outside strings. It refuses
// what is nested deeper than a value may be.
func (rd reader) value(b []byte, path string) ([]byte, error) {
	if rd.wide && rawjson.Depth(b) > session.MaxJSONDepth {
		return nil, problem("too_deep", "%s is nested %d deep", path, rawjson.Depth(b)).at(path).limit(session.MaxJSONDepth)
	}
	if !rd.padded || !hasPadding(b) {
		return b, nil
	}
	var c bytes.Buffer
	c.Grow(len(b))
	if err := json.Compact(&c, b); err != nil {
		return nil, fmt.Errorf("compact %s: %w", path, err)
	}
	return c.Bytes(), nil
}

// str reads a string that names or describes something: no NUL in it.
func (rd reader) str(b []byte, path string) (string, error) {
	if b[0] != '"' {
		return "", wrongType(path, "a string")
	}
	s, err := unquote(b)
	if err != nil {
		return "", err
	}
	return s, checkText(s, path)
}

// unquote decodes a JSON string.
func unquote(quoted []byte) (string, error) {
	inner := quoted[1 : len(quoted)-1]
	if bytes.IndexByte(inner, '\\') < 0 {
		return string(inner), nil
	}
	var s string
	if err := json.Unmarshal(quoted, &s); err != nil {
		return "", problem("malformed_json", "%s", err.Error())
	}
	return s, nil
}

func join(path, name string) string {
	if path == "" {
		return name
	}
	return path + "." + name
}

func wrongType(path, want string) error {
	if path == "" {
		return problem("invalid_body", "the body must be %s", want)
	}
	return problem("invalid_body", "%s must be %s", path, want).at(path)
}

func unknownField(path string) error {
	return problem("unknown_field", "%s is not a member of this body", path).at(path)
}
