package redisapi

import (
	"context"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

// scriptBurst is how much time scripts may take in a row before they have to pause.
const scriptBurst = 50 * time.Millisecond

// scriptTurns keeps scripts from stalling other writers. A node has one queue of writes, and a script holds it up
// while it runs. So only one transaction with scripts is in that queue at a time, and scripts get at most half of the
// queue's time. A write then waits for one script at most, however many clients send scripts.
//
// Clients take turns, so a client with many connections does not starve the scripts of other clients.
type scriptTurns struct {
	mu      sync.Mutex
	clients map[string]*clientTurn // those that have or await the turn
	turn    chan struct{}          // holds a value while somebody has the turn

	due time.Time // when the next script may begin; belongs to whoever has the turn
}

type clientTurn struct {
	turn  chan struct{} // holds a value while one of the client's connections has or awaits the node's turn
	users int
}

// commit is [Store.Together] in the name of the connection. If the transaction has scripts, it waits for its turn.
func (c *conn) commit(ctx context.Context, space string, hasScripts bool, do func(writes.Writing) error) error {
	client := c.present.Load().client
	if !hasScripts {
		return c.server.Store.Together(ctx, space, client, do)
	}
	pass, err := c.server.scriptTurns.take(ctx, client)
	if err != nil {
		return err
	}
	defer pass(0)
	return c.server.Store.Together(ctx, space, client, func(w writes.Writing) error {
		// The turn ends before the disk and the core are waited for, so several scripts can share one sync.
		defer func(began time.Time) { pass(time.Since(began)) }(time.Now())
		return do(w)
	})
}

// take waits for the turn. The first call of pass ends the turn, and says how long the queue was held up.
func (s *scriptTurns) take(ctx context.Context, client string) (pass func(took time.Duration), err error) {
	own, leave := s.join(client)
	var held []chan struct{}
	release := func() {
		for _, turn := range held {
			<-turn
		}
		leave()
	}
	for _, turn := range []chan struct{}{own, s.turn} {
		select {
		case turn <- struct{}{}:
			held = append(held, turn)
		case <-ctx.Done():
			release()
			return nil, context.Cause(ctx)
		}
	}
	if pause := time.Until(s.due); pause > 0 {
		if lifecycle.Sleep(ctx, pause) != nil {
			release()
			return nil, context.Cause(ctx)
		}
	}
	var once sync.Once
	return func(took time.Duration) {
		once.Do(func() {
			if earliest := time.Now().Add(-took - scriptBurst); s.due.Before(earliest) {
				s.due = earliest
			}
			s.due = s.due.Add(2 * took)
			release()
		})
	}, nil
}

// join returns the turn among the connections of a client.
func (s *scriptTurns) join(client string) (turn chan struct{}, leave func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.turn == nil {
		s.turn, s.clients = make(chan struct{}, 1), map[string]*clientTurn{}
	}
	own := s.clients[client]
	if own == nil {
		own = &clientTurn{turn: make(chan struct{}, 1)}
		s.clients[client] = own
	}
	own.users++
	return own.turn, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if own.users--; own.users == 0 {
			delete(s.clients, client)
		}
	}
}
