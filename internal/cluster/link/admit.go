package link

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// Asker sends a request over a connection that is not admitted yet; ctx needs a deadline.
type Asker func(ctx context.Context, subject string, data []byte) ([]byte, error)

const (
	firstAdmitPause = 50 * time.Millisecond // grows with each failure, up to Config.RetryMax
	moveOnAfter     = 4                     // failures in a row, after which other core nodes are tried
)

// admission is the check of one connection. [Link.Run] owns it.
type admission struct {
	server string
	conn   *linkConn
	done   chan struct{} // closed when the connection is admitted; nil: no check runs
	end    func()        // ends the check, and waits for that
}

func (l *Link) beginAdmission(ctx context.Context, nc *nats.Conn, server string) admission {
	ctx, cancel := context.WithCancel(ctx)
	var check sync.WaitGroup
	done := make(chan struct{})
	a := admission{server: server, conn: l.conn.Load(), done: done, end: func() { cancel(); check.Wait() }}
	check.Go(func() {
		if l.cfg.Admit == nil || l.retryAdmission(ctx, nc, server) {
			close(done)
		}
	})
	return a
}

func (a *admission) stop() {
	if a.done != nil {
		a.end()
		a.done = nil
	}
}

func (l *Link) setConnected() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.connected = true
}

func (l *Link) isConnected() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.connected
}

// retryAdmission calls [Config.Admit] until that function accepts the present connection, and then reports true. It reports
// false when ctx ends.
func (l *Link) retryAdmission(ctx context.Context, nc *nats.Conn, server string) bool {
	ask := func(ctx context.Context, subject string, data []byte) ([]byte, error) {
		m, err := inOneMessage(ctx, nc, &nats.Msg{Subject: l.via(nc, subject), Data: data})
		if errors.Is(err, nats.ErrNoResponders) {
			return nil, ErrNoResponder
		}
		if err != nil {
			return nil, err
		}
		return m.Data, nil
	}
	for {
		err := l.cfg.Admit(ctx, server, ask)
		if ctx.Err() != nil {
			return false
		}
		if err == nil {
			l.unadmitted.Store(0)
			return true
		}
		failures := l.unadmitted.Add(1)
		if failures >= moveOnAfter { // a core node that starts is not worth a warning
			l.tried.failed(time.Now(), *l.answered.Load(), err, l.log)
		}
		// Each pause is a quarter longer, so that the edges of a core that starts slowly do not wait much longer than it does.
		pause := firstAdmitPause
		for i := int64(1); i < failures && pause < l.cfg.RetryMax; i++ {
			pause += pause / 4
		}
		if lifecycle.Sleep(ctx, pause) != nil {
			return false
		}
		if failures%moveOnAfter == 0 {
			l.MoveOn()
		}
	}
}

// usable reports whether messages may be sent and taken; l.mu is held. The NATS client may have connected again before
// Run has heard that the admitted connection is lost.
func (l *Link) usable() bool {
	return l.up && (l.cfg.Admit == nil || l.admitted == l.conn.Load())
}

// startSubscriptions starts the subscriptions that do not run; l.mu is held.
func (l *Link) startSubscriptions() error {
	for _, id := range slices.Sorted(maps.Keys(l.subs)) {
		if s := l.subs[id]; s.sub == nil && l.listens(s.subject) {
			if err := s.start(l); err != nil {
				return err
			}
		}
	}
	return nil
}

// stopSubscriptions keeps the NATS client from repeating the subscriptions, which name sessions, at the next server.
func (l *Link) stopSubscriptions() {
	var running []*nats.Subscription
	l.mu.Lock()
	for _, s := range l.subs {
		if s.sub != nil {
			running = append(running, s.sub)
			s.sub = nil
		}
	}
	l.mu.Unlock()
	for _, sub := range running { // without l.mu, because the NATS client holds its own lock while it dials
		if err := sub.Unsubscribe(); err != nil && !errors.Is(err, nats.ErrConnectionClosed) {
			l.log.Warn("unsubscribe", slog.String("subject", sub.Subject), slog.Any("error", err))
		}
	}
}
