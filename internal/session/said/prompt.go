package said

import (
	"encoding/json"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// ResponseMember is the member of a closing message's metadata that holds the record of its response.
const ResponseMember = "openai_response"

// PromptPath returns the fields of a response in which the application instructs the model.
func PromptPath() []string { return []string{"instructions", "tools", "tool_choice", "text"} }

// WithoutPrompt returns the metadata of a message without the fields of [PromptPath]. found reports whether it had any.
func WithoutPrompt(id string, metadata json.RawMessage) (_ json.RawMessage, found bool) {
	var outer, record, response map[string]json.RawMessage
	if !IsClosing(id) || json.Unmarshal(metadata, &outer) != nil || json.Unmarshal(outer[ResponseMember], &record) != nil ||
		json.Unmarshal(record["response"], &response) != nil ||
		!slices.ContainsFunc(PromptPath(), func(name string) bool { return response[name] != nil }) {
		return metadata, false
	}
	for _, name := range PromptPath() {
		delete(response, name)
	}
	record["response"] = rawjson.MustMarshal(response)
	outer[ResponseMember] = rawjson.MustMarshal(record)
	return rawjson.MustMarshal(outer), true
}
