package link

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/causeway-sync/causeway/internal/network"
)

// dialer opens every connection to a core node: that of the link, those that measure, and those
// of single questions. A connection has up to five layers, of which the middle three are optional:
//
//	TCP, to the core node, to a server in front of it, or to a proxy
//	a tunnel through the proxy (CONNECT)
//	the outer TLS of a wss address
//	WebSocket
//	TLS with the cluster's certificates, which alone authenticates both ends
type dialer struct {
	life    context.Context // connections are closed when it ends
	timeout time.Duration   // for each layer
	write   time.Duration   // for one piece, see [linkConn]
	rate    int             // bytes a second, each way; zero: no limit
	tls     *tls.Config     // nil: the cluster has no certificates
	proxy   *Proxy          // nil: none
}

// newDialer makes a dialer with the usual timeouts, whose connections end with ctx.
func newDialer(ctx context.Context, secure *tls.Config, proxy *Proxy) dialer {
	usual := DefaultConfig()
	return dialer{life: ctx, timeout: usual.DialTimeout, write: usual.WriteTimeout, tls: secure, proxy: proxy}
}

// dialled is a connection over which NATS can be spoken.
type dialled struct {
	net.Conn           // the top layer
	wire     *linkConn // the bottom layer
	began    time.Time
	trips    int   // round trips from began until the server's first line has arrived
	bypassed error // why a proxy that applies to the address is not used; nil if it is, or none applies
}

// discard closes a connection that was not used, so errors do not matter. The bottom layer goes
// first, so that no other layer waits to say goodbye.
func (c *dialled) discard() { _, _ = c.wire.Close(), c.Close() }

// dialError says why a core node was not reached.
type dialError struct {
	proxy  error // nil: no proxy applies
	direct error
}

func (e *dialError) Error() string {
	if e.proxy == nil {
		return reasonOf(e.direct)
	}
	return e.proxy.Error() + "; without the proxy: " + reasonOf(e.direct)
}

func (e *dialError) Unwrap() error { return errors.Join(e.proxy, e.direct) }

// Head starts of an attempt to connect over the next one, see [firstOf].
const (
	proxyHeadStart   = time.Second
	addressHeadStart = 300 * time.Millisecond
)

var errSlowProxy = errors.New("the proxy is slower than a direct connection")

// dial connects to the core node at server, until ctx ends.
//
// If a proxy applies, dial tries the proxy first and a direct connection next, because many
// machines name a proxy for the web that does not lead to the core. An attempt has succeeded only
// when the core node has shown its certificate. Without certificates nothing is encrypted, so the
// proxy comes last.
func (d dialer) dial(ctx context.Context, server string) (*dialled, error) {
	to, err := parseAddress(server)
	if err == nil && to.scheme != "nats" && d.tls == nil {
		err = errNeedsCertificate
	}
	if err != nil {
		return nil, &dialError{direct: err}
	}
	routes := []*Proxy{nil}
	switch {
	case !d.proxy.applies(to):
	case d.tls == nil:
		routes = []*Proxy{nil, d.proxy}
	default:
		routes = []*Proxy{d.proxy, nil}
	}
	c, won, errs := firstOf(ctx, routes, proxyHeadStart, func(ctx context.Context, proxy *Proxy) (*dialled, error) {
		c, err := d.open(ctx, to, proxy)
		if err != nil && proxy != nil {
			err = &proxyError{proxy: proxy.name(), err: err}
		}
		return c, err
	}, (*dialled).discard)
	if won >= 0 {
		if won > 0 && routes[won] == nil {
			c.bypassed = cmp.Or(errs[0], errSlowProxy)
		}
		return c, nil
	}
	failed := new(dialError)
	for i, proxy := range routes {
		if proxy == nil {
			failed.direct = errs[i]
		} else {
			failed.proxy = errs[i]
		}
	}
	return nil, failed
}

var errNeedsCertificate = errors.New("a WebSocket address needs the cluster's certificates")

