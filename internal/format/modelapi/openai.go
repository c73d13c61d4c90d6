package modelapi

import (
	"encoding/json"
	"slices"
	"strings"
)

// Completion is a message of chat completions.
type Completion struct {
	Role, Name string
	Content    json.RawMessage // null if there is none
	ToolCalls  json.RawMessage // nil if there are none
	ToolCallID string
	More       json.RawMessage // what the server attached to the message, to go back to it; nil: nothing
}

func (p *Prepared) forOpenAI(s *Step, all []Completion) {
	if s.Empty() && !slices.ContainsFunc(s.Parts, func(p Part) bool { return p.Kind == Other && p.api == OpenAI }) {
		return
	}
	if len(all) == 0 {
		all = s.AppendCompletions(nil)
	}
	p.said = blocksOf(all[0].json())
	for i := range s.Answers {
		p.results = append(p.results, block{json: all[1+i].json()})
	}
}

// AppendCompletions appends the message, and then the results of its calls.
func (s *Step) AppendCompletions(list []Completion) []Completion {
	list = append(list, s.Completion())
	for i := range s.Answers {
		list = append(list, s.ToolMessage(i))
	}
	return list
}

func joinOpenAI(steps []Placed) Page {
	list := make([]json.RawMessage, 0, len(steps))
	for _, s := range steps {
		list = appendValues(appendValues(list, s.said), s.results)
	}
	return Page{Messages: list}
}

func (c *Completion) json() json.RawMessage {
	const names = 64 // bytes, with the role
	o := Object{make([]byte, 0, names+len(c.Content)+len(c.Name)+len(c.ToolCalls)+len(c.ToolCallID))}
	o.Text("role", c.Role)
	o.Raw("content", c.Content)
	if c.Name != "" {
		o.Text("name", c.Name)
	}
	if c.ToolCalls != nil {
		o.Raw("tool_calls", c.ToolCalls)
	}
	if c.ToolCallID != "" {
		o.Text("tool_call_id", c.ToolCallID)
	}
	return Joined(append(o.b, '}'), c.More)
}

// Completion gives the message without the results of its calls.
func (s *Step) Completion() Completion {
	c := Completion{Role: s.Role, Name: plainName(s.Name, maxName), Content: json.RawMessage("null"), More: s.attached()}
	if len(s.Parts) == 1 && len(s.Calls) == 0 && !s.Listed && s.Parts[0].Kind == Text && !blank(s.Parts[0].Text) { // most messages
		c.Content = text(s.Parts[0].Text)
		return c
	}
	var parts []json.RawMessage
	var last *Part
	for _, refusals := range []bool{false, true} { // which say all that is said where there is no text
		for i := range s.Parts {
			p := &s.Parts[i]
			if refusals != (p.Kind == Refusal) || refusals && len(parts) > 0 {
				continue
			}
			if part := p.openAI(s.Role); part != nil {
				last, parts = p, append(parts, part)
			}
		}
	}
	switch {
	case len(parts) == 1 && !s.Listed && last.Kind != Media:
		c.Content = text(last.Text)
	case len(parts) > 0:
		c.Content = array(parts)
	}
	if len(s.Calls) == 0 {
		return c
	}
	calls := make([]json.RawMessage, len(s.Calls))
	for i := range s.Calls {
		calls[i] = s.Calls[i].openAI(s.IDs[i])
	}
	c.ToolCalls = array(calls)
	return c
}

// ToolMessage gives the result of a call.
func (s *Step) ToolMessage(call int) Completion {
	r := &s.Answers[call]
	c := Completion{Role: Tool, ToolCallID: s.IDs[call], Content: text(r.text())}
	if list := said(r.Parts); len(list) > 1 {
		parts := make([]json.RawMessage, len(list))
		for i, one := range list {
			parts[i] = textPart("text", one)
		}
		c.Content = array(parts)
	}
	return c
}

func textPart(kind, s string) json.RawMessage {
	var o Object
	o.Text("type", kind)
	o.Text("text", s)
	return o.JSON()
}

