package modelapi

import (
	"cmp"
	"encoding/json"
	"strings"
)

// The kinds of [Piece].
const (
	PieceText      = "text"
	PieceData      = "data" // JSON of the application
	PieceFile      = "file"
	PieceCall      = "call"
	PieceResult    = "result"
	PieceHosted    = "hosted" // the run of a tool at the model's server
	PieceReasoning = "reasoning"
	PieceState     = "state" // what an adapter keeps in a message
)

// Piece is a part of a message as a person reads it, in whichever format the message was stored.
type Piece struct {
	Kind      string `json:"kind" doc:"text, data, file, call, result, hosted, reasoning or state"`
	Text      string `json:"text,omitempty" doc:"for a call its arguments; for a file its address, if it has one"`
	ID        string `json:"id,omitempty" doc:"of the call, or of the file"`
	Name      string `json:"name,omitempty" doc:"of the tool, or of the file"`
	MediaType string `json:"media_type,omitempty"`
	Failed    bool   `json:"failed,omitempty" doc:"the result is an error"`
}

// Pieces reads a message for a person. Readers use it through package said.
func Pieces(s Stored) []Piece {
	var list pieces
	calls := 0
	for _, t := range Tell(s) {
		for i := range t.Results {
			list.result(&t.Results[i])
		}
		for i := range t.Parts {
			list.part(&s, &t, &t.Parts[i])
		}
		calls += len(t.Calls)
	}
	if shape, _ := s.listNote(); shape != "" && len(list) == 0 { // an element of a Redis list that no model gets
		list.add(Piece{Kind: PieceData, Text: payloadText(s.Content)})
	}
	if calls == 0 && !isEmpty(s.ToolCalls) { // in a form or of a role that opens no call
		list.add(Piece{Kind: PieceData, Text: payloadText(s.ToolCalls)})
	}
	return list
}

type pieces []Piece

// add appends a piece, unless it has no text.
func (l *pieces) add(p Piece) {
	if p.Text != "" {
		*l = append(*l, p)
	}
}

func (l *pieces) part(s *Stored, t *Told, p *Part) {
	raw := p.stored()
	if raw == nil && (p.Kind == Thought || p.Kind == Other) { // the part stands for its whole message
		raw = s.item(false, p.Kind == Thought || !isString(s.Content))
	}
	switch kind := typeOf(raw); {
	case p.Kind == CallAt:
		l.call(t, p.Call)
	case p.Kind == Media:
		l.file(p.Media, raw)
	case p.Kind == Thought || t.Role == Assistant && isNoteType(kind):
		*l = append(*l, Piece{Kind: PieceReasoning, Text: reasoningText(raw)})
	case p.isData() || p.Kind == Other && isFilePart(kind):
		l.data(raw)
	case p.Kind == Other:
		l.add(Piece{Kind: PieceHosted, Name: kind, Text: hostedText(raw)})
	default:
		l.add(Piece{Kind: PieceText, Text: p.Text})
	}
}

// data adds content that no API takes. A person can still read some of it as words and files.
func (l *pieces) data(whole json.RawMessage) {
	var parts pieces
	readable := false
	for _, raw := range oneOrMany(whole) {
		switch o := object(raw); {
		case isString(raw):
			parts.add(Piece{Kind: PieceText, Text: str(raw)})
		case (o["type"] == nil || isTextPart(str(o["type"]))) && isString(o["text"]):
			parts.add(Piece{Kind: PieceText, Text: str(o["text"])})
		case isFilePart(str(o["type"])) || isString(object(o["file"])["file_id"]):
			parts.file(&File{}, raw)
		default:
			parts.add(Piece{Kind: PieceData, Text: payloadText(raw)})
			continue
		}
		readable = true
	}
	if readable {
		*l = append(*l, parts...)
	} else if string(whole) != "[]" {
		l.add(Piece{Kind: PieceData, Text: payloadText(whole)})
	}
}

// file adds a file. raw is its part, which may say more than an API reads.
func (l *pieces) file(f *File, raw json.RawMessage) {
	o := object(raw)
	if inner := object(o["file"]); inner != nil {
		o = inner
	}
	*l = append(*l, Piece{
		Kind: PieceFile, Text: f.URL, ID: cmp.Or(f.ID, str(o["file_id"])), Name: cmp.Or(f.Name, str(o["filename"])),
		MediaType: cmp.Or(f.Type, str(o["media_type"]), str(o["mediaType"])),
	})
}

func (l *pieces) call(t *Told, i int) {
	c := &t.Calls[i]
	for j := range t.Calls {
		if c.From(Anthropic) && t.Calls[j].ID == c.ID && t.Twin(j) == i {
			return
		}
	}
	arguments := payloadText(c.Arguments)
	if c.Arguments == nil { // they have a name that the model view does not know
		arguments = hostedText(with(with(c.raw, "name", nil), "function", nil))
	}
	*l = append(*l, Piece{Kind: PieceCall, ID: c.ID, Name: c.Name, Text: arguments})
	if r, ok := t.Outcomes[i]; ok {
		l.result(&r)
	}
}

// result adds a result, and then its files.
func (l *pieces) result(r *Result) {
	var texts []string
	var files pieces
	if len(r.Parts) == 0 {
		texts = append(texts, hostedText(r.keptFor(Responses)))
	}
	for i := range r.Parts {
		if p := &r.Parts[i]; p.Kind == Media {
			files.file(p.Media, p.stored())
		} else if p.Text != "" {
			texts = append(texts, withoutEscapes(p.Text))
		}
	}
	*l = append(*l, Piece{Kind: PieceResult, ID: r.ID, Name: r.Name, Text: strings.Join(texts, "\n"), Failed: r.Failed})
	*l = append(*l, files...)
}

// payloadText returns a string, or any other JSON as it was written.
func payloadText(raw json.RawMessage) string {
	if isString(raw) || absent(raw) {
		return withoutEscapes(str(raw))
	}
	return withoutEscapes(string(raw))
}

// withoutEscapes returns a text as it is, except that JSON gets characters in place of its \u escapes.
func withoutEscapes(text string) string {
	if !strings.Contains(text, `\u`) || !json.Valid([]byte(text)) {
		return text
	}
	return string(Unescaped([]byte(text)))
}

func hostedText(raw json.RawMessage) string {
	var l lines
	l.hosted(raw)
	return strings.Join(l, "\n")
}

// reasoningText returns the readable text of a model's notes. Encrypted reasoning has none.
func reasoningText(raw json.RawMessage) string {
	o := object(raw)
	for _, name := range []string{"text", "thinking", "reasoning", "content", "summary"} {
		var texts []string
		for _, one := range oneOrMany(o[name]) {
			if text := cmp.Or(str(one), str(object(one)["text"])); text != "" {
				texts = append(texts, text)
			}
		}
		if texts != nil {
			return strings.Join(texts, "\n")
		}
	}
	return ""
}
