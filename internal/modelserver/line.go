package modelserver

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"slices"
	"sync/atomic"
	"syscall"
	"time"
)

// This file tells a dead link from a slow or lossy one. While a model works, its machine still acknowledges the request
// and accepts connections. A link check opens a connection and closes it again. Each check is a packet of its own, so a
// lossy line passes one of them long before TCP would repeat a lost packet.

var errDeadLink = failure{reason: "no packet comes back from it"}

// line is what a node knows about the network between itself and a server.
type line struct {
	proxy     *url.URL               // nil: none
	address   atomic.Pointer[string] // of the latest connection, so that a link check needs no DNS; nil before the first
	roundTrip atomic.Int64           // the latest measurement, as a duration
	arrivals  atomic.Int64           // grows whenever something comes back from the server
	checkedAt atomic.Pointer[time.Time]
}

// deadAfter returns how long nothing may come back over a line that works. A slow line gets more time.
func (l *line) deadAfter() time.Duration {
	return max(deadLinkAfter, checkLinkAfter+2*time.Duration(l.roundTrip.Load()))
}

// traceConnection returns a context whose request tells the exchange and its line which connection it uses.
func (x *exchange) traceConnection(ctx context.Context) context.Context {
	l := &x.line
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		ConnectDone: func(_, address string, err error) {
			if err == nil && l.proxy == nil { // the server may have moved, and its TLS handshake is still to come
				l.address.Store(&address)
				l.arrivals.Add(1)
			}
		},
		GotConn: func(got httptrace.GotConnInfo) {
			l.address.Store(new(got.Conn.RemoteAddr().String()))
			state, known := readTCPState(got.Conn)
			if known && l.proxy == nil { // what a proxy acknowledges says nothing about the line behind it
				l.roundTrip.Store(int64(state.roundTrip))
				x.ackedBytes.Store(state.ackedBytes)
				x.conn.Store(&got.Conn)
			}
		},
	})
}

// tcpState is what the kernel knows about a connection.
type tcpState struct {
	roundTrip  time.Duration
	ackedBytes uint64 // of those that the node has sent
}

// noteAcknowledgements counts a request's progress as an arrival, because link checks wait behind a large upload.
func (x *exchange) noteAcknowledgements() {
	conn := x.conn.Load()
	if conn == nil {
		return
	}
	state, known := readTCPState(*conn)
	if known && x.ackedBytes.Swap(state.ackedBytes) != state.ackedBytes {
		x.line.arrivals.Add(1)
	}
}

// endOnDeadLink ends a call whose link dies while another server could take the turn. The servers that would be asked
// next often share that link. They are checked at the same time, so that the turn does not wait for each of them.
func (p *Pool) endOnDeadLink(ctx context.Context, x *exchange, bodyBytes int) {
	unreached := p.awaitDeadLink(ctx, x, bodyBytes)
	if len(unreached) == 0 || !x.replaceable() {
		return
	}
	for _, s := range unreached {
		p.checked(s, errDeadLink)
	}
	x.cancel(errDeadLink)
}

// awaitDeadLink returns the call's server once its link is dead, and those of the next servers whose links are dead
// too. It returns nil when ctx ends. It counts ticks and reads no clock, so a node that was stalled does not blame the
// link.
func (p *Pool) awaitDeadLink(ctx context.Context, x *exchange, bodyBytes int) []*server {
	tick := time.NewTicker(checkLinkEvery)
	defer tick.Stop()
	l := &x.line
	watched := []*server{x.server}
	if len(x.next) > 0 {
		watched = append(watched, x.next[:len(x.next)-1]...) // the last one is asked in any case
	}
	arrivals := map[*server]int64{} // when the quiet began
	noteArrivals := func() {
		for _, s := range watched {
			arrivals[s] = s.line.arrivals.Load()
		}
	}
	noteArrivals()
	var quiet, upload time.Duration
	if l.proxy != nil || !hasTCPState {
		upload = uploadTime(bodyBytes)
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		x.noteAcknowledgements()
		quiet += checkLinkEvery
		upload -= checkLinkEvery
		uploading := upload > 0 && x.heard.Load() == 0
		if l.arrivals.Load() != arrivals[x.server] || uploading || l.address.Load() == nil {
			noteArrivals()
			quiet = 0
		}
		if quiet < checkLinkAfter {
			continue
		}
		var unreached []*server
		for _, s := range watched {
			switch {
			case s.line.arrivals.Load() != arrivals[s], s.line.address.Load() == nil, s.Silence != 0:
			case quiet >= s.line.deadAfter():
				unreached = append(unreached, s)
			case s.line.claimCheck():
				go p.checkLink(s)
			}
		}
		if slices.Contains(unreached, x.server) {
			return unreached
		}
	}
}

// claimCheck reports whether the caller is to check the link. The calls that wait for a server share the checks.
func (l *line) claimCheck() bool {
	last := l.checkedAt.Load()
	due := last == nil || time.Since(*last) >= checkLinkEvery*3/4
	return due && l.checkedAt.CompareAndSwap(last, new(time.Now()))
}

// checkLink notes whether a server's machine answers, and how soon. It outlasts the call that started it, so that an
// answer which came too late gives the next call more time.
func (p *Pool) checkLink(s *server) {
	ctx, cancel := context.WithTimeout(p.life, pingPatience)
	defer cancel()
	began := time.Now()
	if p.answersConnection(ctx, s) {
		s.line.roundTrip.Store(int64(time.Since(began)))
		s.line.arrivals.Add(1)
	}
}

// answersConnection reports whether a new connection to a server is accepted or refused.
func (p *Pool) answersConnection(ctx context.Context, s *server) bool {
	if proxy := s.line.proxy; proxy != nil && (proxy.Scheme == "http" || proxy.Scheme == "https") {
		return answersTunnel(ctx, proxy, s.base)
	}
	conn, err := p.dial(ctx, "tcp", *s.line.address.Load())
	if err != nil {
		return !isSilence(err)
	}
	_ = conn.Close() // nothing was written
	return true
}

// isSilence reports whether a connection has failed because of the link. Another error, such as a refusal or a lack of
// file descriptors, is no evidence against the link.
func isSilence(err error) bool {
	timeout, is := errors.AsType[net.Error](err)
	return is && timeout.Timeout() || errors.Is(err, syscall.ENETUNREACH) || errors.Is(err, syscall.EHOSTUNREACH)
}

// answersTunnel reports whether a proxy answers CONNECT, which it grants only once it has reached the server.
func answersTunnel(ctx context.Context, proxy, server *url.URL) bool {
	answered := errors.New("the proxy has answered")
	transport := &http.Transport{Proxy: http.ProxyURL(proxy),
		OnProxyConnectResponse: func(context.Context, *url.URL, *http.Request, *http.Response) error { return answered }}
	defer transport.CloseIdleConnections()
	request := &http.Request{URL: &url.URL{Scheme: "https", Host: server.Host}, Header: http.Header{}}
	_, err := transport.RoundTrip(request.WithContext(ctx)) // never gets past CONNECT
	return !isSilence(err)
}
