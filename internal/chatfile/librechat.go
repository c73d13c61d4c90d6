package chatfile

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// readLibreChat reads the JSON that LibreChat exports of one conversation: {"conversationId", "title",
// "messages": [{"messageId", "parentMessageId", "isCreatedByUser", "text", "content"}]}. With the option
// "recursive" the replies are nested as children, and the list may be called messagesTree. The file
// does not say which branch was on the screen.
func (c *Conversation) readLibreChat(doc object) error {
	x := export{
		id: doc.text("conversationId"), title: doc.text("title"), created: doc["createdAt"],
		system: doc.object("options").text("promptPrefix", "system"), owner: doc.text("user"),
	}
	var walk func(messages []any, parent string, nested bool)
	walk = func(messages []any, parent string, nested bool) {
		for _, one := range messages {
			m := asObject(one)
			id := cmp.Or(m.text("messageId", "id"), "message-"+strconv.Itoa(len(x.entries)+1))
			if _, named := m["parentMessageId"]; named && !nested {
				parent = m.text("parentMessageId")
			}
			x.entries = append(x.entries, c.libreChatMessage(id, parent, one))
			walk(m.list("children"), id, true)
			if !nested {
				parent = id
			}
		}
	}
	messages := doc.list("messagesTree")
	if len(messages) == 0 {
		messages = doc.list("messages")
	}
	walk(messages, "", false)
	if x.created == nil && len(x.entries) > 0 {
		x.created = asObject(x.entries[0].source)["createdAt"]
	}
	return c.take(&x)
}

func (c *Conversation) libreChatMessage(id, parent string, source any) *entry {
	m, role := asObject(source), modelapi.Assistant
	if byUser, said := m["isCreatedByUser"]; byUser == true || !said && roleOf(m.text("sender")) == modelapi.User {
		role = modelapi.User
	}
	e := c.newEntry(id, parent, role, m["createdAt"], source)
	e.model = m.text("model")
	for _, part := range m.list("content") {
		if part != nil {
			libreChatPart(e, part)
		}
	}
	switch {
	case slices.ContainsFunc(e.drafts, func(d *draft) bool { return d.role == role && len(d.parts) > 0 }): // text repeats them
	case m["error"] == true && role == modelapi.Assistant:
		e.note(noteError, m.text("text"))
	default:
		e.text(m.text("text", "content"))
	}
	for _, one := range slices.Concat(m.list("files"), m.list("attachments")) {
		if file := asObject(one); file.text("filename", "filepath") != "" { // other attachments repeat the results of tools
			e.attachment("file", file.text("filename", "filepath"), file.text("text"))
		}
	}
	return e
}

// libreChatPart reads a part of content. Its value stands under the name of its type.
func libreChatPart(e *entry, one any) {
	part := asObject(one)
	kind := part.text("type")
	value := part.object(kind)
	words := cmp.Or(part.text(kind, "text"), value.text("value"), part.object("text").text("value"))
	switch kind {
	case "text":
		e.text(words)
	case "think":
		e.note(noteReasoning, words)
	case "error":
		e.note(noteError, words)
	case "image_file":
		e.attachment("image", value.text("filename", "filepath"), "")
	case "image_url":
		e.add(e.c.fileAt("image", "", cmp.Or(value.text("url"), part.text(kind))))
	case "tool_call":
		libreChatCall(e, value)
	case "agent_update": // says which agent goes on
	default:
		e.unknown(kind, one)
	}
}

// libreChatCall reads a call and its result: {"name", "args", "output"} of agents, or the same
// under the name of its type, as the Assistants API has it.
func libreChatCall(e *entry, call object) {
	first := func(o object, names ...string) any {
		for _, name := range names {
			if o[name] != nil {
				return o[name]
			}
		}
		return nil
	}
	inner := call
	if o := call.object(call.text("type")); o != nil {
		inner = o
	}
	id := e.call(call.text("id"), cmp.Or(inner.text("name"), call.text("type")), first(inner, "args", "arguments", "input"))
	if output := first(inner, "output", "outputs"); output != nil {
		e.result(id, "", e.c.resultParts(output)...)
	}
}
