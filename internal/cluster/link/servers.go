package link

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
)

// Servers lists what the link dials.
func (l *Link) Servers() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.servers)
}

// SetServers says what is dialled from now on, the best first. The link stays
// where it is; none changes nothing.
func (l *Link) SetServers(urls []string) {
	if len(urls) == 0 {
		return
	}
	l.mu.Lock()
	l.servers = slices.Clone(urls)
	nc := l.nc
	l.mu.Unlock()
	l.given.Ring()
	if nc != nil {
		l.takeServers(nc)
	}
}

// takeServers tells the connection whom to dial.
func (l *Link) takeServers(nc *nats.Conn) {
	if l.cfg.InProcess != nil {
		return
	}
	if err := nc.SetServerPool(poolURLs(l.Servers())); err != nil && !errors.Is(err, nats.ErrConnectionClosed) {
		l.log.Warn("link: addresses not taken", slog.Any("error", err))
	}
}

// awaitServers returns when there is somebody to dial.
func (l *Link) awaitServers(ctx context.Context) error {
	if l.cfg.InProcess != nil {
		return nil
	}
	select {
	case <-l.given:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// heardFrom notes that a server has answered a measurement.
func (l *Link) heardFrom(server string) {
	l.heardMu.Lock()
	defer l.heardMu.Unlock()
	l.heard[server] = true
}

// next says whom to try next, and after which pause: the servers in their order, then
// the one that was lost last, then those that have never answered a measurement. An edge
// behind a firewall knows addresses that it cannot reach, and each would cost a timeout.
// Each round of them is spread over a random time up
// to RetryMin for each, doubled with every round up to RetryMax, so that the
// nodes that lost the same core node at the same time do not come together.
func (l *Link) next(pool []nats.Server, _ nats.ServerInfo) (*nats.Server, time.Duration) {
	try := int(l.tries.Add(1)) - 1
	last := l.last.Load()
	rank := func(s nats.Server) int {
		switch server := serverOf(s.URL.String()); {
		case last != nil && server == *last:
			return 1
		case len(l.heard) > 0 && !l.heard[server]:
			return 2
		}
		return 0
	}
	l.heardMu.Lock()
	slices.SortStableFunc(pool, func(a, b nats.Server) int { return cmp.Compare(rank(a), rank(b)) })
	l.heardMu.Unlock()
	if l.hurried.Swap(false) {
		return &pool[try%len(pool)], time.Millisecond
	}
	limit := l.cfg.RetryMin
	for round := try / len(pool); round > 0 && limit < l.cfg.RetryMax; round-- {
		limit *= 2
	}
	return &pool[try%len(pool)], rand.N(min(limit, l.cfg.RetryMax)) + time.Millisecond
}

// Hurry has a link that is down try its best server at once: somebody answers there.
// It does not wait for the call to another one, nor for the pause after it.
func (l *Link) Hurry() {
	l.mu.Lock()
	nc, up := l.nc, l.connected
	l.mu.Unlock()
	if up || nc == nil || l.cfg.InProcess != nil {
		return
	}
	l.tries.Store(0)
	l.last.Store(nil) // the best server may be the one that was lost
	// The NATS client chooses a server before its pause. That server is tried first, and the best one right after it.
	l.hurried.Store(true)
	if hangUp := l.dialling.Load(); hangUp != nil {
		(*hangUp)()
	}
	if nc.IsReconnecting() {
		if err := nc.ForceReconnect(); err != nil {
			l.log.Warn("link not called again", slog.Any("error", err))
		}
	}
}

// MoveOn leaves the core node for the best other one of the servers; it does not
// wait. It is for a core node whose NATS server answers and which is of no use
// otherwise, or less than another one. A single WebSocket address is dialled again, because
// the server in front of the core may choose another node.
func (l *Link) MoveOn() {
	l.mu.Lock()
	nc, up, others := l.nc, l.connected, len(l.servers) > 1 || slices.ContainsFunc(l.servers, IsWebSocket)
	if last := l.last.Load(); last != nil {
		// It goes to the end, or two that are of no use would take turns.
		if i := slices.Index(l.servers, *last); i >= 0 {
			l.servers = append(slices.Delete(l.servers, i, i+1), *last)
		}
	}
	l.mu.Unlock()
	if !up || !others {
		return
	}
	l.takeServers(nc)
	if err := nc.ForceReconnect(); err != nil {
		l.log.Warn("link not moved", slog.Any("error", err))
	}
}

// Renew has the link come again, with the certificate that the node has now: the core node gives
// the rights to listen when a connection begins.
func (l *Link) Renew() {
	l.mu.Lock()
	nc, up := l.nc, l.connected
	l.mu.Unlock()
	if !up {
		return
	}
	if err := nc.ForceReconnect(); err != nil {
		l.log.Warn("link not renewed", slog.Any("error", err))
	}
}
