package client

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// Why it is built so: there is a file for each message, renamed into its place and synced with its
// directory, and no mark of what was sent. What comes back after a power cut is sent again, under its key.
// So no message is ever written in place, and nothing is compacted.

// MaxOutboxBytes bounds what waits in an [Outbox]. A message counts at least
// 4 KiB, so there are at most 16,384.
const MaxOutboxBytes = 64 << 20

// ErrOutboxFull says that a message was not taken: too much waits already.
var ErrOutboxFull = errors.New("client: the outbox is full")

// Outbox takes messages whether or not a node can be reached. It sends those of each session in the order in which they
// were taken, and different sessions side by side.
//
// With a directory a message is on disk when [Outbox.Append] returns, and stays
// there until a node has it on its own disk: neither
// kill -9 nor a power cut loses it, if the disk keeps what it says it has synced.
// It is tried under one idempotency key for as long as it takes, so it is in the
// session once. Without a directory it lives as long as the program.
//
// If a node refuses that very message or its session, the message moves to [Outbox.Refused]. After any other error,
// such as an expired token or a space in another region, the session waits, and [Outbox.Blocked] says why.
//
// Several workers may share a directory, if its file system has locks. Any of them may send any message, so they
// need tokens with the same rights.
type Outbox struct {
	id       string // see postmark
	opened   time.Time
	handover handover
	client   *Client
	storage  storage
	queues   *queues
	more     chan string // paths of sessions that got a letter
	blocked  sync.Map    // Sent, by the session's path
}

// OpenOutbox opens an outbox with what is left in its directory, which is made if
// there is none; "" keeps messages in memory. [Outbox.Run] sends them.
func OpenOutbox(c *Client, dir string) (*Outbox, error) {
	o := &Outbox{id: rand.Text(), opened: time.Now(), client: c, storage: &memory{}, more: make(chan string, 256)}
	var err error
	if dir != "" {
		o.storage, err = openSpool(dir)
	}
	if err == nil {
		o.queues, err = openQueues(o.storage)
	}
	if err != nil {
		return nil, fmt.Errorf("outbox %s: %w", dir, err)
	}
	o.handover = newHandover(o)
	if c != nil { // without a client, the outbox can only take messages
		c.outboxes.add(o)
	}
	return o, nil
}

// Append takes a message for a session and gives its id, which is the draft's, or
// made up here. The session is opened if no node that answers has it. Without a
// parent the message follows the last one that the node sees when it takes it.
//
// The message carries the labels that were last given to [Session.Open] of s, even if that call failed.
func (o *Outbox) Append(s *Session, d Draft) (id string, err error) {
	var labels map[string]string
	if opened := s.labels.Load(); opened != nil {
		labels = *opened
	}
	return o.AppendWithLabels(s, d, labels)
}

// AppendWithLabels is [Outbox.Append] with labels, which the session gets as by [Session.Open].
func (o *Outbox) AppendWithLabels(s *Session, d Draft, labels map[string]string) (id string, err error) {
	if d.ID == "" {
		d.ID = rand.Text()
	}
	body, err := rawjson.Marshal(d)
	if err == nil {
		err = o.take(s, &letter{Draft: body, Labels: labels, id: d.ID})
	}
	if err != nil {
		return "", err
	}
	return d.ID, nil
}

// Clear queues a clearing of the session, which keeps its place among the session's messages. It needs the right to erase.
func (o *Outbox) Clear(s *Session) error { return o.take(s, &letter{ClearKey: rand.Text()}) }

func (o *Outbox) take(s *Session, l *letter) error {
	for _, header := range []string{l.id, s.Actor, s.Durability} {
		if strings.ContainsFunc(header, unicode.IsControl) {
			return fmt.Errorf("outbox: %q cannot be sent, because it has a control character", header)
		}
	}
	l.Space, l.Session, l.Actor, l.Durability = s.Space, s.ID, s.Actor, s.Durability
	if s.client != nil {
		l.Version = s.seen().madeFor()
	}
	if err := o.queues.add(l, func() postmark { return o.postmark(time.Now()) }); errors.Is(err, ErrOutboxFull) {
		return ErrOutboxFull
	} else if err != nil {
		return fmt.Errorf("outbox: session %s: %w", s.ID, err)
	}
	select {
	case o.more <- l.path():
	default: // the next scan finds the session
	}
	return nil
}

// Len counts the messages and clearings that no node has yet, including those of other workers.
func (o *Outbox) Len() int {
	o.refresh()
	return o.queues.count()
}

func (o *Outbox) refresh() {
	if err := o.queues.refresh(); err != nil {
		slog.Warn("the outbox cannot read the messages of other workers", slog.Any("error", err))
	}
}

// Sent is what became of a message. Message is empty for a clearing.
type Sent struct {
	Space, Session, Message string
	// Err is nil if a node has the message. Otherwise it is the refusal, or in [Outbox.Blocked] the reason for waiting.
	Err error
}

// Blocked returns the first message of each session that waits after an error, in no particular order.
func (o *Outbox) Blocked() (list []Sent) {
	for _, why := range o.blocked.Range {
		list = append(list, why.(Sent))
	}
	return list
}

// Run sends until ctx ends, which it returns. done is told of each message that this worker has sent or got refused: one
// at a time, and in order for each session. After a crash it may be told of a session's last message again.
// done may be nil. If done panics, that is logged.
//
// HAZARD: done must not wait for the outbox, as [Session.Replace] does. Use [Outbox.Clear] there.
func (o *Outbox) Run(ctx context.Context, done func(Sent)) error {
	s := sender{Outbox: o, done: done, sending: make(chan struct{}, maxSending), retrying: make(chan struct{}, maxRetrying)}
	s.run(ctx)
	return context.Cause(ctx)
}
