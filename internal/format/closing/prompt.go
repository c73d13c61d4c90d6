package closing

import (
	"encoding/json"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// Member is the member of a closing message's metadata that holds the record of its response.
const Member = "openai_response"

// Prompt returns the fields of a response in which the application instructs the model.
func Prompt() []string { return []string{"instructions", "tools", "tool_choice", "text"} }

// WithoutPrompt returns the metadata of a message without the fields of [Prompt]. found reports whether it had any.
func WithoutPrompt(id string, metadata json.RawMessage) (_ json.RawMessage, found bool) {
	var outer, record, response map[string]json.RawMessage
	if !Is(id) || json.Unmarshal(metadata, &outer) != nil || json.Unmarshal(outer[Member], &record) != nil ||
		json.Unmarshal(record["response"], &response) != nil ||
		!slices.ContainsFunc(Prompt(), func(name string) bool { return response[name] != nil }) {
		return metadata, false
	}
	for _, name := range Prompt() {
		delete(response, name)
	}
	record["response"] = rawjson.MustMarshal(response)
	outer[Member] = rawjson.MustMarshal(record)
	return rawjson.MustMarshal(outer), true
}
