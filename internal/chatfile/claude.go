package chatfile

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// readClaude reads one conversation of conversations.json in Claude's data export:
// {"uuid", "name", "account": {"uuid"}, "chat_messages": [{"uuid", "sender", "text", "content", "attachments", "files"}]}.
// Older exports name no parents: there each message replies to the one before it.
func (c *Conversation) readClaude(doc object) error {
	x := export{
		id: doc.text("uuid", "id"), title: doc.text("name", "title"), created: doc["created_at"], current: doc.text("current_leaf_message_uuid"),
		owner: doc.object("account").text("uuid"),
	}
	linked := slices.ContainsFunc(doc.list("chat_messages"), func(m any) bool { return asObject(m).text("parent_message_uuid") != "" })
	before := ""
	for i, one := range doc.list("chat_messages") {
		m := asObject(one)
		id := cmp.Or(m.text("uuid", "id"), "message-"+strconv.Itoa(i+1))
		parent := m.text("parent_message_uuid")
		if _, named := m["parent_message_uuid"]; !named || !linked {
			parent = before
		}
		e := c.newEntry(id, parent, m.text("sender", "role"), m["created_at"], one)
		e.model = doc.text("model")
		claudeMessage(e, m)
		x.entries, before = append(x.entries, e), id
	}
	return c.take(&x)
}

func claudeMessage(e *entry, m object) {
	hasText := false
	for _, one := range m.list("content") {
		hasText = claudeBlock(e, one) || hasText
	}
	// The member text repeats the blocks, with placeholders for tools and reasoning.
	if !hasText && len(e.drafts) == 0 || !hasText && e.role == modelapi.User {
		e.text(m.text("text", "content"))
	}
	named := map[string]bool{}
	for _, one := range m.list("attachments") {
		file := asObject(one)
		named[file.text("file_name")] = true
		e.attachment("file", file.text("file_name"), file.text("extracted_content"))
	}
	for _, list := range []string{"files", "files_v2"} { // both may repeat the attachments
		var names []string
		for _, one := range m.list(list) {
			if name := asObject(one).text("file_name"); !named[name] {
				e.attachment("file", name, "")
				names = append(names, name)
			}
		}
		for _, name := range names {
			named[name] = true
		}
	}
}

// claudeBlock reads a content block, and reports whether it had text.
func claudeBlock(e *entry, one any) bool {
	block := asObject(one)
	switch kind := block.text("type"); kind {
	case "text", "voice_note":
		e.text(block.text("text"))
		return block.text("text") != ""
	case "thinking": // without its signature no API takes it back
		e.note(noteReasoning, block.text("thinking"))
	case "tool_use":
		e.call(block.text("id"), block.text("name"), block["input"])
	case "tool_result":
		e.result(block.text("tool_use_id"), block.text("name"), e.c.resultParts(block["content"])...)
		if block["is_error"] == true {
			e.drafts[len(e.drafts)-1].notes[noteError] = []any{"the tool failed"}
		}
	case "image", "document":
		source := block.object("source")
		url := source.text("url")
		if source.text("type") == "base64" {
			url = "data:;base64," + source.text("data")
		}
		e.add(e.c.fileAt(kind, block.text("title", "file_uuid"), url))
	case "token_budget", "flag", "redacted_thinking": // bookkeeping that the person never saw
	default:
		e.unknown(kind, one)
		return block.text("text") != ""
	}
	return false
}

// resultParts reads the result of a tool: a text, a list of parts, or any other JSON.
func (c *Conversation) resultParts(result any) (parts []any) {
	list, ok := result.([]any)
	if !ok {
		return []any{jsonText(result)}
	}
	for _, one := range list {
		switch part := asObject(one); part.text("type") {
		case "text", "input_text", "output_text":
			parts = append(parts, part.text("text"))
		case "input_image":
			parts = append(parts, c.fileAt("image", "", part.text("image_url")))
		case "":
			return []any{jsonText(result)} // data, not parts
		default:
			parts = append(parts, jsonText(one))
		}
	}
	return parts
}
