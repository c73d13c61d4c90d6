package modelapi

import (
	"encoding/json"
	"slices"
	"strings"
)

// maxCached is how many blocks of a request can end a cached prefix.
const maxCached = 4

func (p *Prepared) forAnthropic(s *Step) {
	p.said, p.marks, p.speaks = s.anthropic(), s.marks(), s.Role == User && !s.Empty()
	changesTools := slices.ContainsFunc(s.Parts, func(p Part) bool { return p.Kind == Other && p.api == Anthropic })
	p.more, p.inPlace = s.placing, s.placing != nil || s.Role == System && changesTools
	for i := range s.Answers {
		p.results = append(p.results, s.Answers[i].anthropic(s.IDs[i]))
	}
	for _, list := range [...][]block{p.said, p.results} {
		for i := range list {
			if typeOf(list[i].cached) != "ephemeral" {
				list[i].cached = nil
			}
		}
	}
}

// stretch is what one step says, or the results of its calls.
type stretch struct {
	step    int
	role    string
	blocks  []block // may be those of a [Prepared]: copy them to change them
	more    json.RawMessage
	results bool
	changed bool // it is not as its author wrote it
}

// stretches lists what the steps say in the order in which it is sent, and sets the system prompt apart. lastTop is the
// last step that belongs to the system prompt, or -1.
func stretches(steps []Placed) (list []stretch, top []block, lastTop int) {
	list, lastTop = make([]stretch, 0, len(steps)), -1
	broken := brokenPairs(steps)
	var waiting []stretch    // system messages, which may stand only between the user's turn and the model's
	speaker, answer := "", 0 // who spoke last; where the model's last turn begins
	for i, s := range steps {
		said := stretch{step: i, role: s.role, blocks: s.said, more: s.more, changed: s.changed}
		switch {
		case s.role == System && (s.inPlace || s.InPlace && speaker != "" && len(s.said) > 0):
			waiting = append(waiting, said)
			continue
		case s.role == System:
			top, lastTop = append(top, s.said...), i
			continue
		case s.marks != nil:
			said.blocks = slices.DeleteFunc(slices.Clone(s.said), func(b block) bool { return broken[partAt{i, b.part}] })
			said.changed = s.changed || len(said.blocks) < len(s.said)
		}
		for n := len(said.blocks); n > 0 && said.blocks[n-1].thinks(); n-- { // the API refuses it at the end
			said.blocks = said.blocks[:n-1]
		}
		if len(said.blocks) > 0 {
			if s.role == Assistant && speaker == User {
				list, waiting = append(list, waiting...), nil
				answer = len(list)
			}
			speaker = s.role
		}
		if list = append(list, said); len(s.results) > 0 {
			list, speaker = append(list, stretch{step: i, role: User, blocks: s.results, results: true}), User
		}
	}
	if speaker != Assistant {
		answer = len(list)
	}
	return slices.Insert(list, answer, waiting...), top, lastTop
}

func joinAnthropic(steps []Placed) Page {
	sent, system, lastTop := stretches(steps)
	prompt := dropStaleThinking(sent, steps, system, lastTop)
	list := make(turns, 0, len(steps))
	for _, s := range sent {
		if s.role == System {
			list = append(list, turn{role: System, parts: s.blocks, more: s.more})
		} else {
			list.add(s.role, s.blocks)
		}
	}
	list.begin(textPart("text", opening))
	left := maxCached
	for i := range system {
		left = system[i].cache(left)
	}
	for i := len(list) - 1; i >= 0 && left > 0; i-- {
		if t := &list[i]; slices.ContainsFunc(t.parts, func(b block) bool { return b.cached != nil }) {
			t.parts = slices.Clone(t.parts)
			for j := len(t.parts) - 1; j >= 0; j-- {
				left = t.parts[j].cache(left)
			}
		}
	}
	page := Page{Messages: list.messages("content"), Prompt: prompt}
	if len(system) > 0 {
		page.System = appendArray(nil, system)
	}
	return page
}

