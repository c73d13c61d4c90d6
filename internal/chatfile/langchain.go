package chatfile

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// isLangChain tells a message of LangChain: {"type": "human", "data": {…}} as
// messages_to_dict gives it, {"lc": 1, "id": […, "HumanMessage"], "kwargs": {…}} as dumps
// does, or {"type": "human", "content": …}.
func isLangChain(list []member) bool {
	if find(list, "lc") != nil && find(list, "kwargs") != nil {
		return true
	}
	switch keyword(text(find(list, "type"))) {
	case "human", "ai", "system", "tool", "function", "chat", "humanmessagechunk", "aimessagechunk":
		return find(list, "role") == nil && (isObject(find(list, "data")) || find(list, "content") != nil)
	}
	return false
}

func (c *Conversation) langChain(list []member) error {
	kind, data := text(find(list, "type")), list
	var err error
	if b := find(list, "data"); isObject(b) {
		data, err = membersOf(b)
	}
	if find(list, "lc") != nil {
		var class []string
		if err := json.Unmarshal(find(list, "id"), &class); err != nil || len(class) == 0 {
			return errors.Join(err, errors.New("id names no class"))
		}
		kind = class[len(class)-1]
		data, err = membersOf(find(list, "kwargs"))
	}
	if err != nil {
		return err
	}
	kind = strings.TrimSuffix(strings.TrimSuffix(keyword(kind), "chunk"), "message")
	role := roleOf(kind)
	if kind == "chat" {
		role = roleOf(text(find(data, "role")))
	}
	calls, err := langChainCalls(data)
	if err != nil {
		return err
	}
	said, err := withoutCalls(find(data, "content"), calls)
	if err != nil {
		return err
	}
	c.Turns = append(c.Turns, turnOf(text(find(data, "id")), member{"role", str(role)},
		member{"name", str(text(find(data, "name")))}, member{"tool_call_id", str(text(find(data, "tool_call_id")))},
		member{"content", content(said)}, member{"tool_calls", calls}))
	return nil
}

// withoutCalls removes the blocks of a content that repeat one of the calls. LangChain keeps a call both
// in tool_calls and as the block that the model wrote, and a session would take these for two calls.
func withoutCalls(said, calls json.RawMessage) (json.RawMessage, error) {
	var blocks []json.RawMessage
	var named []struct{ ID string }
	if json.Unmarshal(said, &blocks) != nil || json.Unmarshal(calls, &named) != nil {
		return said, nil // a text, or no calls
	}
	all := len(blocks)
	blocks = slices.DeleteFunc(blocks, func(one json.RawMessage) bool {
		block, _ := membersOf(one) // a text among the blocks has no members
		id := cmp.Or(text(find(block, "call_id")), text(find(block, "id")))
		return id != "" && slices.Contains([]string{"tool_use", "tool_call", "function_call"}, text(find(block, "type"))) &&
			slices.ContainsFunc(named, func(c struct{ ID string }) bool { return c.ID == id })
	})
	switch len(blocks) {
	case all:
		return said, nil
	case 0:
		return nil, nil
	}
	return rawjson.Marshal(blocks)
}

// langChainCalls gives the calls as chat completions have them: those of the provider if
// they are there, else made of {"name", "args", "id"}.
func langChainCalls(data []member) (json.RawMessage, error) {
	if more, err := membersOf(find(data, "additional_kwargs")); err == nil {
		if calls := find(more, "tool_calls"); calls != nil && string(calls) != "null" && string(calls) != "[]" {
			return calls, nil
		}
	}
	var calls []struct {
		ID   string          `json:"id"`
		Name string          `json:"name"`
		Args json.RawMessage `json:"args"`
	}
	if b := find(data, "tool_calls"); b != nil {
		if err := json.Unmarshal(b, &calls); err != nil {
			return nil, err
		}
	}
	var made []json.RawMessage
	for _, one := range calls {
		made = append(made, functionCall(one.ID, one.Name, string(content(one.Args))))
	}
	if made == nil {
		return nil, nil
	}
	return rawjson.Marshal(made)
}

// functionCall is a call as chat completions have it; the arguments are JSON as text.
func functionCall(id, name, arguments string) json.RawMessage {
	said := objectFrom([]member{{"name", str(name)}, {"arguments", content(str(arguments))}})
	list := []member{{"type", str("function")}, {"function", said}}
	if id != "" {
		list = append([]member{{"id", str(id)}}, list...)
	}
	return objectFrom(list)
}
