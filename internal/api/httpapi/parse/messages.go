package parse

import (
	"bytes"
	"slices"
	"strconv"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
)

// Append reads a message or {"messages":[…]}; batch tells which it was.
func Append(b []byte) (a session.Append, batch bool, err error) {
	rd, err := newReader(b)
	if err != nil {
		return a, false, err
	}
	if !isBatch(b, rd) {
		d, err := rd.draft(b, "")
		a.Messages = []session.Draft{d}
		return a, false, err
	}
	err = rd.Members(b, "", func(name string, v []byte) error {
		if name != "messages" {
			return UnknownField(name)
		}
		return rd.Elements(v, name, func(i int, v []byte) error {
			if i == session.MaxAppendMessages {
				return problem.New("batch_too_large", "more messages than one call takes").At(name).WithLimit(i)
			}
			d, err := rd.draft(v, "messages["+strconv.Itoa(i)+"]")
			if err != nil {
				return err
			}
			a.Messages = append(a.Messages, d)
			return nil
		})
	})
	if err == nil && len(a.Messages) == 0 {
		err = problem.New("invalid_body", "messages is empty").At("messages")
	}
	return a, true, err
}

// isBatch reports whether the body has a member "messages".
func isBatch(b []byte, rd Reader) bool {
	if !bytes.Contains(b, []byte(`"messages"`)) && !bytes.Contains(b, []byte(`\u`)) { // a name may have escaped letters
		return false
	}
	batch := false
	if err := rd.Members(b, "", func(name string, _ []byte) error {
		batch = batch || name == "messages"
		return nil
	}); err != nil {
		return false // the reading proper says what is wrong
	}
	return batch
}

// draft reads one message. Members that are not known are kept as they are: a
// model's answer can be stored as its API gave it.
func (rd Reader) draft(b []byte, path string) (session.Draft, error) {
	var d session.Draft
	var more modelapi.Object
	var badID error
	err := rd.Members(b, path, func(name string, v []byte) (err error) {
		at := join(path, name)
		if string(v) == "null" && slices.Contains([]string{"id", "role", "name", "tool_call_id"}, name) {
			return nil // so libraries write what is absent
		}
		switch name {
		case "id":
			if d.ID, err = rd.String(v, at); err == nil {
				badID = checkMessageID(d.ID, at)
			}
		case "role":
			d.Role, err = rd.String(v, at)
		case "name":
			d.Name, err = rd.String(v, at)
		case "tool_call_id":
			d.ToolCallID, err = rd.String(v, at)
		case "parent":
			d.Parent, err = rd.parent(v, at)
		case "content":
			d.Content, err = rd.Value(v, at)
		case "tool_calls":
			d.ToolCalls, err = rd.Value(v, at)
		case "metadata":
			d.Metadata, err = rd.Value(v, at)
		default:
			if session.ReservedMember(name) {
				return UnknownField(at)
			}
			v, err = rd.Value(v, at)
			more.Raw(name, v)
		}
		return err
	})
	if err != nil {
		return d, err
	}
	d.More = more.JSON()
	if string(d.More) == "{}" {
		d.More = nil
	}
	if badID != nil { // an item of Responses keeps such an id in its metadata, and the node names the message
		metadata, kept := modelapi.KeepID(modelapi.Stored{Content: d.Content, More: d.More, Metadata: d.Metadata}, d.ID)
		if !kept {
			return d, badID
		}
		d.ID, d.Metadata = "", metadata
	}
	if err := checkSpelling(&d, path); err != nil {
		return d, err
	}
	if DraftBytes(&d) > MaxDraftBytes { // the text counts, not how it was escaped
		for _, v := range []*[]byte{&d.Content, &d.ToolCalls, &d.Metadata, &d.More} {
			*v = modelapi.Unescaped(*v)
		}
	}
	if d.Role == "" {
		d.Role = modelapi.RoleOf(modelapi.Stored{ID: d.ID, Content: d.Content, More: d.More})
	}
	err = checkDraft(&d, path)
	return d, err
}

