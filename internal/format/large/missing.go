package large

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
)

// Placeholder is the string that readers get in place of a value whose file the node lacks. Null would not do: it looks
// like an empty value, and it removes a member in a merge patch. Clients compare with this text, so it must never change.
const Placeholder = "[causeway: this content has not arrived yet]"

const placeholderJSON = `"` + Placeholder + `"`

// ErrMissing tells [Expand] to show [Placeholder] for a value.
var ErrMissing = errors.New("large: the value is not at this node")

// Marker is an [Expander] that can also expand an item of which some values are missing.
type Marker interface {
	Expander
	// ExpandItem expands the JSON texts of one item in place, and returns the files of the values for which it has put
	// [Placeholder]. It fails as Expand does if the reader accepts no placeholders.
	ExpandItem(session string, texts ...*json.RawMessage) (missing []string, err error)
}

// HasPlaceholder reports whether a string in one of the JSON texts is [Placeholder]. A longer string that quotes the
// placeholder does not count.
func HasPlaceholder(texts ...[]byte) bool {
	return slices.ContainsFunc(texts, func(text []byte) bool { return indexPlaceholder(text) >= 0 })
}

// ReplacePlaceholders returns text with the JSON value in the place of each [Placeholder].
func ReplacePlaceholders(text []byte, value string) []byte {
	var parts [][]byte
	for at := indexPlaceholder(text); at >= 0; at = indexPlaceholder(text) {
		parts, text = append(parts, text[:at], []byte(value)), text[at+len(placeholderJSON):]
	}
	if parts == nil {
		return text
	}
	return slices.Concat(append(parts, text)...)
}

func indexPlaceholder(text []byte) int {
	for from := 0; ; from++ {
		found := bytes.Index(text[from:], []byte(placeholderJSON))
		if found < 0 {
			return -1
		}
		if from += found; from == 0 || text[from-1] != '\\' {
			return from
		}
	}
}
