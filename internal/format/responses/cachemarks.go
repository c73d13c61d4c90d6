package responses

import (
	"bytes"
	"encoding/json"
	"slices"
)

// A client can mark the part of a message up to which a vendor is to cache the prompt. Such a mark belongs to one request: stored
// marks would add up, and servers take only a few. So [TakeCacheMarks] moves the marks out of the input, and [Request.Body] puts
// each one back on the part with the same text. A mark is a hint, which a server that refuses it does not get again.

// cacheMarksField is the field of a request to which the marks are moved.
const cacheMarksField = "cache_marks"

var cacheMarkNames = []string{"cache_control", "prompt_cache_breakpoint"}

type cacheMark struct {
	Name  string
	Text  string // of its part; empty if the mark stood anywhere else
	Value json.RawMessage
}

// TakeCacheMarks removes the marks from the input of a request, and returns their names. With keep, servers get the marks.
func TakeCacheMarks(f Fields, keep bool) (names []string) {
	if !slices.ContainsFunc(cacheMarkNames, func(name string) bool { return bytes.Contains(f["input"], []byte(name)) }) {
		return nil
	}
	var marks []cacheMark
	take := func(from Fields) {
		for _, name := range cacheMarkNames {
			if !absent(from[name]) {
				marks, names = append(marks, cacheMark{name, text(from["text"]), from[name]}), append(names, name)
			}
			delete(from, name)
		}
	}
	items := elements(f["input"])
	for i := range items {
		item, before := members(items[i]), len(marks)
		take(item)
		for _, member := range []string{"content", "output"} {
			parts := elements(item[member])
			for j := range parts {
				if part := members(parts[j]); part != nil {
					take(part)
					parts[j] = encode(part)
				}
			}
			if parts != nil {
				item[member] = encode(parts)
			}
		}
		if len(marks) > before {
			items[i] = encode(item)
		}
	}
	f["input"] = encode(items)
	if keep && marks != nil {
		f[cacheMarksField] = encode(marks)
	}
	return names
}

// copyCacheMarks copies the marks of a message or a part to its translation.
func copyCacheMarks(to, from Fields) Fields {
	for _, name := range cacheMarkNames {
		if from[name] != nil {
			to[name] = from[name]
		}
	}
	return to
}

// addCacheMarks adds a hint for each kind of mark that the request has.
func (r *Request) addCacheMarks(fields Fields) {
	for _, raw := range elements(fields[cacheMarksField]) {
		f := members(raw)
		r.marks = append(r.marks, cacheMark{text(f["Name"]), text(f["Text"]), f["Value"]})
	}
	for _, name := range cacheMarkNames {
		if slices.ContainsFunc(r.marks, func(m cacheMark) bool { return m.Name == name }) {
			r.hint(name, name, json.RawMessage("true"))
		}
	}
}

// withCacheMarks returns messages with the marks of one name. It names the marks as ignored if some have no part.
func (r *Request) withCacheMarks(history any, name string) []json.RawMessage {
	messages := elements(encode(history))
	for _, mark := range r.marks {
		if mark.Name == name && !r.placeCacheMark(messages, mark) && !slices.Contains(r.Ignored, name) {
			r.Ignored = append(r.Ignored, name)
		}
	}
	return messages
}

// placeCacheMark puts a mark on the last part that has its text and no such mark yet, and reports whether there is one.
func (r *Request) placeCacheMark(messages []json.RawMessage, mark cacheMark) bool {
	if mark.Text == "" {
		return false
	}
	for i := range slices.Backward(messages) {
		message, member := members(messages[i]), "content"
		if message["output"] != nil {
			member = "output"
		}
		parts := elements(message[member])
		if text(message[member]) == mark.Text {
			parts = []json.RawMessage{encode(object{"type": r.textPartType(text(message["role"])), "text": mark.Text})}
		}
		for j := range slices.Backward(parts) {
			part := members(parts[j])
			if text(part["text"]) != mark.Text || part[mark.Name] != nil {
				continue
			}
			part[mark.Name] = mark.Value
			parts[j] = encode(part)
			message[member] = encode(parts)
			messages[i] = encode(message)
			return true
		}
	}
	return false
}

func (r *Request) textPartType(role string) string {
	switch {
	case r.chat:
		return "text"
	case role == "assistant":
		return "output_text"
	}
	return "input_text"
}
