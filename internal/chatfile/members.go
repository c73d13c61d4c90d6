package chatfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// member is one member of a JSON object.
type member struct {
	name  string
	value json.RawMessage
}

// membersOf gives the members of an object in their order. One that stands twice is an
// error: nobody could say which one counts.
func membersOf(b []byte) ([]member, error) {
	if !utf8.Valid(b) {
		return nil, errors.New("not UTF-8: save the file in that encoding")
	}
	dec := json.NewDecoder(bytes.NewReader(b))
	if t, err := dec.Token(); err != nil || t != json.Delim('{') {
		return nil, errors.New("not a JSON object")
	}
	var list []member
	seen := map[string]bool{}
	for dec.More() {
		t, err := dec.Token()
		if err != nil {
			return nil, err
		}
		m := member{name: t.(string)} // a decoder gives names of members as text
		if seen[m.name] {
			return nil, fmt.Errorf("member %q stands twice", m.name)
		}
		seen[m.name] = true
		if err := dec.Decode(&m.value); err != nil {
			return nil, err
		}
		list = append(list, m)
	}
	return list, nil
}

// objectFrom is the inverse of membersOf.
func objectFrom(list []member) json.RawMessage {
	var o modelapi.Object
	for _, m := range list {
		o.Raw(m.name, m.value)
	}
	return o.JSON()
}

func isObject(b json.RawMessage) bool {
	b = bytes.TrimSpace(b)
	return len(b) > 0 && b[0] == '{'
}

// find gives the value of a member, nil if there is none.
func find(list []member, name string) json.RawMessage {
	for _, m := range list {
		if m.name == name {
			return m.value
		}
	}
	return nil
}

// text gives a JSON string, empty for anything else.
func text(b json.RawMessage) string {
	var s string
	if json.Unmarshal(b, &s) != nil {
		return ""
	}
	return s
}
