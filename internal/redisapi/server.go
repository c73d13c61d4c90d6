package redisapi

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/lifecycle"
	"github.com/causeway-sync/causeway/internal/loop"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/token"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Store is the node whose sessions clients use.
type Store interface {
	// Look has read see the store as it stands.
	Look(ctx context.Context, space string, read func(session.Reader) error) error
	// Together writes in one commit, all or nothing, if the client's quota allows it. do may run
	// more than once.
	Together(ctx context.Context, space, client string, do func(loop.Writing) error) error
	// Behind reports whether a part of a space is still on its way to the node.
	Behind(space string) bool
	// Meet has a session of such a space fetched, within bounds, and tells what may still be lacking.
	Meet(ctx context.Context, space, id string) (loop.Gaps, error)
	// Origin is that of what is written here.
	Origin() vclock.Origin
	// Ready is nil when the node can take writes.
	Ready(ctx context.Context) error
}

// Access says who clients are, and what they may do.
type Access interface {
	// Client reads the token that a client gave as its password; empty: none.
	Client(text string) (*token.Claims, error)
	MayRead(who *token.Claims, space, session string) error
	MayWrite(who *token.Claims, cmd *session.Command, find func(id string) (session.Message, error)) error
}

// Server serves clients of Redis.
type Server struct {
	Store  Store
	Spaces []string // by number, as SELECT has it
	Node   string   // its name
	Log    *slog.Logger
	Access Access // nil: everybody may do everything

	hub     hub
	views   views
	cursors cursors
	mu      sync.Mutex // guards what follows
	last    int64      // id of a connection
	clients map[*conn]struct{}
}

// MaxClients bounds the connections of a server.
const MaxClients = 10_000

// lastReplies is how long a server that stops waits for clients to take their replies.
const lastReplies = 2 * time.Second

// Serve takes connections off l until ctx ends. Commands under way get their replies before
// their connection ends: clients of Redis have no way to repeat a write without a second effect.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
	s.clients = map[*conn]struct{}{}
	ctx, stop := context.WithCancel(ctx)
	work, endWork := lifecycle.Outlast(ctx, lifecycle.StopGrace, refusal.ErrStopping)
	defer endWork()
	replying, endReplies := lifecycle.Outlast(work, lastReplies, refusal.ErrStopping)
	defer endReplies()
	var all sync.WaitGroup
	defer all.Wait()
	defer stop()
	defer context.AfterFunc(ctx, func() { _ = l.Close() })() // its error comes from Accept
	for {
		nc, err := l.Accept()
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if ne, ok := errors.AsType[net.Error](err); ok && !errors.Is(err, net.ErrClosed) {
			s.Log.Warn("client of Redis not taken", slog.Any("error", ne))
			select {
			case <-time.After(100 * time.Millisecond): // as net/http does when files run out
			case <-ctx.Done():
			}
			continue
		}
		if err != nil {
			return fmt.Errorf("take clients of Redis: %w", err)
		}
		c := s.connect(nc)
		if c == nil {
			continue
		}
		all.Go(func() {
			defer s.leave(c)
			defer context.AfterFunc(replying, func() { _ = nc.Close() })() // what the client sees is the end
			c.serve(ctx, work)
		})
	}
}

func (s *Server) connect(nc net.Conn) *conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.clients) >= MaxClients {
		_ = nc.SetWriteDeadline(time.Now().Add(time.Second))
		_, _ = nc.Write([]byte("-ERR max number of clients reached\r\n")) // who cannot read it sees the end
		_ = nc.Close()
		return nil
	}
	s.last++
	c := newConn(s, nc, s.last)
	s.clients[c] = struct{}{}
	return c
}

func (s *Server) leave(c *conn) {
	s.hub.leave(c)
	_ = c.nc.Close() // nothing is left to say
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.clients, c)
}
