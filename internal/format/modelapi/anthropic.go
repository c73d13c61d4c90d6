package modelapi

import (
	"encoding/json"
	"strings"
)

// opening stands before a conversation that the model began, where an API wants the
// user to begin.
const opening = "[start of the conversation]"

// maxCached is how many blocks of a request can end a cached prefix.
const maxCached = 4

// block is one of Anthropic's blocks of content.
type block struct {
	kind   string
	json   json.RawMessage
	cached json.RawMessage // cache_control
}

func writeAnthropic(steps []Step) Page {
	var system []block
	var list turns[block]
	broken := brokenPairs(steps)
	for i := range steps {
		s := &steps[i]
		if s.Role == System {
			system = append(system, s.anthropic(nil)...)
			continue
		}
		list.add(s.Role, s.anthropic(broken))
		for j := range s.Answers {
			list.add(User, []block{s.Answers[j].anthropic(s.IDs[j])})
		}
	}
	list.begin(block{kind: "text", json: textPart("text", opening)})
	left := maxCached
	for i := range system {
		left = system[i].cache(left)
	}
	for i := len(list) - 1; i >= 0; i-- {
		blocks := list[i].parts
		for j := len(blocks) - 1; j >= 0; j-- {
			left = blocks[j].cache(left)
		}
	}
	page := Page{Messages: []json.RawMessage{}}
	for _, t := range list {
		var o Object
		o.Text("role", t.role)
		o.Raw("content", blocksJSON(t.parts))
		page.Messages = append(page.Messages, o.JSON())
	}
	if len(system) > 0 {
		page.System = blocksJSON(system)
	}
	return page
}

func blocksJSON(blocks []block) json.RawMessage {
	list := make([]json.RawMessage, len(blocks))
	for i := range blocks {
		list[i] = blocks[i].json
	}
	return array(list)
}

// cache marks a block as its client did, if there is one of the marks left.
func (b *block) cache(left int) int {
	if left == 0 || str(object(b.cached)["type"]) != "ephemeral" {
		return left
	}
	b.json = Joined(b.json, wrapped("cache_control", b.cached))
	return left - 1
}

// originalBlock makes a block of an original. Its mark for the cache is set again if one is left.
func originalBlock(raw json.RawMessage) block {
	raw = asReturned(raw)
	members := object(raw)
	b := block{kind: str(members["type"]), json: raw}
	if mark := members["cache_control"]; !absent(mark) {
		b.json, b.cached = with(raw, "cache_control", nil), mark
	}
	return b
}

// anthropic gives the blocks of a step without the results of its calls. Translated calls come last.
func (s *Step) anthropic(broken map[*Part]bool) []block {
	var blocks, calls []block
	for i := range s.Parts {
		switch p := &s.Parts[i]; {
		case p.Kind == CallAt && s.Calls[p.Call].From(Anthropic):
			blocks = append(blocks, s.toolUse(p.Call))
		case p.Kind == CallAt:
			calls = append(calls, s.toolUse(p.Call))
		case !broken[p]:
			if b := p.anthropic(s.Role == User); b != nil {
				blocks = append(blocks, *b)
			}
		}
	}
	blocks = append(blocks, calls...)
	for len(blocks) > 0 && strings.HasSuffix(blocks[len(blocks)-1].kind, "thinking") { // the API refuses it at the end
		blocks = blocks[:len(blocks)-1]
	}
	return blocks
}

func (s *Step) toolUse(i int) block {
	c := &s.Calls[i]
	if given := object(c.keptFor(Anthropic)); str(given["name"]) != "" && object(given["input"]) != nil {
		return originalBlock(with(c.raw, "id", text(s.IDs[i])))
	}
	var o Object
	o.Text("type", "tool_use")
	o.Text("id", s.IDs[i])
	o.Text("name", ToolName(c.Name))
	o.Raw("input", c.arguments())
	return block{"tool_use", o.JSON(), object(c.raw)["cache_control"]}
}

// brokenPairs finds the blocks about tools that ran at the API which have lost their other half. The API refuses
// them. A use and its result may stand in different answers of one turn, and a paused turn ends with a use.
func brokenPairs(steps []Step) map[*Part]bool {
	broken, used := map[*Part]bool{}, map[string]bool{}
	waiting := map[string]*Part{} // uses with which an answer ended, or that stand in an edited one
	damaged := false              // something of this turn is missing
	for i := range steps {
		s := &steps[i]
		if speaks := s.Role == User && !s.Empty(); speaks || s.Gap {
			for _, p := range waiting {
				broken[p] = true
			}
			damaged = s.Gap
		}
		damaged = damaged || s.changed
		var last []string // uses that no text has followed
		for j := range s.Parts {
			p := &s.Parts[j]
			if p.Kind == Text && !s.changed {
				for _, id := range last {
					delete(waiting, id)
				}
				last = nil
			}
			if p.Kind != Other {
				continue
			}
			b := object(p.keptFor(Anthropic))
			if id := str(b["tool_use_id"]); id != "" {
				broken[p] = damaged && !used[id]
				delete(broken, waiting[id])
				delete(waiting, id)
			} else if id := str(b["id"]); strings.HasSuffix(str(b["type"]), "tool_use") {
				used[id], waiting[id], last = true, p, append(last, id)
			}
		}
	}
	return broken
}