// openAI gives a part as messages of a role take it, nil if it says nothing.
func (p *Part) openAI(role string) json.RawMessage {
	switch {
	case p.api == OpenAI && (p.Kind != Text || !blank(p.Text)):
		return p.raw
	case (p.Kind == Text || p.Kind == Refusal) && !blank(p.Text):
		return textPart("text", p.Text)
	case p.Kind == Media && role != User:
		return textPart("text", p.Media.note())
	case p.Kind == Media:
		return p.Media.openAI()
	}
	return nil
}

func (f *File) openAI() json.RawMessage {
	var inner Object
	kind := ""
	switch {
	case f.Kind == "image" && f.url() != "":
		kind = "image_url"
		inner.Text("url", f.url())
		if f.Detail == "auto" || f.Detail == "low" || f.Detail == "high" {
			inner.Text("detail", f.Detail)
		}
	case f.Kind == "audio" && f.Data != "" && f.format() != "":
		kind = "input_audio"
		inner.Text("data", f.Data)
		inner.Text("format", f.format())
	case f.Kind == "file" && f.ID != "" && f.api == Responses:
		kind = "file"
		inner.Text("file_id", f.ID)
	case f.Kind == "file" && f.Data != "":
		kind = "file"
		inner.Text("filename", f.fileName())
		inner.Text("file_data", f.url())
	default:
		return textPart("text", f.note())
	}
	var o Object
	o.Text("type", kind)
	o.Raw(kind, inner.JSON())
	return o.JSON()
}

// format gives what OpenAI calls the type of a sound, empty if it takes none such.
func (f *File) format() string {
	switch f.mediaType() {
	case "audio/wav", "audio/x-wav", "audio/wave":
		return "wav"
	case "audio/mp3", "audio/mpeg":
		return "mp3"
	}
	return ""
}

func (f *File) fileName() string {
	if f.Name != "" {
		return f.Name
	}
	_, ending, _ := strings.Cut(f.mediaType(), "/")
	return "file." + ending
}

// openAI gives a call with what the server attached to it.
func (c *Call) openAI(id string) json.RawMessage {
	var o, inner Object
	given := object(c.keptFor(OpenAI))
	if given != nil && typedCall(c.raw).Name != "" {
		return with(c.raw, "id", text(id))
	}
	kind, said, value := "function", "arguments", c.ArgumentText()
	if c.Custom {
		kind, said, value = "custom", "input", str(c.Arguments)
	}
	inner.Text("name", ToolName(c.Name))
	inner.Text(said, value)
	for name, value := range Members(given[kind]) {
		if name != "name" && name != "arguments" && name != "input" && name != "parsed_arguments" && !isEmpty(value) {
			inner.Raw(name, value)
		}
	}
	o.Text("id", id)
	o.Text("type", kind)
	o.Raw(kind, inner.JSON())
	if given == nil {
		return Joined(o.JSON(), c.attached)
	}
	for name, value := range Members(c.raw) {
		switch name {
		case "id", "type", "function", "custom", "name", "arguments", "input", "args", "toolCallId", "toolName", "index":
		default:
			if !isEmpty(value) {
				o.Raw(name, value)
			}
		}
	}
	return o.JSON()
}

// answerOnly are members of answers of chat completions, and of the messages in them,
// that requests do not have.
var answerOnly = map[string]bool{
	"annotations": true, "parsed": true, "function_call": true, "logprobs": true, "finish_reason": true, "index": true,
	"usage": true, "model": true, "object": true, "created": true, "parts": true, "type": true, "stop_reason": true,
}

// attached gives what the server attached to an answer and takes back.
func (s *Step) attached() json.RawMessage {
	var o Object
	for name, value := range Members(s.more) {
		switch {
		case answerOnly[name] || isEmpty(value):
		case name == "audio":
			if id := str(object(value)["id"]); id != "" {
				o.Raw(name, wrapped("id", text(id)))
			}
		default:
			o.Raw(name, value)
		}
	}
	if len(o.b) == 0 {
		return nil
	}
	return o.JSON()
}

// isEmpty reports whether a value says as much as none.
func isEmpty(v json.RawMessage) bool { return absent(v) || string(v) == "[]" || string(v) == "{}" }
