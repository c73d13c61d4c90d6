package responses

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// historyForm says how much of a history a server gets in its original form. Each form suits more servers than the one before.
type historyForm int

const (
	asStored historyForm = iota
	bare                 // without reasoning, signatures and ids, which only their own server or account can read
	retold               // for Chat Completions: tool calls and results as text, for chat templates that have no place for them
)

// The members that a bare history keeps.
var (
	itemMembers    = []string{"type", "role", "content", "call_id", "name", "namespace", "arguments", "input", "output"}
	messageMembers = []string{"role", "content", "name", "tool_calls", "tool_call_id"}
	callMembers    = []string{"id", "type", "function", "custom"}
)

// opening stands before a conversation that the assistant begins. Many chat templates need a user's message first.
const opening = "[The conversation begins.]"

// history returns the history in the form that the server gets now.
func (r *Request) history(history []json.RawMessage) any {
	if !r.chat {
		history = withoutSpeakers(history)
	}
	if !r.chat && r.form == asStored {
		return history
	}
	list := make([]Fields, 0, len(history)+1)
	if r.instructions != "" {
		list = append(list, Fields{"role": encode("system"), "content": encode(r.instructions)})
	}
	for _, raw := range history {
		switch f := members(raw); {
		case r.chat:
			list = append(list, chatMessage(f, r.form))
		case text(f["type"]) == "reasoning":
		case f["role"] != nil || strings.HasPrefix(text(f["type"]), "function_call") || strings.HasPrefix(text(f["type"]), "custom_tool_call"):
			list = append(list, only(f, itemMembers))
		default:
			delete(f, "id")
			list = append(list, f)
		}
	}
	switch {
	case r.hasResponses:
		return withParallelCalls(list)
	case r.chat:
		return alternating(withParallelCalls(list))
	}
	return list
}

// withoutSpeakers returns items of Responses without the name that a message may have only in Chat Completions.
func withoutSpeakers(items []json.RawMessage) []json.RawMessage {
	items = append([]json.RawMessage{}, items...)
	for i, raw := range items {
		if !bytes.Contains(raw, []byte(`"name"`)) {
			continue
		}
		if f := members(raw); f["role"] != nil {
			delete(f, "name")
			items[i] = encode(f)
		}
	}
	return items
}

// only removes all members but the named ones.
func only(f Fields, names []string) Fields {
	maps.DeleteFunc(f, func(name string, _ json.RawMessage) bool { return !slices.Contains(names, name) })
	return f
}

// others returns the members beside the named ones.
func others(f Fields, names []string) Fields {
	f = maps.Clone(f)
	maps.DeleteFunc(f, func(name string, _ json.RawMessage) bool { return slices.Contains(names, name) })
	return f
}

// chatMessage puts a message into a form. Calls of custom tools become calls of functions, as their tools do.
func chatMessage(f Fields, form historyForm) Fields {
	if form != asStored {
		only(f, messageMembers)
	}
	if form == retold && text(f["role"]) == "tool" {
		return Fields{"role": encode("user"), "content": joinContent(encode("[Result of the tool]"), f["content"])}
	}
	if f["content"] == nil {
		f["content"] = encode(nil)
	}
	calls := elements(f["tool_calls"])
	for i := range calls {
		call := members(calls[i])
		if custom := members(call["custom"]); custom != nil {
			call["type"] = encode("function")
			call["function"] = encode(object{"name": custom["name"], "arguments": string(encode(object{"input": custom["input"]}))})
			delete(call, "custom")
		}
		if form != asStored {
			only(call, callMembers)
		}
		calls[i] = encode(call)
		if form == retold {
			function := members(call["function"])
			f["content"] = joinContent(f["content"], encode(fmt.Sprintf("[Called the tool %s with %s]", text(function["name"]), text(function["arguments"]))))
		}
	}
	delete(f, "tool_calls")
	if len(calls) > 0 && form != retold {
		f["tool_calls"] = encode(calls)
	}
	return f
}

// signed reports whether a message has calls to which a server has attached something.
func signed(message Fields) bool {
	calls := elements(message["tool_calls"])
	return len(calls) > 0 && len(others(message, messageMembers))+len(others(members(calls[0]), callMembers)) > 0
}

