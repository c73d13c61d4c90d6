package modelapi

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// SearchText returns the text of a message that a search looks at, with a line for each part: words, the names and
// addresses of files, the names and arguments of calls, and results.
//
// Arguments, results and texts that are JSON keep their form, but have characters in place of escapes. Other structured
// content and the parts of hosted tools give only their values. Types, reasoning, metadata and base64 are left out.
//
// HAZARD: search records hold this text. Change search.Layout when a message gives other text.
func SearchText(s Stored) string {
	shape, _ := s.listNote()
	if isString(s.Content) && absent(s.ToolCalls) && len(s.More) == 0 && shape == "" {
		return legible(str(s.Content), maxQuoting)
	}
	var l lines
	calls := 0
	for _, t := range Tell(s) {
		l.step(&t)
		calls += len(t.Calls)
		switch {
		case shape == "text" && len(t.Parts)+len(t.Results) == 0: // a hosted tool's item in a Redis list
			if element := []byte(str(s.Content)); strings.HasSuffix(typeOf(element), "_call") {
				l.hosted(element)
			}
		case slices.ContainsFunc(t.Parts, standsForItem):
			l.hosted(s.item(false, !isString(s.Content)))
		}
	}
	if calls == 0 && json.Valid(s.ToolCalls) { // in a form or of a role that opens no call
		l.values(s.ToolCalls, true, 0)
	}
	return strings.Join(l, "\n")
}

// stored returns the JSON of a part, or nil if the part is a whole string or item.
func (p *Part) stored() json.RawMessage {
	if p.unread != nil {
		return p.unread
	}
	return p.raw
}

// isData reports whether the text of a part is JSON that was not understood.
func (p *Part) isData() bool { return p.stored() != nil && p.Text == string(p.stored()) }

// standsForItem reports whether a part stands for its whole message, which only an API understands.
func standsForItem(p Part) bool { return p.Kind == Other && p.stored() == nil }

// oneOrMany returns the elements of an array, or else the value itself.
func oneOrMany(raw json.RawMessage) []json.RawMessage {
	if list, ok := Elements(raw); ok {
		return list
	}
	return []json.RawMessage{raw}
}

func isTextPart(kind string) bool {
	return kind == "text" || kind == "input_text" || kind == "output_text"
}

func isFilePart(kind string) bool {
	return slices.Contains([]string{"file", "input_file", "document", "image", "image_url", "input_image", "input_audio"}, kind)
}

// isPartType reports whether an API or a framework has parts of a type, so that they are not the application's own data.
func isPartType(kind string) bool {
	return isTextPart(kind) || isFilePart(kind) || usersBlock(kind) || isNoteType(kind) ||
		strings.HasPrefix(kind, "tool-") || strings.HasPrefix(kind, "data-") ||
		slices.Contains([]string{"audio", "video", "media", "source-url", "source-document"}, kind)
}

// isNoteType reports whether parts of a type are a model's notes to itself, or lists of its tools.
func isNoteType(kind string) bool {
	return strings.HasPrefix(kind, "reasoning") || endsIn(kind, "thinking", "-reasoning", "compaction", "tool_listing") ||
		kind == "mcp_list_tools" || kind == "additional_tools"
}

// Members of the APIs' parts and items, in camelCase.
var (
	// envelopeMembers identify a part. Deeper inside a part they may be data.
	envelopeMembers = []string{"id", "callId", "toolUseId", "toolCallId", "approvalRequestId", "containerId", "status", "state", "index",
		"caller", "role", "timestamp"}
	// framingMembers are never something that was said.
	framingMembers = []string{"type", "partKind", "signature", "thoughtSignature", "cacheControl", "providerMetadata", "providerOptions",
		"callProviderMetadata", "mediaType", "mimeType", "sourceType", "sourceId", "base64", "inlineData"}
	// payloadMembers hold what a tool was given, or gave.
	payloadMembers = []string{"input", "arguments", "args", "output"}
)

// maxValueDepth bounds the work for nested values. Deeper ones are taken as JSON.
const maxValueDepth = 12

