package responses

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
)

// This file applies the fields that the operator has fixed for a server.

// leastOutputLimit is the lowest max_output_tokens that OpenAI's Responses API takes.
const leastOutputLimit = 16

var (
	outputLimitNames = []string{"max_output_tokens", "max_completion_tokens", "max_tokens"}
	// reservedFields cannot be fixed, because the node or the client relies on their values.
	reservedFields = []string{"background", "conversation", "include", "input", "instructions", "messages", "model", "n", "previous_response_id",
		"response_format", "store", "stream", "stream_options", "text", "tool_choice", "tools", "truncation"}
)

// CheckFixed reports whether [Request.Fix] takes a field. If not, want says what it would take.
func CheckFixed(name string, value json.RawMessage) (want string, ok bool) {
	switch {
	case slices.Contains(reservedFields, name):
		return "no such field, because the node or the client sets it", false
	case slices.Contains(outputLimitNames, name) && wholeNumber(value) < leastOutputLimit:
		return fmt.Sprintf("a whole number of at least %d", leastOutputLimit), false
	}
	return "", true
}

// IsOutputLimit reports whether a field is the output limit, under one of its names.
func IsOutputLimit(name string) bool { return slices.Contains(outputLimitNames, name) }

// wholeNumber returns 0 if v is no whole number.
func wholeNumber(v json.RawMessage) int {
	n, err := strconv.Atoi(string(v))
	if err != nil {
		return 0
	}
	return n
}

// Fix sets fields in place of the client's, and no refusal removes them. A field that is null is not sent. An output
// limit is an upper bound. Fields that the two APIs name differently are translated.
func (r *Request) Fix(fixed Fields) {
	for _, name := range slices.Sorted(maps.Keys(fixed)) {
		switch value := fixed[name]; {
		case slices.Contains(outputLimitNames, name):
			r.limitOutput(value)
		case name == "reasoning_effort" && !r.chat:
			r.fixMember("reasoning", "effort", value)
		case name == "verbosity" && !r.chat:
			r.fixMember("text", "verbosity", value)
		case name == "reasoning" && r.hasResponses:
			r.fix("reasoning_effort", members(value)["effort"])
		case name == "reasoning" && r.chat: // some gateways take this form in Chat Completions
			r.fix("reasoning_effort", nil)
			r.fix(name, value)
		case r.takes(name):
			r.fix(name, value)
		}
	}
}

// takes reports false for a field that is known to have no place in the request.
func (r *Request) takes(name string) bool {
	if name == "parallel_tool_calls" && r.chat {
		return len(r.tools) > 0
	}
	for _, h := range hintFields {
		if h.name == name {
			return r.chat && h.chat != "" || !r.chat && h.responses != ""
		}
	}
	return true
}

func (r *Request) fix(field string, value json.RawMessage) {
	r.hints = slices.DeleteFunc(r.hints, func(h hint) bool { return h.field == field && bytes.Equal(encode(h.value), value) })
	r.Avoid([]string{field}) // the client is told if it asked for another value
	if !absent(value) {
		r.binding[field] = value
	}
}

// fixMember fixes one member of an object, and keeps the object's binding members.
func (r *Request) fixMember(field, member string, value json.RawMessage) {
	if absent(value) {
		r.fix(field, nil)
		return
	}
	whole := Fields{}
	maps.Copy(whole, members(encode(r.binding[field])))
	whole[member] = value
	r.fix(field, encode(whole))
}

func (r *Request) limitOutput(limit json.RawMessage) {
	field := "max_output_tokens"
	if r.chat {
		field = "max_tokens"
	}
	asked := r.binding[field]
	if n := wholeNumber(encode(asked)); n > 0 && n <= wholeNumber(limit) { // some servers take 0 or -1 as no limit
		return
	}
	if asked != nil {
		r.Ignored = append(r.Ignored, "max_output_tokens")
	}
	r.binding[field] = limit
}
