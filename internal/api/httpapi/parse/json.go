package parse

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// wrapperDepth is how deep a client's value may lie within what it sends:
// {"type":"append","body":{"messages":[{"content":…}]}} over a WebSocket.
const wrapperDepth = 4

// maxBodyDepth bounds the nesting of a whole body.
const maxBodyDepth = session.MaxJSONDepth + wrapperDepth

// CheckJSON refuses bytes that are not one JSON value in UTF-8, and values
// nested deeper than any body may be.
func CheckJSON(b []byte) (rawjson.Shape, error) {
	if !utf8.Valid(b) {
		return rawjson.Shape{}, problem.New("invalid_utf8", "the body is not UTF-8")
	}
	s, ok := rawjson.Scan(b, maxBodyDepth)
	if !ok {
		if s.Depth > maxBodyDepth {
			return s, problem.New("too_deep", "a value in the body is nested more than %d deep", session.MaxJSONDepth).
				WithLimit(session.MaxJSONDepth)
		}
		return s, problem.New("malformed_json", "%s", syntaxDetail(b, s.End))
	}
	if at := modelapi.Half(b); at >= 0 {
		p := problem.New("invalid_utf8", "byte %d begins half of a surrogate pair, %.6s", at, b[at:])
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

// The functions below walk bytes that [CheckJSON] has passed.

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

// valueEnd returns the index behind the value that begins at b[i].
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

// Reader walks one body. wide says that some value may be too deep, padded
// that there is whitespace to take out of values.
type Reader struct{ wide, padded bool }

// newReader checks b and gives a reader for it.
func newReader(b []byte) (Reader, error) {
	rd, s, err := readerOf(b)
	if err == nil && s.Huge != nil {
		err = problem.New("invalid_body", "%.40s is more than a number of 64 bits holds", s.Huge)
	}
	return rd, err
}

// readerOf is newReader without the limit on numbers, for imports of what a node has accepted before.
func readerOf(b []byte) (Reader, rawjson.Shape, error) {
	s, err := CheckJSON(b)
	return Reader{wide: s.Depth > session.MaxJSONDepth, padded: s.Padded}, s, err
}

// Object checks a body, and calls visit with each member of the JSON object in it.
func Object(body []byte, visit func(rd Reader, name string, value []byte) error) error {
	rd, err := newReader(body)
	if err != nil {
		return err
	}
	return rd.Members(body, "", func(name string, value []byte) error { return visit(rd, name, value) })
}

// OnlyString reads a body whose only member is the named string. It leaves into alone if the member is absent.
func OnlyString(body []byte, member string, into *string) error {
	return Object(body, func(rd Reader, name string, v []byte) (err error) {
		if name != member {
			return UnknownField(name)
		}
		*into, err = rd.String(v, name)
		return err
	})
}

// Members calls visit with each member of the object b, in order. A body that
// is no object, a repeated name, and an error of visit end the walk.
func (rd Reader) Members(b []byte, path string, visit func(name string, value []byte) error) error {
	i := rawjson.SkipSpace(b, 0)
	if b[i] != '{' {
		return WrongType(path, "an object")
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
			return problem.New("invalid_body", "%s stands twice", join(path, name)).At(join(path, name))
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

// checkUnique refuses a value with a repeated member, because parsers disagree on which one counts.
// It takes one pass, and builds a path only for the member at fault.
func (rd Reader) checkUnique(b []byte, path string) error {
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
					path = join(path, problem.Clip(l.name))
				} else {
					path += "[" + strconv.Itoa(l.index) + "]"
				}
			}
			return problem.New("invalid_body", "%s stands twice", path).At(path)
		}
	}
	return nil
}

// MaxMembers bounds the members of one object whose names are read. No op holds so many.
const MaxMembers = 1 << 16

func tooManyMembers(path string) error {
	return problem.New("too_large", "an object has more than %d members", MaxMembers).At(path).WithLimit(MaxMembers)
}

// Elements calls visit with each element of the array b.
func (rd Reader) Elements(b []byte, path string, visit func(i int, value []byte) error) error {
	i := rawjson.SkipSpace(b, 0)
	if b[i] != '[' {
		return WrongType(path, "an array")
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

// Value returns the client's bytes less whitespace outside strings. It refuses
// what is nested deeper than a value may be.
func (rd Reader) Value(b []byte, path string) ([]byte, error) {
	if rd.wide && rawjson.Depth(b) > session.MaxJSONDepth {
		return nil, problem.New("too_deep", "%s is nested %d deep", path, rawjson.Depth(b)).At(path).WithLimit(session.MaxJSONDepth)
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

// String reads a string that names or describes something: no NUL in it.
func (rd Reader) String(b []byte, path string) (string, error) {
	if b[0] != '"' {
		return "", WrongType(path, "a string")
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
		return "", problem.New("malformed_json", "%s", err.Error())
	}
	return s, nil
}

func join(path, name string) string {
	if path == "" {
		return name
	}
	return path + "." + name
}

// WrongType returns the error for a member of another type than want. An empty path means the whole body.
func WrongType(path, want string) error {
	if path == "" {
		return problem.New("invalid_body", "the body must be %s", want)
	}
	return problem.New("invalid_body", "%s must be %s", path, want).At(path)
}

// UnknownField returns the error for a member that the call does not have.
func UnknownField(path string) error {
	return problem.New("unknown_field", "%s is not a member of this body", path).At(path)
}

// NoMembers refuses a request whose body has a member.
func NoMembers(body []byte) error {
	if len(body) == 0 || string(body) == "null" {
		return nil
	}
	return Object(body, func(_ Reader, name string, _ []byte) error { return UnknownField(name) })
}

// Bool reads true or false.
func (rd Reader) Bool(v []byte, at string) (bool, error) {
	yes := string(v) == "true"
	if !yes && string(v) != "false" {
		return false, WrongType(at, "true or false")
	}
	return yes, nil
}

// Duration reads a time to wait, such as "30s", and caps it at [MaxWait].
func (rd Reader) Duration(v []byte, at string) (time.Duration, error) {
	s, err := rd.String(v, at)
	if err != nil {
		return 0, err
	}
	d, err := time.ParseDuration(s)
	if err != nil || d < 0 {
		return 0, problem.New("invalid_body", `%s is %.40q, want a duration like "30s"`, at, s).At(at)
	}
	return min(d, MaxWait), nil
}

// Strings reads a list of strings. An empty list is not nil.
func (rd Reader) Strings(v []byte, at string) ([]string, error) {
	list := []string{}
	err := rd.Elements(v, at, func(_ int, v []byte) error {
		s, err := rd.String(v, at)
		list = append(list, s)
		return err
	})
	return list, err
}
