package session

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
)

// Copy is an exported session, or a part of one, which another cluster can [Import]. It has the visible state and the hidden values
// that still matter for merging, but not the history.
type Copy struct {
	Session  *CopiedSession  `json:"session,omitempty" doc:"in the first part"`
	Messages []CopiedMessage `json:"messages" doc:"each behind what it replies to"`
	Changes  []CopiedChange  `json:"changes,omitempty" doc:"in the first part, by date"`
	Next     string          `json:"next,omitempty" doc:"goes back in as after; absent at the end"`

	MissingFiles []string `json:"missing_files,omitempty" doc:"missing=mark: the files of the large values for which the part has placeholders"`
}

// Append adds the next part to the parts that were read so far, which may be none.
func (c *Copy) Append(part *Copy) {
	if c.Session == nil {
		*c = *part
		return
	}
	c.Messages, c.MissingFiles, c.Next = append(c.Messages, part.Messages...), append(c.MissingFiles, part.MissingFiles...), part.Next
}

// Said is the author and time of an exported item. Op names the original op in the original cluster, so that an import can recognise the item.
type Said struct {
	Op string    `json:"op,omitempty"`
	At time.Time `json:"at,omitzero"`
	// Logical orders the items within one millisecond.
	Logical uint16    `json:"logical,omitempty" doc:"counter within the millisecond of rank"`
	Clock   string    `json:"clock,omitempty" doc:"how far the clock is trusted: synced, holdover; absent: unsynced"`
	Rank    time.Time `json:"rank,omitzero" doc:"date by which it wins or loses against concurrent values; absent: at"`
	Actor   string    `json:"actor,omitempty"`
	Subject string    `json:"subject,omitempty" doc:"of the token that let somebody write as actor"`
}

// SaidBy returns the author and time of an op. An imported op keeps its original name.
func SaidBy(op *Op) Said {
	s := Said{Op: op.Dot.String(), At: op.Made().Time(), Logical: op.Stamp.Logical, Actor: op.Actor, Subject: op.Subject}
	if !op.Clock.IsZero() {
		s.Rank = op.Stamp.Time()
	}
	if first, ok := strings.CutPrefix(op.ClientKey(), ImportedPrefix); ok {
		s.Op = first
	}
	if op.Stamp.Trust != clocksync.Unsynced {
		s.Clock = op.Stamp.Trust.String()
	}
	return s
}

// CopiedSession is an exported session without its messages. Said describes its opening.
type CopiedSession struct {
	ID string `json:"id"`
	Said
	CopiedOpening
	State     string          `json:"state"`
	Context   json.RawMessage `json:"context"`
	UpdatedAt time.Time       `json:"updated_at"`
	Texts     []string        `json:"texts,omitempty"`

	RemovedLabels []string `json:"removed_labels,omitempty" doc:"keys that were removed, and that an opening does not add again"`
}

// CopiedOpening has the settings with which a session was opened, without the context.
type CopiedOpening struct {
	Order  string            `json:"order,omitempty" enum:"turns,chat"`
	TTL    string            `json:"ttl,omitempty"`
	Labels map[string]string `json:"labels,omitempty"`
}

// CopiedMessage is an exported message, with the data that an import needs to reproduce it.
type CopiedMessage struct {
	Message Message       `json:"message"`
	Record  MessageRecord `json:"record"`
}

// MessageRecord has the data of a message's op that [Message] does not show.
type MessageRecord struct {
	Said
	Key      string  `json:"key,omitempty" doc:"idempotency key, from which the id was made"`
	KeyIndex uint32  `json:"key_index,omitempty" doc:"number of the message under the key"`
	Request  string  `json:"request,omitempty" doc:"digest of the request that came with the key, in hex; zeros if any of its content was removed"`
	Epoch    *uint64 `json:"epoch,omitempty" doc:"of the session's owner, as the author knew of it; absent: the first, or where the person is"`
	Call     string  `json:"call,omitempty" doc:"of a tool's message: the call that it answers, as MESSAGE:N; - for none"`
	Beside   bool    `json:"beside,omitempty" doc:"it replaces no other reply to its parent, as when its author had seen none"`
	Stays    bool    `json:"stays,omitempty" doc:"later replies to its parent do not replace it, as when their authors had not seen it"`
}

// CopiedChange is the remaining effect of an op other than a message. It has one of the members after Said, or several if one op can
// set them together.
type CopiedChange struct {
	Said
	Open   *CopiedOpening               `json:"open,omitempty" doc:"the session was opened elsewhere too"`
	State  string                       `json:"state,omitempty"`
	Epoch  uint64                       `json:"epoch,omitempty" doc:"with state: how often the session was reopened"`
	Set    map[string]json.RawMessage   `json:"set,omitempty" doc:"values of the context by JSON pointer"`
	Unset  []string                     `json:"unset,omitempty" doc:"paths of the context that were taken away"`
	Add    map[string]int64             `json:"add,omitempty" doc:"to counters, by path"`
	Insert map[string][]json.RawMessage `json:"insert,omitempty" doc:"into sets, by path"`
	Labels map[string]string            `json:"labels,omitempty" doc:"its values of the labels that have a conflict"`
	Expiry string                       `json:"expiry,omitempty" doc:"how long after the change the session expires, like 30m; never"`
	OfKeys bool                         `json:"of_keys,omitempty" doc:"with expiry: the deadline is that of Redis keys, and ends no conversation"`
	Edit   *CopiedEdit                  `json:"edit,omitempty"`
	Redact string                       `json:"redact,omitempty" doc:"a message"`
	Again  *CopiedMessage               `json:"again,omitempty" doc:"the message as another site put it under the same id"`
	Tool   *ToolChange                  `json:"tool,omitempty" doc:"a claim of a tool call, or its outcome"`
	Text   string                       `json:"text,omitempty" doc:"the text of this name was edited last by it"`
}

// CopiedEdit is an edit of a message.
type CopiedEdit struct {
	Message  string          `json:"message"`
	Content  json.RawMessage `json:"content,omitempty"`
	Metadata json.RawMessage `json:"metadata,omitempty"`
}

// ImportedPrefix begins the idempotency key of an imported op. The name of the original op follows.
const ImportedPrefix = "import:"

// SaidStamp returns the stamp by which an item ranks, or zero if it has no date. ok is false if the date or clock is invalid.
func SaidStamp(s *Said) (stamp clocksync.Stamp, ok bool) {
	switch s.Clock {
	case "", clocksync.Unsynced.String():
	case clocksync.Holdover.String():
		stamp.Trust = clocksync.Holdover
	case clocksync.Synced.String():
		stamp.Trust = clocksync.Synced
	default:
		return stamp, false
	}
	if s.At.IsZero() {
		return clocksync.Stamp{}, true
	}
	at, wall := s.At.UnixMilli(), s.At.UnixMilli()
	if !s.Rank.IsZero() {
		wall = s.Rank.UnixMilli()
	}
	stamp.Wall, stamp.Logical = uint64(wall), s.Logical
	return stamp, min(at, wall) > 0 && max(at, wall) <= clocksync.MaxWall
}

// ImportedIDPrefix begins each id that [ImportedID] returns.
const ImportedIDPrefix = "was:"

// ImportedID returns the id under which an import stores a message whose id a node generated. A generated id is valid only in its own cluster.
func ImportedID(id string) string { return ImportedIDPrefix + id + ":" }
