package client

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// Why it is built so: there is a file for each message, renamed into its place and synced with its
// directory, and no mark of what was sent. What comes back after a power cut is sent again, under its key.
// So nothing is ever written in place, and nothing is compacted.

// MaxOutboxBytes bounds what waits in an [Outbox]. A message counts at least
// 4 KiB, so there are at most 16,384.
const MaxOutboxBytes = 64 << 20

// ErrOutboxFull says that a message was not taken: too much waits already.
var ErrOutboxFull = errors.New("client: the outbox is full")

// Outbox takes messages whether or not a node can be reached, and sends them one
// after the other, in the order in which they were taken.
//
// With a directory a message is on disk when [Outbox.Append] returns, and stays
// there until a node has it on its own disk, or all nodes have refused it: neither
// kill -9 nor a power cut loses it, if the disk keeps what it says it has synced.
// It is tried under one idempotency key for as long as it takes, so it is in the
// session once. Without a directory it lives as long as the program.
//
// A message for a space that is placed in other regions than those of the client's nodes is kept too, and later messages
// wait behind it. Open the directory with a client that also has a node of such a region.
//
// HAZARD: a directory belongs to one program at a time.
type Outbox struct {
	client *Client
	spool  *spool // nil: in memory only
	more   chan struct{}
	seen   map[[2]string]*seen // by space and session; belongs to Run

	mu    sync.Mutex // guards what follows
	queue []letter
	bytes int
}

// letter is a message on its way.
type letter struct {
	Number     uint64 `json:"number"`
	Space      string `json:"space"`
	Session    string `json:"session"`
	Actor      string `json:"actor,omitempty"`
	Durability string `json:"durability,omitempty"`
	Draft      Draft  `json:"draft"`
}

// OpenOutbox opens an outbox with what is left in its directory, which is made if
// there is none; "" keeps messages in memory. [Outbox.Run] sends them.
func OpenOutbox(c *Client, dir string) (*Outbox, error) {
	o := &Outbox{client: c, more: make(chan struct{}, 1)}
	if dir == "" {
		return o, nil
	}
	var err error
	if o.spool, o.queue, err = openSpool(dir); err != nil {
		return nil, fmt.Errorf("outbox %s: %w", dir, err)
	}
	for i := range o.queue {
		o.bytes += o.queue[i].size()
	}
	return o, nil
}

func (l *letter) size() int {
	d := &l.Draft
	return max(4<<10, len(d.Text)+len(d.Content)+len(d.ToolCalls)+len(d.Metadata))
}

// Append takes a message for a session and gives its id, which is the draft's, or
// made up here. The session is opened if no node that answers has it. Without a
// parent the message follows the last one that the node sees when it takes it.
func (o *Outbox) Append(s *Session, d Draft) (id string, err error) {
	if d.ID == "" {
		d.ID = rand.Text()
	}
	if _, err := rawjson.Marshal(d); err != nil {
		return "", err
	}
	l := letter{Number: 1, Space: s.Space, Session: s.ID, Actor: s.Actor, Durability: s.Durability, Draft: d}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.bytes+l.size() > MaxOutboxBytes {
		return "", ErrOutboxFull
	}
	if n := len(o.queue); n > 0 {
		l.Number = o.queue[n-1].Number + 1
	}
	if o.spool != nil {
		if err := o.spool.keep(&l); err != nil {
			return "", fmt.Errorf("outbox: message %s: %w", d.ID, err)
		}
	}
	o.queue = append(o.queue, l)
	o.bytes += l.size()
	select {
	case o.more <- struct{}{}:
	default:
	}
	return d.ID, nil
}

// Len counts the messages that no node has yet.
func (o *Outbox) Len() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.queue)
}

// Sent is what became of a message.
type Sent struct {
	Space, Session, Message string
	// Err is nil if a node has the message. Otherwise all nodes refused it, for
	// good, and it is let go.
	Err error
}

// Run sends until ctx ends, which it returns. done is told of each message, in
// order; after a crash it may be told of the last one again. done may be nil.
func (o *Outbox) Run(ctx context.Context, done func(Sent)) error {
	for {
		o.mu.Lock()
		queue := o.queue
		o.mu.Unlock()
		if len(queue) == 0 {
			select {
			case <-o.more:
			case <-ctx.Done():
				return context.Cause(ctx)
			}
			continue
		}
		l := &queue[0]
		err := o.send(ctx, l)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if passes(err) || IsCode(err, spaceElsewhere) {
			if err := o.client.wait(ctx, longestPause); err != nil {
				return err
			}
			continue
		}
		if done != nil {
			done(Sent{l.Space, l.Session, l.Draft.ID, err})
		}
		if err := o.drop(l); err != nil {
			return err
		}
	}
}

// send appends the message, however long it takes.
func (o *Outbox) send(ctx context.Context, l *letter) error {
	s := o.client.Session(l.Space, l.Session)
	s.Actor, s.Durability = l.Actor, l.Durability
	call, err := s.appending(l.Draft)
	if err != nil {
		return err
	}
	call.seen, call.opens = o.seenOf(l), true
	if _, err = o.client.do(ctx, call, 0); !IsCode(err, "session_not_found") {
		return err
	}
	open, err := s.opening(Opening{})
	if err != nil {
		return err
	}
	if _, err := o.client.do(ctx, open, 0); err != nil && !IsCode(err, "session_exists") {
		return err
	}
	call.opens = false
	_, err = o.client.do(ctx, call, 0)
	return err
}

// maxSeen bounds the sessions of which an outbox remembers what it saw. Of one that it
// has forgotten a message may stand beside the one before it, if that went to another node.
const maxSeen = 4096

func (o *Outbox) seenOf(l *letter) *seen {
	name := [2]string{l.Space, l.Session}
	if o.seen[name] == nil {
		if o.seen == nil || len(o.seen) >= maxSeen {
			o.seen = make(map[[2]string]*seen)
		}
		o.seen[name] = &seen{}
	}
	return o.seen[name]
}

// drop lets go of the first message.
func (o *Outbox) drop(l *letter) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.spool != nil {
		if err := o.spool.drop(l.Number); err != nil {
			return fmt.Errorf("outbox: %w", err)
		}
	}
	o.bytes -= l.size()
	o.queue[0] = letter{} // lets go of the content
	o.queue = o.queue[1:]
	return nil
}
