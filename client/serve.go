package client

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/session"
)

// maxConversations are in memory at a time; further changes wait at the node.
const maxConversations = 1024

// ServeOptions tune [Client.Serve]. All may be left out.
type ServeOptions struct {
	Name        string        // that no other running agent has; default: a random one
	Label       string        // serves only the sessions with this label, such as "desk=parcels"
	Concurrency int           // handlers that run at a time; default 256
	MaxAge      time.Duration // older questions are marked as unanswered; default 10 minutes
	Grace       time.Duration // for which a question of another site is left to the agent there; default 2 s
	Patience    time.Duration // an agent that has not renewed its claim for this long counts as dead; default 15 s
	Log         *slog.Logger  // gets the errors after which the agent goes on; default [slog.Default]
}

// Turn is a question that this agent is to answer.
type Turn struct {
	Session  *Session
	Document session.Document
	Question session.Message
	ID       string // of the answer, the same at every agent
	Attempt  int    // counts from 1 in this process

	answer  *Answer
	stopped func() error
}

// Write streams words of the answer without waiting. It fails if the answer is no longer wanted.
func (t *Turn) Write(p []byte) (int, error) {
	if err := t.stopped(); err != nil {
		return 0, err
	}
	return t.answer.Write(p)
}

// Serve calls handle for each question in a space that no other agent answers, and stores what handle wrote to the
// turn. The context of handle ends when the answer is no longer wanted. space may be a prefix, such as "driver-*".
// docs/develop/serving.md has the rules.
//
// Serve returns after all handlers have, with the cause of ctx or with a refusal such as scope_missing.
func (c *Client) Serve(ctx context.Context, space string, o ServeOptions, handle func(context.Context, *Turn) error) error {
	switch {
	case handle == nil:
		return errors.New("serve: no handler")
	case o.Concurrency < 0 || min(o.MaxAge, o.Grace, o.Patience) < 0:
		return errors.New("serve: Concurrency, MaxAge, Grace and Patience must not be negative")
	case o.Label != "" && !strings.Contains(o.Label, "="):
		return fmt.Errorf("serve: label is %q, want KEY=VALUE", o.Label)
	}
	o.Name, o.Log = cmp.Or(o.Name, "agent-"+strings.ToLower(rand.Text()[:12])), cmp.Or(o.Log, slog.Default())
	o.MaxAge, o.Grace = cmp.Or(o.MaxAge, 10*time.Minute), cmp.Or(o.Grace, 2*time.Second)
	o.Patience, o.Concurrency = cmp.Or(o.Patience, 15*time.Second), cmp.Or(o.Concurrency, 256)
	ctx, fail := context.WithCancelCause(ctx)
	s := &serving{
		ServeOptions: o, client: c, handle: handle, fail: fail,
		workers: make(chan struct{}, o.Concurrency), room: make(chan struct{}, maxConversations),
	}
	space = cmp.Or(space, c.Space)
	if strings.HasSuffix(space, "*") {
		fail((&prefixAgent{serving: s, spaces: map[string]*servedSpace{}}).follow(ctx, space))
	} else {
		fail(s.newAgent(space).follow(ctx))
	}
	s.running.Wait()
	return context.Cause(ctx)
}

// serving is what the spaces of one [Client.Serve] share.
type serving struct {
	ServeOptions
	client        *Client
	handle        func(context.Context, *Turn) error
	fail          context.CancelCauseFunc
	workers, room chan struct{} // semaphores; their holders end with the context
	running       sync.WaitGroup
	names         sync.Map // of nodes, by their place in the client
}

func (s *serving) newAgent(space string) *agent {
	return &agent{serving: s, space: space, active: map[string]*conversation{}}
}

// agent finds the conversations of a space that may need an answer, and gives each a goroutine.
type agent struct {
	*serving
	space  string
	listed sync.Map // sessions that wait for a person, and the time at which a question becomes overdue, or zero

	mu     sync.Mutex // guards active
	active map[string]*conversation
}

