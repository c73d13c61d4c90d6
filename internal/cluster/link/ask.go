package link

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/cluster/replies"
)

// Question is one request to a core node by somebody who has no link to it: a node that
// wants to join, or an administrator.
type Question struct {
	Addr    string // see [CheckAddress]
	TLS     *tls.Config
	Proxy   *Proxy // may be nil
	Token   string // may be empty
	Inbox   string // what the subject for the answer begins with
	Subject func(core string) string
	Data    []byte
}

// Ask connects, asks and waits for the answer, which may come in parts, until ctx ends.
func Ask(ctx context.Context, q Question) ([]byte, error) {
	c, err := newDialer(ctx, q.TLS, q.Proxy).dial(ctx, q.Addr)
	if err != nil {
		return nil, connectError(q.Addr, err)
	}
	return q.askOver(ctx, c)
}

func connectError(addr string, err error) error {
	return fmt.Errorf("connect to core node at %s: %w", addr, err)
}

// askOver asks over a connection that is open, and closes it.
func (q Question) askOver(ctx context.Context, c *dialled) ([]byte, error) {
	defer c.Close()
	nc, err := nats.Connect(poolURL(URL(q.Addr)), nats.SetCustomDialer(openConn{c}), nats.SkipHostLookup(),
		nats.Secure(), nats.TLSHandshakeFirst(), nats.NoReconnect(), nats.IgnoreDiscoveredServers(),
		nats.CustomInboxPrefix(q.Inbox), nats.Timeout(DefaultConfig().DialTimeout), nats.Token(q.Token))
	if err != nil {
		return nil, connectError(q.Addr, err)
	}
	defer nc.Close()
	m, err := replies.Request(ctx, nc, &nats.Msg{Subject: q.Subject(nc.ConnectedServerName()), Data: q.Data})
	if errors.Is(err, nats.ErrNoResponders) {
		err = ErrNoResponder
	}
	if err != nil {
		return nil, fmt.Errorf("ask core node at %s: %w", q.Addr, cmp.Or(ctx.Err(), err))
	}
	return m.Data, nil
}

// openConn hands the NATS client a connection that is open, with its TLS handshake done.
type openConn struct{ conn net.Conn }

func (o openConn) Dial(_, _ string) (net.Conn, error) { return o.conn, nil }
func (openConn) SkipTLSHandshake() bool               { return true }
