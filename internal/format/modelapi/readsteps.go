package modelapi

import (
	"encoding/json"
	"slices"
	"strings"
)

// Gemini's Interactions API has a conversation as a list of steps. Like the items of Responses, each step is one stored
// message, has a type and needs no role.

// googlesTools run at Google. Each has the steps NAME_call and NAME_result.
var googlesTools = []string{
	"code_execution", "file_search", "google_maps", "google_search", "mcp_server_tool", "processing", "retrieval", "tool_search", "url_context",
}

var roleOfContentStep = map[string]string{"user_input": User, "model_output": Assistant, "system_input": System}

func ofAnotherAPI(part json.RawMessage) bool {
	p := object(part)
	kind := str(p["type"])
	return strings.HasPrefix(kind, "input_") || strings.HasPrefix(kind, "output_") || p["source"] != nil || modelsBlock(kind) ||
		endsIn(kind, "_url", "tool-call", "tool-result")
}

// stepRole returns whose step of Interactions a message is, or "" if it is none.
func (s *Stored) stepRole(more map[string]json.RawMessage) string {
	kind := str(more["type"])
	if role := roleOfContentStep[kind]; role != "" {
		if parts, _ := Elements(s.Content); slices.ContainsFunc(parts, ofAnotherAPI) {
			return "" // the application has a type of that name
		}
		return role
	}
	tool, calls := strings.CutSuffix(kind, "_call")
	calls = calls && more["call_id"] == nil && more["status"] == nil // as those of Responses have
	switch {
	case !absent(s.Content):
		return ""
	case kind == "function_result":
		return Tool
	case kind == thoughtStep, strings.HasSuffix(kind, "_result") && more["call_id"] != nil,
		calls && (tool == "function" || more["signature"] != nil || slices.Contains(googlesTools, tool)):
		return Assistant
	}
	return ""
}

// interactionStep reads a step that belongs to a role. From a message of another role no original goes back.
func (m *Message) interactionStep(s *Stored, more map[string]json.RawMessage, role string) {
	kind, step := str(more["type"]), s.item(false, true)
	if !strings.HasSuffix(kind, "_call") {
		step = with(step, "id", nil) // it is the message's
	}
	given := original{Interactions, step}
	switch {
	case role == Tool:
		parts, _ := stepContent(more["result"], Tool)
		m.Results = []Result{{ID: str(more["call_id"]), Name: s.Name, Parts: parts, Failed: string(more["is_error"]) == "true", original: given}}
		if m.Role != Tool { // earlier versions stored it as the model's, and did not tie it to its call
			m.Role = User
		}
	case m.Role != role:
		m.content(s.Content, "")
	case kind == callStep && s.Name == "":
	case kind == callStep:
		m.step, m.Calls = step, append(m.Calls, Call{ID: s.idOfItem(), Name: s.Name, Arguments: more["arguments"], original: given})
	case role == User: // only its content goes back
		m.Parts, m.Listed = stepContent(s.Content, role)
	case endsIn(kind, "_input", "_output"):
		m.step = with(step, "name", nil)
		if m.Parts, m.Listed = stepContent(s.Content, role); role == System && len(m.Parts) == 0 {
			m.Parts = []Part{{Kind: Other}} // it only changes the tools
		}
	case kind == thoughtStep && str(more["signature"]) == "": // the API refuses it
		m.step, m.Parts = step, []Part{{Kind: Thought}}
	case kind == thoughtStep:
		m.step, m.Parts = step, []Part{{Kind: Thought, original: given}}
	default:
		m.step, m.Parts = step, []Part{{Kind: Other, original: given}}
	}
}

// stepContent reads the content of a step, or the result of a function.
func stepContent(content json.RawMessage, role string) (parts []Part, listed bool) {
	m := Message{Role: role}
	list, _ := Elements(content)
	if !typedList(content) {
		m.content(content, "")
		return m.Parts, false
	}
	for _, one := range list {
		p := object(one)
		part := Part{Text: str(p["text"]), Media: stepFile(p), original: original{Interactions, one}}
		switch {
		case !unambiguous(one):
			m.asText(one)
			continue
		case part.Media != nil:
			if part.Kind = Media; role != Assistant && str(p["type"]) != part.Media.contentType() {
				part.original = original{}
			}
		case str(p["type"]) == "text" && isString(p["text"]):
		case role == Assistant:
			part.Kind = Other
		case fileOf(str(p["type"]), p) != nil: // as a kept file is named
			part = Part{Kind: Media, Media: fileOf(str(p["type"]), p)}
		default:
			part = Part{Text: string(one), unread: one}
		}
		m.Parts = append(m.Parts, part)
	}
	return m.Parts, len(list) > 1
}

func stepFile(p map[string]json.RawMessage) *File {
	kind := str(p["type"])
	f := File{Kind: kindOf(kind), Type: str(p["mime_type"]), Data: standardBase64(str(p["data"])), URL: str(p["uri"])}
	if !slices.Contains([]string{"image", "audio", "video", "document"}, kind) || f.Data == "" && !strings.Contains(f.URL, "://") {
		return nil
	}
	if kind == "video" && f.Type == "" {
		f.Type = "video/mp4"
	}
	return &f
}
