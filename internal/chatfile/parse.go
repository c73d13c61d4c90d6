package chatfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// MaxDepth bounds the nesting of a conversation: twice what a node takes of a value.
const MaxDepth = 2 * session.MaxJSONDepth

// ErrForm says that a file holds no conversations in a form that is known.
var ErrForm = errors.New("no conversation in a form that is known; docs/develop/import-export.md lists them")

// Parse reads one conversation, in causeway's format or in that of another program. name is the
// id for a conversation that has none. findFile finds attachments beside the file, and may be nil.
// See also [Conversation.Incomplete].
func Parse(doc json.RawMessage, name string, findFile FindFile) (c Conversation, err error) {
	var list []member
	if isObject(doc) {
		if list, err = membersOf(doc); err != nil {
			return c, err
		}
	}
	// LibreChat nests each reply in the message before it.
	if !isLibreChat(list) && rawjson.Depth(doc) > MaxDepth {
		return c, fmt.Errorf("a conversation may be nested %d deep", MaxDepth)
	}
	if find(list, "turns") != nil {
		return parseLine(doc)
	}
	if c, err = parseOther(doc, list, findFile); err == nil {
		err = c.checkWhole(doc)
	}
	if c.ID == "" && !errors.Is(err, ErrForm) {
		c.ID = name
	}
	return c, err
}

// parseOther tells the format of another program by its members, and reads it.
func parseOther(doc json.RawMessage, list []member, findFile FindFile) (c Conversation, err error) {
	var read func(object) error
	switch {
	case !isObject(doc):
		var items []json.RawMessage
		if err := json.Unmarshal(doc, &items); err != nil || len(items) == 0 || !isItem(items[0]) {
			return c, errors.Join(err, fmt.Errorf("not a JSON object: %w", ErrForm))
		}
		return fromItems("", items)
	case find(list, "mapping") != nil:
		read = func(o object) error { return c.readChatGPT(o, list, findFile) }
	case find(list, "chat_messages") != nil:
		read = c.readClaude
	case isOpenWebUI(list):
		read = func(o object) error { return c.readOpenWebUI(o, list) }
	case isLibreChat(list):
		read = c.readLibreChat
	case find(list, "conversations") != nil:
		return fromShareGPT(list)
	case find(list, "messages") != nil:
		return fromMessages(list, "messages")
	case find(list, "items") != nil:
		return fromMessages(list, "items")
	case find(list, "body") != nil: // a request of a batch
		inner, fault := membersOf(find(list, "body"))
		if fault != nil || find(inner, "messages") == nil {
			return c, ErrForm
		}
		if c, err = fromMessages(inner, "messages"); c.ID == "" {
			c.ID = text(find(list, "custom_id"))
		}
		return c, err
	case find(list, "id") != nil:
		return c, fmt.Errorf("turns is missing: %w", ErrForm)
	default:
		return c, ErrForm
	}
	v, err := decode(doc)
	if err == nil {
		err = read(asObject(v))
	}
	return c, err
}

// has reports whether a value is an object with one of the named members.
func has(value json.RawMessage, names ...string) bool {
	if !isObject(value) {
		return false
	}
	var members map[string]json.RawMessage
	return json.Unmarshal(value, &members) == nil && slices.ContainsFunc(names, func(name string) bool { return members[name] != nil })
}

func isOpenWebUI(list []member) bool {
	return has(find(list, "chat"), "history", "messages") || has(find(list, "history"), "messages")
}

func isLibreChat(list []member) bool {
	if find(list, "conversationId") == nil || find(list, "turns") != nil {
		return false
	}
	var messages []json.RawMessage
	return find(list, "messagesTree") != nil ||
		json.Unmarshal(find(list, "messages"), &messages) == nil && (len(messages) == 0 || !has(messages[0], "role", "type", "lc"))
}

