package openaiapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
)

// readItems checks the items of a request and returns them as messages, whose ids follow from key. raw may be absent.
func (e *Endpoint) readItems(c *Call, raw json.RawMessage, param, key string) ([]session.Draft, error) {
	items, ok := modelapi.Elements(raw)
	if raw != nil && !ok || len(items)+len(c.past) > MaxItems {
		return nil, invalid(param, fmt.Sprintf("an array of at most %d items", MaxItems))
	}
	items = withoutFragments(items)
	signed := bytes.Contains(raw, []byte(`"encrypted_content"`))
	drafts := make([]session.Draft, len(items))
	c.sentAs = map[string]ref{}
	for i := range items {
		item := unpacked(fieldsOf(items[i]).withoutNulls())
		given, kind := item.text("id"), item.text("type")
		at, stored := parseRef(given)
		if stored {
			c.cited = append(c.cited, at)
		}
		switch {
		case kind == "item_reference" || len(item) == 1 && given != "":
			found, msg, err := e.referredItem(c, given)
			if err == nil {
				err = c.Allowance.Reserve(len(msg.Content) + len(msg.More) + len(msg.ToolCalls))
			}
			if err != nil {
				return nil, err
			}
			item, given = found, givenID(&msg)
		case stored && signed: // the model's server takes its reasoning back only under the ids that it gave
			given = ""
			if msg, err := e.node.MessageByID(c.ctx(), c.space(), at.session, at.message); err == nil { // else it goes without
				given = givenID(&msg)
			}
		case stored:
			given = ""
		}
		if err := c.checkItem(item, fmt.Sprintf("%s[%d]", param, i)); err != nil {
			return nil, err
		}
		drafts[i] = draftOf(item, itemID(item.text("type"), key, i), given)
		if stored {
			c.sentAs[drafts[i].ID] = at
		}
		if stored && isChain(at.session) {
			drafts[i].Metadata = modelapi.Joined(drafts[i].Metadata, encode(object{copiedFrom: at.session}))
		}
	}
	return drafts, nil
}

// copiedFrom is the member of a message's metadata that names the chain from which its item was copied.
const copiedFrom = "copied_from"

// givenID returns the id that an item had before the endpoint named it, or "".
func givenID(msg *session.Message) string { return fieldsOf(msg.Metadata).text("given_id") }

// checkItem refuses an item that is not supported, and completes the short forms of the others.
func (c *Call) checkItem(item fields, param string) error {
	for name := range item {
		if session.ReservedMember(name) && !slices.Contains([]string{"id", "role", "name", "content"}, name) {
			c.ignore(param + "." + name)
		}
	}
	var texts []string
	switch item.orElse("type", `"message"`); item.text("type") {
	case "message":
		if !slices.Contains([]string{"user", "assistant", "system", "developer"}, item.text("role")) {
			return invalid(param+".role", "user, assistant, system or developer")
		}
		if err := checkContent(item["content"], param+".content"); err != nil {
			return err
		}
		completeMessage(item)
	case "function_call":
		texts = []string{"call_id", "name", "arguments"}
	case "custom_tool_call":
		texts = []string{"call_id", "name", "input"}
	case "function_call_output", "custom_tool_call_output":
		texts = []string{"call_id"}
		if err := checkContent(item["output"], param+".output"); err != nil {
			return err
		}
	case "apply_patch_call", "apply_patch_call_output", "local_shell_call", "local_shell_call_output", "shell_call", "shell_call_output",
		"computer_call", "computer_call_output", "tool_search_call", "tool_search_output":
		if texts = []string{"call_id"}; kindOf(fieldsOf(item["output"])["file_id"]) != "" {
			return unsupported(param + ".output.file_id")
		}
		if err := checkTools(item["tools"], param+".tools"); err != nil {
			return err
		}
	case reasoning:
	default:
		return unsupported(param + ".type")
	}
	for _, name := range texts {
		if kindOf(item[name]) != aString || name == "call_id" && item.text(name) == "" {
			return invalid(param+"."+name, aString)
		}
	}
	return nil
}

