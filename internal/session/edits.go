package session

import (
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// StoredEdits holds the edits or the redaction of one message.
type StoredEdits struct {
	Redacted bool
	By       conflict.Rank // the first redaction
	Actor    string
	Content  conflict.Register
	Metadata conflict.Register
	// Blanked says that an edit came without its text, because the message is redacted. The redaction has not arrived yet.
	Blanked bool
}

// The first byte of a stored [StoredEdits].
const (
	storedEdited = iota
	storedRedacted
	storedBlanked
)

// Onto applies the edits or the redaction to msg.
func (e *StoredEdits) Onto(msg *Message) {
	if e.Redacted {
		msg.EditedAt = new(e.By.Stamp.Time())
	}
	// A node that is catching up can get a put or an edit without its text, ahead of the redaction. The text that the node has
	// is outdated then, and the right one exists nowhere. The message has no EditedAt until the redaction arrives.
	if e.Redacted || e.Blanked || msg.Redacted {
		msg.Content, msg.ToolCalls, msg.Metadata, msg.More = nil, nil, nil, nil
		msg.Redacted = true
		return
	}
	var at time.Time
	if v, ok := e.Content.Shown(); ok {
		msg.Content, at = modelapi.Whole(v.Data), v.Stamp.Time()
	}
	if v, ok := e.Metadata.Shown(); ok {
		msg.Metadata = modelapi.Whole(v.Data)
		if v.Stamp.Time().After(at) {
			at = v.Stamp.Time()
		}
	}
	msg.EditedAt = &at
}

func (e *StoredEdits) Append(b []byte) []byte {
	if e.Redacted {
		b = PackDot(PackStamp(append(b, storedRedacted), e.By.Stamp), e.By.Dot)
		return PackText(b, e.Actor)
	}
	form := byte(storedEdited)
	if e.Blanked {
		form = storedBlanked
	}
	return e.Metadata.AppendBinary(e.Content.AppendBinary(append(b, form)))
}

// AppendBinary appends the stored form of e to b.
func (e StoredEdits) AppendBinary(b []byte) []byte { return e.Append(b) }

// EditsAt reads the edits of a message, or the zero value if it has none.
func EditsAt(r Reader, space, session, id string) (StoredEdits, error) {
	key := NamedKey(space, session, RecEdits, id)
	b, err := r.Get(key)
	if err != nil || b == nil {
		return StoredEdits{}, err
	}
	return DecodeEdits(key, b)
}

func DecodeEdits(key, b []byte) (StoredEdits, error) {
	p := Unpacker{Rest: b}
	form := p.Byte()
	e := StoredEdits{Blanked: form == storedBlanked}
	if form == storedRedacted {
		e.Redacted = true
		e.By = conflict.Rank{Stamp: p.stamp(), Dot: p.Dot()}
		e.Actor = p.Text()
		return e, p.End(key)
	}
	e.Content = unpack(&p, conflict.DecodeRegister)
	e.Metadata = unpack(&p, conflict.DecodeRegister)
	return e, p.End(key)
}

// EditsDecoder is [DecodeEdits] as a [RecordDecoder].
func EditsDecoder(b []byte) (StoredEdits, []byte, error) {
	e, err := DecodeEdits(nil, b)
	return e, nil, err
}
