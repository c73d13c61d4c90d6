package chatfile

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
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

// agents reads an item: a message, a call, or its output. Calls that follow each other,
// or what the model said before them, become one message. Other items, as reasoning, are
// kept as a message of the assistant with the item as its content.
func (c *Conversation) agents(list []member) error {
	id := text(find(list, "id"))
	switch kind := text(find(list, "type")); kind {
	case "message", "":
		if find(list, "role") == nil {
			return fmt.Errorf("neither role nor type: %w", ErrForm)
		}
		said := find(list, "content")
		if joined, ok := agentsText(said); ok {
			said = content(str(joined))
		}
		c.Turns = append(c.Turns, turnOf(id, member{"role", find(list, "role")}, member{"content", content(said)}))
	case "function_call":
		return c.call(id, functionCall(text(find(list, "call_id")), text(find(list, "name")), text(find(list, "arguments"))))
	case "function_call_output":
		c.Turns = append(c.Turns, turnOf(id, member{"role", str("tool")},
			member{"tool_call_id", str(text(find(list, "call_id")))}, member{"content", content(find(list, "output"))}))
	default:
		c.Turns = append(c.Turns, turnOf(id, member{"role", str("assistant")},
			member{"content", json.RawMessage("[" + string(objectFrom(list)) + "]")}))
	}
	return nil
}

// call adds a call to the message of the assistant before it, else makes one.
func (c *Conversation) call(id string, call json.RawMessage) error {
	if n := len(c.Turns); n > 0 {
		list, err := membersOf(c.Turns[n-1].Message)
		if err != nil {
			return err
		}
		if text(find(list, "role")) == "assistant" {
			var calls []json.RawMessage
			at := slices.IndexFunc(list, func(m member) bool { return m.name == "tool_calls" })
			if at >= 0 {
				if err := json.Unmarshal(list[at].value, &calls); err != nil {
					return err
				}
				list = slices.Delete(list, at, at+1)
			}
			all, err := encode(append(calls, call))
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