func checkContent(content json.RawMessage, param string) error {
	parts, ok := modelapi.Elements(content)
	if !ok && kindOf(content) != aString {
		return invalid(param, "a string or an array")
	}
	for i := range parts {
		part, at := fieldsOf(parts[i]).withoutNulls(), fmt.Sprintf("%s[%d].", param, i)
		var needed string
		switch part.text("type") {
		case "input_text", "output_text":
			needed = "text"
		case "refusal":
			needed = "refusal"
		case "input_image":
			needed = "image_url"
		case "input_file":
			needed = "file_data"
		default:
			return unsupported(at + "type")
		}
		for _, name := range []string{"file_id", "file_url"} {
			if part[name] != nil {
				return unsupported(at + name)
			}
		}
		if kindOf(part[needed]) != aString {
			return invalid(at+needed, aString)
		}
	}
	return nil
}

// completeMessage gives a message its type, and a list of parts in place of a string.
func completeMessage(item fields) {
	item.orElse("type", `"message"`)
	switch text := item["content"]; {
	case kindOf(text) != aString:
	case item.text("role") == modelapi.Assistant:
		item["content"] = encode([]object{{"type": "output_text", "text": text, "annotations": []any{}, "logprobs": []any{}}})
	default:
		item["content"] = encode([]object{{"type": "input_text", "text": text}})
	}
}

// draftOf returns the message that stores an item. given is the id under which a model's server knows the item, or "".
func draftOf(item fields, id, given string) session.Draft {
	d := session.Draft{ID: id, Role: roleOf(item), Name: item.text("name")}
	if kindOf(item["content"]) != "" {
		d.Content = encode(item["content"])
	}
	more := maps.Clone(item)
	maps.DeleteFunc(more, func(name string, _ json.RawMessage) bool { return session.ReservedMember(name) })
	metadata := object{"via": "openai"} // agents that serve the space leave such questions alone
	if given != "" {
		metadata["given_id"] = given
	}
	if attached := more[modelapi.AttachedMember]; attached != nil { // a server of Responses would refuse that member
		metadata[modelapi.AttachedMember] = attached
		delete(more, modelapi.AttachedMember)
	}
	d.More, d.Metadata = encode(more), encode(metadata)
	return d
}

func roleOf(item fields) string {
	switch kind := item.text("type"); {
	case kind == "message":
		return item.text("role")
	case strings.HasSuffix(kind, "_output"):
		return modelapi.Tool
	}
	return modelapi.Assistant
}

func messageOf(d *session.Draft) *session.Message {
	return &session.Message{ID: d.ID, Role: d.Role, Name: d.Name, Content: d.Content, More: d.More, Metadata: d.Metadata}
}

// itemsOf shows a message of a session as items. A redacted or closing message has none.
func itemsOf(id string, msg *session.Message) (items []fields) {
	if msg.Redacted || said.IsClosing(msg.ID) {
		return nil
	}
	item := fieldsOf(msg.More)
	if kind := item.text("type"); kind != "" && msg.EditedAt == nil && (isOwn(msg.ID) || kind == "reasoning") {
		if kind == "message" {
			item["role"] = encode(msg.Role)
		}
		if msg.Name != "" {
			item["name"] = encode(msg.Name)
		}
		if kindOf(msg.Content) != "" {
			item["content"] = msg.Content
		}
		if attached := fieldsOf(msg.Metadata)[modelapi.AttachedMember]; attached != nil {
			item[modelapi.AttachedMember] = attached
		}
		items = []fields{item}
	} else {
		items = translated(msg)
	}
	for i, item := range items {
		if item["id"] = encode(ref{id, msg.ID, i}.String()); item.text("type") != "reasoning" {
			item.orElse("status", `"completed"`)
		}
	}
	return items
}

