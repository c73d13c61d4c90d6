package redislist

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// Reader says in which form a key shows the messages of its session.
type Reader struct {
	Shape  Shape // for messages that were not pushed through this key; Text leaves them as they are
	Shared bool  // elements were pushed through the key of another framework
}

// OfOtherKey reports whether an element was pushed by the other framework. LangChain pushes at the head of its list,
// and the OpenAI Agents SDK at the tail.
func (r Reader) OfOtherKey(at Position) bool { return r.Shared && at.Head != (r.Shape == LangChain) }

// Element returns one element for a message. Of a message that makes several it returns the last one.
func (r Reader) Element(m *session.Message) []byte {
	c := Chat{Reader: r}
	c.Add(m)
	if list := c.Elements(); len(list) > 0 {
		return list[len(list)-1]
	}
	return Of(m, Text)
}

// Chat turns the messages of a conversation into elements. Frameworks divide a turn differently: LangChain has one
// message with all tool calls, and the OpenAI Agents SDK has an item for the text and one for each call.
type Chat struct {
	Reader
	elements [][]byte
	answer   *modelapi.Message // translated, and not yet among the elements: more calls may follow
}

// Entry is a message as a [Reader] reads it. It depends on no other message, so many replies can share it.
type Entry struct {
	element []byte
	said    *modelapi.Message // nil unless the message must be translated for the reader
	bytes   int               // that it adds to a reply, about
}

// What a translated message takes in memory, at most.
const (
	saidBytes  = 256 // the message, and each of its parts, calls and results
	saidCopies = 3   // of its text: as stored, as the original of a part, and decoded
)

// Read parses a message, and returns about how much memory the entry points to.
func (r Reader) Read(m *session.Message) (Entry, int) {
	var e Entry
	var said modelapi.Message
	var translate bool
	if _, pushed := NoteOf(m.Metadata); pushed {
		if e.element = Of(m, Text); r.Shared {
			said, translate = readElement(e.element, r.Shape)
		}
	} else if e.element = Of(m, r.Shape); r.Shape != Text {
		said = modelapi.Read(modelapi.Stored{
			Role: m.Role, Name: m.Name, ToolCallID: m.ToolCallID, Content: m.Content, ToolCalls: m.ToolCalls, More: m.More,
		})
		translate = len(said.Calls)+len(said.Results) > 0
	}
	if e.bytes = len(e.element) + len(m.ToolCalls) + len(m.More); !translate {
		return e, cap(e.element)
	}
	said.Parts, said.Calls = slices.Clip(said.Parts), slices.Clip(said.Calls) // a chat appends to them
	e.element, e.said = nil, new(said)
	parts := 1 + len(said.Parts) + len(said.Calls) + len(said.Results)
	for i := range said.Results {
		parts += len(said.Results[i].Parts)
	}
	return e, saidCopies*e.bytes + e.bytes/4 + saidBytes*parts // the allocator rounds each copy up
}

// Add takes the next message, and returns about how many bytes it adds.
func (c *Chat) Add(m *session.Message) int {
	e, _ := c.Read(m)
	return c.AddEntry(&e)
}

// AddEntry is [Chat.Add] for a message that the chat's reader has read.
func (c *Chat) AddEntry(e *Entry) int {
	switch said := e.said; {
	case said == nil:
		c.flush()
		c.elements = append(c.elements, e.element)
	case said.Role == "": // it means nothing to the reader
	case c.answer != nil && said.Role == modelapi.Assistant && len(said.Results) == 0 && len(c.answer.Calls)+len(said.Calls) > 0:
		c.answer.Parts = append(c.answer.Parts, said.Parts...)
		c.answer.Calls = append(c.answer.Calls, said.Calls...)
	default:
		c.flush()
		if c.answer = new(*said); said.Role != modelapi.Assistant || c.Shape != LangChain {
			c.flush()
		}
	}
	return e.bytes
}

// Elements returns the elements of all messages, the oldest first.
func (c *Chat) Elements() [][]byte {
	c.flush()
	return c.elements
}

func (c *Chat) flush() {
	switch {
	case c.answer == nil:
	case c.Shape == LangChain:
		c.elements = append(c.elements, langchainMessages(c.answer)...)
	default:
		c.elements = append(c.elements, responsesItems(c.answer)...)
	}
	c.answer = nil
}

