package redislist

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// Roles returns the roles, other than its stored role, that a client of Redis may read from a
// message: system, user, assistant or tool. The writer must be allowed to say each of them.
//
// Content and metadata are judged separately, because an edit can replace one and keep the other.
func Roles(role string, content, metadata []byte) []string {
	if role != Value {
		return nil
	}
	roles := rolesIn(textOf(content))
	if n, ok := NoteOf(metadata); ok {
		roles = append(roles, rolesIn(n.Bytes)...)
		if n.Shape != Text {
			roles = append(roles, modelapi.RoleFor(Value)) // see Note.whole
		}
	}
	slices.Sort(roles)
	return slices.Compact(roles)
}

// readsAs reports whether no framework reads another role from an element.
func readsAs(element []byte, role string) bool {
	return !slices.ContainsFunc(rolesIn(element), func(r string) bool { return r != modelapi.RoleFor(role) })
}

// rolesIn returns each role that some framework, with some JSON parser, may read from an element.
func rolesIn(element []byte) []string {
	if !bytes.HasPrefix(bytes.TrimLeft(element, " \t\r\n\x00\ufeff\ufffd"), []byte("{")) {
		return nil // U+FFFD matches bytes that are no UTF-8, such as the byte order mark of UTF-16
	}
	if json.Valid(element) {
		return appendRoles(nil, element, maxNesting)
	}
	// Other parsers accept more: Python's reads NaN, byte order marks and UTF-16.
	plain := bytes.ToLower(bytes.ReplaceAll(element, []byte{0}, nil))
	for _, sign := range []string{`"role"`, `"type"`, `\u00`} {
		if bytes.Contains(plain, []byte(sign)) {
			return []string{modelapi.System, modelapi.User, modelapi.Assistant, modelapi.Tool}
		}
	}
	return nil
}

// maxNesting is how deep frameworks look for a role: data.additional_kwargs.role.
const maxNesting = 3

// appendRoles appends the roles that an object names. It looks at each of several members of one
// name, and ignores the case of names, because parsers differ in both.
func appendRoles(roles []string, object []byte, depth int) []string {
	if depth == 0 {
		return roles
	}
	var fields []json.RawMessage // LangChain's: they count only in an object of one of its types
	langchain := false
	for name, value := range modelapi.Members(object) {
		is := func(want string) bool { return strings.EqualFold(name, want) }
		switch {
		case is("role"):
			roles = appendRole(roles, modelapi.NamedRole(strings.ToLower(strings.TrimSpace(stringOf(value)))))
		case is("type"):
			kind := strings.ToLower(stringOf(value))
			role, known := langchainTypes[modelapi.LangChainType(kind)]
			langchain = langchain || known
			roles = appendRole(appendRole(roles, role), itemRole(kind))
		case is("additional_kwargs"): // LlamaIndex lets them override the members of the message
			roles = appendRoles(roles, value, depth-1)
		case is("data"), is("kwargs"):
			fields = append(fields, value)
		case is("content") && value[0] == '[':
			roles = appendParts(roles, modelapi.Stored{Content: value})
		case is("parts") && value[0] == '[':
			roles = appendParts(roles, modelapi.Stored{More: rawjson.MustMarshal(map[string]any{"parts": value})})
		}
	}
	for i := 0; langchain && i < len(fields); i++ {
		roles = appendRoles(roles, fields[i], depth-1)
	}
	return roles
}

// appendParts appends the roles of the tool calls and results among the parts of a message.
func appendParts(roles []string, parts modelapi.Stored) []string {
	parts.Role = modelapi.Assistant // the role whose calls are kept
	m := modelapi.Read(parts)
	if len(m.Results) > 0 {
		roles = appendRole(roles, modelapi.Tool)
	}
	if len(m.Calls) > 0 {
		roles = appendRole(roles, modelapi.Assistant)
	}
	return roles
}

func appendRole(roles []string, role string) []string {
	if role == "" || slices.Contains(roles, role) {
		return roles
	}
	return append(roles, role)
}

// langchainTypes has the types of LangChain's messages. Those without a role name it in their data.
var langchainTypes = map[string]string{
	"system": modelapi.System, "developer": modelapi.System, "human": modelapi.User, "user": modelapi.User,
	"ai": modelapi.Assistant, "assistant": modelapi.Assistant, "tool": modelapi.Tool, "function": modelapi.Tool,
	"chat": "", "generic": "",
	"remove":      modelapi.System, // deletes any message of the history
	"constructor": modelapi.System, // builds an object of any class
}

// itemRole returns the role of an item of OpenAI's Responses by its type, or "".
func itemRole(kind string) string {
	switch {
	case strings.HasSuffix(kind, "_output"), strings.HasSuffix(kind, "_call_result"), kind == "mcp_list_tools":
		return modelapi.Tool
	case strings.HasSuffix(kind, "_call"), kind == "reasoning", kind == "mcp_approval_request":
		return modelapi.Assistant
	case kind == "item_reference", kind == "compaction": // stand for messages of any role
		return modelapi.System
	}
	return ""
}
