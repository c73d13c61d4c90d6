package chatfile

import (
	"encoding/json"
	"errors"
	"strings"
)

// isLangChain tells a message of LangChain: {"type": "human", "data": {…}} as
// messages_to_dict gives it, {"lc": 1, "id": […, "HumanMessage"], "kwargs": {…}} as dumps
// does, or {"type": "human", "content": …}.
func isLangChain(list []member) bool {
	if find(list, "lc") != nil && find(list, "kwargs") != nil {
		return true
	}
	switch text(find(list, "type")) {
	case "human", "ai", "system", "tool", "function", "chat", "HumanMessageChunk", "AIMessageChunk":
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
	kind = strings.ToLower(strings.TrimSuffix(strings.TrimSuffix(kind, "Chunk"), "Message"))
	role := roleOf(kind)
	if kind == "chat" {
		role = roleOf(text(find(data, "role")))
	}
	calls, err := langChainCalls(data)
	if err != nil {
		return err
	}
	c.Turns = append(c.Turns, turnOf(text(find(data, "id")), member{"role", str(role)},
		member{"name", str(text(find(data, "name")))}, member{"tool_call_id", str(text(find(data, "tool_call_id")))},
		member{"content", content(find(data, "content"))}, member{"tool_calls", calls}))
	return nil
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
	return encode(made)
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
