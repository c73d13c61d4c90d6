// Package network opens the TCP listeners and connections of nodes and of the Go client.
//
// They are sockets, unless the context carries a [Network]. Only tests hand one in: the clock of testing/synctest
// stands still while a goroutine waits for a socket, so a cluster in virtual time needs a network in memory.
package network

import (
	"context"
	"net"
)

// Network replaces the sockets of the operating system. Addresses have the form HOST:PORT.
type Network interface {
	Listen(addr string) (net.Listener, error)
	Dial(ctx context.Context, addr string) (net.Conn, error)
	// Forward joins each connection to addr with a connection from connect. It is for a server that takes no
	// listener, such as the NATS server. A later call for the same address replaces the earlier one.
	Forward(addr string, connect func() (net.Conn, error))
}

type contextKey struct{}

// With returns a context under which [Listen] and [Dial] use n.
func With(ctx context.Context, n Network) context.Context {
	return context.WithValue(ctx, contextKey{}, n)
}

// From returns the network that ctx carries, or nil for the sockets of the operating system.
func From(ctx context.Context) Network {
	n, _ := ctx.Value(contextKey{}).(Network)
	return n
}

// Listen opens a listener.
func Listen(ctx context.Context, addr string) (net.Listener, error) {
	if n := From(ctx); n != nil {
		return n.Listen(addr)
	}
	return new(net.ListenConfig).Listen(ctx, "tcp", addr)
}

// Dial opens a connection. The settings of dialer apply only to a socket.
func Dial(ctx context.Context, dialer *net.Dialer, addr string) (net.Conn, error) {
	if n := From(ctx); n != nil {
		return n.Dial(ctx, addr)
	}
	return dialer.DialContext(ctx, "tcp", addr)
}
