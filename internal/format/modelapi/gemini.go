package modelapi

import "encoding/json"

// unsigned says to Gemini that a call comes from elsewhere, or was edited: its
// models want a signature at the first call of each answer.
//
// Source: ai.google.dev/gemini-api/docs/thought-signatures.
const unsigned = "skip_thought_signature_validator"

func (p *Prepared) forGemini(s *Step) {
	if s.Role == System {
		for _, one := range said(s.Parts) {
			p.said = append(p.said, block{json: wrapped("text", text(one))})
		}
		return
	}
	p.said = blocksOf(s.gemini()...)
	for _, part := range s.Parts { // results are told apart by their order
		if i := part.Call; part.Kind == CallAt {
			p.results = append(p.results, block{json: s.Answers[i].gemini(&s.Calls[i], s.IDs[i])})
		}
	}
}

func joinGemini(steps []Placed) Page {
	var system []block
	list := make(turns, 0, len(steps))
	for _, s := range steps {
		switch s.role {
		case System:
			system = append(system, s.said...)
		case Assistant:
			list.add("model", s.said)
		default:
			list.add(User, s.said)
		}
		list.add(User, s.results)
	}
	list.begin(wrapped("text", text(opening)))
	page := Page{Messages: list.messages("parts")}
	if len(system) > 0 {
		page.System = wrapped("parts", appendArray(nil, system))
	}
	return page
}

// gemini gives the parts of a step without the results of its calls.
func (s *Step) gemini() []json.RawMessage {
	var parts []json.RawMessage
	first := true
	for i := range s.Parts {
		switch p := &s.Parts[i]; {
		case p.Kind == CallAt:
			parts, first = append(parts, s.functionCall(p.Call, first)), false
		case p.api == Gemini:
			parts = append(parts, p.raw)
		case (p.Kind == Text || p.Kind == Refusal) && !blank(p.Text):
			parts = append(parts, wrapped("text", text(p.Text)))
		case p.Kind == Media:
			o := p.Media.gemini()
			parts = append(parts, o.JSON())
		}
	}
	return parts
}

// spelled returns the name that a part has for a member: in snake_case if it has that one, and else in camelCase.
func spelled(part json.RawMessage, snake string) string {
	if object(part)[snake] != nil {
		return snake
	}
	return camelCase(snake)
}

// withCall returns a part whose call or response, which is the member named, has an id and a name. Without an
// id it has none.
func withCall(part json.RawMessage, member, id, name string) json.RawMessage {
	member = spelled(part, member)
	inner := with(object(part)[member], "name", text(name))
	if id != "" {
		inner = with(inner, "id", text(id))
	} else if str(object(inner)["id"]) != "" {
		inner = with(inner, "id", nil)
	}
	return with(part, member, inner)
}

// geminiNames returns the id and the name under which a call and its response are sent. Only a call that
// Gemini gave an id has one.
func (c *Call) geminiNames(id string) (string, string) {
	switch {
	case !c.From(Gemini):
		return "", ToolName(c.Name)
	case c.ID == "":
		return "", c.Name
	}
	return id, c.Name
}

func (s *Step) functionCall(i int, first bool) json.RawMessage {
	c := &s.Calls[i]
	part := c.keptFor(Gemini)
	if part == nil || !absent(c.Arguments) && object(c.Arguments) == nil {
		part = wrapped("functionCall", wrapped("args", c.arguments()))
	}
	id, name := c.geminiNames(s.IDs[i])
	part = withCall(part, "function_call", id, name)
	sign := c.signature()
	if sign == nil && first {
		sign = text(unsigned)
	}
	if sign != nil && str(geminiMembers(part)["thoughtSignature"]) == "" {
		part = with(part, spelled(part, "thought_signature"), sign)
	}
	return part
}

// signature is what Gemini's chat completions attach to a call.
func (c *Call) signature() json.RawMessage {
	google := object(object(object(c.raw)["extra_content"])["google"])
	if sign := google["thought_signature"]; str(sign) != "" {
		return sign
	}
	return nil
}

func (r *Result) gemini(c *Call, id string) json.RawMessage {
	part := r.keptFor(Gemini)
	if part == nil {
		outcome := "output"
		if r.Failed {
			outcome = "error"
		}
		part = wrapped("functionResponse", wrapped("response", wrapped(outcome, text(r.text()))))
	}
	id, name := c.geminiNames(id)
	return withCall(part, "function_response", id, name)
}

func (f *File) gemini() Object {
	var o, inner Object
	switch {
	case f.Data != "":
		inner.Text("mimeType", f.mediaType())
		inner.Text("data", padded(f.Data))
		o.Raw("inlineData", inner.JSON())
	case f.URL != "":
		inner.Text("mimeType", f.mediaType())
		inner.Text("fileUri", f.URL)
		o.Raw("fileData", inner.JSON())
	default:
		o.Text("text", f.note())
	}
	return o
}
