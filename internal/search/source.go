package search

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/said"
)

// What is searched of one message.
const (
	MaxTextBytes   = 256 << 10
	maxFoldedBytes = 2 * MaxTextBytes // a few characters are folded to many
	maxValueBytes  = 8 << 20          // of its large values together; further ones are not read
)

// Work is counted in bytes of text that could be scanned in the same time.
const (
	// Budget is the work after which a call begins no further session. One session gets as much.
	Budget      = 256 << 20
	sessionWork = 2 << 10 // for a head
	slotWork    = 8 << 10 // for a slot that is read directly
	textWork    = 8       // for a byte of such a slot
)

// Source is one snapshot of a space.
type Source struct {
	session.Reader
	Space string
	// Value reads a large value, or returns [large.ErrMissing]. It fetches nothing. If it is nil, all are missing.
	Value func(session string, ref large.Ref) ([]byte, error)
	// Now tells which sessions rest; see restAfter. If it is zero, none does.
	Now time.Time

	work  int64
	words wordReader
}

// searched reports whether a session is a conversation. The other sessions of the node itself have no messages.
func searched(t *listing.Transcript) bool {
	name, _ := session.NameOf(t.Session())
	return t.Slots() > 0 && !rollout.Is(t.Session()) && !rollout.IsUpdates(name)
}

// entryAt reads a slot directly; see [listing.Transcript.At].
func (s *Source) entryAt(t *listing.Transcript, slot uint64) (e entry, changed uint64, err error) {
	if t.Vacated(slot) {
		return entry{slot: slot}, 0, nil
	}
	s.work += slotWork
	m, changed, err := t.At(slot)
	if errors.Is(err, session.ErrHistoryAway) {
		return entry{slot: slot, omitted: omitHistory}, 0, nil
	}
	if m == nil || err != nil {
		return entry{slot: slot}, changed, err
	}
	text, omitted, err := s.textOf(t.Session(), m)
	folded := Fold(text)
	if len(folded) > maxFoldedBytes {
		folded, omitted = folded[:maxFoldedBytes], omitted|omitLarge
	}
	return entry{slot: slot, at: m.At.UnixMilli(), omitted: omitted, role: []byte(m.Role), text: folded, length: len(folded)}, 0, err
}

// textOf returns the text of a message that is searched.
func (s *Source) textOf(id string, m *session.Message) (text string, omitted omission, err error) {
	whole, omitted, err := s.expanded(id, *m)
	if whole == nil {
		return "", omitted, err
	}
	text = modelapi.SearchText(session.StoredMessage(whole))
	if len(text) > MaxTextBytes {
		return strings.ToValidUTF8(text[:MaxTextBytes], ""), omitted | omitLarge, nil
	}
	return text, omitted, nil
}

// expanded returns a message with the large values that are at hand, or nil if a search must not show its content.
func (s *Source) expanded(id string, m session.Message) (_ *session.Message, omitted omission, err error) {
	if m.Redacted || said.IsState(m.Role) {
		return nil, 0, nil
	}
	room := maxValueBytes
	value := func(ref large.Ref) (value []byte, err error) {
		if ref.Size > room || s.work > 4*Budget {
			omitted |= omitLarge
			return nil, nil
		}
		if err = large.ErrMissing; s.Value != nil {
			value, err = s.Value(id, ref)
		}
		room -= len(value)
		if errors.Is(err, large.ErrMissing) {
			omitted |= omitFile
			return nil, nil
		}
		return value, err
	}
	for _, raw := range [...]*json.RawMessage{&m.Content, &m.ToolCalls, &m.More, &m.Metadata} {
		if *raw, err = large.Expand(*raw, value); errors.Is(err, large.ErrMismatch) {
			return nil, omitFile, nil
		} else if err != nil {
			return nil, 0, err
		}
		s.work += textWork * int64(len(*raw))
	}
	return &m, omitted, nil
}

// chunkFrom reads the chunk that begins at a slot into c, and reports whether there is one.
func (s *Source) chunkFrom(t *listing.Transcript, first uint64, c *chunk) (bool, error) {
	b, err := s.Get(session.SearchKey(s.Space, t.Session(), first))
	if errors.Is(err, session.ErrCorrupt) {
		return false, errStaleRecords
	}
	if b == nil || err != nil {
		return false, err
	}
	err = c.decode(first, t.Slots(), b)
	s.work += int64(c.size())
	return err == nil, err
}

// chunkBefore reads the last chunk that begins at a slot or before it. The chunk is empty if there is none.
func (s *Source) chunkBefore(t *listing.Transcript, slot uint64) (*chunk, error) {
	c, prefix := &chunk{first: 1}, session.SearchPrefix(s.Space, t.Session())
	for e, err := range s.Scan(prefix, session.SearchKey(s.Space, t.Session(), slot), true) {
		if errors.Is(err, session.ErrCorrupt) || err == nil && len(e.Key) != len(prefix)+8 {
			err = errStaleRecords
		}
		if err != nil {
			return nil, err
		}
		if first := binary.BigEndian.Uint64(e.Key[len(prefix):]); first != markSlot {
			err = c.decode(first, t.Slots(), e.Value)
			s.work += int64(c.size())
			return c, err
		}
	}
	return c, nil
}
