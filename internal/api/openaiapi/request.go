package openaiapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// requestField describes a member of a request for a response.
type requestField struct {
	binds bool   // it is honoured or refused. Other members are hints, which never cause an error.
	kinds string // that its value may have
	shown string // JSON that a response shows if the member is absent; "" if responses do not repeat it
}

const binding, hint = true, false

var requestFields = map[string]requestField{
	"background":             {binding, aBoolean, "false"},
	"conversation":           {binding, aString + " or " + anObject, ""},
	"frequency_penalty":      {hint, aNumber, "0"},
	"include":                {hint, anArray, ""},
	"input":                  {binding, aString + " or " + anArray, ""},
	"instructions":           {binding, aString, "null"},
	"max_output_tokens":      {binding, aNumber, "null"},
	"max_tool_calls":         {hint, aNumber, "null"},
	"metadata":               {binding, anObject, "{}"},
	"model":                  {binding, aString, `""`},
	"parallel_tool_calls":    {binding, aBoolean, "true"},
	"presence_penalty":       {hint, aNumber, "0"},
	"previous_response_id":   {binding, aString, "null"},
	"prompt_cache_key":       {hint, aString, "null"},
	"prompt_cache_options":   {hint, anObject, ""},
	"prompt_cache_retention": {hint, aString, ""},
	"reasoning":              {hint, anObject, "null"},
	"safety_identifier":      {binding, aString, "null"},
	"seed":                   {hint, aNumber, ""},
	"service_tier":           {hint, aString, `"default"`},
	"stop":                   {binding, aString + " or " + anArray, ""},
	"store":                  {binding, aBoolean, "true"},
	"stream":                 {binding, aBoolean, ""},
	"stream_options":         {hint, anObject, ""},
	"temperature":            {hint, aNumber, "1"},
	"text":                   {binding, anObject, `{"format":{"type":"text"}}`},
	"tool_choice":            {binding, aString + " or " + anObject, `"auto"`},
	"tools":                  {binding, anArray, "[]"},
	"top_logprobs":           {hint, aNumber, "0"},
	"top_p":                  {hint, aNumber, "1"},
	"truncation":             {binding, aString, `"disabled"`},
	"user":                   {binding, aString, "null"},
}

// checkRequest checks a request for a response, except for the items of its input. It removes the hints that it cannot use,
// and completes short forms.
func (c *Call) checkRequest(f fields) error {
	c.takeModelFromPath(f)
	if err := applyConfigurationUpdates(f); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(f)) {
		switch field := requestFields[name]; {
		case name == "prompt" || name == "moderation" || name == "context_management", responses.IsRefused(name, f[name]):
			return unsupported(name)
		case strings.Contains(field.kinds, kindOf(f[name])), responses.IsServerField(name), responses.IsBinding(name, f[name]):
		case field.binds:
			return invalid(name, field.kinds)
		default:
			c.ignore(name)
			delete(f, name)
		}
	}
	switch truncation := f.text("truncation"); {
	case f.text("model") == "" || len(f["model"]) > session.MaxActorBytes:
		return invalid("model", "the name of a model")
	case f["conversation"] != nil && f["previous_response_id"] != nil:
		return invalid("previous_response_id", "either this or conversation")
	case f.isTrue("background") && string(f["store"]) == "false":
		return invalid("store", "true for a background response")
	case f["truncation"] != nil && truncation != "auto" && truncation != "disabled":
		return invalid("truncation", "auto or disabled")
	case fieldsOf(f["prompt_cache_options"]).isTrue("prewarm"): // it asks for no answer, and the node would store one
		return unsupported("prompt_cache_options.prewarm")
	}
	want, ok := responses.CheckStop(f["stop"])
	if !ok {
		return invalid("stop", want)
	}
	for name, value := range modelapi.Members(f["stream_options"]) {
		if name != "include_usage" && string(value) != "false" {
			c.ignore("stream_options." + name)
		}
	}
	if kindOf(f["input"]) == aString {
		f["input"] = encode([]object{{"role": modelapi.User, "content": f["input"]}})
	}
	if kindOf(f["conversation"]) == anObject {
		f["conversation"] = encode(fieldsOf(f["conversation"]).text("id"))
	}
	isBackend := service.Check(c.ctx(), service.Ask{Model: f.text("model"), Instructs: true}) == nil
	marks := responses.TakeCacheMarks(f, isBackend)
	if !isBackend {
		c.dropBackendHints(f)
		for _, name := range marks {
			c.ignore(name)
		}
	}
	gatherTools(f)
	return checkTools(f["tools"], "tools")
}

