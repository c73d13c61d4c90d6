package responses

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// Some servers accept tool_choice and ignore it: Ollama has no such field. So the node checks each answer. A call that the
// choice forbids ends the answer before that call, and an answer without the demanded call is a break.

// ErrChoiceIgnored says that an answer does not follow tool_choice. It wraps [ErrFailed].
var ErrChoiceIgnored = fmt.Errorf("%w: the answer does not follow tool_choice", ErrFailed)

// toolChoice is what a request demands of the calls in its answer.
type toolChoice struct {
	none     bool
	required bool
	once     bool     // the choice names one tool, which is called once
	names    []string // of the tools that may be called; nil: all
}

func toolChoiceOf(choice json.RawMessage) (c toolChoice) {
	f := members(choice)
	mode, tools := text(choice), elements(f["tools"])
	switch {
	case text(f["type"]) == "allowed_tools":
		mode = text(f["mode"])
	case f != nil:
		mode, tools, c.once = "required", []json.RawMessage{choice}, true
	}
	c.none, c.required = mode == "none", mode == "required"
	for _, tool := range tools {
		name := text(members(tool)["name"])
		if name == "" || text(members(tool)["type"]) == "namespace" { // its calls do not have this name
			return toolChoice{required: c.required}
		}
		c.names = append(c.names, name)
	}
	return c
}

// binds reports whether the choice excludes any answer.
func (c toolChoice) binds() bool { return c.none || c.required || c.names != nil }

// allows reports whether an answer may have a call.
func (c toolChoice) allows(call Fields) bool {
	return !c.none && (c.names == nil || slices.Contains(c.names, text(call["name"])))
}

// check returns [ErrChoiceIgnored] for a completed answer that lacks the demanded call, or has had nothing but a forbidden one.
func (c toolChoice) check(a *Answer, lostCall bool) error {
	has := func(matches func(kind string) bool) bool {
		return slices.ContainsFunc(a.Output, func(item json.RawMessage) bool { return matches(text(members(item)["type"])) })
	}
	hasCall, hasMessage := has(isCallKind), has(func(kind string) bool { return kind == "message" })
	if a.Status == "completed" && !hasCall && (c.required || lostCall && !hasMessage) {
		return ErrChoiceIgnored
	}
	return nil
}

func isCallKind(kind string) bool { return strings.HasSuffix(kind, "_call") }
