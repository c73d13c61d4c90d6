package modelapi

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
)

// original is a part, call or result as it was stored. A writer for its API sends it in place of a translation.
//
// Only the readers set api, and only where the role of the message may say such a thing. So a writer need not
// check whose words an original holds. Whatever changes a part or a result clears its original.
type original struct {
	api API // that takes raw; empty if none does
	raw json.RawMessage
}

// keptFor returns the original if it goes back to an API, and else nil.
func (o *original) keptFor(api API) json.RawMessage {
	if o.api != api || api == "" {
		return nil
	}
	return o.raw
}

// From reports whether a call is in the form of an API.
func (c *Call) From(api API) bool { return c.keptFor(api) != nil }

// with returns an object in which a member has a value; nil removes the member. All others keep their place.
func with(object json.RawMessage, name string, value json.RawMessage) json.RawMessage {
	var o Object
	found := false
	for other, v := range Members(object) {
		if other == name {
			v, found = value, true
		}
		if v != nil {
			o.Raw(other, v)
		}
	}
	if !found && value != nil {
		o.Raw(name, value)
	}
	return o.JSON()
}

// asReturned removes from an item or a block what Python's SDKs add to it and the APIs refuse: the results of their
// parse helpers, and null for certain members that the answer did not have.
func asReturned(raw json.RawMessage) json.RawMessage {
	for name, value := range Members(raw) {
		parsed := name == "parsed" || name == "parsed_output" || name == "parsed_arguments"
		if parsed || absent(value) && (name == "status" || name == "caller" || strings.HasSuffix(name, "_")) {
			raw = with(raw, name, nil)
		}
	}
	return raw
}

// unambiguous reports whether raw is an object in which no name stands twice. Parsers differ in which of two
// such members they read, so a server could see another part than the one that was checked here.
func unambiguous(raw json.RawMessage) bool {
	seen := map[string]bool{}
	for name := range Members(raw) {
		if name = camelCase(name); seen[name] {
			return false
		}
		seen[name] = true
	}
	return len(seen) > 0
}

// typeOf returns the member "type" of an object.
func typeOf(raw json.RawMessage) string { return str(object(raw)["type"]) }

// typedList reports whether raw is a list whose elements all name their type.
func typedList(raw json.RawMessage) bool {
	list, ok := Elements(raw)
	return ok && !slices.ContainsFunc(list, func(one json.RawMessage) bool { return typeOf(one) == "" })
}

func isString(raw json.RawMessage) bool { return len(raw) > 0 && raw[0] == '"' }

func endsIn(s string, endings ...string) bool {
	return slices.ContainsFunc(endings, func(ending string) bool { return strings.HasSuffix(s, ending) })
}

// Opaque reports whether a message has something that only its own API reads, such as reasoning.
func (m *Message) Opaque() bool {
	return m.item != nil || slices.ContainsFunc(m.Parts, func(p Part) bool { return p.Kind == Thought || p.Kind == Other })
}

// OriginalTokens returns what the originals of a step cost at an API, beyond the texts and calls that every API gets.
func (s *Step) OriginalTokens(api API) (tokens int) {
	if api == Responses && s.item != nil && len(s.Calls) == 0 {
		return extraTokens(s.item, textBytes(s.Parts))
	}
	for i := range s.Parts {
		switch p := &s.Parts[i]; {
		case p.keptFor(api) == nil || p.Kind == CallAt:
		case api == OpenAI && !s.Empty(): // it is in the content that [Step.Completion] gives every API
		case p.Kind != Media:
			tokens += extraTokens(p.raw, textBytes(s.Parts[i:i+1]))
		case s.Role == Assistant: // other APIs get only its name
			tokens += p.Media.tokens()
		}
	}
	for i := range s.Calls {
		if c := &s.Calls[i]; c.From(api) {
			tokens += extraTokens(c.raw, len(c.ID)+len(c.Name)+len(c.Arguments))
		}
	}
	for i := range s.Answers {
		tokens += s.Answers[i].originalTokens(api)
	}
	return tokens
}

func (r *Result) originalTokens(api API) (tokens int) {
	if r.keptFor(api) == nil {
		return 0
	}
	counted := len(r.ID) + len(r.Name) + textBytes(r.Parts)
	for i := range r.Parts {
		if p := &r.Parts[i]; p.Kind == Media && !p.Media.isKept() {
			counted, tokens = counted+len(p.Media.Data), tokens+p.Media.tokens()
		}
	}
	return tokens + extraTokens(r.raw, counted)
}

func textBytes(parts []Part) (n int) {
	for i := range parts {
		if p := &parts[i]; p.Kind == Text || p.Kind == Refusal {
			n += len(p.Text)
		}
	}
	return n
}

// extraTokens returns what an original costs of which so many bytes were counted already. A member that is a
// picture costs as much as other pictures.
func extraTokens(raw json.RawMessage, counted int) (tokens int) {
	size := 0
	for _, value := range Members(raw) {
		if isPicture(value) {
			tokens += pictureTokens
			continue
		}
		value = Unescaped(value)
		size += len(value) - bytes.Count(value, []byte(`\`))
	}
	return tokens + Tokens(max(0, size-counted))
}

// isPicture reports whether a value is a PNG, JPEG or WebP file in base64.
func isPicture(value json.RawMessage) bool {
	return slices.ContainsFunc([]string{`"iVBORw0KGg`, `"/9j/`, `"UklGR`}, func(magic string) bool {
		return bytes.HasPrefix(value, []byte(magic))
	})
}
