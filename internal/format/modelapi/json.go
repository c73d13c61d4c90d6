package modelapi

import (
	"bytes"
	"encoding/json"
	"iter"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// Members yields the members of a JSON object in their order, nothing for
// anything else.
func Members(object []byte) iter.Seq2[string, json.RawMessage] {
	return func(yield func(string, json.RawMessage) bool) {
		if len(object) == 0 { // most messages have no further members
			return
		}
		if opensWith(object, '{') {
			validMembers(object, yield)
			return
		}
		d := json.NewDecoder(bytes.NewReader(object)) // it begins with a space, or is cut off
		if t, err := d.Token(); err != nil || t != json.Delim('{') {
			return
		}
		for d.More() {
			t, err := d.Token()
			name, ok := t.(string)
			var value json.RawMessage
			if err != nil || !ok || d.Decode(&value) != nil || !yield(name, value) {
				return
			}
		}
	}
}

// validMembers is [Members] for valid JSON that begins with its brace.
func validMembers(object []byte, yield func(string, json.RawMessage) bool) {
	var name []byte
	for value := range rawjson.Inner(object) {
		switch {
		case name == nil:
			name = value
		case yield(str(name), bytes.Clone(value)):
			name = nil
		default:
			return
		}
	}
}

// Elements lists the elements of a JSON array; ok is false for anything else.
func Elements(array []byte) (list []json.RawMessage, ok bool) {
	if !opensWith(array, '[') {
		return nil, false
	}
	list = []json.RawMessage{}
	for value := range rawjson.Inner(array) {
		list = append(list, bytes.Clone(value))
	}
	return list, true
}

// opensWith reports whether raw is valid JSON that begins with a bracket.
func opensWith(raw []byte, bracket byte) bool {
	if len(raw) == 0 || raw[0] != bracket {
		return false
	}
	_, ok := rawjson.Scan(raw, rawjson.DepthLimit)
	return ok || json.Valid(raw) // which allows more depth
}

// Object builds a JSON object member by member.
type Object struct{ b []byte }

// Raw adds a member whose value is JSON.
func (o *Object) Raw(name string, value []byte) {
	if o.b = slices.Grow(o.b, len(name)+len(value)+len(`,"":`)); len(o.b) == 0 {
		o.b = append(o.b, '{')
	} else {
		o.b = append(o.b, ',')
	}
	o.b = append(append(rawjson.AppendString(o.b, name), ':'), value...)
}

// Text adds a member that is text.
func (o *Object) Text(name, value string) {
	o.Raw(name, nil)
	o.b = rawjson.AppendString(o.b, value)
}

// JSON gives the object.
func (o *Object) JSON() json.RawMessage {
	if len(o.b) == 0 {
		return json.RawMessage("{}")
	}
	return slices.Concat(o.b, []byte("}"))
}

// Joined is an object with the members of another behind its own.
func Joined(object, more []byte) json.RawMessage {
	switch {
	case len(more) <= len("{}"):
		return object
	case len(object) <= len("{}"):
		return more
	}
	b := make([]byte, 0, len(object)+len(more))
	return append(append(append(b, object[:len(object)-1]...), ','), more[1:]...)
}

// text encodes a string without the escapes for HTML, which would count.
func text(s string) json.RawMessage { return rawjson.AppendString(nil, s) }

func array(list []json.RawMessage) json.RawMessage {
	b := []byte{'['}
	for i, one := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, one...)
	}
	return append(b, ']')
}

// str gives a JSON string, empty for anything else.
func str(raw []byte) string {
	s, _ := rawjson.String(raw)
	return s
}

// object gives the members of a JSON object, nil for anything else.
func object(raw []byte) map[string]json.RawMessage {
	if !opensWith(raw, '{') {
		return nil
	}
	members := map[string]json.RawMessage{}
	validMembers(raw, func(name string, value json.RawMessage) bool {
		members[name] = value
		return true
	})
	return members
}

func absent(raw []byte) bool { return len(raw) == 0 || string(raw) == "null" }

// Half gives the place of an escape in JSON that is half of a surrogate pair,
// or -1. Such text is no Unicode: model servers refuse it.
func Half(b []byte) int {
	for i := 0; ; {
		slash := bytes.IndexByte(b[i:], '\\')
		if slash < 0 || i+slash+1 >= len(b) {
			return -1
		}
		i += slash
		r := escaped(b[i:])
		switch {
		case r < 0xd800 || r > 0xdfff:
			i += 2
		case r < 0xdc00 && low(escaped(b[i+6:])):
			i += 12
		default:
			return i
		}
	}
}

func low(r int) bool { return 0xdc00 <= r && r <= 0xdfff }

// escaped gives the code unit of \uXXXX at the beginning of b, or -1.
func escaped(b []byte) int {
	if len(b) < 6 || b[0] != '\\' || b[1] != 'u' {
		return -1
	}
	r := 0
	for _, c := range b[2:6] {
		d := strings.IndexByte("0123456789abcdef", c|0x20)
		if d < 0 {
			return -1
		}
		r = r<<4 | d
	}
	return r
}

// Whole gives JSON with U+FFFD in place of halves of surrogate pairs.
func Whole(b []byte) []byte {
	i := Half(b)
	if i < 0 {
		return b
	}
	out := make([]byte, 0, len(b))
	for ; i >= 0; i = Half(b) {
		out, b = append(append(out, b[:i]...), `\ufffd`...), b[i+6:]
	}
	return append(out, b...)
}

// Unescaped gives JSON with characters in place of their \u escapes, where JSON
// allows that.
func Unescaped(b []byte) []byte {
	if !bytes.Contains(b, []byte(`\u`)) {
		return b
	}
	out := make([]byte, 0, len(b))
	for i := 0; i < len(b); {
		r := -1
		if b[i] == '\\' {
			r = escaped(b[i:])
		}
		switch {
		case b[i] != '\\':
			out, i = append(out, b[i]), i+1
		case r < ' ' || r == '"' || r == '\\' || low(r):
			out, i = append(out, b[i], b[i+1]), i+2
		case 0xd800 <= r && r < 0xdc00:
			if second := escaped(b[i+6:]); low(second) {
				out, i = append(out, string(rune((r-0xd800)<<10|(second-0xdc00)+0x10000))...), i+12
				break
			}
			out, i = append(out, b[i], b[i+1]), i+2
		default:
			out, i = append(out, string(rune(r))...), i+6
		}
	}
	return out
}
