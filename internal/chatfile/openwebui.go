package chatfile

import (
	"cmp"
	"encoding/json"
	"fmt"
	"html"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// readOpenWebUI reads one chat that Open WebUI exports: {"id", "chat": {"history": {"currentId",
// "messages": {ID: {"parentId", "role", "content"}}}, "messages": […]}}. The history is the tree, and the
// list repeats its chosen branch. Older files have the members of chat at the top, or only the list.
func (c *Conversation) readOpenWebUI(doc object, list []member) error {
	chat := doc
	if inner := doc.object("chat"); inner != nil {
		var err error
		if list, err = membersOf(find(list, "chat")); err != nil {
			return fmt.Errorf("chat: %w", err)
		}
		chat = inner
	}
	x := export{
		id: cmp.Or(doc.text("id"), chat.text("id")), title: cmp.Or(doc.text("title"), chat.text("title")), created: doc["created_at"],
		system: cmp.Or(chat.object("params").text("system"), chat.text("system")), current: chat.object("history").text("currentId"),
		owner: doc.text("user_id"),
	}
	c.ID = x.id
	if x.created == nil {
		x.created = chat["timestamp"]
	}
	tree := chat.object("history").object("messages")
	if tree != nil {
		history, err := membersOf(find(list, "history"))
		if err == nil {
			history, err = membersOf(find(history, "messages"))
		}
		if err != nil {
			return fmt.Errorf("history: %w", err)
		}
		parents := parentsIn(tree, "parentId", "childrenIds")
		for _, m := range history {
			x.entries = append(x.entries, c.openWebUIMessage(m.name, parents[m.name], tree[m.name]))
		}
	}
	seen := map[string]bool{}
	for _, messages := range [][]any{chat.object("history").list("messages"), chat.list("messages")} {
		before, repeats := "", len(x.entries) > 0
		for i, one := range messages {
			id := asObject(one).text("id")
			if id == "" && repeats {
				continue
			}
			id = cmp.Or(id, "message-"+strconv.Itoa(i+1))
			if tree[id] == nil && !(repeats && seen[id]) {
				parent := before
				if _, named := asObject(one)["parentId"]; named {
					parent = asObject(one).text("parentId")
				}
				x.entries = append(x.entries, c.openWebUIMessage(id, parent, one))
			}
			before, seen[id] = id, true
		}
	}
	return c.take(&x)
}

func (c *Conversation) openWebUIMessage(id, parent string, source any) *entry {
	m := asObject(source)
	e := c.newEntry(id, parent, m.text("role"), m["timestamp"], source)
	e.model = m.text("model")
	for _, item := range m.list("output") {
		openWebUIItem(e, item)
	}
	switch {
	case len(e.drafts) == 0 && e.role == "assistant" && m.list("content") == nil:
		openWebUIContent(e, m.text("content"))
	case len(e.drafts) == 0:
		e.text(m.text("content"))
		for _, part := range m.list("content") {
			openWebUIItem(e, part)
		}
	case !slices.ContainsFunc(e.drafts, func(d *draft) bool { return d.role == e.role && len(d.parts) > 0 }):
		e.text(strings.TrimSpace(details.ReplaceAllString(m.text("content"), "")))
	}
	e.text(m.object("merged").text("content")) // one answer made of those of several models
	e.note(noteError, cmp.Or(m.object("error").text("content"), m.text("error")))
	for _, one := range m.list("files") {
		file := asObject(one)
		name := cmp.Or(file.text("name"), file.object("file").text("filename"))
		if url := file.text("url"); file.text("type") == "image" || strings.HasPrefix(url, "data:") {
			e.add(c.fileAt(cmp.Or(file.text("type"), "file"), name, url))
			continue
		}
		e.attachment("file", name, cmp.Or(file.object("file").object("data").text("content"), file.text("content")))
	}
	return e
}

// openWebUIItem reads an item of output, where newer versions keep an answer in the form of the Responses API.
func openWebUIItem(e *entry, one any) {
	item := asObject(one)
	texts := func(name string) string {
		var b strings.Builder
		for _, part := range item.list(name) {
			b.WriteString(asObject(part).text("text", "refusal"))
		}
		return cmp.Or(b.String(), item.text(name))
	}
	switch kind := item.text("type"); {
	case kind == "message":
		e.text(texts("content"))
	case kind == "reasoning":
		e.note(noteReasoning, cmp.Or(texts("content"), texts("summary")))
	case kind == "function_call":
		e.call(item.text("call_id", "id"), item.text("name"), item["arguments"])
	case kind == "function_call_output":
		e.result(item.text("call_id"), "", e.c.resultParts(item["output"])...)
	case kind == "open_webui:code_interpreter":
		e.result(e.call("", "code_interpreter", item["code"]), "", jsonText(item["output"]))
	case kind == "image_url":
		e.add(e.c.fileAt("image", "", item.object("image_url").text("url")))
	case strings.HasSuffix(kind, "_call"): // a tool that ran at the model's provider
		e.result(e.call("", strings.TrimSuffix(kind, "_call"), item["action"]), "", jsonText(one))
	default:
		e.unknown(kind, one)
	}
}

var (
	// details matches the HTML in which older versions keep reasoning and tool calls inside an answer.
	details = regexp.MustCompile(
		`(?s)<details type="(reasoning|tool_calls|code_interpreter)"((?:\s+[\w-]+="[^"]*")*)\s*>\s*(?:<summary>[^<]*</summary>)?(.*?)</details>`)
	attribute = regexp.MustCompile(`([\w-]+)="([^"]*)"`)
	quoteMark = regexp.MustCompile(`(?m)^> ?`)
)

func openWebUIContent(e *entry, content string) {
	from := 0
	for _, at := range details.FindAllStringSubmatchIndex(content, -1) {
		e.text(strings.TrimSpace(content[from:at[0]]))
		from = at[1]
		values := map[string]string{}
		for _, m := range attribute.FindAllStringSubmatch(content[at[4]:at[5]], -1) {
			value := html.UnescapeString(m[2])
			values[m[1]] = cmp.Or(text(json.RawMessage(value)), value) // most are JSON strings
		}
		body := strings.TrimSpace(html.UnescapeString(content[at[6]:at[7]]))
		switch content[at[2]:at[3]] {
		case "reasoning":
			e.note(noteReasoning, quoteMark.ReplaceAllString(body, ""))
		case "code_interpreter":
			e.result(e.call("", "code_interpreter", body), "", values["output"])
		default:
			if id := e.call(values["id"], values["name"], values["arguments"]); values["done"] != "false" {
				e.result(id, "", cmp.Or(values["result"], values["results"], body))
			}
		}
	}
	if from > 0 {
		content = strings.TrimSpace(content[from:])
	}
	e.text(content)
}
