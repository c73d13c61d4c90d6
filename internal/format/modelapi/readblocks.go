package modelapi

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
)

// content reads the member content: text, a list of parts, or any other JSON, which counts as text. from is the
// API that gave it, if what stands around the content tells that.
func (m *Message) content(raw json.RawMessage, from API) {
	if absent(raw) {
		return
	}
	if list, ok := Elements(raw); ok && (len(list) > 0 || from != "") {
		blocks := make([]map[string]json.RawMessage, len(list))
		for i, one := range list {
			blocks[i] = object(one)
		}
		if from == "" && slices.ContainsFunc(blocks, anthropicBlock) && !slices.ContainsFunc(blocks, foreignBlock) {
			from = Anthropic
		}
		before := *m
		known := len(list) == 0
		for i, one := range list {
			known = m.part(one, blocks[i], from) || known
		}
		if m.Listed = known; known {
			return
		}
		*m = before
	}
	if raw[0] == '"' {
		m.Parts = append(m.Parts, Part{Text: str(raw)})
		return
	}
	m.asText(raw)
}

// anthropicBlock reports whether a block shows by itself that it is Anthropic's. A whole answer needs no such
// sign. In a bare list, blocks of unknown types could be the application's own, which the API would refuse.
func anthropicBlock(p map[string]json.RawMessage) bool {
	switch kind := str(p["type"]); kind {
	case "text":
		return p["cache_control"] != nil || string(p["citations"]) == "null" || typedList(p["citations"])
	case "image", "document":
		return object(p["source"]) != nil
	default:
		return modelsBlock(kind) || usersBlock(kind) || kind == "tool_reference"
	}
}

// modelsBlock reports whether blocks of a type are no user's: they are about tools, or are the model's own notes.
func modelsBlock(kind string) bool {
	return endsIn(kind, "tool_use", "tool_result", "tool_listing", "thinking", "compaction", "fallback")
}

// frameworksNote reports whether the AI SDK or LangChain keep parts of a type in an answer that are not its words.
func frameworksNote(kind string) bool { return kind == "reasoning" || kind == "step-start" }

// usersBlock reports whether a user may send blocks of a type, beside texts and files. This is a closed list on
// purpose: an unknown block could speak for the model or the system.
func usersBlock(kind string) bool { return kind == "search_result" || kind == "container_upload" }

// foreignBlock reports whether a block is in the form of OpenAI, of a framework, or of no API.
func foreignBlock(p map[string]json.RawMessage) bool {
	switch kind := str(p["type"]); kind {
	case "", "image_url", "file", "refusal", "reasoning":
		return true
	case "image":
		return p["source"] == nil
	default:
		return strings.Contains(kind, "-") || strings.HasPrefix(kind, "input_") || strings.HasPrefix(kind, "output_")
	}
}