// lines collects the text of a message.
type lines []string

func (l *lines) add(text string) {
	text = legible(text, maxQuoting)
	if text != "" {
		*l = append(*l, text)
	}
}

// payload adds a string, or any other JSON as it was written.
func (l *lines) payload(raw []byte) {
	if isString(raw) {
		l.add(str(raw))
	} else if !absent(raw) {
		l.add(string(raw))
	}
}

func (l *lines) step(t *Told) {
	for i := range t.Results {
		l.result(&t.Results[i])
	}
	for i := range t.Parts {
		l.part(&t.Parts[i])
	}
	for i := range t.Calls {
		l.call(&t.Calls[i])
		if r, ok := t.Outcomes[i]; ok {
			l.result(&r)
		}
	}
}

func (l *lines) call(c *Call) {
	l.add(c.Name)
	if c.Arguments == nil { // they have a name that the model view does not know
		l.hosted(with(with(c.raw, "name", nil), "function", nil))
	}
	l.payload(c.Arguments)
}

func (l *lines) result(r *Result) {
	if len(r.Parts) == 0 {
		l.hosted(r.keptFor(Responses))
	}
	isPart := func(raw json.RawMessage) bool { return isPartType(typeOf(raw)) }
	for i := range r.Parts {
		if p := &r.Parts[i]; p.isData() && !slices.ContainsFunc(oneOrMany(p.stored()), isPart) {
			l.add(p.Text)
		} else {
			l.part(p)
		}
	}
}

func (l *lines) part(p *Part) {
	switch {
	case p.Kind == Media:
		l.add(p.Media.Name)
		l.add(p.Media.URL)
	case p.Kind == Other:
		l.hosted(p.stored())
	case p.isData() && json.Valid(p.stored()):
		l.values(p.stored(), false, 0)
	case p.api != "" || !isNoteType(typeOf(p.stored())): // frameworks have reasoning where Gemini has its texts
		l.add(p.Text)
	}
}

// hosted adds the values of a part or an item that only its API understands, such as the run of a hosted tool.
func (l *lines) hosted(raw json.RawMessage) {
	if isString(raw) {
		l.payload(raw)
	}
	var said Object
	for name, value := range Members(raw) {
		if !slices.Contains(envelopeMembers, camelCase(name)) {
			said.Raw(name, value)
		}
	}
	l.values(said.JSON(), true, 0)
}

// values adds the values in valid JSON. framed says that the JSON is in the form of an API.
func (l *lines) values(raw []byte, framed bool, depth int) {
	switch {
	case raw[0] == '[' && depth < maxValueDepth:
		for element := range rawjson.Inner(raw) {
			l.values(element, framed, depth+1)
		}
	case raw[0] == '{' && depth < maxValueDepth:
		l.members(slices.Collect(rawjson.Inner(raw)), framed, depth)
	case !framed || raw[0] != 't' && raw[0] != 'f': // an API's flags are no words
		l.payload(raw)
	}
}

// members is [lines.values] for the names and values of an object, in turns.
func (l *lines) members(list [][]byte, framed bool, depth int) {
	var kind string
	for member := range slices.Chunk(list, 2) {
		if name := str(member[0]); name == "type" || name == "part_kind" {
			kind = str(member[1])
		}
	}
	framed = framed || isPartType(kind)
	if isNoteType(kind) {
		return
	}
	for member := range slices.Chunk(list, 2) {
		switch name, value := camelCase(str(member[0])), member[1]; {
		case !framed: // the application's own types count, because they may be data, as in {"type": "refund"}
			l.values(value, false, depth+1)
		case slices.Contains(framingMembers, name), strings.HasPrefix(name, "encrypted"):
		case (name == "data" || name == "image") && !strings.HasPrefix(kind, "data-") && standardBase64(str(value)) != "":
		case endsIn(name, "url", "Url") && bytes.HasPrefix(value, []byte(`"data:`)):
		case slices.Contains(payloadMembers, name):
			l.payload(value)
		default:
			l.values(value, true, depth+1)
		}
	}
}
