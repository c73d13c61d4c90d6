// Package redislist turns the elements of Redis lists into messages, and messages into elements.
//
// Any writer of a message chooses its metadata and its text, so neither decides the role that a
// framework reads from the element: the stored role does. The exception is the role [Value], whose
// elements come back unchanged; the permission check asks [Roles] before such a message is written.
//
// The package is pure.
package redislist

import (
	"bytes"
	"encoding/json"
	"slices"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// Shape is how a client writes the messages of a conversation into a list.
type Shape string

// The shapes.
const (
	Text      Shape = "text"      // anything
	LangChain Shape = "langchain" // {"type": "human", "data": {"content": …}}
	OpenAI    Shape = "openai"    // {"role": "user", "content": …}, and items of other types
)

// Value is the role of elements that are no plain message of a conversation.
const Value = modelapi.ListValue

// Position says where in its list an element stands.
type Position struct {
	Head bool   `json:"head,omitempty"` // it was pushed at the head of the list
	At   string `json:"at,omitempty"`   // id of the redacted message whose place it takes
}

// Note is what the metadata of a message keep of an element, below "redis". [modelapi.Tell] reads it too.
type Note struct {
	Shape Shape `json:"shape"`
	Position
	Rest  json.RawMessage `json:"rest,omitempty"`  // of the element: what the message does not say
	Bytes []byte          `json:"bytes,omitempty"` // of an element that is no text
}

var langchainRoles = map[string]string{
	"human": modelapi.User, "ai": modelapi.Assistant, "system": modelapi.System,
}

// langchainType returns the type of LangChain's messages for a role.
func langchainType(role string) string {
	switch role {
	case modelapi.Assistant:
		return "ai"
	case modelapi.System, "developer":
		return "system"
	}
	return "human"
}

// Draft makes a message of an element.
func Draft(element []byte, at Position) session.Draft {
	n := Note{Shape: Text, Position: at}
	d := session.Draft{Role: Value}
	if !utf8.Valid(element) {
		n.Bytes, d.Content = element, rawjson.MustMarshal("")
	} else if shape, role, content, rest := split(element); shape != Text {
		n.Shape, d.Role, d.Content, n.Rest = shape, role, content, rest
	} else {
		d.Content = rawjson.MustMarshal(string(element))
	}
	d.Metadata = rawjson.MustMarshal(map[string]Note{"redis": n})
	return d
}

// split finds the message in an element; rest is the element without the content. The shape is
// Text if there is no message, or if frameworks could disagree on its role.
func split(element []byte) (s Shape, role string, content, rest json.RawMessage) {
	var o, data map[string]json.RawMessage
	if !bytes.HasPrefix(bytes.TrimSpace(element), []byte("{")) || json.Unmarshal(element, &o) != nil {
		return Text, Value, nil, nil
	}
	// Sessions refuse such JSON, but take it as a text. The metadata add two levels.
	if modelapi.Half(element) >= 0 || rawjson.Depth(element) > session.MaxJSONDepth-2 {
		return Text, Value, nil, nil
	}
	if roleIn(LangChain, o) != "" && json.Unmarshal(o["data"], &data) == nil && data["content"] != nil {
		s, content = LangChain, data["content"]
		delete(data, "content")
		o["data"] = rawjson.MustMarshal(data)
	} else {
		s, content = OpenAI, o["content"]
		delete(o, "content")
	}
	role, rest = roleIn(s, o), rawjson.MustMarshal(o)
	if role == "" || content == nil || !readsAs(rest, role) {
		return Text, Value, nil, nil
	}
	return s, role, content, rest
}

// roleIn returns the role of an object as a message of the shape, or "" if it is no such message.
func roleIn(s Shape, o map[string]json.RawMessage) string {
	kind, role := stringOf(o["type"]), stringOf(o["role"])
	switch {
	case s == LangChain:
		return langchainRoles[kind]
	case (kind == "" || kind == "message") &&
		slices.Contains([]string{modelapi.User, modelapi.Assistant, modelapi.System, "developer"}, role):
		return role
	}
	return ""
}

// Of returns the element of a message: as it was pushed, or in the wanted shape if the message was
// written in another way.
func Of(m *session.Message, want Shape) []byte {
	n, ok := NoteOf(m.Metadata)
	switch {
	case ok && n.Bytes != nil:
		if m.Role == Value || readsAs(n.Bytes, m.Role) {
			return n.Bytes
		}
	case ok && n.Shape == Text:
		if b := textOf(m.Content); m.Role == Value || readsAs(b, m.Role) {
			return b
		}
	case ok && (n.Shape == want || want == Text):
		if b := n.whole(m); b != nil {
			return b
		}
		want = n.Shape
	}
	switch want {
	case LangChain:
		return rawjson.MustMarshal(map[string]any{"type": langchainType(m.Role), "data": map[string]any{"content": m.Content}})
	case Text:
		if b := textOf(m.Content); m.Role == Value || readsAs(b, m.Role) {
			return b
		}
	case OpenAI:
	}
	return rawjson.MustMarshal(map[string]any{"role": m.Role, "content": m.Content})
}

// whole puts the content of the message into the rest of the element. It returns nil if the rest
// does not have the role of the message.
func (n *Note) whole(m *session.Message) []byte {
	role := m.Role
	if role == Value {
		role = modelapi.RoleFor(role)
	}
	var o, data map[string]json.RawMessage
	if json.Unmarshal(n.Rest, &o) != nil || o == nil || roleIn(n.Shape, o) != role || !readsAs(n.Rest, role) {
		return nil
	}
	if n.Shape == OpenAI {
		o["content"] = m.Content
		return rawjson.MustMarshal(o)
	}
	if json.Unmarshal(o["data"], &data) != nil || data == nil {
		return nil
	}
	data["content"] = m.Content
	o["data"] = rawjson.MustMarshal(data)
	return rawjson.MustMarshal(o)
}

// NoteOf returns the note in the metadata of a message, if there is one that [Draft] could have made.
func NoteOf(metadata []byte) (Note, bool) {
	var meta struct{ Redis *Note }
	if len(metadata) == 0 || json.Unmarshal(metadata, &meta) != nil || meta.Redis == nil {
		return Note{}, false
	}
	n := *meta.Redis
	if n.Shape != Text && n.Shape != LangChain && n.Shape != OpenAI || n.Bytes != nil && utf8.Valid(n.Bytes) {
		return Note{}, false
	}
	return n, true
}

// textOf returns the text of a JSON string, and any other JSON as it is.
func textOf(content []byte) []byte {
	var s string
	if json.Unmarshal(content, &s) == nil {
		return []byte(s)
	}
	return content
}

// stringOf returns the text of a JSON string, and "" for any other JSON.
func stringOf(raw []byte) string {
	var s string
	if json.Unmarshal(raw, &s) != nil {
		return ""
	}
	return s
}
