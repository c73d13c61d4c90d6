package chatfile

import (
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// roles are the names that others have for the roles of chat completions.
var roles = map[string]string{
	"human": "user", "prompter": "user", "gpt": "assistant", "chatgpt": "assistant", "bing": "assistant", "bard": "assistant",
	"ai": "assistant", "model": "assistant", "bot": "assistant", "function_call": "assistant", "observation": "tool",
	"function": "tool",
}

func roleOf(name string) string {
	name = strings.ToLower(name)
	if role, ok := roles[name]; ok {
		return role
	}
	return name
}

// lowerRole changes a message's role to lower case if it is a known one, because a model takes every other spelling
// for a user. A role of the file's own, such as "Narrator", stays as it is.
func lowerRole(message []member) {
	for i, m := range message {
		if m.name != "role" {
			continue
		}
		role := strings.ToLower(text(m.value))
		if role == modelapi.User || modelapi.RoleFor(role) != modelapi.User || roles[role] != "" {
			message[i].value = str(role)
		}
	}
}