// readElement reads an element that has the form of the other framework; ok is false for any other element. The message
// has no role if the reader has no form for it, as for reasoning and for the tools that OpenAI runs itself.
//
// The roles that are read here are among those of [rolesIn], which the writer was allowed to say.
func readElement(element []byte, reader Shape) (m modelapi.Message, ok bool) {
	var o, data map[string]json.RawMessage
	if json.Unmarshal(modelapi.Whole(element), &o) != nil {
		return m, false
	}
	kind := stringOf(o["type"])
	if _, langchain := langchainTypes[modelapi.LangChainType(kind)]; langchain && json.Unmarshal(o["data"], &data) == nil {
		return modelapi.ReadLangChain(o), reader != LangChain
	}
	switch role := roleIn(OpenAI, o); {
	case reader == OpenAI:
		return m, false
	case role != "":
		return modelapi.Read(modelapi.Stored{Role: role, Content: o["content"], ToolCalls: o["tool_calls"]}), true
	case kind == "function_call", kind == "custom_tool_call":
		call := modelapi.Call{ID: stringOf(o["call_id"]), Name: stringOf(o["name"]), Arguments: o["arguments"]}
		if kind == "custom_tool_call" {
			call.Arguments = rawjson.MustMarshal(map[string]string{"input": stringOf(o["input"])})
		}
		return modelapi.Message{Role: modelapi.Assistant, Calls: []modelapi.Call{call}}, true
	case kind == "function_call_output", kind == "custom_tool_call_output":
		return modelapi.Read(modelapi.Stored{Role: modelapi.Tool, ToolCallID: stringOf(o["call_id"]), Content: o["output"]}), true
	}
	return m, kind != ""
}

// spoken returns the texts and files of a message, without calls, results and what only one API reads.
func spoken(role string, parts []modelapi.Part) *modelapi.Step {
	step := &modelapi.Step{Role: role}
	for _, p := range parts {
		if p.Kind == modelapi.Text || p.Kind == modelapi.Refusal || p.Kind == modelapi.Media {
			step.Parts = append(step.Parts, modelapi.Part{Kind: p.Kind, Text: p.Text, Media: p.Media})
		}
	}
	return step
}

// contentOf returns parts as the content of a chat completion, which LangChain takes too.
func contentOf(role string, parts []modelapi.Part) json.RawMessage {
	if content := spoken(role, parts).Completion().Content; string(content) != "null" {
		return content
	}
	return rawjson.MustMarshal("")
}

func langchainMessages(m *modelapi.Message) (list [][]byte) {
	add := func(kind string, data map[string]any) {
		list = append(list, rawjson.MustMarshal(map[string]any{"type": kind, "data": data}))
	}
	for _, r := range m.Results {
		add("tool", map[string]any{"content": contentOf(modelapi.Tool, r.Parts), "tool_call_id": r.ID})
	}
	if len(m.Results) > 0 && len(m.Parts)+len(m.Calls) == 0 {
		return list
	}
	data := map[string]any{"content": contentOf(m.Role, m.Parts)}
	var calls []map[string]any
	for _, c := range m.Calls {
		calls = append(calls, map[string]any{"type": "tool_call", "id": c.ID, "name": c.Name, "args": json.RawMessage(c.ArgumentText())})
	}
	if calls != nil {
		data["tool_calls"] = calls
	}
	add(langchainType(m.Role), data)
	return list
}

func responsesItems(m *modelapi.Message) (list [][]byte) {
	for _, r := range m.Results {
		var output strings.Builder
		for _, item := range modelapi.Write(modelapi.Responses, []modelapi.Step{*spoken(modelapi.Assistant, r.Parts)}).Messages {
			var said struct{ Content string }
			if json.Unmarshal(item, &said) == nil {
				output.WriteString(said.Content)
			}
		}
		list = append(list, rawjson.MustMarshal(map[string]any{"type": "function_call_output", "call_id": r.ID, "output": output.String()}))
	}
	said := modelapi.Write(modelapi.Responses, []modelapi.Step{*spoken(m.Role, m.Parts)}).Messages
	for _, item := range said {
		list = append(list, item)
	}
	for _, c := range m.Calls {
		list = append(list, rawjson.MustMarshal(map[string]any{"type": "function_call", "call_id": c.ID, "name": c.Name, "arguments": c.ArgumentText()}))
	}
	if len(list) == 0 {
		list = append(list, rawjson.MustMarshal(map[string]any{"role": m.Role, "content": ""}))
	}
	return list
}