// translated returns the results, words and calls of a message in any format as items.
func translated(msg *session.Message) (items []fields) {
	read := modelapi.Read(modelapi.Stored{ID: msg.ID, Role: msg.Role, Name: msg.Name, ToolCallID: cmp.Or(msg.ToolCallID, modelapi.CallOf(msg.More)),
		Content: msg.Content, ToolCalls: msg.ToolCalls, More: msg.More, Metadata: msg.Metadata, Edited: msg.EditedAt != nil})
	for _, r := range read.Results {
		item := fields{"type": encode("function_call_output"), "call_id": encode(r.ID), "output": spokenItem(modelapi.User, r.Parts)["content"]}
		item.orElse("output", `""`)
		items = append(items, item)
	}
	if item := spokenItem(read.Role, read.Parts); item != nil {
		completeMessage(item)
		items = append(items, item)
	}
	for i, call := range read.Calls {
		items = append(items, fields{"type": encode("function_call"), "name": encode(call.Name), "arguments": encode(call.ArgumentText()),
			"call_id": encode(cmp.Or(call.ID, session.CallName(msg.ID, uint32(i))))})
	}
	return items
}

// spokenItem returns the texts and files among parts as a message of Responses, or nil if there are none.
func spokenItem(role string, parts []modelapi.Part) fields {
	parts = slices.DeleteFunc(slices.Clone(parts), func(p modelapi.Part) bool { return p.Kind == modelapi.CallAt })
	form, err := modelapi.Prepare(modelapi.Responses, &modelapi.Step{Role: role, Parts: parts})
	if err != nil {
		panic("openaiapi: want parts without originals to encode, have " + err.Error())
	}
	if page := modelapi.Join(modelapi.Responses, []modelapi.Placed{{Prepared: &form}}); len(page.Messages) > 0 {
		return fieldsOf(page.Messages[0])
	}
	return nil
}

// findItem reads an item by the id that clients know.
func (e *Endpoint) findItem(c *Call, id string) (item fields, msg session.Message, err error) {
	at, ok := parseRef(id)
	if !ok {
		return nil, msg, notFound("item")
	}
	if err := e.await(c, at.session, func() error {
		msg, err = e.node.MessageByID(c.ctx(), c.space(), at.session, at.message)
		return err
	}); err != nil {
		return nil, msg, err
	}
	if items := itemsOf(at.session, &msg); at.part < len(items) {
		return items[at.part], msg, nil
	}
	return nil, msg, notFound("item")
}

// paging selects a page of items.
type paging struct {
	after     string
	limit     int
	backwards bool
}

func readPaging(c *Call) (p paging, err error) {
	q := c.R.URL.Query()
	p = paging{after: q.Get("after"), limit: defaultPageItems, backwards: q.Get("order") != "asc"}
	if q.Has("order") && p.backwards && q.Get("order") != "desc" {
		return p, invalid("order", "asc or desc")
	}
	if q.Has("limit") {
		if p.limit, err = strconv.Atoi(q.Get("limit")); err != nil || p.limit < 1 {
			return p, invalid("limit", "a number from 1")
		}
	}
	p.limit = min(p.limit, MaxPageItems)
	return p, nil
}

// listOf returns the first items as a page. more says that there are items beyond those given.
func listOf(items []fields, limit int, more bool) object {
	page := object{"object": "list", "data": []fields{}, "first_id": nil, "last_id": nil, "has_more": more || len(items) > limit}
	if items = items[:min(limit, len(items))]; len(items) > 0 {
		page["data"], page["first_id"], page["last_id"] = items, items[0]["id"], items[len(items)-1]["id"]
	}
	return page
}

// plainText joins the texts of a content, and the names of its pictures and files.
func plainText(content json.RawMessage) string {
	text, _ := rawjson.String(content)
	texts := []string{text}
	parts, _ := modelapi.Elements(content)
	for i := range parts {
		part := fieldsOf(parts[i])
		texts = append(texts, cmp.Or(part.text("text"), part.text("refusal"), fileName(part["image_url"]), fileName(part["file_data"])))
	}
	return strings.TrimSpace(strings.Join(texts, ""))
}

// fileName returns a link as it is, and the fingerprint of data. So a picture equals a stored one whose file was not read.
func fileName(value json.RawMessage) string {
	text, _ := rawjson.String(value)
	if text == "" || !strings.HasPrefix(text, "data:") && strings.Contains(text, "://") {
		return text
	}
	return large.Fingerprint(value)
}
