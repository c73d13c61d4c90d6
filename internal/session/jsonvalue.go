package session

import (
	"bytes"
	"encoding/json"
	"fmt"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// JSONValue is a decoded JSON value of a context. Clients choose its shape, so it has no static type.
type JSONValue = any

// JSONObject is a decoded JSON object.
type JSONObject = map[string]JSONValue

// DecodeChecked decodes JSON as a [json.Decoder] with UseNumber does, which would check the syntax again, byte by byte.
//
// HAZARD: [checkJSON] must have accepted b.
func DecodeChecked(b []byte) JSONValue { return (&checkedJSON{b}).value() }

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

// checkJSON returns ErrInvalid for bytes that are not one JSON value in UTF-8,
// and a LimitError for one nested deeper than MaxJSONDepth.
func checkJSON(b []byte) error {
	if !utf8.Valid(b) {
		return fmt.Errorf("text is not UTF-8: %w", ErrInvalid)
	}
	if _, ok := rawjson.Scan(b, MaxJSONDepth); ok {
		return nil
	}
	if deepest := rawjson.Depth(b); deepest > MaxJSONDepth {
		return &LimitError{Err: ErrInvalid, What: "JSON depth", Got: deepest, Max: MaxJSONDepth}
	}
	return fmt.Errorf("not JSON: %w", ErrInvalid)
}

// CanonicalJSON rewrites JSON with sorted member names, without spaces, numbers as
// they were written. Of a member that occurs twice the last counts. It relies
// on checkJSON.
func CanonicalJSON(b []byte) ([]byte, error) {
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		return nil, fmt.Errorf("read JSON: %w: %w", ErrInvalid, err)
	}
	return encodeJSON(v)
}

// encodeJSON writes a decoded value in canonical form.
func encodeJSON(v any) ([]byte, error) {
	if s, ok := v.(string); ok {
		return rawjson.AppendString(nil, s), nil
	}
	var out bytes.Buffer
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, fmt.Errorf("write JSON: %w: %w", ErrInvalid, err)
	}
	return bytes.TrimSuffix(out.Bytes(), []byte("\n")), nil
}

// DecodeValue decodes JSON that checkJSON has accepted.
func DecodeValue(b []byte) JSONValue {
	if n := len(b); n > 1 && b[0] == '"' && b[n-1] == '"' && bytes.IndexByte(b, '\\') < 0 {
		return string(b[1 : n-1]) // the usual case
	}
	if len(b) > 0 && len(bytes.TrimLeft(b, "-.0123456789")) == 0 { // a decoder would allocate a kilobyte for it
		return json.Number(b)
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		panic(fmt.Sprintf("session: want JSON that was checked, have %v", err))
	}
	if v == nil {
		return jsonNull{}
	}
	return v
}

// jsonNull is a JSON null as a value, where nil would mean absent.
type jsonNull struct{}

// MarshalJSON returns null.
func (jsonNull) MarshalJSON() ([]byte, error) { return []byte("null"), nil }

// MustEncode returns the canonical JSON of a value that always encodes, such as a result of [DecodeValue].
func MustEncode(v JSONValue) []byte {
	b, err := encodeJSON(v)
	if err != nil {
		panic(fmt.Sprintf("session: want a decoded JSON value, have %v", err))
	}
	return b
}
