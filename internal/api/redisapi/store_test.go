package redisapi

import (
	"bufio"
	"context"
	"log/slog"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// memory is a node without anything but a replica in memory.
type memory struct {
	meet func(id string) (completeness.Gaps, error) // nil: the node is not behind
	now  func() time.Time

	mu  sync.Mutex
	mem *memstore.Mem
	rep *replica.Replica
}

func newMemory(tb testing.TB) *memory {
	tb.Helper()
	m := &memory{mem: memstore.New(), now: time.Now}
	err := m.mem.View(func(r session.Reader) (err error) {
		m.rep, err = replica.Open(r, "edge-1~test0001")
		return err
	})
	if err != nil {
		tb.Fatal(err)
	}
	return m
}

func (m *memory) Origin() vclock.Origin { return m.rep.Origin() }

func (m *memory) MayExpire(string, vclock.Vector) bool { return true }

func (m *memory) Ready(context.Context) error { return nil }

func (m *memory) Look(_ context.Context, _ string, read func(session.Reader) error) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.mem.View(read)
}

func (m *memory) Together(_ context.Context, _, _ string, do func(writes.Writing) error) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.mem.Update(func(tx session.Tx) error { return do(commit{tx, m}) })
}

type commit struct {
	session.Tx
	m *memory
}

func (c commit) Write(cmd session.Command) (writes.Answer, error) {
	return writes.WriteIn(c.Tx, c.m.rep, replica.Now{Wall: uint64(c.m.now().UnixMilli())}, cmd)
}

// serve starts a server, and gives its address. stop ends it, and all connections.
func serve(tb testing.TB, store Store) (address string, stop func()) {
	tb.Helper()
	return serveFor(tb, store, nil)
}

func serveFor(tb testing.TB, store Store, who Access) (address string, stop func()) {
	tb.Helper()
	return start(tb, &Server{Store: store, Access: who})
}

// start runs a server with the spaces default and other.
func start(tb testing.TB, s *Server) (address string, stop func()) {
	tb.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	if s.scriptTime == 0 { // a busy machine can hold up a short script for longer than ScriptTime
		s.scriptTime = time.Hour
	}
	ctx, cancel := context.WithCancel(context.Background())
	s.Spaces, s.Node, s.Log = []string{"default", "other"}, "edge-1", slog.New(slog.DiscardHandler)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := s.Serve(ctx, l); err != nil && ctx.Err() == nil {
			tb.Errorf("serve: %v", err)
		}
	}()
	return l.Addr().String(), func() {
		cancel()
		<-ended
	}
}

// client speaks to a server of Redis.
type client struct {
	tb    testing.TB
	nc    net.Conn
	r     *bufio.Reader
	last  []string
	exact bool // it tells the two kinds of nil apart
}

func dial(tb testing.TB, address string) *client {
	tb.Helper()
	nc, err := net.Dial("tcp", address)
	if err != nil {
		tb.Fatal(err)
	}
	return &client{tb: tb, nc: nc, r: bufio.NewReader(nc)}
}