func (a *agent) follow(ctx context.Context) error {
	var token tokenWait
	version, err := a.visitRecent(ctx)
	for token.again(ctx, a.client, err) {
		version, err = a.visitRecent(ctx)
	}
	if err != nil {
		return err
	}
	a.running.Go(func() { a.revisit(ctx) })
	for change, err := range a.client.Follow(ctx, a.space, version) {
		if err != nil {
			return fmt.Errorf("follow space %s: %w", a.space, err)
		}
		a.take(ctx, change)
	}
	return nil
}

func (a *agent) take(ctx context.Context, change session.Change) {
	if opens, closes := effect(change); opens {
		a.visit(ctx, change.Session)
	} else if closes && !a.wake(change.Session) {
		if _, listed := a.listed.Load(change.Session); listed {
			a.visit(ctx, change.Session)
		}
	}
}

// visitRecent visits the sessions that may have an open question, and returns the version to follow from.
func (a *agent) visitRecent(ctx context.Context) (string, error) {
	ids, version, err := a.listRecent(ctx)
	for _, id := range ids {
		a.visit(ctx, id)
	}
	return version, err
}

func (a *agent) listRecent(ctx context.Context) (ids []string, version string, _ error) {
	if err := a.client.Do(ctx, Call{Method: http.MethodGet, Path: Path(a.space, "", "/sessions?limit=1&missing=mark")}, nil); err != nil {
		return nil, "", fmt.Errorf("fetch space %s: %w", a.space, err)
	}
	// The version is read before the list, so that no question falls between the list and the changes.
	var now struct{ Version string }
	if err := a.client.Do(ctx, Call{Method: http.MethodGet, Path: Path(a.space, "", "/digest?limit=1")}, &now); err != nil {
		return nil, "", fmt.Errorf("read the version of space %s: %w", a.space, err)
	}
	for d, err := range a.client.Sessions(ctx, a.space, SessionFilter{Label: a.Label}) {
		if err != nil {
			return nil, "", fmt.Errorf("list space %s: %w", a.space, err)
		}
		if time.Since(d.UpdatedAt) > a.MaxAge {
			break
		}
		ids = append(ids, d.ID)
	}
	return ids, now.Version, nil
}

// wake tells a conversation of a change, and reports whether the conversation is active.
func (a *agent) wake(id string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	c, active := a.active[id]
	if active && len(c.changed) == 0 {
		c.changed <- struct{}{}
	}
	return active
}

func (a *agent) visit(ctx context.Context, id string) {
	if a.wake(id) {
		return
	}
	a.room <- struct{}{}
	c := &conversation{agent: a, session: a.client.Session(a.space, id), changed: make(chan struct{}, 1), began: time.Now()}
	c.session.Actor = a.Name
	a.mu.Lock()
	_, taken := a.active[id]
	if !taken {
		a.active[id] = c
	}
	a.mu.Unlock()
	if taken { // another goroutine was faster
		<-a.room
		a.visit(ctx, id)
		return
	}
	a.running.Go(func() {
		defer func() { <-a.room }()
		for ctx.Err() == nil {
			if err := c.run(ctx); err != nil {
				a.fail(fmt.Errorf("serve session %s: %w", id, err))
			}
			if a.leave(c) {
				return
			}
		}
	})
}

// leave forgets a conversation, unless it has changed since it was last read.
func (a *agent) leave(c *conversation) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	select {
	case <-c.changed:
		return false
	default:
		delete(a.active, c.session.ID)
		return true
	}
}

func (a *agent) askedHere(ctx context.Context, question session.Message) (bool, error) {
	name, known := a.names.Load(a.client.at.Load())
	if !known {
		var identity struct{ Node string }
		if err := a.client.Do(ctx, Call{Method: http.MethodGet, Path: "/v1/identity"}, &identity); err != nil {
			return false, err
		}
		name = identity.Node
		a.names.Store(a.client.at.Load(), name)
	}
	node, _, _ := strings.Cut(question.Origin, "~")
	return node == name, nil
}
