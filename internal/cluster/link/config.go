package link

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"time"
)

// Config says where a link leads and how patient it is.
type Config struct {
	// Node is the name of the node at this end; its inbox carries it.
	Node string
	// Servers are nats://, ws:// or wss:// URLs of core nodes, the best first. Nothing but these,
	// or those that [Link.SetServers] puts in their place, is ever dialled. If
	// there are none, Run waits for them.
	Servers []string
	// InProcess, when not nil, replaces Servers: the server in this process.
	InProcess interface {
		InProcessConn() (net.Conn, error)
	}
	// TLS, when not nil, has the link show the node's certificate and check that of the core
	// node; then all that it says goes to that core node, see [trust.ViaSubject].
	TLS *tls.Config
	// Proxy, when not nil, is the HTTP proxy through which core nodes are reached.
	Proxy *Proxy
	// DialTimeout bounds connecting, and each handshake. A handshake gets three round trips more.
	DialTimeout time.Duration
	// PingInterval and MaxPingsOut tell a dead link: no answer to the last
	// MaxPingsOut pings when the next is due, though nothing else is on its way. A
	// slow link gets two round trips more.
	PingInterval time.Duration
	MaxPingsOut  int
	// Notice is how soon a dead link is noticed while nothing is sent over it: the
	// longer, the rarer the pings. Zero: as soon as else.
	Notice time.Duration
	// WriteTimeout bounds one write to the socket, of 16 KiB at most.
	WriteTimeout time.Duration
	// Bandwidth is how many bytes a second go each way at most; zero: no limit.
	Bandwidth int
	// RetryMin and RetryMax bound the wait before a reconnect: a random time up
	// to RetryMin at first, doubled with each failure up to RetryMax.
	RetryMin time.Duration
	RetryMax time.Duration
	// Admit, when not nil, is called for each new connection until it returns nil. Until then the link is down: it sends
	// nothing else, and has no subscriptions. It is not for InProcess.
	Admit func(ctx context.Context, server string, ask Asker) error
	// OnUp and OnDown are called from Run, one at a time, in the order in which
	// it happened; they must not block. err may be nil. The end of Run itself is
	// not told.
	OnUp   func(server string)
	OnDown func(err error)
	Log    *slog.Logger
}

// DefaultConfig notices a dead link within 5 s.
func DefaultConfig() Config {
	return Config{
		DialTimeout:  5 * time.Second,
		PingInterval: time.Second,
		MaxPingsOut:  3,
		WriteTimeout: 30 * time.Second,
		RetryMin:     250 * time.Millisecond,
		RetryMax:     10 * time.Second,
	}
}

// Validate reports everything that is wrong at once.
func (c Config) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("link: "+format, args...)) }
	if c.Node == "" || strings.ContainsAny(c.Node, " \t\r\n") {
		bad("node: got %q, want a name without spaces", c.Node)
	}
	for name, d := range map[string]time.Duration{"dial timeout": c.DialTimeout, "ping interval": c.PingInterval,
		"write timeout": c.WriteTimeout, "shortest retry": c.RetryMin} {
		if d < 10*time.Millisecond {
			bad("%s: got %v, want at least 10ms", name, d)
		}
	}
	if c.RetryMax < c.RetryMin {
		bad("longest retry: got %v, want at least %v", c.RetryMax, c.RetryMin)
	}
	if c.Bandwidth < 0 {
		bad("bandwidth: got %d, want no less than 0", c.Bandwidth)
	}
	if c.Notice < 0 {
		bad("notice: got %v, want no less than 0s", c.Notice)
	}
	if c.MaxPingsOut < 1 {
		bad("pings out: got %d, want at least 1", c.MaxPingsOut)
	}
	slices.SortFunc(errs, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return errors.Join(errs...)
}
