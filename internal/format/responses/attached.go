package responses

import "encoding/json"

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

// withMembers decodes a JSON object, and keeps all its members beside the known ones.
type withMembers[T any] struct {
	known T
	all   Fields
}

func (w *withMembers[T]) UnmarshalJSON(data []byte) error {
	w.all = members(data)
	return json.Unmarshal(data, &w.known)
}
