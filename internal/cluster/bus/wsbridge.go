package bus

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/run/process"
)

// This file takes edges that come by WebSocket, and passes their bytes to the core node's own NATS port.
//
// It decides nothing about who they are: the bytes are TLS with the cluster's certificates, and the gate judges and bounds them
// like any other connection. The bridge must use a socket for that, because the bus trusts connections from within the process.

// webSocketBridge has the settings of [ServeWebSockets].
type webSocketBridge struct {
	nats        string        // HOST:PORT
	stepTimeout time.Duration // for each step before the NATS server takes over
	stall       time.Duration // for a write to the edge
	log         *slog.Logger
}

const (
	socketHeaderBytes  = 16 << 10
	socketWriteTimeout = time.Minute
	// socketShare keeps the bridge to half of the file descriptors for clients: a connection takes three.
	socketShare = 6
	// tlsHandshakeRecord is the first byte that a TLS client sends.
	tlsHandshakeRecord = 0x16
)

// MaxWebSockets is how many connections a listener for [ServeWebSockets] may have open, if the node has so many file descriptors for clients.
// Further ones are to wait in the listener's queue.
func MaxWebSockets(descriptors uint64) int {
	return min(int(descriptors/socketShare), server.DEFAULT_MAX_CONNECTIONS)
}

// ServeWebSockets takes edges at l, and passes their bytes to the NATS port at natsAddr, until ctx ends.
func ServeWebSockets(ctx context.Context, l net.Listener, natsAddr string, log *slog.Logger) error {
	return webSocketBridge{nats: natsAddr, stepTimeout: TLSTimeout, stall: socketWriteTimeout, log: log}.serve(ctx, l)
}

func (b webSocketBridge) serve(ctx context.Context, l net.Listener) error {
	acceptor := link.NewWebSocketAcceptor(b.stepTimeout)
	srv := &http.Server{
		ReadTimeout: b.stepTimeout, WriteTimeout: b.stepTimeout, MaxHeaderBytes: socketHeaderBytes,
		ErrorLog: process.ServerLog(b.log),
		Handler: http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
			edge, err := acceptor.Accept(w, req)
			if err == nil {
				err = b.relay(ctx, edge)
			}
			if err != nil { // no warning: anybody can cause it
				b.log.Debug("WebSocket connection ended", slog.String("from", req.RemoteAddr), slog.Any("error", err))
			}
		}),
	}
	srv.SetKeepAlivesEnabled(false)
	defer context.AfterFunc(ctx, func() { _ = srv.Close() })() // Serve returns then
	if err := srv.Serve(l); ctx.Err() == nil {
		return fmt.Errorf("serve WebSocket at %s: %w", l.Addr(), err)
	}
	return ctx.Err()
}

// relay passes bytes both ways until one side ends, or ctx.
func (b webSocketBridge) relay(ctx context.Context, edge net.Conn) error {
	defer edge.Close()
	defer context.AfterFunc(ctx, func() { _ = edge.Close() })() // the reader gets the error
	first, err := b.awaitTLS(edge)
	if err != nil {
		return err
	}
	c, err := (&net.Dialer{Timeout: b.stepTimeout}).DialContext(ctx, "tcp", b.nats)
	if err != nil {
		return err
	}
	core := c.(*net.TCPConn)
	defer core.Close()
	if _, err := core.Write(first); err != nil {
		return err
	}
	go func() {
		// Whatever ended this direction, the server closes its end in turn, which ends the other
		// direction. Until then the server's last words, such as a refusal, reach the edge.
		_, _ = io.CopyBuffer(struct{ io.Writer }{core}, edge, make([]byte, relayBuffer))
		_ = core.CloseWrite()
	}()
	_, err = io.CopyBuffer(stallWriter{edge, b.stall}, struct{ io.Reader }{core}, make([]byte, relayBuffer))
	return err
}

// relayBuffer is what a connection holds for each direction. The wrappers around the TCP
// connection keep io.CopyBuffer from using a larger buffer of its own.
const relayBuffer = 8 << 10

// awaitTLS reads the first bytes of an edge, which must begin a TLS handshake. While a cluster moves
// to certificates its NATS port also takes edges without one, but the public WebSocket port must not.
func (b webSocketBridge) awaitTLS(edge net.Conn) ([]byte, error) {
	if err := edge.SetDeadline(time.Now().Add(b.stepTimeout)); err != nil {
		return nil, err
	}
	first := make([]byte, 4) // the server tells TLS from plain NATS by as many
	if _, err := io.ReadFull(edge, first); err != nil {
		return nil, err
	}
	if first[0] != tlsHandshakeRecord {
		return nil, errors.New("the client does not speak TLS inside the WebSocket")
	}
	return first, edge.SetDeadline(time.Time{})
}

// stallWriter gives up on a peer that takes nothing, which would hold its connection for ever.
type stallWriter struct {
	conn  net.Conn
	stall time.Duration
}

func (w stallWriter) Write(b []byte) (int, error) {
	if err := w.conn.SetWriteDeadline(time.Now().Add(w.stall)); err != nil {
		return 0, err
	}
	n, err := w.conn.Write(b)
	if err == nil { // else the answer to a later WebSocket ping would be too late
		err = w.conn.SetWriteDeadline(time.Time{})
	}
	return n, err
}
