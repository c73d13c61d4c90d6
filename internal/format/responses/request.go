package responses

import (
	"encoding/json"
	"maps"
	"slices"
)

const encryptedReasoning = "reasoning.encrypted_content"

// hint is a field that only tunes an answer. A request is still valid without it.
type hint struct {
	name  string // as the client knows it; "" for a hint that the node adds, or applies itself
	field string // of the server's request
	value json.RawMessage
}

// hintFields has the hints that a server may get, and the field for each in Responses and in Chat Completions. An
// empty field means that the API has none.
var hintFields = []struct{ name, responses, chat string }{
	{"frequency_penalty", "frequency_penalty", "frequency_penalty"},
	{"max_tool_calls", "max_tool_calls", ""},
	{"parallel_tool_calls", "parallel_tool_calls", "parallel_tool_calls"},
	{"presence_penalty", "presence_penalty", "presence_penalty"},
	{"prompt_cache_key", "prompt_cache_key", "prompt_cache_key"},
	{"prompt_cache_options", "prompt_cache_options", "prompt_cache_options"},
	{"prompt_cache_retention", "prompt_cache_retention", "prompt_cache_retention"},
	{"seed", "", "seed"},
	{"service_tier", "service_tier", "service_tier"},
	{"stop", "", "stop"},
	{"temperature", "temperature", "temperature"},
	{"top_logprobs", "top_logprobs", "top_logprobs"},
	{"top_p", "top_p", "top_p"},
}

// Request is a translated request that lacks only the model and the history.
type Request struct {
	// Ignored names the hints of the client that the server does not get.
	Ignored []string

	chat         bool
	hasResponses bool // the request is in Chat Completions, and the server has Responses too
	binding      object
	hints        []hint
	marks        []cacheMark
	wishes       []string // the binding fields that are wishes for privacy
	cutoff       cutoff
	instructions string              // for Chat Completions
	tools        map[string]toolKind // likewise, by the name that the server knows
	form         historyForm
}

// Body returns the body of a streaming call.
func (r *Request) Body(model string, history []json.RawMessage) ([]byte, error) {
	body, messages := maps.Clone(r.binding), r.history(history)
	for _, h := range r.hints {
		if slices.Contains(cacheMarkNames, h.field) {
			messages = r.withCacheMarks(messages, h.field)
		} else {
			body[h.field] = h.value
		}
	}
	body["model"], body["stream"] = model, true
	if r.chat {
		body["messages"] = messages
	} else {
		body["input"] = messages
	}
	return appendValue(nil, body)
}

// Stream returns the reader for the answer. unique goes into the ids that the server does not give.
func (r *Request) Stream(unique string) Stream {
	if r.chat {
		return r.cutoff.apply(FromChat(unique, r.tools))
	}
	return r.cutoff.apply(FromResponses())
}

func (r *Request) hint(name, field string, value json.RawMessage) {
	if name == "stop" && r.cutoff.keepStop { // most servers would remove the sequence
		return
	}
	if r.cutoff.applies(name) {
		name = ""
	}
	switch {
	case absent(value), name == "" && field == "":
	case field == "":
		r.Ignored = append(r.Ignored, name)
	default:
		r.hints = append(r.hints, hint{name, field, value})
	}
}

// PassOn prepares a request for a server of Responses. The server stores nothing, so it is asked for the encrypted
// reasoning that later turns need.
func PassOn(fields Fields) (*Request, error) {
	r := &Request{binding: object{"store": false}, cutoff: cutoffOf(fields)}
	for _, name := range []string{"instructions", "tools", "tool_choice", "max_output_tokens", "truncation"} {
		if !absent(fields[name]) {
			r.binding[name] = fields[name]
		}
	}
	style := members(fields["text"])
	if format := style["format"]; format != nil {
		r.binding["text"] = object{"format": format}
	}
	delete(style, "format")
	if len(style) > 0 {
		r.hint("text.verbosity", "text", fields["text"]) // takes the place of the binding part
	}
	for _, h := range hintFields {
		r.hint(h.name, h.responses, fields[h.name])
	}
	r.addServerFields(fields)
	r.addCacheMarks(fields)
	r.hint("reasoning", "reasoning", fields["reasoning"])
	include, name := otherIncludes(fields), ""
	if len(elements(fields["include"])) > 0 {
		name = "include"
	}
	r.hint(name, "include", encode(append(include, encode(encryptedReasoning))))
	return r, nil
}

func otherIncludes(fields Fields) []json.RawMessage {
	return slices.DeleteFunc(elements(fields["include"]), func(v json.RawMessage) bool { return text(v) == encryptedReasoning })
}

// ToChat translates a request for a server of Chat Completions. The error is a [*FieldError].
func ToChat(fields Fields) (*Request, error) { return toChat(fields, false) }

func toChat(fields Fields, hasResponses bool) (*Request, error) {
	r := &Request{chat: true, hasResponses: hasResponses, binding: object{}, instructions: text(fields["instructions"]), cutoff: cutoffOf(fields)}
	if v := fields["max_output_tokens"]; !absent(v) {
		r.binding["max_tokens"] = v // more servers know it than max_completion_tokens
	}
	if err := r.translateTools(fields["tools"], fields["tool_choice"]); err != nil {
		return nil, err
	}
	for _, h := range hintFields {
		switch {
		case h.name == "parallel_tool_calls" && len(r.tools) == 0: // Chat Completions refuses that field without tools
		case h.name == "top_logprobs" && string(fields["logprobs"]) != "true":
			r.hint(h.name, "", fields[h.name])
		default:
			r.hint(h.name, h.chat, fields[h.name])
		}
	}
	r.addServerFields(fields)
	r.addCacheMarks(fields)
	inner := map[string]string{"text.verbosity": "verbosity", "reasoning.effort": "reasoning_effort"}
	for _, section := range []string{"reasoning", "text"} {
		f := members(fields[section])
		for _, member := range slices.Sorted(maps.Keys(f)) {
			if name := section + "." + member; name != "text.format" {
				r.hint(name, inner[name], f[member])
			} else if !r.format(members(f[member])) {
				return nil, notInChat(name)
			}
		}
	}
	if len(otherIncludes(fields)) > 0 {
		r.Ignored = append(r.Ignored, "include")
	}
	r.hint("", "stream_options", encode(object{"include_usage": true}))
	return r, nil
}

// TryChat is [ToChat] for a server that can be asked in Responses instead. So the request makes no concessions to chat
// templates: the messages keep their order, and a tool that would have to become a function is an error.
func TryChat(fields Fields) (*Request, error) {
	if slices.ContainsFunc(elements(fields["tools"]), func(tool json.RawMessage) bool { return text(members(tool)["type"]) != "function" }) {
		return nil, notInChat("tools")
	}
	return toChat(fields, true)
}

func notInChat(field string) error {
	return &FieldError{field, "is not supported as given, because the model's server speaks Chat Completions"}
}

func (r *Request) format(f Fields) (known bool) {
	switch kind := text(f["type"]); kind {
	case "text":
	case "json_object":
		r.binding["response_format"] = f
	case "json_schema":
		delete(f, "type")
		r.binding["response_format"] = object{"type": kind, kind: f}
	default:
		return false
	}
	return true
}
