package session

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// MarshalJSON encodes the message, with the members of More beside the standard ones.
func (m Message) MarshalJSON() ([]byte, error) { return AppendMessageJSON(nil, &m) }

// AppendMessageJSON appends what [Message.MarshalJSON] gives to b.
func AppendMessageJSON(b []byte, m *Message) (_ []byte, err error) {
	var own []byte
	switch {
	case m.annotated():
		type plain Message
		own, err = encodeJSON(plain(*m))
	case len(m.More) > 0:
		own, err = m.appendUsual(nil)
	default:
		return m.appendUsual(b)
	}
	if err != nil {
		return nil, err
	}
	if len(m.More) > 0 {
		own = modelapi.Joined(own, ExtraMembers(m.More))
	}
	if b == nil {
		return own, nil
	}
	return append(b, own...), nil
}

// annotated reports whether the message has members that appendUsual does not write.
func (m *Message) annotated() bool {
	return m.EditedAt != nil || m.Redacted || m.Overtaken || m.Depth != 0 || m.Placing != nil || m.Synthetic != "" ||
		m.Open || len(m.MissingFiles)+len(m.Children)+len(m.Others) > 0
}

// appendUsual writes the same bytes as encoding/json, without reflection.
func (m *Message) appendUsual(b []byte) (_ []byte, err error) {
	b = slices.Grow(b, 256+len(m.Content)+len(m.ToolCalls)+len(m.Metadata)+len(m.Version))
	text := func(member, s string) { b = rawjson.AppendString(append(b, member...), s) }
	optional := func(member, s string) {
		if s != "" {
			text(member, s)
		}
	}
	raw := func(member string, value []byte) {
		if len(value) > 0 && err == nil {
			b, err = rawjson.AppendCompact(append(b, member...), value)
		}
	}
	text(`{"id":`, m.ID)
	text(`,"role":`, m.Role)
	raw(`,"content":`, m.Content)
	optional(`,"name":`, m.Name)
	raw(`,"tool_calls":`, m.ToolCalls)
	optional(`,"tool_call_id":`, m.ToolCallID)
	optional(`,"parent":`, m.Parent)
	raw(`,"metadata":`, m.Metadata)
	if err == nil {
		b, err = m.At.AppendText(append(b, `,"at":"`...))
	}
	if err != nil {
		return nil, fmt.Errorf("write JSON: %w: %w", ErrInvalid, err)
	}
	b = append(b, '"')
	optional(`,"actor":`, m.Actor)
	text(`,"origin":`, m.Origin)
	text(`,"version":`, m.Version)
	optional(`,"durability":`, m.Durability)
	return append(b, '}'), nil
}

// UnmarshalJSON reads what MarshalJSON gives.
func (m *Message) UnmarshalJSON(b []byte) error {
	type plain Message
	if err := json.Unmarshal(b, (*plain)(m)); err != nil {
		return err
	}
	if m.More = ExtraMembers(b); string(m.More) == "{}" {
		m.More = nil
	}
	return nil
}

// messageMembers are the standard members of messages in requests and answers. More cannot use these names.
var messageMembers = []string{
	"id", "role", "content", "name", "tool_calls", "tool_call_id", "parent", "metadata",
	"at", "actor", "origin", "version", "durability", "missing_files", "degraded", "fallback", "edited_at", "redacted", "overtaken",
	"depth", "children", "explain", "synthetic", "others", "open",
}

// ReservedMember reports whether name is a standard member of messages, which [Draft].More cannot use.
func ReservedMember(name string) bool { return slices.Contains(messageMembers, name) }

// ExtraMembers returns a JSON object without its reserved members.
func ExtraMembers(more []byte) json.RawMessage {
	var o modelapi.Object
	for name, value := range modelapi.Members(more) {
		if !ReservedMember(name) {
			o.Raw(name, value)
		}
	}
	return o.JSON()
}

// StoredMessage returns a message in the form that package modelapi reads.
func StoredMessage(m *Message) modelapi.Stored {
	return modelapi.Stored{ID: m.ID, Role: m.Role, Name: m.Name, ToolCallID: m.ToolCallID, Content: m.Content, ToolCalls: m.ToolCalls,
		More: m.More, Metadata: m.Metadata, Edited: m.EditedAt != nil && len(m.Content) > 0, Incomplete: len(m.MissingFiles) > 0}
}
