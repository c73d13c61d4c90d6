package session

import (
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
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

// importedPrefix begins the idempotency keys of ops that were imported; behind it is
// the name of the op that said it at first.
const importedPrefix = "import:"

func saidBy(op *Op) Said {
	s := Said{Op: op.Dot.String(), At: op.Made().Time(), Logical: op.Stamp.Logical, Actor: op.Actor, Subject: op.Subject}
	if !op.Clock.IsZero() {
		s.Rank = op.Stamp.Time()
	}
	if first, ok := strings.CutPrefix(op.Key, importedPrefix); ok {
		s.Op = first
	}
	if op.Stamp.Trust != clocksync.Unsynced {
		s.Clock = op.Stamp.Trust.String()
	}
	return s
}

// stamp gives the stamp by which it ranks, zero if there is no date; ok is false for what
// cannot be one.
func (s *Said) stamp() (stamp clocksync.Stamp, ok bool) {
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
const givenPrefix = "was:"

// namedAgain gives the id under which a message is stored that was named id by a node
// of another cluster.
func namedAgain(id string) string { return givenPrefix + id + ":" }

// firstNamed is the inverse of namedAgain; other ids stay as they are.
func firstNamed(id string) string {
	inner, ok := strings.CutPrefix(id, givenPrefix)
	if inner, end := strings.CutSuffix(inner, ":"); ok && end && ReservedID(inner) {
		return inner
	}
	return id
}

// KeyedID gives the id of a message that was appended under an idempotency key as the
// index-th of its call. A node may store the session under another name: then the id is
// another one, too.
func KeyedID(session, key string, index uint32) string { return keyedID(session, key, index) }

// copyBytes bounds a part of a copy: the part ends behind the message that
// exceeds it.
const copyBytes = 4 << 20

// CopyOf gives the part of a session behind the message named after, or its first part:
// at most limit messages.
func CopyOf(r Reader, space, session, after string, limit int) (Copy, error) {
	m, err := shownMeta(r, space, session)
	if err != nil {
		return Copy{}, err
	}
	c := copying{reading: reading{r: r, space: space, session: session, m: m}}
	var part Copy
	if after == "" {
		if part.Session, err = c.head(); err != nil {
			return Copy{}, err
		}
		if part.Changes, err = c.changes(); err != nil {
			return Copy{}, err
		}
	}
	slot, err := c.marked(after)
	if err != nil {
		return Copy{}, err
	}
	// Not the line: there a result may stand before the message that it follows.
	c.allowance = &Allowance{Bytes: 2 * copyBytes} // more than is kept below
	page, next, err := c.page(slot, Query{Limit: limit, Tree: true}, false)
	if err != nil {
		return Copy{}, err
	}
	part.Next, part.Messages = next, make([]CopiedMessage, 0, len(page))
	size := 0
	for i := range page {
		one, err := c.message(page[i])
		if err != nil {
			return Copy{}, err
		}
		part.Messages = append(part.Messages, one)
		draft := draftOf(&one.Message)
		put := draft.put("")
		if size += put.bytes(); size > copyBytes && i < len(page)-1 {
			part.Next = page[i].ID
			break
		}
	}
	return part, nil
}

// copying gathers what is said of a session beside its messages, by op.
type copying struct {
	reading
	said map[vclock.Dot]*saying
}

type saying struct {
	op     Op
	change CopiedChange
}

func (c *copying) head() (*CopiedSession, error) {
	doc, err := viewOf(c.r, c.space, c.session, c.m)
	if err != nil {
		return nil, err
	}
	first := &c.m.opens[0]
	op, _, err := opAt(c.r, c.space, first.rank.Dot)
	if err != nil {
		return nil, err
	}
	opening := first.copied()
	if c.m.relabelled() {
		opening.Labels = c.m.shownLabels()
	}
	return &CopiedSession{
		ID: c.session, Said: saidBy(&op), CopiedOpening: opening, State: doc.State, Context: doc.Context,
		UpdatedAt: doc.UpdatedAt, Texts: doc.Texts,
	}, nil
}

func (o *opening) copied() CopiedOpening {
	copied := CopiedOpening{Order: o.order.String(), TTL: ttlText(o.ttl), Labels: o.labels}
	if len(o.replaced) > 0 {
		copied.Labels = withoutKeys(o.labels, o.replaced)
	}
	return copied
}

// message adds to a message, as it is shown, what its put says and the view does not show.
func (c *copying) message(msg Message) (CopiedMessage, error) {
	op, _, err := opAt(c.r, c.space, msg.Dot)
	if err != nil {
		return CopiedMessage{}, err
	}
	return c.copied(&op, msg), nil
}

func (c *copying) copied(op *Op, msg Message) CopiedMessage {
	put, _ := op.Body.(Put)
	rec := MessageRecord{Said: saidBy(op)}
	rec.Op = ""
	if put.ID == "" && op.Key != "" {
		rec.Key, rec.KeyIndex, rec.Request = op.Key, op.KeyIndex, hex.EncodeToString(op.Request[:])
	}
	if c.m.owner.epoch > 1 || put.Epoch != 1 {
		rec.Epoch = &put.Epoch
	}
	if put.Role == roleTool {
		if rec.Call = "-"; put.CallOf != "" {
			rec.Call = CallName(firstNamed(put.CallOf), put.CallIndex)
		}
	}
	msg.ID, msg.Parent = firstNamed(msg.ID), firstNamed(msg.Parent)
	msg.Origin, msg.Version = "", "" // of this cluster
	return CopiedMessage{Message: msg, Record: rec}
}

// changes lists by date what still counts beside the messages.
func (c *copying) changes() ([]CopiedChange, error) {
	c.said = map[vclock.Dot]*saying{}
	for _, gather := range []func() error{
		c.openings, c.moves, c.deadlines, c.registers, c.counters, c.sets, c.edits, c.puts, c.tools, c.texts,
	} {
		if err := gather(); err != nil {
			return nil, err
		}
	}
	list := make([]*saying, 0, len(c.said))
	for _, s := range c.said {
		list = append(list, s)
	}
	slices.SortFunc(list, func(a, b *saying) int {
		return rankOf(&a.op).Compare(rankOf(&b.op))
	})
	changes := make([]CopiedChange, len(list))
	for i, s := range list {
		changes[i] = s.change
	}
	return changes, nil
}

// of gives the change that an op made.
func (c *copying) of(dot vclock.Dot) (*saying, error) {
	if s, ok := c.said[dot]; ok {
		return s, nil
	}
	op, _, err := opAt(c.r, c.space, dot)
	if err != nil {
		return nil, err
	}
	s := &saying{op: op, change: CopiedChange{Said: saidBy(&op)}}
	c.said[dot] = s
	return s, nil
}
