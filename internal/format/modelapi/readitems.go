package modelapi

import (
	"encoding/json"
	"regexp"
	"strings"
)

// itemRole returns whose an item of Responses is, by its type. Every type that is not known is the model's.
func itemRole(kind string) string {
	switch {
	case strings.HasSuffix(kind, "_output"):
		return Tool
	case strings.HasSuffix(kind, "_approval_response"):
		return User
	}
	return Assistant
}

var (
	// givenID matches the ids that clients and APIs give. Those that a node gives have a "~".
	givenID = regexp.MustCompile(`^[A-Za-z0-9_.:-]+$`)
	// itemID matches ids of the form that Responses gives its items, such as rs_68af.
	itemID = regexp.MustCompile(`^[a-z]+_[A-Za-z0-9_-]+$`)
)

// isItem reports whether a message is an item of Responses other than a message. Applications give their own
// messages a type too: one with content counts as an item only if its id or its type says so.
func (s *Stored) isItem(more map[string]json.RawMessage) bool {
	kind := str(more["type"])
	if kind == "" || kind == "message" {
		return false
	}
	return absent(s.Content) || kind == "reasoning" || endsIn(kind, "_call", "_output") && more["call_id"] != nil ||
		itemID.MatchString(s.ID) && !strings.HasPrefix(s.ID, "msg_")
}

// item puts an item of Responses together again from the members that the store keeps apart.
func (s *Stored) item(role, content bool) json.RawMessage {
	var o Object
	if id := s.idOfItem(); id != "" {
		o.Text("id", id)
	}
	if role {
		o.Text("role", s.Role)
	}
	if s.Name != "" {
		o.Text("name", s.Name)
	}
	if content && len(s.Content) > 0 {
		o.Raw("content", s.Content)
	}
	seen := map[string]bool{"id": true, "role": true, "content": true, "name": s.Name != ""}
	values := object(s.More) // of two members of one name, the one that was read
	for name := range Members(s.More) {
		if !seen[name] {
			o.Raw(name, values[name])
		}
		seen[name] = true
	}
	return asReturned(o.JSON())
}

// messageItem is [Stored.item] for a message.
func (s Stored) messageItem() json.RawMessage {
	if list, ok := Elements(s.Content); ok {
		for i := range list {
			list[i] = asReturned(list[i])
		}
		s.Content = array(list)
	}
	return s.item(true, true)
}

// responsesItem reads an item of Responses that is no message.
func (m *Message) responsesItem(s *Stored, more map[string]json.RawMessage) {
	switch kind, id := str(more["type"]), str(more["call_id"]); {
	case itemRole(kind) == Tool && (id != "" || m.Role == Tool && absent(s.Content)):
		m.Role, m.Results = Tool, []Result{itemResult(s, more)}
	case strings.HasSuffix(kind, "_call") && id != "":
		m.itemCall(s, more)
	case kind == "reasoning":
		m.Parts = append(m.Parts, Part{Kind: Thought})
		parts, _ := resultParts(s.Content, "")
		ownContent := typedList(s.Content) && len(parts) == 1 && parts[0].Text == string(s.Content)
		if m.Role == Assistant && s.idOfItem() != "" {
			m.item = s.item(false, ownContent || absent(s.Content))
		}
	default:
		if isString(s.Content) {
			m.content(s.Content, "")
		}
		m.Parts = append(m.Parts, Part{Kind: Other})
		// Some items name a role themselves. The API's word for nobody is "unknown".
		named := m.Role == System || s.Role == "unknown"
		switch {
		case named:
			m.item, m.Voices = s.item(true, true), []string{System, Assistant}
		case m.Role == itemRole(kind) && m.Role != Tool:
			m.item = s.item(kind == "additional_tools", true)
		}
		if m.item != nil && kind == "item_reference" { // it stands for an item of any role
			m.Voices = []string{System, Assistant, User, Tool}
		}
	}
}

func (m *Message) itemCall(s *Stored, more map[string]json.RawMessage) {
	kind := str(more["type"])
	c := Call{ID: str(more["call_id"]), Name: s.Name, Arguments: more["arguments"]}
	if kind == "custom_tool_call" {
		c.Arguments, c.Custom = more["input"], true
	}
	if kind != c.itemType() || c.Name != "" && isString(c.Arguments) {
		c.original = original{Responses, s.item(false, kind != c.itemType())}
	}
	if c.Name == "" { // of a tool that Responses knows by itself
		c.Name, c.Arguments = strings.TrimSuffix(kind, "_call"), more["action"]
	}
	m.attach(&c, s.Metadata)
	if m.Calls = append(m.Calls, c); m.Role == Assistant && len(m.Calls) == 1 {
		m.item = c.raw
	}
}

func itemResult(s *Stored, more map[string]json.RawMessage) Result {
	kind, output := str(more["type"]), more["output"]
	r := Result{ID: str(more["call_id"]), Name: s.Name, original: original{Responses, s.item(false, false)}}
	if picture := fileOf("input_image", object(output)); picture != nil { // a screenshot
		r.Parts = []Part{{Kind: Media, Media: picture}}
	} else {
		r.Parts, _ = resultParts(output, "")
	}
	if kind != "function_call_output" && kind != "custom_tool_call_output" {
		return r
	}
	// The application wrote this item. It may have an id for the store alone, and any JSON as its output.
	if s.idOfItem() == s.ID && !itemID.MatchString(s.ID) {
		r.raw = with(r.raw, "id", nil)
	}
	if list, _ := Elements(output); !isString(output) && !(typedList(output) && len(list) > 0 && strings.HasPrefix(typeOf(list[0]), "input_")) {
		r.raw = with(r.raw, "output", r.responses())
	}
	return r
}

// RoleOf returns the role of a message that says only by its members what it is, such as an item of Responses.
// It is empty if they do not tell.
func RoleOf(s Stored) string {
	switch more := object(s.More); {
	case s.stepRole(more) != "":
		return s.stepRole(more)
	case s.isItem(more):
		return itemRole(str(more["type"]))
	case more["type"] == nil && more["parts"] != nil:
		return User
	}
	return ""
}

// CallOf returns the id of the call that an item of Responses or a step of Interactions answers. It is empty for other messages.
func CallOf(more []byte) string {
	if m := object(more); itemRole(str(m["type"])) == Tool || str(m["type"]) == "function_result" {
		return str(m["call_id"])
	}
	return ""
}

// MayStandAlone reports whether an item of Responses is an output that need not close a call, as that of a program
// that ran at the API. The output of a call has a type that ends in _call_output.
func MayStandAlone(more []byte) bool {
	kind := typeOf(more)
	return itemRole(kind) == Tool && !strings.HasSuffix(kind, "_call_output")
}

// StandAlone makes an output that closes no call a part of the model's answer, if [MayStandAlone] allows that.
func (m *Message) StandAlone() {
	if m.Role != Tool || len(m.Results) != 1 {
		return
	}
	if item := m.Results[0].keptFor(Responses); MayStandAlone(item) {
		m.Role, m.item, m.Parts, m.Results = Assistant, item, []Part{{Kind: Other}}, nil
	}
}

// IsItem reports whether a message goes back to Responses as the item that it was stored as, or is a step of an answer of
// Interactions. Several such messages make one answer.
func (m *Message) IsItem() bool { return m.item != nil || m.step != nil && m.Role == Assistant }
