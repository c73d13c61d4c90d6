package modelapi

import (
	"encoding/json"
	"strings"
)

func (p *Prepared) forResponses(s *Step) {
	p.item = s.item != nil
	if p.reasons = p.item && len(s.Parts) == 1 && s.Parts[0].Kind == Thought; p.reasons {
		p.said = blocksOf(s.item)
		return
	}
	if p.said, p.results = s.responses(!p.item); p.item {
		p.loose, _ = s.responses(true)
	}
	if len(s.Calls) > 0 {
		p.whole = s.Calls[0].fitsResponses(&s.Answers[0])
	} else {
		p.whole = !s.Empty() || s.itemFits(false)
	}
}

// responses gives the items of a step, and the outputs of its calls.
func (s *Step) responses(loose bool) (items, outputs []block) {
	if s.itemFits(loose) {
		items = blocksOf(s.item)
	} else {
		items = blocksOf(s.easyMessage())
	}
	for i := range s.Calls {
		call, output := s.Calls[i].responses(s.IDs[i], &s.Answers[i], loose)
		items, outputs = append(items, block{json: call}), append(outputs, blocksOf(output)...)
	}
	return items, outputs
}

// joinResponses keeps the items of one answer together, and puts the outputs of their calls behind them.
//
// The API ties reasoning to the items that came of it by their ids, and refuses either without the other. So
// when a piece of an answer is missing, the items behind it are loose: they are sent without their ids.
func joinResponses(steps []Placed) Page {
	list := make([]json.RawMessage, 0, len(steps))
	var outputs []json.RawMessage
	followed := followedReasoning(steps)
	loose := false
	for i, s := range steps {
		if !s.Joins {
			list, outputs = append(list, outputs...), outputs[:0]
			loose = s.Gap || i > 0 && steps[i-1].role == Assistant && steps[i-1].changed
		}
		if s.reasons {
			loose = !followed[i]
		}
		if loose && s.item {
			list = appendValues(list, s.loose)
		} else {
			list = appendValues(list, s.said)
		}
		outputs = appendValues(outputs, s.results)
	}
	return Page{Messages: append(list, outputs...)}
}

// followedReasoning tells for each step of reasoning whether the item that came of it is sent as it was.
func followedReasoning(steps []Placed) []bool {
	followed := make([]bool, len(steps))
	for i := len(steps) - 2; i >= 0; i-- {
		switch next := steps[i+1]; {
		case !steps[i].reasons || !next.Joins || next.changed:
		case next.reasons:
			followed[i] = followed[i+1]
		default:
			followed[i] = next.whole
		}
	}
	return followed
}

// itemFits reports whether a step without calls is sent as the item that it was stored as.
func (s *Step) itemFits(loose bool) bool {
	if s.item == nil || s.changed || len(s.Calls) > 0 {
		return false
	}
	item := object(s.item)
	if kind := str(item["type"]); kind != "message" {
		return !loose || !endsIn(kind, "_call", "_output", "_approval_response") // these lean on what is missing
	}
	return !loose && item["id"] != nil && typedList(item["content"])
}

// itemType returns the type of item that a call of one of the application's own tools is.
func (c *Call) itemType() string {
	if c.Custom {
		return "custom_tool_call"
	}
	return "function_call"
}

// answers reports whether a result is an original output for calls of a type.
func (r *Result) answers(kind string) bool {
	output := typeOf(r.keptFor(Responses))
	return output == kind+"_output" || output == strings.TrimSuffix(kind, "_call")+"_output"
}

// fitsResponses reports whether the original of a call goes back. A tool that the API defines, such as
// computer_call, has an output of its own form, which cannot be made from text.
func (c *Call) fitsResponses(r *Result) bool {
	item := object(c.keptFor(Responses))
	kind := str(item["type"])
	return item != nil && (kind == c.itemType() || r.answers(kind) || str(item["execution"]) == "server")
}

// responses gives a call and its output. The output is nil if the API runs the tool itself and gave none.
func (c *Call) responses(id string, r *Result, loose bool) (call, output json.RawMessage) {
	kind := c.itemType()
	if c.fitsResponses(r) {
		if kind, call = typeOf(c.raw), with(c.raw, "call_id", text(id)); loose && kind == c.itemType() {
			call = with(call, "id", nil)
		}
	} else {
		var o Object
		o.Text("type", kind)
		o.Text("call_id", id)
		o.Text("name", ToolName(c.Name))
		if c.Custom {
			o.Text("input", str(c.Arguments))
		} else {
			o.Text("arguments", c.ArgumentText())
		}
		call = o.JSON()
	}
	switch {
	case r.answers(kind) && r.ID == "" && kind != c.itemType():
		return call, r.raw
	case r.answers(kind):
		return call, with(r.raw, "call_id", text(id))
	case kind != c.itemType():
		return call, nil
	}
	var o Object
	o.Text("type", kind+"_output")
	o.Text("call_id", id)
	o.Raw("output", r.responses())
	return call, o.JSON()
}

func (r *Result) responses() json.RawMessage {
	var parts []json.RawMessage
	files := false
	for i := range r.Parts {
		p := &r.Parts[i]
		files = files || p.Kind == Media
		if part := p.responses(); part != nil {
			parts = append(parts, part)
		}
	}
	if !files {
		return text(r.text())
	}
	return array(parts)
}

// easyMessage gives what a step says beside its calls, nil for nothing.
func (s *Step) easyMessage() json.RawMessage {
	var o Object
	o.Text("role", s.Role)
	if isString(s.phase) {
		o.Raw("phase", s.phase)
	}
	texts := said(s.Parts)
	if len(texts) == 0 {
		return nil
	}
	if s.Role != User || len(texts) == 1 && len(s.Parts) == 1 && s.Parts[0].Kind == Text {
		o.Text("content", strings.Join(texts, "\n"))
		return o.JSON()
	}
	var parts []json.RawMessage
	for i := range s.Parts {
		if part := s.Parts[i].responses(); part != nil {
			parts = append(parts, part)
		}
	}
	o.Raw("content", array(parts))
	return o.JSON()
}

func (p *Part) responses() json.RawMessage {
	switch {
	case (p.Kind == Text || p.Kind == Refusal) && !blank(p.Text):
		return textPart("input_text", p.Text)
	case p.Kind != Media:
		return nil
	}
	var o Object
	switch f := p.Media; {
	case f.Kind == "image" && (f.url() != "" || f.ID != "" && f.api == Responses):
		o.Text("type", "input_image")
		if f.Detail == "low" || f.Detail == "high" {
			o.Text("detail", f.Detail)
		} else {
			o.Text("detail", "auto")
		}
		if f.url() != "" {
			o.Text("image_url", f.url())
		} else {
			o.Text("file_id", f.ID)
		}
	case f.Kind == "file" && f.ID != "" && f.api == Responses:
		o.Text("type", "input_file")
		o.Text("file_id", f.ID)
	case f.Kind == "file" && f.Data != "":
		o.Text("type", "input_file")
		o.Text("filename", f.fileName())
		o.Text("file_data", f.url())
	case f.Kind == "file" && f.URL != "":
		o.Text("type", "input_file")
		o.Text("file_url", f.URL)
	default:
		return textPart("input_text", f.note())
	}
	return o.JSON()
}
