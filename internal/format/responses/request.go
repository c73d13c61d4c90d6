package responses

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
)

const encryptedReasoning = "reasoning.encrypted_content"

// ofNode lists the fields that the node acts on. No server gets the client's values.
var ofNode = []string{"model", "input", "store", "stream", "stream_options", "background", "conversation",
	"previous_response_id", "metadata", "user", "safety_identifier"}

// Request is a translated request that lacks only the model and the history.
type Request struct {
	fields  object
	history string            // the name of its field
	before  []json.RawMessage // messages that precede the history
}

// Body returns the body of a streaming call.
func (r *Request) Body(model string, history []json.RawMessage) ([]byte, error) {
	body := maps.Clone(r.fields)
	body["model"], body["stream"] = model, true
	body[r.history] = append(append([]json.RawMessage{}, r.before...), history...)
	return json.Marshal(body)
}

// forServer returns the names of the fields that are meant for a server, sorted.
func forServer(fields Fields) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(fields)), func(name string) bool {
		return absent(fields[name]) || slices.Contains(ofNode, name)
	})
}

// PassOn prepares a request for a server of Responses. The server stores nothing, so it is asked for the encrypted
// reasoning that later turns need. The error is a [*FieldError].
func PassOn(fields Fields) (*Request, error) {
	r := &Request{fields: object{"store": false}, history: "input"}
	for _, name := range forServer(fields) {
		r.fields[name] = fields[name]
	}
	var include []string
	if v := fields["include"]; !absent(v) && json.Unmarshal(v, &include) != nil {
		return nil, &FieldError{"include", "must be a list of strings"}
	}
	if !slices.Contains(include, encryptedReasoning) {
		include = append(include, encryptedReasoning)
	}
	r.fields["include"] = include
	return r, nil
}

// ToChat translates a request for a server of Chat Completions. The error is a [*FieldError].
func ToChat(fields Fields) (*Request, error) {
	r := &Request{fields: object{"stream_options": object{"include_usage": true}}, history: "messages"}
	for _, name := range forServer(fields) {
		if err := r.translate(name, fields[name]); err != nil {
			return nil, err
		}
	}
	if r.fields["tools"] == nil { // Chat Completions refuses these fields without tools
		if choice := fields["tool_choice"]; !absent(choice) && text(choice) != "auto" && text(choice) != "none" {
			return nil, &FieldError{"tool_choice", "needs tools"}
		}
		delete(r.fields, "tool_choice")
		delete(r.fields, "parallel_tool_calls")
	}
	return r, nil
}

func notInChat(field string) error {
	return &FieldError{field, "is not supported as given, because the model's server speaks Chat Completions"}
}

func (r *Request) translate(name string, v json.RawMessage) error {
	ok := true
	switch name {
	case "temperature", "top_p", "presence_penalty", "frequency_penalty", "parallel_tool_calls", "service_tier",
		"prompt_cache_key", "prompt_cache_retention":
		r.fields[name] = v
	case "max_output_tokens":
		r.fields["max_tokens"] = v // more servers know it than max_completion_tokens
	case "truncation": // the node shortens the history
	case "instructions":
		var s string
		if ok = json.Unmarshal(v, &s) == nil; s != "" {
			r.before = append(r.before, encode(object{"role": "system", "content": s}))
		}
	case "include": // the answer has no reasoning items that could lack their encrypted content
		var list []string
		ok = json.Unmarshal(v, &list) == nil && !slices.ContainsFunc(list, func(s string) bool { return s != encryptedReasoning })
	case "top_logprobs":
		ok = string(v) == "0"
	case "tools":
		return r.tools(v)
	case "tool_choice":
		ok = r.toolChoice(v)
	case "text", "reasoning":
		return r.section(name, members(v))
	default:
		ok = false
	}
	if !ok {
		return notInChat(name)
	}
	return nil
}

// section translates the members of text or reasoning.
func (r *Request) section(name string, f Fields) error {
	if f == nil {
		return &FieldError{name, "must be an object"}
	}
	for _, member := range slices.Sorted(maps.Keys(f)) {
		v, path := f[member], name+"."+member
		switch {
		case path == "text.verbosity":
			r.fields["verbosity"] = v
		case path == "text.format" && r.format(members(v)):
		case path == "reasoning.effort":
			r.fields["reasoning_effort"] = v
		case path == "reasoning.summary" && text(v) == "auto": // the best summary there is, which is none
		default:
			return notInChat(path)
		}
	}
	return nil
}

func (r *Request) format(f Fields) (known bool) {
	switch kind := text(f["type"]); kind {
	case "text":
	case "json_object":
		r.fields["response_format"] = f
	case "json_schema":
		delete(f, "type")
		r.fields["response_format"] = object{"type": kind, kind: f}
	default:
		return false
	}
	return true
}

func (r *Request) tools(v json.RawMessage) error {
	var list []json.RawMessage
	if json.Unmarshal(v, &list) != nil {
		return &FieldError{"tools", "must be a list"}
	}
	var tools []object
	for i, tool := range list {
		f, path := members(tool), fmt.Sprintf("tools[%d].", i)
		if text(f["type"]) != "function" {
			return notInChat(path + "type")
		}
		if text(f["name"]) == "" {
			return &FieldError{path + "name", "is required"}
		}
		for _, name := range slices.Sorted(maps.Keys(f)) {
			switch {
			case name == "name", name == "description", name == "parameters", name == "strict":
			case name == "type", name == "defer_loading" && string(f[name]) == "false":
				delete(f, name)
			default:
				return notInChat(path + name)
			}
		}
		tools = append(tools, object{"type": "function", "function": f})
	}
	if tools != nil {
		r.fields["tools"] = tools
	}
	return nil
}

func (r *Request) toolChoice(v json.RawMessage) (known bool) {
	if f := members(v); f != nil {
		r.fields["tool_choice"] = object{"type": "function", "function": object{"name": f["name"]}}
		return text(f["type"]) == "function" && text(f["name"]) != ""
	}
	r.fields["tool_choice"] = v
	return slices.Contains([]string{"auto", "none", "required"}, text(v))
}