// fromMessages reads an object with a list of messages or items: chat completions and
// fine-tuning of OpenAI, LangChain, sessions of OpenAI Agents. What else it says is kept
// as meta.
func fromMessages(list []member, name string) (Conversation, error) {
	var items []json.RawMessage
	if err := json.Unmarshal(find(list, name), &items); err != nil {
		return Conversation{}, fmt.Errorf("%s: %w", name, err)
	}
	id := ""
	for _, one := range []string{"id", "session_id", "conversation_id", "thread_id"} {
		id = idOf(find(list, one))
		if id != "" {
			break
		}
	}
	c, err := fromItems(id, items)
	c.rest(list, name, "id", "session_id", "conversation_id", "thread_id")
	c.readOwner(list)
	return c, err
}

// readOwner takes the owner from the members in which requests to OpenAI and logs of chats name the person.
func (c *Conversation) readOwner(list []member) {
	for name, value := range modelapi.Members(find(list, "metadata")) {
		if name == session.UserLabel {
			c.AddLabel(session.UserLabel, strings.TrimSpace(idOf(value)))
		}
	}
	for _, name := range []string{session.SafetyLabel, "user", "user_id"} {
		c.AddLabel(session.UserLabel, strings.TrimSpace(idOf(find(list, name))))
	}
}

// idOf gives an id, which may be a number.
func idOf(b json.RawMessage) string {
	var n json.Number
	if s := text(b); s != "" || json.Unmarshal(b, &n) != nil {
		return s
	}
	return n.String()
}

// rest keeps the members that were not read as meta, or in the context if they are too long for a label.
func (c *Conversation) rest(list []member, read ...string) {
	var rest []member
	for _, m := range list {
		if string(m.value) != "null" && !slices.Contains(read, m.name) {
			rest = append(rest, m)
		}
	}
	if len(rest) > 0 {
		c.Meta = objectFrom(rest)
	}
	if len(labelMeta)+len(c.Meta) > session.MaxLabelBytes { // as a list of tools usually is
		c.Context, c.Meta = objectFrom([]member{{labelMeta, c.Meta}}), nil
	}
}

// fromItems reads a list of messages or items, each in whatever form it is.
func fromItems(id string, items []json.RawMessage) (Conversation, error) {
	c := Conversation{ID: id, Turns: []Turn{}}
	for i, item := range items {
		list, err := membersOf(item)
		if err != nil {
			return c, fmt.Errorf("message %d: %w", i+1, err)
		}
		normalizeRole(list)
		normalizeType(list)
		switch {
		case isLangChain(list):
			err = c.langChain(list)
		case find(list, "role") == nil || isAgentsMessage(list):
			err = c.agents(list)
		default:
			c.Turns = append(c.Turns, plainTurn(list))
		}
		if err == nil {
			err = c.checkLastTurn(i+1, item)
		}
		if err != nil {
			return c, fmt.Errorf("message %d: %w", i+1, err)
		}
	}
	return c, nil
}

// plainTurn takes a message of chat completions as it is.
func plainTurn(list []member) Turn {
	var t Turn
	var said []member
	for _, m := range list {
		switch {
		case m.name == "id":
			t.ID = usableID(idOf(m.value))
		case string(m.value) == "null" && m.name != "content":
		default:
			said = append(said, m)
		}
	}
	if find(said, "content") == nil && find(said, "tool_calls") == nil {
		said = append(said, member{"content", json.RawMessage("null")})
	}
	t.Message = objectFrom(said)
	return t
}

// turnOf makes a turn of members that have a value.
func turnOf(id string, list ...member) Turn {
	var said []member
	for _, m := range list {
		if m.value != nil {
			said = append(said, m)
		}
	}
	return Turn{ID: usableID(id), Message: objectFrom(said)}
}

// str is a JSON string, or nil for an empty one.
func str(s string) json.RawMessage {
	if s == "" {
		return nil
	}
	return rawjson.AppendString(nil, s)
}

// content is what a message says, null if that is nothing.
func content(b json.RawMessage) json.RawMessage {
	if b == nil {
		return json.RawMessage("null")
	}
	return b
}

func isItem(one json.RawMessage) bool {
	list, err := membersOf(one)
	if err != nil {
		return false
	}
	for _, name := range []string{"turns", "messages", "conversations", "mapping", "items", "body", "chat_messages", "chat", "messagesTree"} {
		if find(list, name) != nil {
			return false
		}
	}
	return find(list, "role") != nil || find(list, "type") != nil
}
