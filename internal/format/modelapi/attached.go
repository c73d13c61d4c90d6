package modelapi

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// AttachedMember holds an [Attached] in an item of Responses, and in the metadata of the message that stores the item.
const AttachedMember = "attached"

// Attached is what a server of chat completions has added to a tool call, and wants back with the result: a signature
// or its reasoning. An item of Responses has no place for those members.
type Attached struct {
	Message map[string]json.RawMessage `json:"message,omitempty"` // members of the message that has the call
	Call    map[string]json.RawMessage `json:"call,omitempty"`
}

// Unknown returns the members of a message or a call that chat completions do not define.
func Unknown(members map[string]json.RawMessage) map[string]json.RawMessage {
	defined := []string{"role", "content", "name", "refusal", "audio", "tool_calls", "tool_call_id", "id", "function", "custom"}
	members = maps.Clone(members)
	maps.DeleteFunc(members, func(name string, v json.RawMessage) bool {
		return answerOnly[name] || slices.Contains(defined, name) || isEmpty(v)
	})
	return members
}

// JSON returns the unknown members, or nil if there are none.
func (a Attached) JSON() json.RawMessage {
	if a = (Attached{Unknown(a.Message), Unknown(a.Call)}); len(a.Message)+len(a.Call) == 0 {
		return nil
	}
	return rawjson.MustMarshal(a)
}

// ReadAttached is the inverse of [Attached.JSON]. It takes any JSON, and nil.
func ReadAttached(raw json.RawMessage) Attached {
	both := object(raw)
	return Attached{Unknown(object(both["message"])), Unknown(object(both["call"]))}
}

// attach gives a message and its call the members that the metadata keeps for them.
func (m *Message) attach(c *Call, metadata json.RawMessage) {
	if !bytes.Contains(metadata, []byte(AttachedMember)) || str(object(metadata)["via"]) != "openai" {
		return
	}
	a := ReadAttached(object(metadata)[AttachedMember])
	if len(a.Message) > 0 {
		m.more = rawjson.MustMarshal(a.Message)
	}
	if len(a.Call) > 0 {
		c.attached = rawjson.MustMarshal(a.Call)
	}
}
