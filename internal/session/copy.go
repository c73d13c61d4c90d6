package session

import (
	"encoding/json"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
)

// Copy is a session, or a part of it, as it goes into a file and comes in again at
// another cluster by [Import]: what is shown, and of the rest what still counts when
// concurrent changes are merged. The history behind it stays where it is.
type Copy struct {
	Session  *CopiedSession  `json:"session,omitempty" doc:"in the first part"`
	Messages []CopiedMessage `json:"messages" doc:"each behind what it replies to"`
	Changes  []CopiedChange  `json:"changes,omitempty" doc:"in the first part, by date"`
	Next     string          `json:"next,omitempty" doc:"goes back in as after; absent at the end"`

	MissingFiles []string `json:"missing_files,omitempty" doc:"missing=mark: the files of the large values for which the part has placeholders"`
}

// Said is who said something, and when. Op names the op that said it at first, in
// whatever cluster that was: what was imported is known by it.
type Said struct {
	Op string    `json:"op,omitempty"`
	At time.Time `json:"at,omitzero"`
	// Logical keeps the order of what was said within one millisecond.
	Logical uint16    `json:"logical,omitempty" doc:"counter within the millisecond of rank"`
	Clock   string    `json:"clock,omitempty" doc:"how far the clock is trusted: synced, holdover; absent: unsynced"`
	Rank    time.Time `json:"rank,omitzero" doc:"date by which it wins or loses against concurrent values; absent: at"`
	Actor   string    `json:"actor,omitempty"`
	Subject string    `json:"subject,omitempty" doc:"of the token that let somebody write as actor"`
}

// CopiedSession is the session without its messages. The opening is said by Said.
type CopiedSession struct {
	ID string `json:"id"`
	Said
	CopiedOpening
	State     string          `json:"state"`
	Context   json.RawMessage `json:"context"`
	UpdatedAt time.Time       `json:"updated_at"`
	Texts     []string        `json:"texts,omitempty"`
}

// CopiedOpening is what the opening of a session says, without the context.
type CopiedOpening struct {
	Order  string            `json:"order,omitempty" enum:"turns,chat"`
	TTL    string            `json:"ttl,omitempty"`
	Labels map[string]string `json:"labels,omitempty"`
}

// CopiedMessage is a message with what makes it the same elsewhere.
type CopiedMessage struct {
	Message Message       `json:"message"`
	Record  MessageRecord `json:"record"`
}

// MessageRecord is what a message's members do not tell.
type MessageRecord struct {
	Said
	Key      string  `json:"key,omitempty" doc:"idempotency key, from which the id was made"`
	KeyIndex uint32  `json:"key_index,omitempty" doc:"number of the message under the key"`
	Request  string  `json:"request,omitempty" doc:"digest of the request that came with the key, in hex"`
	Epoch    *uint64 `json:"epoch,omitempty" doc:"of the session's owner, as the author knew of it; absent: the first, or where the person is"`
	Call     string  `json:"call,omitempty" doc:"of a tool's message: the call that it answers, as MESSAGE:N; - for none"`
}

// CopiedChange is an op that is no message, as far as it still counts. One of the
// members behind Said is there, or several that one op can say.
type CopiedChange struct {
	Said
	Open   *CopiedOpening               `json:"open,omitempty" doc:"the session was opened elsewhere too"`
	State  string                       `json:"state,omitempty"`
	Epoch  uint64                       `json:"epoch,omitempty" doc:"with state: how often the session was reopened"`
	Set    map[string]json.RawMessage   `json:"set,omitempty" doc:"values of the context by JSON pointer"`
	Unset  []string                     `json:"unset,omitempty" doc:"paths of the context that were taken away"`
	Add    map[string]int64             `json:"add,omitempty" doc:"to counters, by path"`
	Insert map[string][]json.RawMessage `json:"insert,omitempty" doc:"into sets, by path"`
	Expiry string                       `json:"expiry,omitempty" doc:"how long after the change the session expires, like 30m; never"`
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

// ImportedPrefix begins the idempotency keys of ops that were imported; behind it is
// the name of the op that said it at first.
const ImportedPrefix = "import:"

// SaidStamp gives the stamp by which it ranks, zero if there is no date; ok is false for what
// cannot be one.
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

// The id that a node made for a message, from an op or a key, is valid only in the
// cluster where it was made. Elsewhere the message has an id made of that one.
const GivenPrefix = "was:"

// NamedAgain gives the id under which a message is stored that was named id by a node
// of another cluster.
func NamedAgain(id string) string { return GivenPrefix + id + ":" }

func Assign[T any](into *map[string]T, name string, v T) {
	if *into == nil {
		*into = map[string]T{}
	}
	(*into)[name] = v
}