// part reads an element of content, whose members are p. One that no API knows is its JSON, and false.
func (m *Message) part(raw json.RawMessage, p map[string]json.RawMessage, from API) bool {
	given := original{raw: raw}
	if (from == Anthropic || anthropicBlock(p)) && !foreignBlock(p) && unambiguous(raw) {
		given.api = Anthropic
		if p["index"] != nil && endsIn(str(p["type"]), "text", "thinking", "tool_use") { // LangChain joined it from a stream
			given.raw = with(with(raw, "index", nil), "partial_json", nil)
		}
	}
	one := Part{original: given}
	switch kind := str(p["type"]); kind {
	case "text", "input_text", "output_text":
		if !isString(p["text"]) {
			return m.asText(raw)
		}
		if one.Text = str(p["text"]); kind == "text" && m.wholeCompletion && given.api == "" && unambiguous(raw) {
			one.original = original{OpenAI, raw}
		}
	case "refusal":
		one.Kind, one.Text = Refusal, str(p["refusal"])
	case "thinking", "redacted_thinking":
		one.Kind = Thought
		if signed := str(p["signature"]) != "" && isString(p["thinking"]) || str(p["data"]) != ""; !signed || m.Role != Assistant {
			one.api = ""
		}
		if m.Role == Assistant && typedList(p["thinking"]) && unambiguous(raw) { // as Mistral's chat completions have it
			one.original = original{OpenAI, raw}
		}
	case "tool_use", "tool-call":
		c := functionCall(raw)
		if kind == "tool-call" {
			c = otherCall(raw)
		}
		if c.Name == "" {
			return m.asText(raw)
		}
		c.original, one = given, Part{Kind: CallAt, Call: len(m.Calls)}
		m.Calls = append(m.Calls, c)
	case "tool_result", "tool-result":
		m.Results = append(m.Results, blockResult(given, p))
		return true
	default:
		switch one.Media = fileOf(kind, p); {
		case one.Media != nil:
			one.Kind = Media
		case m.wholeCompletion && !anthropicBlock(p) && !frameworksNote(kind) && m.completionPart(raw, p):
			one = Part{Kind: Other, original: original{OpenAI, raw}}
		case m.Role == Assistant && (given.api != "" || from == Responses):
			one.Kind = Other
		case m.wholeAnswer && kind != "" && unambiguous(raw): // its type only looks like another API's
			one = Part{Kind: Other, original: original{Anthropic, raw}}
		case modelsBlock(kind) || m.Role == Assistant && frameworksNote(kind):
			one = Part{Kind: Other, unread: raw}
		case given.api != "" && (m.Role == Tool || m.Role == User && (usersBlock(kind) || kind == "document")):
			one.Text = string(raw) // for the other APIs
		case m.completionPart(raw, p) && m.Role == Assistant:
			one = Part{Kind: Other, original: original{OpenAI, raw}}
		case m.completionPart(raw, p):
			one = Part{Text: string(raw), original: original{OpenAI, raw}}
		default:
			return m.asText(raw)
		}
	}
	m.Parts = append(m.Parts, one)
	return true
}

// completionPart reports whether a part of an unknown type is one of chat completions, and not the application's own
// data, which the API would refuse. Parts of that API have the form {"type": T, T: {…}}. From a user only the types of
// media count, such as video_url and input_video.
func (m *Message) completionPart(raw json.RawMessage, p map[string]json.RawMessage) bool {
	kind := str(p["type"])
	if kind == "" || !unambiguous(raw) {
		return false
	}
	hasForm := object(p[kind]) != nil
	if m.Role == Assistant {
		return m.wholeCompletion || hasForm && kind != "reasoning_content" // LangChain's part for Amazon Bedrock
	}
	known := slices.Contains([]string{"image_url", "input_image", "input_audio", "input_file"}, kind) // and not readable
	return m.Role == User && hasForm && !known && (strings.HasSuffix(kind, "_url") || strings.HasPrefix(kind, "input_"))
}

// asText takes a part that no API knows as text, and returns false.
func (m *Message) asText(raw json.RawMessage) bool {
	m.Parts = append(m.Parts, Part{Text: string(raw), unread: raw})
	return false
}

// resultParts reads what a tool gave.
func resultParts(content json.RawMessage, from API) (parts []Part, nested bool) {
	inside := Message{Role: Tool}
	inside.content(content, from)
	return inside.Parts, len(inside.Results) > 0
}

// blockResult reads {"type": "tool_result", "tool_use_id", "content"} and
// {"type": "tool-result", "toolCallId", "toolName", "output" or "result"}.
func blockResult(given original, p map[string]json.RawMessage) Result {
	r := Result{ID: str(p["tool_use_id"]), Failed: string(p["is_error"]) == "true", original: given}
	content := p["content"]
	if str(p["type"]) == "tool-result" {
		r.ID, r.Name = str(p["toolCallId"]), str(p["toolName"])
		if content = p["output"]; content == nil {
			content = p["result"]
		}
		if inner := object(content); inner["value"] != nil {
			content = inner["value"]
		}
	}
	var nested bool
	r.Parts, nested = resultParts(content, given.api)
	translated := slices.ContainsFunc(r.Parts, func(p Part) bool { return !p.fitsAnthropic(true) })
	if marked := bytes.Contains(content, []byte(`"ephemeral"`)); !isString(content) && (nested || translated || marked) {
		r.api = "" // the writer takes its parts one by one, and counts the marks for the cache
	}
	return r
}
