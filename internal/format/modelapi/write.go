package modelapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// Step is a message of a history that is to be sent, with what became of its
// calls: a result for each, under the id that the call is sent with.
type Step struct {
	Message
	IDs     []string
	Answers []Result
}

// Empty reports whether a step has nothing that any model could be told.
func (s *Step) Empty() bool {
	if len(s.Calls) > 0 {
		return false
	}
	for i := range s.Parts {
		if p := &s.Parts[i]; p.Kind == Media || (p.Kind == Text || p.Kind == Refusal) && !blank(p.Text) {
			return false
		}
	}
	return true
}

func blank(s string) bool { return strings.TrimSpace(s) == "" }

// ArgumentText gives the arguments of a call as text that is a JSON object. What
// the model did not write as one is a member of it.
func (c *Call) ArgumentText() string {
	raw := []byte(c.Arguments)
	if c.Custom {
		return string(wrapped("input", text(str(raw))))
	}
	if len(raw) > 0 && raw[0] == '"' {
		raw = Whole([]byte(str(raw)))
	}
	switch trimmed := bytes.TrimSpace(raw); {
	case absent(trimmed):
		return "{}"
	case !json.Valid(trimmed):
		return string(wrapped("invalid_json", text(string(raw))))
	case trimmed[0] != '{':
		return string(wrapped("value", trimmed))
	case len(c.Arguments) > 0 && c.Arguments[0] == '"':
		return string(raw)
	}
	var out bytes.Buffer
	if json.Compact(&out, raw) != nil {
		return string(raw)
	}
	return out.String()
}

// arguments gives them as a JSON object.
func (c *Call) arguments() json.RawMessage { return bytes.TrimSpace([]byte(c.ArgumentText())) }

func wrapped(name string, value json.RawMessage) json.RawMessage {
	var o Object
	o.Raw(name, value)
	return o.JSON()
}

// Bounds of names, as the strictest API has them.
const (
	maxToolName = 64
	maxName     = 64
)

// ToolName gives the name of a tool as all APIs take it.
func ToolName(s string) string {
	s = plainName(s, maxToolName)
	if s == "" {
		return "unknown"
	}
	if c := s[0]; c == '-' || '0' <= c && c <= '9' {
		return ("_" + s)[:min(len(s)+1, maxToolName)]
	}
	return s
}

// plainName gives a name with _ in place of what is no letter, digit, _ or - of
// ASCII; empty if nothing of it is.
func plainName(s string, most int) string {
	if !strings.ContainsFunc(s, plainRune) {
		return ""
	}
	s = strings.Map(func(r rune) rune {
		if plainRune(r) || r == '_' || r == '-' {
			return r
		}
		return '_'
	}, s)
	return s[:min(len(s), most)]
}

func plainRune(r rune) bool {
	return 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9'
}

// said gives the texts of parts that say something; files are named in their
// place.
func said(parts []Part) []string {
	var list []string
	for i := range parts {
		switch p := &parts[i]; {
		case p.Kind == Media:
			list = append(list, p.Media.note())
		case (p.Kind == Text || p.Kind == Refusal) && !blank(p.Text):
			list = append(list, p.Text)
		}
	}
	return list
}

// nothing is the result of a tool that gave none.
const nothing = "[no output]"

// text gives a result as one text.
func (r *Result) text() string {
	list := said(r.Parts)
	if len(list) == 0 {
		return nothing
	}
	return strings.Join(list, "\n")
}

// TextResult is a result that is text.
func TextResult(s string) Result { return Result{Parts: []Part{{Text: s}}} }

// SetCalls gives a message other calls than it was read with.
func (m *Message) SetCalls(calls []Call) {
	m.dropCalls()
	m.Calls = calls
	for i := range calls {
		m.Parts = append(m.Parts, Part{Kind: CallAt, Call: i})
	}
}

// Shorten cuts texts that are longer than most bytes in their middle, and says so
// there. Calls, and what only one API reads, are not touched. It reports whether it has cut a text.
func (s *Step) Shorten(most int) bool {
	parts := shortened(s.Parts, most)
	cut := !sameParts(s.Parts, parts)
	s.Parts, s.changed = parts, s.changed || cut
	s.Answers = slices.Clone(s.Answers)
	for i := range s.Answers {
		parts := shortened(s.Answers[i].Parts, most)
		if !sameParts(s.Answers[i].Parts, parts) {
			s.unsure, cut = true, true
		}
		s.Answers[i].setParts(parts)
	}
	return cut
}

// setParts replaces the parts of a result. If they differ, its original no longer goes back.
func (r *Result) setParts(parts []Part) {
	if !sameParts(r.Parts, parts) {
		r.api = ""
	}
	r.Parts = parts
}

func sameParts(a, b []Part) bool {
	return slices.EqualFunc(a, b, func(p, q Part) bool { return p.Text == q.Text && p.Media == q.Media })
}

func shortened(parts []Part, most int) []Part {
	parts = slices.Clone(parts)
	for i := range parts {
		p := &parts[i]
		if p.Kind != Text || len(p.Text) <= most {
			continue
		}
		p.api = ""
		head, tail := p.Text[:most/3*2], p.Text[len(p.Text)-most/3:]
		p.Text = strings.ToValidUTF8(head, "") + fmt.Sprintf("\n[%d bytes left out]\n", len(p.Text)-len(head)-len(tail)) +
			strings.ToValidUTF8(tail, "")
	}
	return parts
}