// dropBackendHints removes the hints that are not for a customer to give: they raise the price, or can dictate the answer.
func (c *Call) dropBackendHints(f fields) {
	for name := range f {
		if name == "service_tier" || name == "prompt_cache_retention" || name == "prompt_cache_options" || responses.IsServerField(name) {
			c.ignore(name)
			delete(f, name)
		}
	}
	reasoning := fieldsOf(f["reasoning"]).withoutNulls()
	delete(f, "reasoning")
	for name, value := range reasoning {
		if name == "summary" {
			f["reasoning"] = encode(fields{name: value})
		} else {
			c.ignore("reasoning." + name)
		}
	}
}

// gatherTools moves the tools that stand in items of the input to the other tools, where every server takes them.
func gatherTools(f fields) {
	if !bytes.Contains(f["input"], []byte(`"additional_tools"`)) {
		return
	}
	tools, _ := modelapi.Elements(f["tools"])
	items, _ := modelapi.Elements(f["input"])
	f["input"] = encode(slices.DeleteFunc(items, func(raw json.RawMessage) bool {
		item := fieldsOf(raw)
		more, ok := modelapi.Elements(item["tools"])
		ok = ok && item.text("type") == "additional_tools"
		if ok {
			tools = append(tools, more...)
		}
		return ok
	}))
	if len(tools) > 0 {
		f["tools"] = encode(tools)
	}
}

// checkTools refuses the tools that the client does not run itself. They would run at the model's server, with the operator's key.
func checkTools(list json.RawMessage, param string) error {
	tools, _ := modelapi.Elements(list)
	for i := range tools {
		tool, at := fieldsOf(tools[i]), fmt.Sprintf("%s[%d]", param, i)
		switch kind := tool.text("type"); {
		case kind == "function", kind == "custom", kind == "apply_patch", kind == "local_shell", kind == "computer", kind == "computer_use_preview":
		case kind == "shell" && cmp.Or(fieldsOf(tool["environment"]).text("type"), "local") == "local":
		case kind == "tool_search" && tool.text("execution") == "client":
		case kind == "namespace":
			if err := checkTools(tool["tools"], at+".tools"); err != nil {
				return err
			}
		default:
			return unsupported(at + ".type")
		}
	}
	return nil
}

// begun returns what a response in progress repeats of its request.
func begun(request fields, now time.Time) fields {
	f := fields{"status": encode(inProgress), "created_at": encode(now.Unix())}
	for name, value := range request {
		if requestFields[name].shown != "" {
			f[name] = value
		}
	}
	if name := request["conversation"]; name != nil {
		f["conversation"] = encode(object{"id": name})
	}
	if tools, _ := modelapi.Elements(f["tools"]); len(tools) > 0 {
		for i := range tools {
			if tool := fieldsOf(tools[i]); tool.text("type") == "function" {
				tool.orElse("description", "null")
				tool.orElse("parameters", "null")
				tool.orElse("strict", "null")
				tools[i] = encode(tool)
			}
		}
		f["tools"] = encode(tools)
	}
	return f
}

// responseOf completes the members that a [record] keeps to a whole response.
func responseOf(at ref, kept fields, output []fields) fields {
	f := fields{}
	maps.Copy(f, kept)
	f["id"], f["object"], f["output"] = encode(at.String()), encode("response"), encode(append([]fields{}, output...))
	for name, field := range requestFields {
		if field.shown != "" {
			f.orElse(name, field.shown)
		}
	}
	for _, name := range []string{"completed_at", "error", "incomplete_details", "usage"} {
		f.orElse(name, "null")
	}
	return f
}