// checkSpelling refuses a further member whose name is nearly that of a member of messages. Model APIs choose
// their own names, such as "context". So a message with a type is not checked, and an answer that has content may
// have names near "content".
func checkSpelling(d *session.Draft, path string) error {
	known := []string{"role", "content", "name", "tool_calls", "tool_call_id", "parent", "metadata"}
	var refusal error
	for name := range modelapi.Members(d.More) {
		if name == "type" {
			return nil
		}
		right := MeantParam(name, known)
		if refusal != nil || right == "" || right == "content" && d.Content != nil && d.Role == modelapi.Assistant {
			continue
		}
		at := join(path, name)
		p := problem.New("unknown_field", "%s is not a member of this body", at).At(at)
		p.Hint = "use " + right
		refusal = p
	}
	return refusal
}

// checkMessageID refuses what cannot name a message, and names that look like
// those which nodes give.
func checkMessageID(id, at string) error {
	if err := CheckName(id, at); err != nil {
		return err
	}
	if session.ReservedID(id) {
		return problem.New("bad_name", "%s is %.60q, which looks like the name of another message", at, id).At(at)
	}
	return nil
}

// parent reads a message id, "" for the root, or null for the default.
func (rd Reader) parent(v []byte, at string) (*string, error) {
	if string(v) == "null" {
		return nil, nil
	}
	s, err := rd.String(v, at)
	if err == nil && s != "" {
		err = CheckName(s, at)
	}
	return &s, err
}

// MaxDraftBytes leaves room for the name of the parent, which the node may fill in.
const MaxDraftBytes = session.MaxMessageBytes - session.MaxNameBytes

func checkDraft(d *session.Draft, path string) error {
	switch {
	case d.Role == "":
		return problem.New("invalid_body", "%s is missing", join(path, "role")).At(join(path, "role"))
	case len(d.Role) > session.MaxRoleBytes:
		return problem.New("invalid_body", "%s is %d bytes", join(path, "role"), len(d.Role)).
			At(join(path, "role")).WithLimit(session.MaxRoleBytes)
	case d.Content == nil && d.ToolCalls == nil && !modelapi.Says(d.More):
		return problem.New("invalid_body", "%s is missing", join(path, "content")).At(join(path, "content"))
	}
	return nil
}

// DraftBytes returns the size of a message, as [MaxDraftBytes] counts it.
func DraftBytes(d *session.Draft) int {
	return len(d.ID) + len(d.Role) + len(d.Name) + len(d.ToolCallID) + len(d.Content) + len(d.ToolCalls) +
		len(d.Metadata) + len(d.More)
}

// Edit reads the new content of the message id, or whether it is to be pinned.
func Edit(b []byte, id string) (session.EditMessage, error) {
	e := session.EditMessage{ID: id}
	err := Object(b, func(rd Reader, name string, v []byte) (err error) {
		switch name {
		case "content":
			e.Content, err = rd.Value(v, name)
		case "metadata":
			e.Metadata, err = rd.Value(v, name)
		case "pinned":
			e.Pin = new(bool)
			*e.Pin, err = rd.Bool(v, name)
		default:
			err = UnknownField(name)
		}
		return err
	})
	if err != nil {
		return e, err
	}
	if e.Pin != nil && (e.Content != nil || e.Metadata != nil) {
		return e, problem.New("invalid_body", "pinned must stand alone; beside content, set metadata.pinned").At("pinned")
	}
	if e.Content == nil && e.Pin == nil {
		return e, problem.New("invalid_body", "content is missing").At("content")
	}
	if len(e.Content)+len(e.Metadata) > session.MaxMessageBytes {
		e.Content, e.Metadata = modelapi.Unescaped(e.Content), modelapi.Unescaped(e.Metadata)
	}
	return e, nil
}
