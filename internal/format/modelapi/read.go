package modelapi

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
)

// Stored is a message as its client wrote it.
type Stored struct {
	ID, Role, Name, ToolCallID string
	Content, ToolCalls         json.RawMessage
	More                       json.RawMessage // object of the members that the others leave
	Metadata                   json.RawMessage // see metadata.go
	Edited                     bool            // Content has replaced what was written first
	Incomplete                 bool            // placeholders stand for large values that the node lacks
}

// Message is a stored message, read.
type Message struct {
	ID      string // of the store
	Role    string // for a model: System, User, Assistant or Tool
	Name    string
	Parts   []Part
	Listed  bool // Parts were written as a list
	Calls   []Call
	Results []Result // of calls of messages before this one

	Voices []string // roles beside Role for which its original speaks

	more    json.RawMessage // what chat completions attached
	item    json.RawMessage // the item of Responses that the message is, if it goes back
	step    json.RawMessage // likewise, the step of Interactions
	phase   json.RawMessage // of a message of Responses; it outlasts an edit
	changed bool            // it was edited or shortened

	unsure bool // a file or a result is not as a model may have seen it

	placing  json.RawMessage // members of a system message that Anthropic takes only at the message's place
	fleeting bool            // it holds only for the next answer

	wholeAnswer     bool // it is an answer of Anthropic as the API sent it
	wholeCompletion bool // it is an answer of chat completions as the API sent it
}

// Kind says what a part of a message is.
type Kind uint8

// The kinds of parts.
const (
	Text    Kind = iota
	Media        // a picture, sound or file
	Refusal      // of a model
	Thought      // of a model: only the API that gave it takes it
	Other        // likewise
	CallAt       // the place of a call among the parts
)

// Part is a part of a message.
type Part struct {
	Kind  Kind
	Text  string // of Text and Refusal
	Media *File
	Call  int // of CallAt: index of the call

	unread json.RawMessage // the part as it was stored, if it has no original; no model gets it

	original
}

// IsUnknownData reports whether no API knows a part, so that every model gets the part's JSON as text.
func (p *Part) IsUnknownData() bool {
	return p.Kind == Text && p.unread != nil && p.Text == string(p.unread)
}

// Call is a tool call. It counts if it has a name.
type Call struct {
	ID        string          // as given; empty if there was none
	Name      string          //
	Arguments json.RawMessage // as given; nil if absent
	Custom    bool            // Arguments are free text

	attached json.RawMessage // see [Attached]
	original
}

// Result is the result of a tool call.
type Result struct {
	ID     string // of the call as the result names it; may be empty
	Name   string // of the tool; may be empty
	Parts  []Part
	Failed bool

	original
}

// Read reads a message. It takes anything that is JSON.
func Read(s Stored) Message {
	m := Message{ID: s.ID, Role: RoleFor(s.Role), Name: s.Name, changed: s.Edited}
	more := object(s.More)
	m.Calls = toolCalls(s.ToolCalls)
	var from API
	if m.Role == Assistant {
		from, m.phase = answerOf(&s, more), more["phase"]
		m.wholeAnswer = from == Anthropic && more["stop_reason"] != nil && !s.Edited
		m.wholeCompletion = isCompletion(&s, more)
	}
	switch compaction := s.adaptersCompaction(); {
	case m.Role == System && more["type"] == nil && !absent(s.Content):
		m.systemMessage(s.Content, more)
	case s.Edited && !s.isBareCall(more): // what an API attached belongs to the content that it gave
		m.content(s.Content, from)
	case compaction != nil:
		m.item, m.Parts = compaction, []Part{{Kind: Other}}
	case more["parts"] != nil && absent(s.Content):
		m.gemini(more["parts"])
	case s.stepRole(more) != "":
		m.interactionStep(&s, more, s.stepRole(more))
	case s.isItem(more):
		m.responsesItem(&s, more)
	case str(more["type"]) != "" && str(more["type"]) != "message": // a type of the application's
		m.content(s.Content, "")
	default:
		m.content(s.Content, from)
		m.completion(&s, more, from)
	}
	if !opensCalls(s.Role) {
		m.dropCalls()
	}
	placed := map[int]bool{}
	for _, p := range m.Parts {
		placed[p.Call] = placed[p.Call] || p.Kind == CallAt
	}
	for i := range m.Calls {
		if !placed[i] {
			m.Parts = append(m.Parts, Part{Kind: CallAt, Call: i})
		}
	}
	if m.Role == Tool && len(m.Results) == 0 {
		m.Results = []Result{{ID: s.ToolCallID, Name: s.Name, Parts: m.Parts}}
		m.Parts = nil
	}
	if s.Incomplete {
		m.showMissing(&s)
	}
	return m
}

// answerOf returns the API of which a message of the assistant is a whole answer, or "". Anthropic and Responses
// both give it the type "message".
func answerOf(s *Stored, more map[string]json.RawMessage) API {
	if str(more["type"]) != "message" {
		return ""
	}
	list, _ := Elements(s.Content)
	output := slices.ContainsFunc(list, func(p json.RawMessage) bool { return typeOf(p) == "output_text" })
	if more["stop_reason"] == nil && (more["status"] != nil || more["phase"] != nil || output) {
		return Responses
	}
	return Anthropic
}