// cache marks a block as its client did, if there is one of the marks left.
func (b *block) cache(left int) int {
	if left == 0 || b.cached == nil {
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
func (s *Step) anthropic() []block {
	var blocks, calls []block
	for i := range s.Parts {
		switch p := &s.Parts[i]; {
		case p.Kind == CallAt && s.Calls[p.Call].From(Anthropic):
			blocks = append(blocks, s.toolUse(p.Call))
		case p.Kind == CallAt:
			calls = append(calls, s.toolUse(p.Call))
		default:
			if b := p.anthropic(s.Role == User); b != nil {
				b.part = i + 1
				blocks = append(blocks, *b)
			}
		}
	}
	return append(blocks, calls...)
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
	return block{kind: "tool_use", json: o.JSON(), cached: object(c.raw)["cache_control"]}
}

// mark is a part that matters to brokenPairs: the use of a tool that ran at the API, its result, or else a text.
type mark struct {
	part        int // as in block
	isUse       bool
	use, result string // the id of the use
}

// marks returns nil for a step without such uses and results.
func (s *Step) marks() (list []mark) {
	for i := range s.Parts {
		switch p := &s.Parts[i]; {
		case p.Kind == Text && !s.changed && list != nil:
			list = append(list, mark{})
		case p.Kind == Other:
			b := object(p.keptFor(Anthropic))
			if id := str(b["tool_use_id"]); id != "" {
				list = append(list, mark{part: i + 1, result: id})
			} else if strings.HasSuffix(str(b["type"]), "tool_use") {
				list = append(list, mark{part: i + 1, isUse: true, use: str(b["id"])})
			}
		}
	}
	return list
}

// partAt names a part of a history.
type partAt struct{ step, part int }

// brokenPairs finds the blocks about tools that ran at the API which have lost their other half. The API refuses
// them. A use and its result may stand in different answers of one turn, and a paused turn ends with a use.
func brokenPairs(steps []Placed) map[partAt]bool {
	broken, used := map[partAt]bool{}, map[string]bool{}
	waiting := map[string]partAt{} // uses with which an answer ended, or that stand in an edited one
	damaged := false               // something of this turn is missing
	for i, s := range steps {
		if s.speaks || s.Gap {
			for _, p := range waiting {
				broken[p] = true
			}
			damaged = s.Gap
		}
		damaged = damaged || s.changed
		var last []string // uses that no text has followed
		for _, m := range s.marks {
			switch p := (partAt{i, m.part}); {
			case m.result != "":
				broken[p] = damaged && !used[m.result]
				delete(broken, waiting[m.result])
				delete(waiting, m.result)
			case m.isUse:
				used[m.use], waiting[m.use], last = true, p, append(last, m.use)
			default:
				for _, id := range last {
					delete(waiting, id)
				}
				last = nil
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
		return files && p.Media.anthropic() != nil && (p.Media.Data == "" || typeOf(object(p.raw)["source"]) == "text" || p.Media.Type != plainText &&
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
		return &block{kind: "text", json: textPart("text", p.Text), cached: object(p.raw)["cache_control"]}
	case p.Kind == Media:
		b := block{kind: "text", json: textPart("text", p.Media.note()), cached: object(p.raw)["cache_control"]}
		if source := p.Media.anthropic(); files && source != nil {
			var o Object
			b.kind = "document"
			if p.Media.Kind == "image" {
				b.kind = "image"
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
	case f.Data != "" && (f.Kind == "image" && slices.Contains(commonPictures, kind) || f.Kind == "file" && kind == "application/pdf"):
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
		o.Raw("content", appendArray(nil, inside))
	}
	if r.Failed {
		o.Raw("is_error", json.RawMessage("true"))
	}
	return block{kind: "tool_result", json: o.JSON(), cached: object(r.raw)["cache_control"]}
}
