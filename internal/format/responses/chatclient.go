package responses

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// This file translates the request of a client of Chat Completions into a request of Responses.

// ChatName returns the name that a field of Responses has in Chat Completions.
func ChatName(field string) string {
	if field == "input" || strings.HasPrefix(field, "input[") {
		return "messages"
	}
	return cmp.Or(map[string]string{"text.format": "response_format", "text.verbosity": "verbosity", "reasoning": "reasoning_effort",
		"reasoning.effort": "reasoning_effort", "max_output_tokens": "max_completion_tokens"}[field], field)
}

func unsupported(field string) error { return &FieldError{field, "is not supported"} }

// FromChatRequest translates the fields that differ between the two APIs, and keeps all others. The error is a [*FieldError].
//
// The input lacks the plain past: the early messages of a long chat that need no translation. They belong before the input's
// first message of the user.
func FromChatRequest(f Fields) (_ Fields, past []json.RawMessage, err error) {
	f = maps.Clone(f)
	take := func(name string) json.RawMessage {
		defer delete(f, name)
		return f[name]
	}
	for _, name := range []string{"audio", "functions", "function_call", "web_search_options", "conversation", "previous_response_id", "background"} {
		if f[name] != nil {
			return nil, nil, unsupported(name)
		}
	}
	if n := take("n"); n != nil && string(n) != "1" {
		return nil, nil, &FieldError{"n", "must be 1"}
	}
	if slices.ContainsFunc(elements(take("modalities")), func(v json.RawMessage) bool { return text(v) != "text" }) {
		return nil, nil, &FieldError{"modalities", "may have only text"}
	}
	messages := elements(take("messages"))
	from, to := plainPast(messages)
	if f["input"], err = chatItems(messages, from, to); err != nil {
		return nil, nil, err
	}
	for _, name := range []string{"max_tokens", "max_completion_tokens"} {
		if v := take(name); v != nil {
			f["max_output_tokens"] = v
		}
	}
	if v := take("reasoning_effort"); v != nil {
		f["reasoning"] = encode(object{"effort": v})
	}
	if style := members(encode(object{"format": unnested(take("response_format")), "verbosity": take("verbosity")})); len(style) > 0 {
		f["text"] = encode(style)
	}
	if f["tool_choice"] != nil {
		f["tool_choice"] = unnested(f["tool_choice"])
	}
	if tools := elements(f["tools"]); tools != nil {
		for i := range tools {
			tool := members(unnested(tools[i]))
			if text(tool["type"]) == "function" && tool["strict"] == nil {
				tool["strict"] = encode(false) // Responses has the opposite default
			}
			tools[i] = encode(tool)
		}
		f["tools"] = encode(tools)
	}
	return f, messages[from:to], nil
}

// unnested turns {"type":T, T:{members}} into {"type":T, members}.
func unnested(v json.RawMessage) json.RawMessage {
	outer := members(v)
	inner := members(outer[text(outer["type"])])
	if inner == nil {
		return v
	}
	if inner["type"] = outer["type"]; inner["format"] != nil {
		inner["format"] = unnested(inner["format"])
	}
	if tools := elements(inner["tools"]); tools != nil {
		for i := range tools {
			tools[i] = unnested(tools[i])
		}
		inner["tools"] = encode(tools)
	}
	return encode(inner)
}

// chatItems returns the items that say what some messages say, except for a range of them.
func chatItems(messages []json.RawMessage, from, to int) (json.RawMessage, error) {
	var items []Fields
	callTypes := map[string]string{}
	for i, raw := range messages {
		if from <= i && i < to {
			continue
		}
		m, path := members(raw), fmt.Sprintf("messages[%d].", i)
		role := text(m["role"])
		content, err := chatContent(m, path+"content")
		switch {
		case err != nil:
			return nil, err
		case role == "tool":
			kind, known := callTypes[text(m["tool_call_id"])]
			if !known {
				return nil, &FieldError{path + "tool_call_id", "names no earlier tool call"}
			}
			items = append(items, copyCacheMarks(Fields{"type": encode(kind + "_output"), "call_id": m["tool_call_id"], "output": content}, m))
			continue
		case !slices.Contains([]string{"system", "developer", "user", "assistant"}, role):
			return nil, &FieldError{path + "role", "must be system, developer, user, assistant or tool"}
		case role != "assistant" || string(content) != `""`:
			items = append(items, copyCacheMarks(Fields{"role": m["role"], "content": content, "name": m["name"]}, m))
		}
		for j, raw := range elements(m["tool_calls"]) {
			call, item := members(raw), only(members(unnested(raw)), []string{"name", "arguments", "input"})
			if role != "assistant" || text(call["id"]) == "" || text(item["name"]) == "" {
				return nil, &FieldError{fmt.Sprintf("%stool_calls[%d]", path, j), "needs the role assistant, an id, a type and a name"}
			}
			kind := "function_call"
			if call["custom"] != nil {
				kind = "custom_tool_call"
			}
			callTypes[text(call["id"])], item["type"], item["call_id"] = kind, encode(kind), call["id"]
			attached := modelapi.Attached{Call: call}
			if j == 0 {
				attached.Message = m
			}
			item[modelapi.AttachedMember] = attached.JSON()
			items = append(items, item)
		}
	}
	if len(items) == 0 {
		return nil, &FieldError{"messages", "must be a list of at least one message"}
	}
	return encode(items), nil
}

// chatContent returns the content of a message in the form of Responses.
func chatContent(m Fields, path string) (json.RawMessage, error) {
	parts := elements(m["content"])
	switch {
	case m["content"] == nil:
		return encode(text(m["refusal"])), nil
	case m["content"][0] == '"':
		return m["content"], nil
	case parts == nil:
		return nil, &FieldError{path, "must be a string or a list"}
	}
	for i := range parts {
		f := members(parts[i])
		switch text(f["type"]) {
		case "text":
			part := object{"type": "input_text", "text": f["text"]}
			if text(m["role"]) == "assistant" {
				part["type"], part["annotations"] = "output_text", []any{}
			}
			parts[i] = encode(part)
		case "refusal":
		case "image_url":
			picture := members(f["image_url"])
			if picture == nil {
				picture = Fields{"url": f["image_url"]}
			}
			parts[i] = encode(object{"type": "input_image", "image_url": picture["url"], "detail": cmp.Or(text(picture["detail"]), "auto")})
		case "file":
			file := members(unnested(parts[i]))
			file["type"] = encode("input_file")
			parts[i] = encode(file)
		default:
			return nil, unsupported(fmt.Sprintf("%s[%d].type", path, i))
		}
		if marks := copyCacheMarks(Fields{}, f); len(marks) > 0 {
			parts[i] = encode(copyCacheMarks(members(parts[i]), marks))
		}
	}
	return encode(parts), nil
}
