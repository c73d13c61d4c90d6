package responses

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file has the binding parts of a request that a fallback may give up, because a lesser answer is better than none.

// noTools keeps a model from inventing the results of tools that its instructions mention.
const noTools = "You have no tools at the moment. If a request needs one, say that you cannot do that right now."

// usefulOutputLimit is the number of tokens below which the node lowers no output limit.
const usefulOutputLimit = 256

var (
	numbers        = regexp.MustCompile(`\d+`)
	highLimitWords = regexp.MustCompile(`(?i)max_\w*tokens.*(too large|less than|at most|exceed|range)`)
)

// WithoutTools returns the fields of a request without its tools. It reports false if there are none, or if the model must call one.
func WithoutTools(fields Fields) (Fields, bool) {
	choice := fields["tool_choice"]
	mode := cmp.Or(text(choice), text(members(choice)["mode"]))
	optional := absent(choice) || mode == "auto" || mode == "none"
	if !optional || len(elements(fields["tools"])) == 0 {
		return nil, false
	}
	fields = maps.Clone(fields)
	for _, name := range []string{"tools", "tool_choice", "parallel_tool_calls", "max_tool_calls"} {
		delete(fields, name)
	}
	fields["instructions"] = encode(strings.TrimSpace(text(fields["instructions"]) + "\n\n" + noTools))
	return fields, true
}

// RetellCalls turns the history's tool calls and results into text. A chat template without tools may drop them silently.
func (r *Request) RetellCalls() { r.form = retold }

// LowerOutputLimit halves the output limit if a refusal is about it, and reports whether it did. An overflow is put down to
// the limit only while that is larger than the input.
func (r *Request) LowerOutputLimit(e *RefusedError, inputTokens int) bool {
	for _, field := range outputLimitNames {
		limit := wholeNumber(encode(r.binding[field]))
		if limit <= usefulOutputLimit || e.Overflow() && limit <= inputTokens {
			continue
		}
		if highLimitWords.MatchString(e.Message) || slices.Contains(numbers.FindAllString(e.Message, -1), strconv.Itoa(limit)) {
			r.binding[field] = max(limit/2, usefulOutputLimit)
			return true
		}
	}
	return false
}
