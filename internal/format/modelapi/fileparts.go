package modelapi

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/large"
)

// This file finds the pictures, sounds and files in a message as it is stored, before its large values are read.

// LeftOut is the note that a model gets in place of a picture or file.
const LeftOut = "[A picture or file was left out.]"

// FilePart is a part of a stored message that has a picture, sound or file, or names one.
type FilePart struct {
	JSON json.RawMessage // may refer to large values

	members   map[string]json.RawMessage
	previewed bool // see [previewed]
}

var (
	filePartTypes = []string{"image_url", "input_image", "input_audio", "file", "input_file", "image", "document", "audio", "video"}
	filePartWords = [][]byte{[]byte("image"), []byte("file"), []byte("audio"), []byte("video"), []byte("document"), []byte("inline")}
)

// ReplaceFiles calls change for each file part in the content or the further members of a message with a role, the last
// part first. It returns the JSON with what change gave in place of each part. If change gives nil, the part stays.
func ReplaceFiles(raw json.RawMessage, role string, change func(FilePart) json.RawMessage) json.RawMessage {
	mentions := func(word []byte) bool { return bytes.Contains(raw, word) }
	if len(raw) == 0 || raw[0] == '"' || !slices.ContainsFunc(filePartWords, mentions) {
		return raw
	}
	if changed := replaceFiles(raw, RoleFor(role) == Tool, change); changed != nil {
		return changed
	}
	return raw
}

// replaceFiles returns nil if nothing has changed. inResult says that a tool gave the parts.
func replaceFiles(raw json.RawMessage, inResult bool, change func(FilePart) json.RawMessage) (changed json.RawMessage) {
	list, ok := Elements(raw)
	if !ok {
		members := object(raw)
		for _, name := range []string{"content", "output", "parts"} {
			if !opensWith(members[name], '[') {
				continue
			}
			if inner := replaceFiles(members[name], inResult, change); inner != nil {
				raw = with(raw, name, inner)
				changed = raw
			}
		}
		return changed
	}
	parts := make([]FilePart, len(list))
	hasText, replaced := false, false
	for i := range list {
		parts[i] = FilePart{JSON: list[i], members: object(list[i])}
		hasText = hasText || strings.TrimSpace(str(parts[i].members["text"])) != ""
	}
	for i, p := range slices.Backward(parts) {
		var other json.RawMessage
		switch {
		case p.isGeminis() || slices.Contains(filePartTypes, str(p.members["type"])):
			p.previewed = inResult && hasText
			other = change(p)
		case str(p.members["type"]) == "tool_result":
			other = replaceFiles(p.JSON, true, change)
		}
		if other != nil {
			list[i], replaced = other, true
		}
	}
	if !replaced {
		return nil
	}
	return array(list)
}

func (p FilePart) isGeminis() bool {
	return p.members["inlineData"] != nil || p.members["inline_data"] != nil
}

// Data returns about how many bytes of base64 the part adds to a request. For a kept file it returns the id instead; see
// [Shown.EncodedSize]. It returns neither for a link, for a file that a provider keeps, and for a text, whose tokens count.
func (p FilePart) Data() (size int, kept string) {
	if outside := large.Size(p.JSON); outside > 0 {
		return len(p.JSON) + outside, ""
	}
	f := fileOf(str(p.members["type"]), p.members)
	switch {
	case f == nil && (p.isGeminis() || p.members["data"] != nil):
		return len(p.JSON), ""
	case f == nil || isTextType(f.mediaType()):
		return 0, ""
	case f.isKept() && !p.previewed:
		return 0, f.ID
	}
	return len(f.Data), ""
}

// Fingerprinted returns the part with a [large.Fingerprint] in place of each large value, and of the data URL in an item of Responses.
func (p FilePart) Fingerprinted() json.RawMessage {
	part := p.JSON
	for _, name := range []string{"image_url", "file_data"} {
		if value := p.members[name]; bytes.HasPrefix(value, []byte(`"data:`)) {
			part = with(part, name, text(large.Fingerprint(value)))
		}
	}
	return large.Fingerprinted(part)
}

// Note returns a part with the text [LeftOut], in the format of p.
func (p FilePart) Note() json.RawMessage {
	var note Object
	switch {
	case p.isGeminis():
	case strings.HasPrefix(str(p.members["type"]), "input_"):
		note.Text("type", "input_text")
	default:
		note.Text("type", "text")
	}
	note.Text("text", LeftOut)
	return note.JSON()
}
