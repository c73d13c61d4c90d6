package chatfile

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// FindFile looks for a file that a ChatGPT export names, such as file-Ab12, beside the export.
// It returns the id that the file has in a session, or "" if there is no such file.
type FindFile func(name string) (id string, err error)

// chatGPTReader reads one conversation of conversations.json in ChatGPT's data export:
// {"title", "current_node", "mapping": {NODE: {"message", "parent", "children"}}}.
type chatGPTReader struct {
	c    *Conversation
	find FindFile
	err  error // of find
}

func (c *Conversation) readChatGPT(doc object, list []member, findFile FindFile) error {
	x := export{id: doc.text("conversation_id", "id"), title: doc.text("title"), created: doc["create_time"], current: doc.text("current_node")}
	c.ID = x.id
	order, err := membersOf(find(list, "mapping"))
	if err != nil {
		return fmt.Errorf("mapping: %w", err)
	}
	nodes := doc.object("mapping")
	parents := parentsIn(nodes, "parent", "children")
	r := chatGPTReader{c: c, find: findFile}
	for _, m := range order {
		x.entries = append(x.entries, r.entry(m.name, parents[m.name], nodes[m.name]))
	}
	if r.err != nil {
		return r.err
	}
	tieResults(x.entries, x.current, parents)
	return c.take(&x)
}

// parentsIn returns the parent of each node. Exports name the parent, the children, or both.
func parentsIn(nodes object, parent, children string) map[string]string {
	parents := map[string]string{}
	for _, id := range sorted(nodes) {
		for _, child := range nodes.object(id).list(children) {
			parents[jsonText(child)] = id
		}
	}
	for id := range nodes {
		if named := nodes.object(id).text(parent); nodes[named] != nil || parents[id] == "" {
			parents[id] = named
		}
	}
	return parents
}

// tieResults makes the first tool message behind a call the result of that call; of several
// branches, the one in the chosen branch. A model is shown a result together with its call, so a call in the
// chosen branch gets no result from a discarded one. Other tool messages without content are dropped.
func tieResults(entries []*entry, current string, parents map[string]string) {
	chosen := map[string]bool{}
	for id := current; id != "" && !chosen[id]; id = parents[id] {
		chosen[id] = true
	}
	byID, results := map[string]*entry{}, map[string]*entry{}
	for _, e := range entries {
		byID[e.id] = e
		if e.role == modelapi.Tool && (chosen[e.id] || results[e.parent] == nil && !chosen[e.parent]) {
			results[e.parent] = e
		}
	}
	for _, e := range entries {
		if e.role != modelapi.Tool {
			continue
		}
		d := e.drafts[0]
		if caller := byID[e.parent]; results[e.parent] == e && caller != nil && len(caller.open) > 0 {
			d.callID = caller.open[0].id
		} else if d.callID = e.callID(-1); len(d.parts) == 0 && len(d.notes) == 0 {
			e.drafts = nil
		}
	}
}

func (r *chatGPTReader) entry(id, parent string, node any) *entry {
	m := asObject(node).object("message")
	author, meta := m.object("author"), m.object("metadata")
	role := cmp.Or(author.text("role"), m.text("role"))
	instructions := chatGPTInstructions(m)
	if instructions != "" {
		role = modelapi.System
	}
	e := r.c.newEntry(id, parent, role, m["create_time"], node)
	e.model = meta.text("model_slug")
	if instructions != "" {
		e.text(instructions)
		return e
	}
	if e.role == modelapi.Tool {
		e.current(false) // an empty result still closes its call
	}
	shown := r.content(e, m)
	for _, one := range meta.list("attachments") {
		if file := asObject(one); !slices.Contains(shown, file.text("id")) {
			e.add(r.file("file", file.text("id"), file.text("name")))
		}
	}
	if len(e.drafts) == 0 {
		return e
	}
	d := e.drafts[0]
	d.name = author.text("name")
	if to := m.text("recipient"); e.role == modelapi.Assistant && to != "" && to != "all" && len(d.parts) == 1 {
		if arguments, ok := d.parts[0].(string); ok {
			d.parts = nil
			e.call("", to, arguments)
		}
	}
	return e
}

