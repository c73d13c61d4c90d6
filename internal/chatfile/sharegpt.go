package chatfile

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

// fromShareGPT reads {"conversations": [{"from": "human", "value": "…"}, …]}, with "system"
// and "tools" beside it, as training data has it. A function_call is a call of a tool, the
// observation behind it its result.
func fromShareGPT(list []member) (Conversation, error) {
	c := Conversation{ID: idOf(find(list, "id")), Turns: []Turn{}}
	c.rest(list, "id", "conversations", "system")
	c.readOwner(list)
	if system := text(find(list, "system")); system != "" {
		c.Turns = append(c.Turns, turnOf("", member{"role", str("system")}, member{"content", str(system)}))
	}
	var turns []json.RawMessage
	if err := json.Unmarshal(find(list, "conversations"), &turns); err != nil {
		return c, fmt.Errorf("conversations: %w", err)
	}
	called := ""
	for i, one := range turns {
		said, err := membersOf(one)
		if err != nil {
			return c, fmt.Errorf("conversations[%d]: %w", i, err)
		}
		if find(said, "from") == nil && find(said, "role") != nil {
			normalizeRole(said)
			c.Turns = append(c.Turns, plainTurn(said))
			if err := c.checkLastTurn(i+1, one); err != nil {
				return c, err
			}
			continue
		}
		from, value := strings.TrimSpace(text(find(said, "from"))), find(said, "value")
		if from == "" {
			return c, fmt.Errorf("conversations[%d]: from is missing", i)
		}
		role := member{"role", str(roleOf(from))}
		if call := callIn(value); keyword(from) == "function_call" && call != nil {
			called = text(find(call, "name"))
			c.Turns = append(c.Turns, turnOf("", role, member{"content", json.RawMessage("null")},
				member{"tool_calls", json.RawMessage("[" + string(objectFrom(call)) + "]")}))
			continue
		}
		name := json.RawMessage(nil)
		if roleOf(from) == "tool" {
			name = str(called)
		}
		c.Turns = append(c.Turns, turnOf("", role, member{"name", name}, member{"content", content(value)}))
		if err := c.checkLastTurn(i+1, one); err != nil {
			return c, err
		}
	}
	return c, nil
}

// callIn reads a call, which usually stands as text: {"name": …, "arguments": …}.
func callIn(value json.RawMessage) []member {
	list, err := membersOf([]byte(cmp.Or(text(value), string(value))))
	if err != nil || text(find(list, "name")) == "" {
		return nil
	}
	return list
}

// usableID gives an id that messages can have, else none: then the place names the message.
func usableID(id string) string {
	if session.ValidName(id) && !session.ReservedID(id) {
		return id
	}
	return ""
}
