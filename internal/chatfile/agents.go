package chatfile

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// isAgentsMessage tells a message of the Responses API, which OpenAI Agents keep in their
// sessions, from one of chat completions: its content has parts that only it has.
func isAgentsMessage(list []member) bool {
	if text(find(list, "type")) == "message" {
		return true
	}
	_, ok := agentsText(find(list, "content"))
	return ok
}

// agents reads an item of the Responses API or of an Agents SDK. Plain messages, function calls and their outputs get
// the form of chat completions: calls that follow each other, and what the model said before them, become one message.
// Other items of the API stay as they are, so that they go back to it unchanged.
func (c *Conversation) agents(list []member) error {
	id, callID := text(find(list, "id")), cmp.Or(text(find(list, "call_id")), text(find(list, "callId")))
	switch kind := text(find(list, "type")); {
	case kind == "" && find(list, "role") == nil:
		return fmt.Errorf("neither role nor type: %w", ErrForm)
	case c.staysItem(kind, list):
		c.Turns = append(c.Turns, itemTurn(list))
	case kind == "message" || kind == "":
		if find(list, "role") == nil {
			return fmt.Errorf("a message without a role: %w", ErrForm)
		}
		said := find(list, "content")
		if joined, ok := agentsText(said); ok {
			said = content(str(joined))
		}
		c.Turns = append(c.Turns, turnOf(id, member{"role", find(list, "role")}, member{"content", content(said)}))
	case kind == "function_call":
		return c.call(id, functionCall(callID, text(find(list, "name")), text(find(list, "arguments"))))
	case kind == "function_call_output" || kind == "function_call_result":
		output := find(list, "output")
		if kind == "function_call_result" && isObject(output) { // the SDK for JavaScript has one part without a list
			output = json.RawMessage("[" + string(output) + "]")
		}
		c.Turns = append(c.Turns, turnOf(id, member{"role", str("tool")}, member{"tool_call_id", str(callID)}, member{"content", content(output)}))
	default: // a model is shown no reasoning, and the JSON of anything else
		c.Turns = append(c.Turns, turnOf(id, member{"role", str("assistant")},
			member{"content", json.RawMessage("[" + string(objectFrom(list)) + "]")}))
	}
	return nil
}

// staysItem reports whether an item of the Responses API would lose something in the form of chat completions. The
// API ties reasoning to the rest of its answer, so what the model says behind such an item stays an item too.
func (c *Conversation) staysItem(kind string, list []member) bool {
	given := func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return string(content(find(list, name))) != "null" })
	}
	switch {
	case kind == "" || kind == "function_call_output":
		return false
	case given("callId", "providerData") || kind == "hosted_tool_call": // the SDK for JavaScript has forms of its own
		return false
	case kind == "function_call" || kind == "message" && text(find(list, "role")) == modelapi.Assistant:
		return given("phase", "namespace", "caller") || len(c.Turns) > 0 && c.Turns[len(c.Turns)-1].isModelsItem()
	}
	return kind != "message"
}

// isModelsItem reports whether a turn is an item that the model wrote.
func (t *Turn) isModelsItem() bool {
	list, err := membersOf(t.Message)
	return err == nil && find(list, "type") != nil && text(find(list, "role")) == modelapi.Assistant
}

// itemTurn takes an item as it is, with the role that a node would give it.
func itemTurn(list []member) Turn {
	id := text(find(list, "id"))
	list = slices.DeleteFunc(slices.Clone(list), func(m member) bool { return m.name == "id" })
	if find(list, "role") == nil {
		role := modelapi.RoleOf(modelapi.Stored{More: objectFrom(list)})
		list = slices.Insert(list, 0, member{"role", str(role)})
	}
	return turnOf(id, list...)
}

// call adds a call to the message of the assistant before it, else makes one.
func (c *Conversation) call(id string, call json.RawMessage) error {
	if n := len(c.Turns); n > 0 {
		list, err := membersOf(c.Turns[n-1].Message)
		if err != nil {
			return err
		}
		if text(find(list, "role")) == "assistant" && !c.Turns[n-1].isModelsItem() {
			var calls []json.RawMessage
			at := slices.IndexFunc(list, func(m member) bool { return m.name == "tool_calls" })
			if at >= 0 {
				if err := json.Unmarshal(list[at].value, &calls); err != nil {
					return err
				}
				list = slices.Delete(list, at, at+1)
			}
			all, err := rawjson.Marshal(append(calls, call))
			c.Turns[n-1].Message = objectFrom(append(list, member{"tool_calls", all}))
			return err
		}
	}
	c.Turns = append(c.Turns, turnOf(id, member{"role", str("assistant")}, member{"content", json.RawMessage("null")},
		member{"tool_calls", json.RawMessage("[" + string(call) + "]")}))
	return nil
}

// agentsText joins parts that are text only; ok is false for other contents.
func agentsText(said json.RawMessage) (joined string, ok bool) {
	var parts []struct {
		Type string  `json:"type"`
		Text *string `json:"text"`
	}
	if json.Unmarshal(said, &parts) != nil || len(parts) == 0 {
		return "", false
	}
	var b strings.Builder
	for _, p := range parts {
		if p.Type != "input_text" && p.Type != "output_text" || p.Text == nil {
			return "", false
		}
		b.WriteString(*p.Text)
	}
	return b.String(), true
}