// fitsAnthropic reports whether the original of a part goes back. files says whether files may stand there.
func (p *Part) fitsAnthropic(files bool) bool {
	switch {
	case p.api != Anthropic:
		return false
	case p.Kind == Media:
		return files && p.Media.anthropic() != nil && (p.Media.Data == "" || p.Media.Kind == "file" && p.Media.Type == "text/plain" ||
			padded(p.Media.Data) == str(object(object(p.raw)["source"])["data"]))
	}
	return p.Kind != Text || !blank(p.Text) // the API refuses blank text, even its own
}

// anthropic gives a part as a block, nil if the API takes nothing of it.
func (p *Part) anthropic(files bool) *block {
	switch {
	case p.fitsAnthropic(files):
		return new(originalBlock(p.raw))
	case (p.Kind == Text || p.Kind == Refusal) && !blank(p.Text):
		return &block{"text", textPart("text", p.Text), object(p.raw)["cache_control"]}
	case p.Kind == Media:
		b := block{"text", textPart("text", p.Media.note()), object(p.raw)["cache_control"]}
		if source := p.Media.anthropic(); files && source != nil {
			var o Object
			b.kind = map[string]string{"image": "image"}[p.Media.Kind]
			if b.kind == "" {
				b.kind = "document"
			}
			o.Text("type", b.kind)
			o.Raw("source", source)
			b.json = o.JSON()
		}
		return &b
	}
	return nil
}

// anthropic gives the source of a file, nil if the API takes none such.
func (f *File) anthropic() json.RawMessage {
	var o Object
	kind := f.mediaType()
	switch {
	case f.Data != "" && f.Kind == "file" && kind == "text/plain":
		o.Text("type", "text")
		o.Text("media_type", kind)
		o.Text("data", f.text())
	case f.Data != "" && (f.Kind == "image" && pictures[kind] || f.Kind == "file" && kind == "application/pdf"):
		o.Text("type", "base64")
		o.Text("media_type", kind)
		o.Text("data", padded(f.Data))
	case f.Data != "" || f.Kind == "audio":
		return nil
	case strings.HasPrefix(f.URL, "http"):
		o.Text("type", "url")
		o.Text("url", f.URL)
	case f.ID != "" && f.api == Anthropic:
		o.Text("type", "file")
		o.Text("file_id", f.ID)
	default:
		return nil
	}
	return o.JSON()
}

var pictures = map[string]bool{"image/jpeg": true, "image/png": true, "image/gif": true, "image/webp": true}

func (r *Result) anthropic(id string) block {
	if raw := r.keptFor(Anthropic); raw != nil {
		return originalBlock(with(raw, "tool_use_id", text(id)))
	}
	var o Object
	o.Text("type", "tool_result")
	o.Text("tool_use_id", id)
	var inside []block
	for i := range r.Parts {
		if b := r.Parts[i].anthropic(true); b != nil {
			inside = append(inside, *b)
		}
	}
	if len(inside) == 0 || len(inside) == 1 && inside[0].kind == "text" {
		o.Text("content", r.text())
	} else {
		o.Raw("content", blocksJSON(inside))
	}
	if r.Failed {
		o.Raw("is_error", json.RawMessage("true"))
	}
	return block{"tool_result", o.JSON(), object(r.raw)["cache_control"]}
}

// turns are messages of which no two of one role follow one another.
type turns[P any] []turn[P]

type turn[P any] struct {
	role  string
	parts []P
}

func (t *turns[P]) add(role string, parts []P) {
	if len(parts) == 0 {
		return
	}
	if n := len(*t); n > 0 && (*t)[n-1].role == role {
		(*t)[n-1].parts = append((*t)[n-1].parts, parts...)
		return
	}
	*t = append(*t, turn[P]{role, parts})
}

// begin has the user begin.
func (t *turns[P]) begin(said P) {
	if len(*t) > 0 && (*t)[0].role != User {
		*t = append(turns[P]{{User, []P{said}}}, *t...)
	}
}
