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
}

// Onto applies the edits or the redaction to msg.
func (e *StoredEdits) Onto(msg *Message) {
	if e.Redacted {
		at := e.By.Stamp.Time()
		msg.Content, msg.ToolCalls, msg.Metadata, msg.More = nil, nil, nil, nil
		msg.Redacted, msg.EditedAt = true, &at
		return
	}
	if msg.Redacted { // its put came without its text, and the redaction is on its way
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
		b = PackDot(PackStamp(append(b, 1), e.By.Stamp), e.By.Dot)
		return PackText(b, e.Actor)
	}
	return e.Metadata.AppendBinary(e.Content.AppendBinary(append(b, 0)))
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
	var e StoredEdits
	if p.Byte() == 1 {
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