// chatGPTInstructions returns the custom instructions or the memory that a hidden message carries.
func chatGPTInstructions(m object) string {
	content, older := m.object("content"), m.object("metadata").object("user_context_message_data")
	return cmp.Or(
		strings.TrimSpace(content.text("user_profile")+"\n"+content.text("user_instructions")),
		strings.TrimSpace(content.text("model_set_context")),
		strings.TrimSpace(older.text("about_user_message")+"\n"+older.text("about_model_message")))
}

// content reads the content of a message, and returns the names of the pictures in it.
func (r *chatGPTReader) content(e *entry, m object) (pictures []string) {
	content := m.object("content")
	switch kind := content.text("content_type"); {
	case content == nil:
		e.text(m.text("content"))
	case len(content.list("parts")) > 0:
		return r.parts(e, content.list("parts"), m.object("metadata"))
	case kind == "thoughts":
		for _, one := range content.list("thoughts") {
			e.note(noteReasoning, asObject(one).text("content", "summary"))
		}
	case kind == "reasoning_recap":
		e.note(noteReasoning, content.text("content"))
	case kind == "tether_browsing_display":
		e.text(content.text("result", "summary"))
	case slices.Contains([]string{
		"", "text", "multimodal_text", "code", "execution_output", "system_error", "tether_quote", "sonic_webpage",
		"user_editable_context", "model_editable_context",
	}, kind):
		e.text(content.text("text"))
	case e.role == modelapi.Tool: // a model reads any JSON as a result
		e.text(cmp.Or(content.text("text"), jsonText(content)))
	default:
		e.unknown(kind, m["content"])
	}
	return nil
}

func (r *chatGPTReader) parts(e *entry, parts []any, meta object) (pictures []string) {
	transcribed := slices.ContainsFunc(parts, func(p any) bool { return asObject(p).text("text") != "" })
	names := map[string]string{}
	for _, one := range meta.list("attachments") {
		names[asObject(one).text("id")] = asObject(one).text("name")
	}
	var texts []string // that follow each other
	flush := func() {
		e.text(withLinks(strings.Join(texts, "\n"), meta))
		texts = nil
	}
	for _, one := range parts {
		part := asObject(one)
		if part == nil {
			texts = append(texts, jsonText(one))
			continue
		}
		flush()
		_, asset, _ := strings.Cut(cmp.Or(part.text("asset_pointer"), part.object("audio_asset_pointer").text("asset_pointer")), "://")
		switch kind := part.text("content_type"); {
		case kind == "audio_transcription":
			e.text(part.text("text"))
		case kind == "image_asset_pointer":
			pictures = append(pictures, asset)
			e.add(r.file("image", asset, names[asset]))
		case !strings.HasSuffix(kind, "_asset_pointer"):
			e.unknown(kind, one)
		case !transcribed: // else the transcript stands for the recording
			e.add(r.file("recording", asset, ""))
		}
	}
	flush()
	return pictures
}

// file returns the part for a file that the export names.
func (r *chatGPTReader) file(kind, asset, name string) any {
	if r.find != nil && r.err == nil && asset != "" {
		var id string
		if id, r.err = r.find(asset); id != "" {
			return filePart(id, name)
		}
	}
	return r.c.missingFile(kind, cmp.Or(name, asset))
}

// citation matches the private-use characters with which ChatGPT marks sources in an answer.
var citation = regexp.MustCompile(`\x{e200}[^\x{e200}\x{e201}]*\x{e201}|[\x{e203}\x{e204}]`)

// withLinks replaces citation marks by the Markdown that the metadata has for them.
func withLinks(s string, meta object) string {
	links := map[string]string{"\ue203": "", "\ue204": ""}
	for _, one := range meta.list("content_references") {
		links[asObject(one).text("matched_text")] = asObject(one).text("alt")
	}
	if len(links) == 2 {
		return s
	}
	return citation.ReplaceAllStringFunc(s, func(mark string) string {
		if link, ok := links[mark]; ok {
			return link
		}
		return mark
	})
}
