package responses

import (
	"encoding/json"
	"slices"
	"strings"
)

// IsOutput reports whether the data of a server-sent event shows a model at work. events are what [Stream.Take] made of it.
// Reasoning is output, although a stream of Chat Completions has no events for it. An empty delta is not.
func IsOutput(data []byte, events []Event) bool {
	if len(events) > 0 {
		return slices.ContainsFunc(events, func(e Event) bool {
			return !strings.HasSuffix(e.Type, ".delta") || !isEmpty(e.Fields["delta"])
		})
	}
	f := members(data)
	choices := elements(f["choices"])
	if len(choices) == 0 {
		return !isEmpty(f["delta"]) // of Responses, and held back
	}
	for name, value := range members(members(choices[0])["delta"]) {
		if name != "role" && !isEmpty(value) {
			return true
		}
	}
	return false
}

func isEmpty(value json.RawMessage) bool {
	return slices.Contains([]string{"", "null", `""`, "[]", "{}"}, string(value))
}
