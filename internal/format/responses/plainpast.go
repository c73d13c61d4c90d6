package responses

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// recentMessages at the end of a chat are always translated, so a short chat has no plain past.
const recentMessages = 16

// plainPast returns the range of the messages behind the leading instructions that have only a role and a text. Such
// messages are valid as they are, in both APIs. A whole turn and a further question follow the range, so the new turn can be
// found without it.
func plainPast(messages []json.RawMessage) (from, to int) {
	var before, last string // the roles of the two previous messages
	for i, message := range messages[:max(len(messages)-recentMessages, 0)] {
		role := plainRole(message)
		switch {
		case i == from && (role == "system" || role == "developer"):
			from, to = i+1, i+1
		case role != "user" && role != "assistant":
			return from, to
		case before == "user" && last == "assistant" && role == "user":
			to = i - 2
		}
		before, last = last, role
	}
	return from, to
}

// plainRole returns the role of a message that has just one role and one text, and otherwise "". The message is valid JSON.
func plainRole(message json.RawMessage) string {
	if message[0] != '{' {
		return ""
	}
	list := slices.AppendSeq(make([][]byte, 0, 4), rawjson.Inner(message))
	if len(list) != 4 {
		return ""
	}
	role, content := list[:2], list[2:]
	if string(content[0]) == `"role"` {
		role, content = content, role
	}
	words := text(content[1])
	if string(role[0]) != `"role"` || string(content[0]) != `"content"` || strings.TrimSpace(words) == "" || strings.Contains(words, BreakMark) {
		return ""
	}
	return text(role[1])
}
