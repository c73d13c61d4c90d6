package responses

import (
	"encoding/json"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// Nearly all events of a stream carry a few words and nothing else. This file reads such events without decoding them.

// wordsOfChunk returns the JSON string of a chunk that only adds text. It returns nil for any other data.
func wordsOfChunk(data []byte) json.RawMessage {
	if _, ok := rawjson.Scan(data, rawjson.DepthLimit); !ok {
		return nil
	}
	choices := soleMember(data, "choices", func(name []byte) bool { return string(name) != "error" && string(name) != "usage" })
	if len(choices) == 0 || choices[0] != '[' {
		return nil
	}
	delta := soleMember(choices[1:], "delta", func(name []byte) bool { return string(name) == "index" }) // of the first choice
	words := soleMember(delta, "content", func(name []byte) bool { return string(name) == "role" })
	if len(words) == 0 || words[0] != '"' {
		return nil
	}
	return words
}

// soleMember returns a member of the valid JSON object with which data begins. It returns nil if there is no such object,
// or if another member is neither null nor irrelevant.
func soleMember(data []byte, wanted string, irrelevant func(name []byte) bool) (found []byte) {
	for name, value := range rawMembers(data) {
		switch {
		case !isLowerCase(name), string(name) == wanted && found != nil: // encoding/json has its own rules for these
			return nil
		case string(name) == wanted:
			found = value
		case !absent(value) && !irrelevant(name):
			return nil
		}
	}
	return found
}

func isLowerCase(name []byte) bool {
	return !slices.ContainsFunc(name, func(c byte) bool { return c != '_' && (c < 'a' || c > 'z') })
}

// rawMembers yields the members of the valid JSON object with which data begins, if any. Names keep their escapes.
func rawMembers(data []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		if len(data) == 0 || data[0] != '{' {
			return
		}
		var name []byte
		for value := range rawjson.Inner(data) {
			if name == nil {
				name = value
				continue
			}
			if !yield(name[1:len(name)-1], value) {
				return
			}
			name = nil
		}
	}
}
