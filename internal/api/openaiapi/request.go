package openaiapi

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
)

// requestField describes a member of a request for a response.
type requestField struct {
	kinds string // that its value may have
	shown string // JSON that a response shows if the member is absent; "" if responses do not repeat it
}

var requestFields = map[string]requestField{
	"background":             {aBoolean, "false"},
	"conversation":           {aString + " or " + anObject, ""},
	"frequency_penalty":      {aNumber, "0"},
	"include":                {anArray, ""},
	"input":                  {aString + " or " + anArray, ""},
	"instructions":           {aString, "null"},
	"max_output_tokens":      {aNumber, "null"},
	"max_tool_calls":         {aNumber, "null"},
	"metadata":               {anObject, "{}"},
	"model":                  {aString, `""`},
	"parallel_tool_calls":    {aBoolean, "true"},
	"presence_penalty":       {aNumber, "0"},
	"previous_response_id":   {aString, "null"},
	"prompt_cache_key":       {aString, "null"},
	"prompt_cache_retention": {aString, ""},
	"reasoning":              {anObject, "null"},
	"safety_identifier":      {aString, "null"},
	"service_tier":           {aString, `"default"`},
	"store":                  {aBoolean, "true"},
	"stream":                 {aBoolean, ""},
	"stream_options":         {anObject, ""},
	"temperature":            {aNumber, "1"},
	"text":                   {anObject, `{"format":{"type":"text"}}`},
	"tool_choice":            {aString + " or " + anObject, `"auto"`},
	"tools":                  {anArray, "[]"},
	"top_logprobs":           {aNumber, "0"},
	"top_p":                  {aNumber, "1"},
	"truncation":             {aString, `"disabled"`},
	"user":                   {aString, "null"},
}

// readRequest checks a request for a response, except for the items of its input.
func readRequest(body []byte) (fields, error) {
	f, err := readBody(body, slices.Collect(maps.Keys(requestFields))...)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(f)) {
		if want := requestFields[name].kinds; !strings.Contains(want, kindOf(f[name])) {
			return nil, invalid(name, want)
		}
	}
	switch truncation := f.text("truncation"); {
	case f.text("model") == "" || len(f["model"]) > session.MaxActorBytes:
		return nil, invalid("model", "the name of a model")
	case f["conversation"] != nil && f["previous_response_id"] != nil:
		return nil, invalid("previous_response_id", "either this or conversation")
	case f.isTrue("background") && string(f["store"]) == "false":
		return nil, invalid("store", "true for a background response")
	case f["truncation"] != nil && truncation != "auto" && truncation != "disabled":
		return nil, invalid("truncation", "auto or disabled")
	}
	for name, value := range modelapi.Members(f["stream_options"]) {
		if name != "include_obfuscation" || string(value) == "true" {
			return nil, unsupported("stream_options." + name)
		}
	}
	tools, _ := modelapi.Elements(f["tools"])
	for i := range tools { // others would run at the model's server, with the operator's key
		if kind := fieldsOf(tools[i]).text("type"); kind != "function" && kind != "custom" {
			return nil, unsupported(fmt.Sprintf("tools[%d].type", i))
		}
	}
	if kindOf(f["input"]) == aString {
		f["input"] = encode([]object{{"role": modelapi.User, "content": f["input"]}})
	}
	if kindOf(f["conversation"]) == anObject {
		f["conversation"] = encode(fieldsOf(f["conversation"]).text("id"))
	}
	return f, nil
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
