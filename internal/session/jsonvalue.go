package session

import (
	"bytes"
	"encoding/json"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// decodeChecked decodes JSON as a [json.Decoder] with UseNumber does, which would check the syntax again, byte by byte.
//
// HAZARD: [checkJSON] must have accepted b.
func decodeChecked(b []byte) any { return (&checkedJSON{b}).value() }

// checkedJSON is what remains to be read of valid JSON.
type checkedJSON struct{ rest []byte }

func (j *checkedJSON) cut(n int) (front []byte) {
	front, j.rest = j.rest[:n], j.rest[n:]
	return front
}

// peek skips whitespace and returns the next byte.
func (j *checkedJSON) peek() byte {
	j.cut(rawjson.SkipSpace(j.rest, 0))
	return j.rest[0]
}

// take reads c if it comes next.
func (j *checkedJSON) take(c byte) bool {
	if j.peek() != c {
		return false
	}
	j.cut(1)
	return true
}

func (j *checkedJSON) value() any {
	switch {
	case j.peek() == '"':
		return j.text()
	case j.take('{'):
		object := map[string]any{}
		for ; !j.take('}'); j.take(',') {
			name := j.text()
			j.take(':')
			object[name] = j.value()
		}
		return object
	case j.take('['):
		list := []any{}
		for ; !j.take(']'); j.take(',') {
			list = append(list, j.value())
		}
		return list
	}
	end := bytes.IndexAny(j.rest, ",]} \t\r\n")
	if end < 0 {
		end = len(j.rest)
	}
	switch word := j.cut(end); word[0] {
	case 't', 'f':
		return word[0] == 't'
	case 'n':
		return nil
	default:
		return json.Number(word)
	}
}

func (j *checkedJSON) text() string {
	s, _ := rawjson.String(j.cut(rawjson.StringEnd(j.rest, 0))) // it was checked
	return s
}
