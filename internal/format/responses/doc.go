// Package responses translates a request of OpenAI's Responses API for a model server, and the server's stream into
// the events of Responses. The server speaks Chat Completions or Responses. Package modelapi translates the history.
//
// A client of Chat Completions takes the same way: its request is translated into Responses first, and the events back.
package responses

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// MaxItems bounds the output items of one answer.
const MaxItems = 1024

// maxEventValues bounds the JSON values that are decoded of one event. Each takes much more memory than its text.
const maxEventValues = 100_000

// Faults of a server's stream. They quote nothing of the stream, so they may be logged.
var (
	ErrMalformed = errors.New("the stream has a malformed event")
	ErrCutShort  = errors.New("the answer is no event stream, or ends too early")
	ErrFailed    = errors.New("the stream reports an error")
	ErrTooMany   = errors.New("the answer has too many items, values or bytes")
)

// Fields are the members of a JSON object.
type Fields = map[string]json.RawMessage

// Event is a streaming event about an output item. Fields has all members but type and sequence_number, and always
// has output_index. Its receiver may change the map, but not the bytes of the values.
type Event struct {
	Type   string
	Fields Fields
}

// TextDelta is the type of the [Event] that adds words to a message.
const TextDelta = "response.output_text.delta"

// BreakMark stands between the fragment of a server that broke off and the next server's answer. It is in no language,
// and is nothing that a model would write by itself.
const BreakMark = "[… ↻]"

// Answer is what a whole stream amounts to.
type Answer struct {
	Status                   string            // completed or incomplete
	Output                   []json.RawMessage // by output_index
	Usage, IncompleteDetails json.RawMessage   // nil if there are none
}

// Stream reads one answer of a server.
type Stream interface {
	// Take reads the data of one server-sent event. last says that nothing more is to come.
	Take(data []byte) (events []Event, last bool, err error)
	// End closes the items that are still open. It returns [ErrCutShort] if the server did not finish.
	End() ([]Event, Answer, error)
}

// FieldError names a field of a request that a server cannot honour.
type FieldError struct{ Field, Reason string }

func (e *FieldError) Error() string { return e.Field + ": " + e.Reason }

type object = map[string]any

// encode takes only plain values, and JSON that has been parsed before.
func encode(v any) json.RawMessage { return Encode(v) }

func absent(v json.RawMessage) bool { return len(v) == 0 || string(v) == "null" }

// text returns the string that v is, or "".
func text(v json.RawMessage) string {
	s, _ := rawjson.String(v)
	return s
}

// members returns the members of v that are not null, or nil if v is no object.
func members(v json.RawMessage) Fields {
	list, ok := inner(v, '{')
	if !ok {
		return nil
	}
	f := make(Fields, len(list)/2)
	for pair := range slices.Chunk(list, 2) {
		if name := text(pair[0]); absent(pair[1]) {
			delete(f, name)
		} else {
			f[name] = pair[1]
		}
	}
	return f
}

// elements returns the elements of v, or nil if v is no list.
func elements(v json.RawMessage) []json.RawMessage {
	list, _ := inner(v, '[')
	return list
}

// inner returns copies of the names and values in v, if v is valid JSON that begins with the bracket.
func inner(v []byte, bracket byte) (list []json.RawMessage, ok bool) {
	v = bytes.TrimSpace(v)
	if len(v) == 0 || v[0] != bracket {
		return nil, false
	}
	if _, ok := rawjson.Scan(v, rawjson.DepthLimit); !ok && !json.Valid(v) { // which allows more depth
		return nil, false
	}
	list = make([]json.RawMessage, 0, 4)
	for value := range rawjson.Inner(v) {
		list = append(list, bytes.Clone(value))
	}
	return list, true
}

// tooManyValues reports whether the upper levels of an event exceed [maxEventValues]. The event may be invalid JSON.
func tooManyValues(data []byte, levels int) bool {
	values, depth, quoted := 0, 0, false
	for i := 0; i < len(data); i++ {
		switch c := data[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			depth--
		case c == ',' && depth <= levels:
			values++
		}
	}
	return values > maxEventValues
}

func event(kind string, index int, more object) Event {
	e := Event{Type: "response." + kind, Fields: Fields{"output_index": encode(index)}}
	for name, v := range more {
		e.Fields[name] = encode(v)
	}
	return e
}
