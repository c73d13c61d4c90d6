package chatfile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// A node takes any JSON as the content of a message, and gives a model the JSON of what no API knows. In another program's
// file, such content is far more often words in a form that we do not know. So only a tool's result may stay JSON.

// mendContent makes sure that a model reads no JSON in place of a turn's words. It rewrites the known forms of text as parts
// of chat completions. It moves any other such part into the metadata, and records a gap.
func (c *Conversation) mendContent(name string, t *Turn) error {
	list, err := membersOf(t.Message)
	if err != nil {
		return err
	}
	said := bytes.TrimSpace(find(list, "content"))
	parts, isList := modelapi.Elements(said)
	if isObject(said) {
		parts = []json.RawMessage{said}
	} else if !isList {
		return nil
	}
	isResult := modelapi.RoleFor(text(find(list, "role"))) == modelapi.Tool
	asJSON := shownAsJSON(list, t.Message)
	var kept, unread []json.RawMessage
	changed := asJSON[string(said)] && !isResult
	for _, part := range parts {
		words, typed, isText := wordsOfPart(part)
		switch {
		case !asJSON[string(said)] && !asJSON[string(part)], isResult && !(isText && typed):
			kept = append(kept, part)
		case isText:
			kept, changed = append(kept, objectFrom([]member{{"type", str("text")}, {"text", words}})), true
		default:
			unread, changed = append(unread, part), true
			c.gap("message %s has content in an unknown form, which is kept in its metadata", name)
		}
	}
	if changed {
		t.Message = withContent(list, kept, unread)
	}
	return nil
}

// shownAsJSON returns the values in a message that a model would get as JSON.
func shownAsJSON(list []member, message json.RawMessage) map[string]bool {
	stored := modelapi.Stored{Role: text(find(list, "role")), Content: find(list, "content"), More: message}
	found := map[string]bool{}
	for _, told := range modelapi.Tell(stored) {
		parts := told.Parts
		for _, result := range told.Results {
			parts = append(parts, result.Parts...)
		}
		for i := range parts {
			if parts[i].IsUnknownData() {
				found[parts[i].Text] = true
			}
		}
	}
	return found
}

// wordsOfPart returns the string in a part that only has text. typed says that the part calls itself a text.
func wordsOfPart(part json.RawMessage) (words json.RawMessage, typed, ok bool) {
	if bytes.HasPrefix(part, []byte(`"`)) {
		return part, false, true
	}
	list, err := membersOf(part)
	if err != nil {
		return nil, false, false
	}
	typed = slices.Contains([]string{"text", "input_text", "output_text"}, keyword(text(find(list, "type"))))
	list = slices.DeleteFunc(list, func(m member) bool { return string(m.value) == "null" })
	if !typed && len(list) != 1 {
		return nil, false, false
	}
	words = find(list, "text")
	if typed && words == nil { // LLaMA-Factory
		words = find(list, "value")
	} else if inner, err := membersOf(words); typed && err == nil { // OpenAI's Assistants API
		words = find(inner, "value")
	}
	return words, typed, bytes.HasPrefix(words, []byte(`"`))
}

// withContent returns a message with other parts, and with the unread ones in its metadata.
func withContent(list []member, parts, unread []json.RawMessage) json.RawMessage {
	said := json.RawMessage("null")
	if len(parts) > 0 {
		said = rawjson.MustMarshal(parts)
	}
	list = withMember(list, "content", said)
	if len(unread) > 0 {
		notes, err := membersOf(json.RawMessage(cmp.Or(string(find(list, "metadata")), "{}")))
		if err != nil { // the file's metadata is no object
			notes = []member{{"metadata", find(list, "metadata")}}
		}
		list = withMember(list, "metadata", objectFrom(withMember(notes, noteUnread, rawjson.MustMarshal(unread))))
	}
	return objectFrom(list)
}

// withMember gives a member a value, and adds the member if the list lacks it.
func withMember(list []member, name string, value json.RawMessage) []member {
	at := slices.IndexFunc(list, func(m member) bool { return m.name == name })
	if at < 0 {
		return append(list, member{name, value})
	}
	list[at].value = value
	return list
}