// open builds all layers of one connection; proxy may be nil.
func (d dialer) open(ctx context.Context, to address, proxy *Proxy) (*dialled, error) {
	type layer func(net.Conn) (net.Conn, error)
	var layers []layer
	host, port := to.host, to.port
	if proxy != nil {
		if proxy.err != nil {
			return nil, proxy.err
		}
		host, port = proxy.host, proxy.port
		if proxy.tls != nil {
			layers = append(layers, func(c net.Conn) (net.Conn, error) { return handshake(c, proxy.tls, proxy.host) })
		}
		layers = append(layers, func(c net.Conn) (net.Conn, error) { return c, proxy.tunnel(c, to.hostPort()) })
	}
	if to.scheme == "wss" {
		layers = append(layers, func(c net.Conn) (net.Conn, error) { return handshake(c, outerTLS(), to.host) })
	}
	if to.scheme != "nats" {
		layers = append(layers, func(c net.Conn) (net.Conn, error) { return openWebSocket(c, to.url, d.timeout) })
	}
	if d.tls != nil {
		layers = append(layers, func(c net.Conn) (net.Conn, error) { return handshake(c, d.tls, to.host) })
	}

	began := time.Now()
	tcp, err := d.tcp(ctx, host, port)
	if err != nil {
		return nil, err
	}
	wire := d.watch(tcp)
	wire.relayed, wire.trip = proxy != nil || to.scheme != "nats", min(time.Since(began), d.timeout)
	c := &dialled{Conn: wire, wire: wire, began: began, trips: 2 + len(layers)}
	stop := context.AfterFunc(ctx, func() { _ = wire.Close() }) // the layer that waits gets the error
	for _, add := range layers {
		var next net.Conn
		step := time.Now()
		// This fails only if a layer has closed the connection. The next layer then fails too, and is told the reason.
		_ = wire.SetReadDeadline(step.Add(d.timeout + wire.slack()))
		if next, err = add(c.Conn); err != nil {
			break
		}
		c.Conn, wire.trip = next, max(wire.trip, min(time.Since(step), d.timeout))
	}
	if !stop() {
		err = ctx.Err()
	}
	if err == nil {
		err = wire.SetReadDeadline(time.Time{})
	}
	if err != nil {
		c.discard()
		return nil, err
	}
	return c, nil
}

// tcp connects to one of the IP addresses of host. The lookup gets several timeouts, because it
// takes longer than one if the first name server is down.
func (d dialer) tcp(ctx context.Context, host, port string) (net.Conn, error) {
	ips := []string{host}
	if host != "" { // else this machine
		lookup, cancel := context.WithTimeout(ctx, 3*d.timeout)
		defer cancel()
		var err error
		if ips, err = net.DefaultResolver.LookupHost(lookup, host); err != nil {
			return nil, err
		}
	}
	nd := net.Dialer{Timeout: d.timeout, Control: smallSegments, KeepAlive: -1} // the link looks after it, at its own pace
	c, won, errs := firstOf(ctx, ips, addressHeadStart, func(ctx context.Context, ip string) (net.Conn, error) {
		return network.Dial(ctx, &nd, net.JoinHostPort(ip, port))
	}, func(c net.Conn) { _ = c.Close() }) // nothing was sent over it
	if won < 0 {
		return nil, errors.Join(errs...)
	}
	return c, nil
}

// handshake starts TLS over c. It sends host as the server name (SNI), unless host is an IP
// address, which TLS does not allow there.
func handshake(c net.Conn, config *tls.Config, host string) (net.Conn, error) {
	config = config.Clone()
	config.ServerName = host
	secure := tls.Client(c, config)
	if err := secure.Handshake(); err != nil {
		return nil, fmt.Errorf("TLS handshake: %w", err)
	}
	return secure, nil
}

// outerTLS is for the server that ends the TLS of a wss address. Its certificate is not checked,
// because that server is not trusted with anything: it carries the cluster's own TLS, as any router
// does for a nats address. So a private CA, an inspecting proxy, an expired certificate or a wrong
// clock cannot cut a site off.
func outerTLS() *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS12, NextProtos: []string{"http/1.1"},
		InsecureSkipVerify: true} //nolint:gosec // the TLS inside authenticates both ends
}

// firstOf tries the choices in their order and returns the first result, with the index of its
// choice. The next attempt starts when one has failed or has had its head start. Later results go
// to discard. errs has the errors so far, by choice; if all have failed, won is -1.
func firstOf[C, T any](
	ctx context.Context, choices []C, headStart time.Duration, try func(context.Context, C) (T, error), discard func(T),
) (result T, won int, errs []error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type outcome struct {
		choice int
		result T
		err    error
	}
	outcomes, returned := make(chan outcome), make(chan struct{})
	defer close(returned)
	errs = make([]error, len(choices))
	for started, failed := 0, 0; failed < len(choices); {
		var next <-chan time.Time
		if started < len(choices) {
			go func(i int) {
				result, err := try(ctx, choices[i])
				select {
				case outcomes <- outcome{i, result, err}:
				case <-returned:
					if err == nil {
						discard(result)
					}
				}
			}(started)
			started++
			next = time.After(headStart)
		}
		select {
		case <-next:
		case o := <-outcomes:
			if o.err == nil {
				return o.result, o.choice, errs
			}
			errs[o.choice] = o.err
			failed++
		}
	}
	return result, -1, errs
}
