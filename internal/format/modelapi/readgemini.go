package modelapi

import (
	"encoding/json"
	"strings"
)

// gemini reads the parts of a content of Gemini's.
func (m *Message) gemini(raw json.RawMessage) {
	list, _ := Elements(raw)
	for _, one := range list {
		p := geminiMembers(one)
		part := Part{original: m.geminiOriginal(one, p, "")}
		if part.raw == nil {
			part.unread = one
		}
		switch call, result := object(p["functionCall"]), object(p["functionResponse"]); {
		case string(p["thought"]) == "true":
			part.Kind = Thought
		case call != nil && str(call["name"]) != "":
			part = Part{Kind: CallAt, Call: len(m.Calls)}
			m.Calls = append(m.Calls, Call{ID: str(call["id"]), Name: str(call["name"]), Arguments: call["args"],
				original: m.geminiOriginal(one, p, "functionCall")})
		case result != nil:
			m.Results = append(m.Results, geminiResult(m.geminiOriginal(one, p, "functionResponse"), result))
			continue
		case p["text"] != nil:
			if part.Text = str(p["text"]); !isString(p["text"]) || len(p) == 1 && part.Text == "" {
				part.api = "" // the API refuses an empty part
			}
			if part.Text == "" && part.api != "" { // it carries a signature
				part.Kind = Other
			}
		default:
			part.Kind = Other
			if f := geminiFile(p); f != nil {
				part.Kind, part.Media = Media, f
			}
		}
		if m.Role != Assistant && (part.Kind == Thought || part.Kind == Other) {
			part.api = ""
		}
		m.Parts = append(m.Parts, part)
	}
	m.Listed = len(m.Parts) > 1
}

// geminiOriginal keeps a part, whose members are p, unless it is a framework's or says more than it was read as.
// readAs names the member that makes it a call or a result.
func (m *Message) geminiOriginal(raw json.RawMessage, p map[string]json.RawMessage, readAs string) original {
	if len(p) == 0 || !unambiguous(raw) {
		return original{}
	}
	for name := range p {
		switch {
		case name == readAs:
		case name == "type" || endsIn(name, "kind", "Kind"): // Gemini's parts do not name their type
			return original{}
		case name == "functionCall" || name == "functionResponse":
			return original{}
		case m.Role != Assistant && endsIn(name, "Call", "Response", "Code", "Result"):
			return original{}
		}
	}
	return original{Gemini, raw}
}

func geminiResult(given original, r map[string]json.RawMessage) Result {
	content := r["response"]
	said := object(content)
	if said == nil && absent(r["parts"]) {
		given = original{}
	}
	failed := said["error"] != nil && len(said) == 1
	for _, name := range []string{"output", "result", "error"} {
		if len(said) == 1 && said[name] != nil {
			content = said[name]
		}
	}
	parts, _ := resultParts(content, "")
	return Result{ID: str(r["id"]), Name: str(r["name"]), Parts: parts, Failed: failed, original: given}
}

// geminiMembers reads an object of Gemini's, with all names in camelCase. Its Python library writes them in
// snake_case, and writes null for what is absent.
func geminiMembers(raw json.RawMessage) map[string]json.RawMessage {
	members := map[string]json.RawMessage{}
	for name, value := range Members(raw) {
		if !absent(value) {
			members[camelCase(name)] = value
		}
	}
	return members
}

func camelCase(name string) string {
	if !strings.Contains(name, "_") {
		return name
	}
	words := strings.Split(name, "_")
	for i, word := range words {
		if i > 0 && word != "" {
			words[i] = strings.ToUpper(word[:1]) + word[1:]
		}
	}
	return strings.Join(words, "")
}
