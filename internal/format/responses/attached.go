package responses

import (
	"bytes"
	"encoding/json"
)

// attachments collects members that come in the deltas of a stream. Strings and lists come in pieces, and any other
// value replaces the earlier one.
type attachments Fields

func (a attachments) add(delta Fields) {
	for name, piece := range delta {
		switch have := a[name]; {
		case len(have) <= len(`""`) || have[0] != piece[0] || piece[0] != '"' && piece[0] != '[':
			a[name] = encode(piece)
		case piece[0] == '"':
			a[name] = append(have[:len(have)-1], piece[1:]...)
		case len(elements(piece)) > 0:
			a[name] = append(append(have[:len(have)-1], ','), piece[1:]...)
		}
	}
}

// jsonList joins JSON lists without decoding their elements. It is nil while it has no element.
type jsonList []byte

// add appends the elements of a valid JSON value, if that is a list.
func (l *jsonList) add(list json.RawMessage) {
	switch {
	case len(list) == 0 || list[0] != '[' || len(bytes.TrimSpace(list[1:len(list)-1])) == 0:
	case *l == nil:
		*l = bytes.Clone(list)
	default:
		(*l)[len(*l)-1] = ','
		*l = append(*l, list[1:]...)
	}
}

func (l *jsonList) json() json.RawMessage {
	if *l == nil {
		return json.RawMessage("[]")
	}
	return json.RawMessage(*l)
}

// withMembers decodes a JSON object, and keeps all its members beside the known ones.
type withMembers[T any] struct {
	known T
	all   Fields
}

func (w *withMembers[T]) UnmarshalJSON(data []byte) error {
	w.all = members(data)
	return json.Unmarshal(data, &w.known)
}
