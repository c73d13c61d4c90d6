package responses

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// Media says which pictures, sounds and files a server gets. The zero value means [InlineMedia].
type Media string

// The values of [Media].
const (
	NoMedia     Media = "none"
	InlineMedia Media = "inline" // only those whose bytes are in the request
	LinkedMedia Media = "links"  // also links, which the server would fetch
)

// noteFor returns the part that stands for a picture or file, in Chat Completions or else in Responses.
func noteFor(chat bool) object {
	if chat {
		return object{"type": "text", "text": modelapi.LeftOut}
	}
	return object{"type": "input_text", "text": modelapi.LeftOut}
}

// Filter returns a history of either API with a note in place of each part that the server must not get. If such a part
// comes after the model's last output, the model would answer a question that it has not seen: that is a [*FieldError].
func (m Media) Filter(history []json.RawMessage, chat bool) ([]json.RawMessage, error) {
	history, last := m.WithNotes(history, chat)
	switch {
	case last < 0 || slices.ContainsFunc(history[last:], byModel):
		return history, nil
	case m == NoMedia:
		return nil, &FieldError{"input", "the model's server takes no pictures or files"}
	}
	return nil, &FieldError{"input", "the model's server takes no links to pictures or files; send a data: URL"}
}

// WithNotes returns a history with a note in place of each part that the server must not get, and the index of the last
// message with such a note, or -1.
func (m Media) WithNotes(history []json.RawMessage, chat bool) (_ []json.RawMessage, last int) {
	if m == LinkedMedia {
		return history, -1
	}
	note := noteFor(chat)
	history, last = slices.Clone(history), -1
	for i, message := range history {
		if changed := m.replace(message, note); changed != nil {
			history[i], last = changed, i
		}
	}
	return history, last
}

// Check returns the error of [Media.Filter]. It reads only what follows the model's last output.
func (m Media) Check(history []json.RawMessage) error {
	_, err := m.Filter(LastQuestion(history), true)
	return err
}

// LastQuestion returns the messages behind the model's last output.
func LastQuestion(history []json.RawMessage) []json.RawMessage {
	first := len(history)
	for first > 0 && !byModel(history[first-1]) {
		first--
	}
	return history[first:]
}

func byModel(message json.RawMessage) bool {
	f := members(message)
	return text(f["role"]) == "assistant" || strings.HasSuffix(text(f["type"]), "_call")
}

// replace returns the message with notes, or nil if the message needs none.
func (m Media) replace(message json.RawMessage, note object) json.RawMessage {
	links := bytes.Contains(message, []byte("url")) || bytes.Contains(message, []byte(`\u00`)) // a name may be escaped
	if !links && (m != NoMedia || !bytes.Contains(message, []byte("["))) {
		return nil
	}
	return replaceParts(message, note, m.forbids)
}

// replaceParts returns the message with a note in place of each part that is chosen, or nil if none is.
func replaceParts(message json.RawMessage, note object, chosen func(part json.RawMessage) bool) json.RawMessage {
	f, changed := members(message), false
	for _, field := range []string{"content", "output"} {
		if screenshot := members(f[field]); screenshot != nil && chosen(f[field]) {
			f[field], changed = encode(note), true
		}
		var parts []json.RawMessage
		if json.Unmarshal(f[field], &parts) != nil || !slices.ContainsFunc(parts, chosen) {
			continue
		}
		for i, part := range parts {
			if chosen(part) {
				parts[i] = encode(note)
			}
		}
		f[field], changed = encode(parts), true
	}
	if !changed {
		return nil
	}
	return encode(f)
}

func (m Media) forbids(part json.RawMessage) bool {
	f := members(part)
	if kind := text(f["type"]); m == NoMedia && kind != "" && kind != "refusal" && !strings.HasSuffix(kind, "text") {
		return true
	}
	for name, v := range f {
		if strings.HasSuffix(name, "url") && !strings.HasPrefix(text(v), "data:") && !strings.HasPrefix(text(members(v)["url"]), "data:") {
			return true
		}
	}
	return false
}