// isBareCall reports whether a message is a call item without a content. An edit has then changed only its metadata.
func (s *Stored) isBareCall(more map[string]json.RawMessage) bool {
	return absent(s.Content) && strings.HasSuffix(str(more["type"]), "_call")
}

// isCompletion reports whether a message of the assistant has a member that only answers of chat completions have.
// Those answers have no files among their parts.
func isCompletion(s *Stored, more map[string]json.RawMessage) bool {
	signs := []string{"refusal", "annotations", "audio", "function_call", "reasoning_content", "prefix"}
	if s.Edited || more["type"] != nil || !slices.ContainsFunc(signs, func(name string) bool { return more[name] != nil }) {
		return false
	}
	parts, _ := Elements(s.Content)
	return !slices.ContainsFunc(parts, func(p json.RawMessage) bool { return fileOf(typeOf(p), object(p)) != nil })
}

// opensCalls reports whether messages of a role open the calls that they carry.
func opensCalls(role string) bool {
	switch role {
	case Tool, User, System, "developer":
		return false
	}
	return true
}

func (m *Message) dropCalls() {
	m.Calls = nil
	kept := m.Parts[:0]
	for _, p := range m.Parts {
		if p.Kind != CallAt {
			kept = append(kept, p)
		}
	}
	m.Parts = kept
}

// toolCalls reads the member tool_calls. The forms that have always been read come
// first: numbers of calls are stored, and do not change their meaning.
func toolCalls(raw []byte) (calls []Call) {
	if absent(raw) {
		return nil
	}
	list, ok := Elements(raw)
	if !ok {
		list = []json.RawMessage{raw}
	}
	for _, read := range []func(json.RawMessage) Call{functionCall, otherCall, typedCall} {
		for _, one := range list {
			if c := read(one); c.Name != "" {
				c.raw, c.api = one, OpenAI
				calls = append(calls, c)
			}
		}
		if len(calls) == len(list) { // no two readers take the same element
			break
		}
	}
	return calls
}

// functionCall reads {"id", "name", "arguments"} and {"id", "function": {"name",
// "arguments"}}.
func functionCall(raw json.RawMessage) Call {
	call := object(raw)
	said := call
	if inner := object(call["function"]); inner != nil {
		said = inner
	}
	c := Call{ID: str(call["id"]), Name: str(said["name"]), Arguments: said["arguments"]}
	if c.Arguments == nil {
		c.Arguments = said["input"]
	}
	return c
}

// otherCall reads {"id", "custom": {"name", "input"}} and {"toolCallId",
// "toolName", "input"}.
func otherCall(raw json.RawMessage) Call {
	call := object(raw)
	if functionCall(raw).Name != "" {
		return Call{}
	}
	if custom := object(call["custom"]); custom != nil {
		return Call{ID: str(call["id"]), Name: str(custom["name"]), Arguments: custom["input"], Custom: true}
	}
	c := Call{ID: str(call["toolCallId"]), Name: str(call["toolName"]), Arguments: call["input"]}
	if c.Arguments == nil {
		c.Arguments = call["args"]
	}
	return c
}

// typedCall reads a call of any further type T: {"id", "type": T, T: {…}}.
func typedCall(raw json.RawMessage) Call {
	call := object(raw)
	kind := str(call["type"])
	inner := object(call[kind])
	if inner == nil || kind == "function" || kind == "custom" || functionCall(raw).Name != "" || otherCall(raw).Name != "" {
		return Call{}
	}
	return Call{ID: str(call["id"]), Name: cmp.Or(str(inner["name"]), kind), Arguments: call[kind]}
}

// completion reads what chat completions have beside content and tool_calls.
func (m *Message) completion(s *Stored, more map[string]json.RawMessage, from API) {
	if c := functionCall(more["function_call"]); c.Name != "" {
		m.Calls = append(m.Calls, c)
	}
	if refusal := str(more["refusal"]); refusal != "" {
		m.Parts = append(m.Parts, Part{Kind: Refusal, Text: refusal})
	}
	if heard := str(object(more["audio"])["transcript"]); heard != "" && len(m.Parts) == 0 {
		m.Parts = append(m.Parts, Part{Text: heard})
	}
	switch {
	case from == Responses && len(m.Calls) == 0:
		m.item = s.messageItem()
	case from == "" && m.Role == Assistant:
		m.more = s.More
	}
}

// Says reports whether a message has something to say without content and
// tool_calls.
func Says(more []byte) bool {
	m := object(more)
	if kind := str(m["type"]); kind != "" && kind != "message" {
		return true
	}
	for _, name := range []string{"parts", "function_call", "refusal", "audio"} {
		if !absent(m[name]) {
			return true
		}
	}
	return false
}

// Calls reads only the calls that a message opens. It looks at no text.
func Calls(s Stored) []Call {
	if !opensCalls(s.Role) || absent(s.ToolCalls) && len(s.More) == 0 && (len(s.Content) == 0 || s.Content[0] != '[') {
		return nil
	}
	m := Read(s)
	return m.Calls
}
