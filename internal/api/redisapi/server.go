package redisapi

import (
	"cmp"
	"container/list"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/accounts"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/keyexpiry"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/vclock"
)

// Store is the node whose sessions clients use.
type Store interface {
	// Look has read see the store as it stands.
	Look(ctx context.Context, space string, read func(session.Reader) error) error
	// Together writes in one commit, all or nothing, if the client's quota allows it. do may run
	// more than once.
	Together(ctx context.Context, space, client string, do func(writes.Writing) error) error
	// Behind reports whether a part of a space is still on its way to the node.
	Behind(space string) bool
	// Meet has a session of such a space fetched, within bounds, and tells what may still be lacking.
	Meet(ctx context.Context, space, id string) (completeness.Gaps, error)
	// MayExpire reports whether the node stores that a key has expired, in a session with this version.
	MayExpire(space string, version vclock.Vector) bool
	// Origin is that of what is written here.
	Origin() vclock.Origin
	// Ready is nil when the node can take writes.
	Ready(ctx context.Context) error
}

// Access says who clients are. Package service decides what they may do.
type Access interface {
	// Client reads the token that a client gave as its password; empty: none.
	Client(text string) (*token.Claims, error)
}

// Server serves clients of Redis.
type Server struct {
	Store    Store
	Locks    LockArbiter // nil: this node grants all locks by itself
	Spaces   []string    // by number, as SELECT has it
	Node     string      // its name
	Log      *slog.Logger
	Access   Access         // nil: every admitted account may do everything
	Accounts *accounts.Rule // of clients without a token; nil: all are admitted. It must be nil with TLS
	Audit    *audit.Log     // may be nil
	Budget   *limits.Budget // of the memory that is kept for clients; nil: no limit

	// ClockDispute is [timesync.Dispute] for the present moment. It may be nil.
	ClockDispute func() time.Duration

	Clients int // connections at a time; 0: [MaxClients]
	Guests  int // of those, connections that have yet to show a token; 0: [MaxGuests]

	guestTime  time.Duration    // 0: [GuestTime]
	scriptTime time.Duration    // 0: [ScriptTime]
	clock      func() time.Time // by which keys expire; nil: the system's

	hub     hub
	views   viewCache
	cursors cursors
	wanted  wantedLocks

	scriptCache scriptCache
	scriptTurns scriptTurns

	readers, guestReaders readers
	writers               writers

	mu      sync.Mutex // guards what follows
	last    int64      // id of a connection
	clients int
	guests  list.List // of *conn, the oldest first
}

// now returns the time by which keys expire, which is usually the system's. If the time sources dispute it, nobody knows
// which clock is right. Then now is the earlier time, and doubt says how much later the other is.
func (s *Server) now() (now time.Time, doubt time.Duration) {
	now = time.Now()
	if s.clock != nil {
		now = s.clock()
	}
	if s.ClockDispute != nil {
		doubt = s.ClockDispute()
	}
	clock := keyexpiry.ClockAt(now, doubt)
	return clock.Now, clock.Doubt
}

// lastReplies is how long a server that stops waits for clients to take their replies.
const lastReplies = 2 * time.Second

// Serve takes connections off l until ctx ends. Commands under way get their replies before
// their connection ends: clients of Redis have no way to repeat a write without a second effect.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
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
			turnAway(nc)
			continue
		}
		all.Go(func() {
			defer s.leave(c)
			defer context.AfterFunc(replying, func() { _ = nc.Close() })() // what the client sees is the end
			c.serve(ctx, work)
		})
	}
}

// connect returns nil if the server has no room for another connection.
func (s *Server) connect(nc net.Conn) *conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.clients >= cmp.Or(s.Clients, MaxClients) {
		return nil
	}
	s.last++
	s.clients++
	return newConn(s, nc, s.last)
}

// turnAway tells a client that there is no room. The deadline also bounds a handshake of TLS.
func turnAway(nc net.Conn) {
	_ = nc.SetDeadline(time.Now().Add(100 * time.Millisecond))
	_, _ = nc.Write([]byte("-" + errClients + "\r\n")) // who cannot read it sees the end
	_ = nc.Close()
}

func (s *Server) leave(c *conn) {
	c.close()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dropGuest(c)
	s.clients--
}

// expect gives a connection a time to show its token. If there are too many guests the oldest is
// cut off, so that guests cannot keep out a client that has a token.
func (s *Server) expect(c *conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.guests.Len() >= cmp.Or(s.Guests, MaxGuests) {
		oldest := s.guests.Front().Value.(*conn)
		s.dropGuest(oldest)
		oldest.cut(errGuests)
	}
	c.guestAt = s.guests.PushBack(c)
	c.guestTimer = time.AfterFunc(cmp.Or(s.guestTime, GuestTime), func() { c.cut(errGuestTime) })
}

// admit notes that a connection is no guest.
func (s *Server) admit(c *conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dropGuest(c)
}

func (s *Server) dropGuest(c *conn) {
	if c.guestAt != nil {
		s.guests.Remove(c.guestAt)
		c.guestTimer.Stop()
		c.guestAt = nil
	}
}
