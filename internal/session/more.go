package session

import (
	"encoding/json"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// messageMembers are the members that messages have of their own, in bodies and
// in answers. No further member can have one of these names.
var messageMembers = []string{
	"id", "role", "content", "name", "tool_calls", "tool_call_id", "parent", "metadata",
	"at", "actor", "origin", "version", "durability", "missing_files", "degraded", "fallback", "edited_at", "redacted", "overtaken",
	"depth", "children", "explain", "synthetic", "others", "open",
}

// ReservedMember reports whether a member of a message has a meaning here, so
// that it cannot be one of [Draft].More.
func ReservedMember(name string) bool { return slices.Contains(messageMembers, name) }

// further gives what of an object can stand beside the members of a message.
func further(more []byte) json.RawMessage {
	var o modelapi.Object
	for name, value := range modelapi.Members(more) {
		if !ReservedMember(name) {
			o.Raw(name, value)
		}
	}
	return o.JSON()
}
