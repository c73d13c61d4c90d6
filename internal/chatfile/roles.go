package chatfile

import (
	"slices"
	"strings"

	"golang.org/x/text/width"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// roles are the names that others have for the roles of chat completions.
var roles = map[string]string{
	"human": "user", "prompter": "user", "gpt": "assistant", "chatgpt": "assistant", "bing": "assistant", "bard": "assistant",
	"ai": "assistant", "model": "assistant", "bot": "assistant", "function_call": "assistant", "observation": "tool",
	"function": "tool",
}

// itemTypes are the types of items that say who speaks, or that the import converts.
var itemTypes = []string{
	"message", "reasoning", "function_call", "function_call_output", "function_call_result", "human", "ai", "system", "tool", "function", "chat",
}

// keyword returns a role or a type as programs spell it: in lower case and plain letters, without spaces or a period around it.
func keyword(written string) string {
	return strings.TrimSuffix(strings.ToLower(strings.TrimSpace(width.Fold.String(written))), ".")
}

// spellRole returns a known role as a keyword, because a model takes every other spelling for a user. A role of the
// file's own, such as "Narrator", is only trimmed.
func spellRole(written string) string {
	role := keyword(written)
	if role == modelapi.User || modelapi.RoleFor(role) != modelapi.User || roles[role] != "" {
		return role
	}
	return strings.TrimSpace(written)
}

func roleOf(name string) string {
	name = strings.ToLower(spellRole(name))
	if role, ok := roles[name]; ok {
		return role
	}
	return name
}

// normalizeRole applies [spellRole] to a message.
func normalizeRole(message []member) {
	for i, m := range message {
		if m.name != "role" {
			continue
		}
		written := text(m.value)
		if role := spellRole(written); role != written {
			message[i].value = rawjson.AppendString(nil, role)
		}
	}
}

// normalizeType changes an item's type to its keyword if it is a known one.
func normalizeType(item []member) {
	for i, m := range item {
		if m.name == "type" && slices.Contains(itemTypes, keyword(text(m.value))) {
			item[i].value = str(keyword(text(m.value)))
		}
	}
}
