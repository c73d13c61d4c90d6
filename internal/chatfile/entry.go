package chatfile

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// Members of the metadata of a turn that was made from an export. Models are not shown them.
const (
	noteModel     = "model"
	noteReasoning = "reasoning"
	noteError     = "error"
	noteUnread    = "unread"     // parts of a type that is not known, as the file has them
	noteDate      = "written_at" // the date in the file, if the turn has another one
)

// entry is one message of a chat application's export. The reader of the format calls the methods
// in the order of the message's parts. A message that used tools becomes several drafts: the calls,
// their results, and the text after them.
type entry struct {
	c          *Conversation
	id, parent string // as in the file
	role       string
	model      string
	at         time.Time
	source     any // the message in the file
	drafts     []*draft
	open       []call // calls without a result so far
}

// draft is a turn before it has its place in the conversation.
type draft struct {
	role, name string
	callID     string // of the call that it answers
	parts      []any  // strings, and objects that name files
	calls      []call
	notes      object
}

type call struct{ id, name, arguments string }

// newEntry begins a message. A date that cannot be read is a gap.
func (c *Conversation) newEntry(id, parent, role string, date, source any) *entry {
	at, err := dateOf(date)
	if err != nil {
		c.gap("message %.60s: %v", id, err)
	}
	return &entry{c: c, id: id, parent: parent, role: roleOf(role), at: at, source: source}
}

// systemEntry makes the system prompt that a format keeps beside the messages.
func (c *Conversation) systemEntry(prompt string) *entry {
	e := c.newEntry("system-prompt", "", modelapi.System, nil, nil)
	e.text(prompt)
	return e
}

// current returns the draft to which the next part belongs. Text after a call begins a new one.
func (e *entry) current(forCall bool) *draft {
	if n := len(e.drafts); n > 0 {
		if d := e.drafts[n-1]; d.role == e.role && (forCall || len(d.calls) == 0) {
			return d
		}
	}
	d := &draft{role: e.role, notes: object{}}
	if e.model != "" && e.role == modelapi.Assistant {
		d.notes[noteModel] = e.model
	}
	e.drafts = append(e.drafts, d)
	return d
}

// add adds a string or a part that names a file.
func (e *entry) add(part any) {
	if s, ok := part.(string); !ok || strings.TrimSpace(s) != "" {
		d := e.current(false)
		d.parts = append(d.parts, part)
	}
}

func (e *entry) text(s string) { e.add(s) }

// note adds text to a member of the metadata.
func (e *entry) note(name, s string) {
	if s = strings.TrimSpace(s); s != "" {
		d := e.current(true)
		list, _ := d.notes[name].([]any)
		d.notes[name] = append(list, s)
	}
}

// unknown takes a part of a type that the reader does not know. If the part has no plain text,
// it is kept in the metadata, and is a gap.
func (e *entry) unknown(kind string, part any) {
	if s := asObject(part).text("text"); s != "" {
		e.text(s)
		return
	}
	d := e.current(true)
	list, _ := d.notes[noteUnread].([]any)
	d.notes[noteUnread] = append(list, part)
	e.c.gap("message %.60s has a part of the unknown type %.60q, which is kept in its metadata", e.id, kind)
}

// call adds a tool call. Arguments that are no JSON object, such as a program, become {"input": …}.
func (e *entry) call(id, name string, arguments any) string {
	text := strings.TrimSpace(jsonText(arguments))
	switch {
	case text == "":
		text = "{}"
	case text[0] != '{' || !json.Valid([]byte(text)):
		text = jsonText(object{"input": jsonText(arguments)})
	}
	d := e.current(true)
	if id == "" {
		id = e.callID(len(d.calls))
	}
	name = cmp.Or(name, "unknown")
	d.calls = append(d.calls, call{id, name, text})
	e.open = append(e.open, call{id: id, name: name})
	return id
}

func (e *entry) callID(index int) string {
	return fmt.Sprintf("call_%.12x", sha256.Sum256(fmt.Appendf(nil, "%s %d %d", e.id, len(e.drafts), index)))
}

// result adds the result of a call. Without an id, it answers the first open call of the named tool.
func (e *entry) result(id, name string, parts ...any) {
	at := slices.IndexFunc(e.open, func(c call) bool { return c.id == id || id == "" && (name == "" || c.name == name) })
	if at >= 0 {
		id, name = e.open[at].id, e.open[at].name
		e.open = slices.Delete(e.open, at, at+1)
	}
	if id == "" {
		id = e.callID(-1)
	}
	e.drafts = append(e.drafts, &draft{role: modelapi.Tool, name: name, callID: id, parts: parts, notes: object{}})
}

// attachment adds a file of which the export has the extracted text, or only the name.
func (e *entry) attachment(kind, name, extracted string) {
	if strings.TrimSpace(extracted) == "" {
		e.add(e.c.missingFile(kind, name))
		return
	}
	e.text("[" + strings.TrimSpace("file "+name) + "]\n" + extracted)
}

// missingFile returns the text that stands for a file whose content is not in the export.
func (c *Conversation) missingFile(kind, name string) string {
	c.MissingFiles++
	return "[" + strings.TrimSpace(kind+" "+name) + ", not in the export]"
}

// fileAt returns the part for a file that an export names by a URL. The content of a data URL
// becomes a file of the session.
func (c *Conversation) fileAt(kind, name, url string) any {
	rest, inline := strings.CutPrefix(url, "data:")
	if !inline {
		if name == "" {
			name = cut(url, 500)
		}
		return c.missingFile(kind, name)
	}
	_, data, _ := strings.Cut(rest, ";base64,")
	content, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(data, "="))
	if err != nil || len(content) == 0 {
		c.gap("the data URL of %s %.60q is not base64", kind, name)
		return c.missingFile(kind, name)
	}
	id := fmt.Sprintf("sha256-%x", sha256.Sum256(content))
	if c.Embedded == nil {
		c.Embedded = map[string][]byte{}
	}
	c.Embedded[id] = content
	return filePart(id, name)
}

func filePart(id, name string) object {
	file := object{"file_id": id}
	if name != "" {
		file["filename"] = name
	}
	return object{"type": "file", "file": file}
}

// content returns one string, or a list of parts if the draft has files.
func (d *draft) content() json.RawMessage {
	var texts []string
	var parts []any
	for _, p := range d.parts {
		if s, ok := p.(string); ok {
			texts, p = append(texts, s), object{"type": "text", "text": s}
		}
		parts = append(parts, p)
	}
	switch {
	case len(texts) < len(parts):
		return rawjson.MustMarshal(parts)
	case len(texts) == 0 && len(d.calls) > 0:
		return json.RawMessage("null")
	}
	return rawjson.MustMarshal(strings.Join(texts, "\n"))
}

// turn returns the draft as a message of chat completions.
func (d *draft) turn(id string) Turn {
	var calls, notes json.RawMessage
	if len(d.calls) > 0 {
		list := make([]json.RawMessage, len(d.calls))
		for i, c := range d.calls {
			list[i] = functionCall(c.id, c.name, c.arguments)
		}
		calls = rawjson.MustMarshal(list)
	}
	if len(d.notes) > 0 {
		notes = rawjson.MustMarshal(d.notes)
	}
	return turnOf(id, member{"role", str(d.role)}, member{"name", str(d.name)}, member{"tool_call_id", str(d.callID)},
		member{"content", d.content()}, member{"tool_calls", calls}, member{"metadata", notes})
}