// withParallelCalls puts the calls of a signed answer back into one message. A history has a message for each call, which
// all chat templates take. But a server that signs only the first call of an answer refuses an answer without a signature.
func withParallelCalls(list []Fields) (out []Fields) {
	var first Fields
	for _, f := range list {
		switch {
		case signed(f):
			first = f
		case first != nil && f["tool_calls"] != nil && absent(f["content"]):
			first["tool_calls"] = encode(append(elements(first["tool_calls"]), elements(f["tool_calls"])...))
			continue
		case text(f["role"]) != "tool":
			first = nil
		}
		out = append(out, f)
	}
	return out
}

// alternating gives messages the order that the common chat templates take: one system message, then a user's, and no
// role twice in a row. Instructions that close a conversation stay last, as a user's message. At the top they would leave
// the model to continue its finished answer.
func alternating(list []Fields) (out []Fields) {
	closing := len(list)
	for closing > 0 && text(list[closing-1]["role"]) == "system" {
		closing--
	}
	if closing > 0 {
		for _, f := range list[closing:] {
			f["role"] = encode("user")
		}
	}
	var system, rest []Fields
	for _, f := range list {
		if text(f["role"]) == "system" {
			system = append(system, f)
		} else {
			rest = append(rest, f)
		}
	}
	if len(rest) == 0 || text(rest[0]["role"]) != "user" {
		system = append(system, Fields{"role": encode("user"), "content": encode(opening)})
	}
	for list = append(system, rest...); len(list) > 0; {
		n := 1
		for n < len(list) && bytes.Equal(list[n]["role"], list[0]["role"]) && text(list[0]["role"]) != "tool" && list[n-1]["tool_calls"] == nil {
			n++
		}
		out, list = append(out, joinMessages(list[:n])), list[n:]
	}
	return out
}

// joinMessages makes one message of several of one role. Only the last one may have calls.
func joinMessages(row []Fields) Fields {
	last := row[len(row)-1]
	if len(row) == 1 {
		return last
	}
	speakers := slices.ContainsFunc(row, func(f Fields) bool { return f["name"] != nil && !bytes.Equal(f["name"], last["name"]) })
	var contents []json.RawMessage
	for _, f := range row {
		if speakers && !absent(f["content"]) {
			contents = append(contents, encode(cmp.Or(text(f["name"]), text(f["role"]))+":"))
		}
		contents = append(contents, f["content"])
	}
	last["content"] = joinContent(contents...)
	if speakers {
		delete(last, "name")
	}
	return last
}

// joinContent joins contents of Chat Completions. The result is a string if they have only text.
func joinContent(contents ...json.RawMessage) json.RawMessage {
	var parts []json.RawMessage
	var texts []string
	for _, content := range contents {
		if s := text(content); s != "" {
			parts, texts = append(parts, encode(object{"type": "text", "text": content})), append(texts, s)
		}
		for _, part := range elements(content) {
			if f := members(part); text(f["type"]) == "text" {
				texts = append(texts, text(f["text"]))
			}
			parts = append(parts, part)
		}
	}
	if len(texts) == len(parts) {
		return encode(strings.Join(texts, "\n\n"))
	}
	return encode(parts)
}

// Transcript returns a history of Chat Completions as plain text, without its system messages.
func Transcript(history []json.RawMessage) string {
	var b strings.Builder
	for _, raw := range history {
		if changed := NoMedia.replace(raw, noteFor(true)); changed != nil {
			raw = changed
		}
		f := members(raw)
		if role := text(f["role"]); role != "system" {
			fmt.Fprintf(&b, "%s: %s\n\n", role, text(joinContent(chatMessage(f, retold)["content"])))
		}
	}
	return b.String()
}

// DigitsOverflow reports whether a request exceeds tokens because of its digits, each of which is a token for
// many models. The history is one of Chat Completions.
func DigitsOverflow(fields Fields, history []json.RawMessage, tokens int) bool {
	transcript, digits := Transcript(history), 0
	for _, c := range transcript {
		if '0' <= c && c <= '9' {
			digits++
		}
	}
	rest := modelapi.Tokens(PromptBytes(fields, history) + len(transcript) - digits)
	return rest <= tokens && rest+digits > tokens
}

// PromptBytes returns the size of what no shortening takes from a request: its instructions, tools and leading system messages.
func PromptBytes(fields Fields, history []json.RawMessage) int {
	size := len(fields["instructions"]) + len(fields["tools"])
	for _, message := range history {
		if modelapi.RoleFor(text(members(message)["role"])) != modelapi.System {
			break
		}
		size += len(message)
	}
	return size
}

// ForbidsTruncation reports whether a request itself says that nothing may be left out of its history.
func ForbidsTruncation(fields Fields) bool { return text(fields["truncation"]) == "disabled" }
