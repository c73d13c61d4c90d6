package httpapi

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/bits"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/lxzan/gws"

	"github.com/causeway-sync/causeway/internal/api/httpapi/push"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/tokenwatch"
	"github.com/causeway-sync/causeway/internal/run/inorder"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service/limits"
)

// readBuffer is what each WebSocket holds for reading.
const readBuffer = 4 << 10

// Codes of RFC 6455, section 7.4.1.
const (
	closeUnsupported = 1003 // a message that is no text
	closeInvalid     = 1007
	closeTooBig      = 1009
	closeInternal    = 1011

	closeToken = 4001 // the token holds no longer
)

// openStream makes a WebSocket of the request.
func (a *api) openStream(w http.ResponseWriter, r *http.Request) error {
	if err := checkUpgrade(r); err != nil {
		return err
	}
	if err := a.guard.Check(asWrite(r)); err != nil && !a.origins.has(r.Header.Get("Origin")) {
		return problem("cross_origin", "the request comes from a page of %.80q", r.Header.Get("Origin"))
	}
	nc, rest, err := http.NewResponseController(w).Hijack()
	if errors.Is(err, http.ErrNotSupported) {
		return problem("upgrade_required", "this connection cannot become a WebSocket")
	}
	if err != nil {
		return fmt.Errorf("take over the connection: %w", err)
	}
	_, speaks := offers(r, func(name string) bool { return name == protocolName })
	s := &stream{api: a, net: nc, request: writeTemplate(r), ignored: w.Header().Get(headerIgnored), speaks: speaks}
	if err := s.serve(r, rest.Reader); err != nil {
		a.refuseHijacked(nc, r, err)
	}
	return nil
}

func checkUpgrade(r *http.Request) error {
	token := func(name, want string) bool {
		for part := range strings.SplitSeq(strings.Join(r.Header.Values(name), ","), ",") {
			if strings.EqualFold(strings.TrimSpace(part), want) {
				return true
			}
		}
		return false
	}
	switch {
	case !token("Connection", "upgrade") || !token("Upgrade", "websocket"):
		return problem("upgrade_required", "this is a WebSocket; events are the same as an event stream")
	case r.Header.Get("Sec-Websocket-Version") != "13":
		return problem("upgrade_required", "Sec-WebSocket-Version must be 13").at("Sec-WebSocket-Version")
	case r.Header.Get("Sec-Websocket-Key") == "":
		return problem("bad_header", "Sec-WebSocket-Key is missing").at("Sec-WebSocket-Key")
	}
	return nil
}

// refuseHijacked answers on a connection that the server has given away.
func (a *api) refuseHijacked(nc net.Conn, r *http.Request, err error) {
	w := newRecorder()
	writeProblem(w, r, a.log, err)
	w.header.Set("Connection", "close")
	head := fmt.Sprintf("HTTP/1.1 %d %s\r\n", w.status, http.StatusText(w.status))
	var b strings.Builder
	b.WriteString(head)
	_ = w.header.Write(&b) // a builder takes everything
	b.WriteString("\r\n")
	b.Write(w.body.Bytes())
	_ = nc.SetWriteDeadline(time.Now().Add(HeaderTimeout)) // then the write fails
	_, _ = io.WriteString(nc, b.String())                  // the client may have gone
	_ = nc.Close()
}

// sockets makes WebSockets, when the first one is asked for: it holds memory.
func (a *api) sockets() *gws.Upgrader {
	return gws.NewUpgrader(&socketEvents{}, &gws.ServerOption{
		ReadMaxPayloadSize: push.MaxMessageBytes, ReadBufferSize: readBuffer, CheckUtf8Enabled: true,
		PermessageDeflate: gws.PermessageDeflate{Enabled: true, PoolSize: 2, Level: 1},
		HandshakeTimeout:  HeaderTimeout,
	})
}

// stream is one client's WebSocket. Its reading goroutine owns it; what is
// written goes through conn.
type stream struct {
	api     *api
	net     net.Conn
	conn    *push.Conn
	request *http.Request // what its writes have in common
	ignored string        // for the header of the handshake
	speaks  bool          // the same: the client offered our protocol by name
	window  int           // the same: what was agreed, if the client asked for less than all

	coming incoming
	line   inorder.Line
	calls  sync.WaitGroup // writes under way
	done   bool           // the handshake is over
	taking bool           // a message is being handled
	ctx    context.Context
}

// serve shakes hands and starts to read.
func (s *stream) serve(r *http.Request, rest *bufio.Reader) error {
	offer, window := deflateOffer(r.Header)
	var err error
	if s.conn, err = s.api.hub.Attach(s.net, window, subjectOf(r)); err != nil {
		return overloaded(err)
	}
	from := io.Reader(s.net)
	if early, err := rest.Peek(rest.Buffered()); err == nil && len(early) > 0 {
		from = io.MultiReader(strings.NewReader(string(early)), s.net) // sent without waiting for our answer
	}
	if r.Header.Del(headerExtensions); window > 0 { // the library takes whatever has the name in it
		r.Header.Set(headerExtensions, offer)
	}
	if 0 < window && window < push.FullWindow {
		s.window = window
	}
	s.conn.CountIn(s.api.budget.Hold(clientOf(r)))
	s.coming = incoming{from: from, conn: s.conn, hold: s.api.budget.Hold(clientOf(r))}
	wire := &socketConn{Conn: s.net, stream: s}
	socket, err := s.api.upgrader().UpgradeFromConn(wire, bufio.NewReaderSize(&s.coming, readBuffer), r)
	if err != nil {
		s.conn.Detach() // the reason was written
		return nil
	}
	s.done = true
	ctx, stop := lifecycle.Both(context.WithoutCancel(r.Context()), s.api.hub.Requests())
	s.ctx = withConn(context.WithValue(ctx, viaKey{}, audit.WebSocket), s.conn)
	if !s.api.hub.Go(func() {
		defer stop()
		watched, unwatch, _ := s.api.watch(context.Background(), s.request)
		defer unwatch()
		noteGranted(watched, whoOf(r))
		defer context.AfterFunc(watched, func() {
			if why := tokenwatch.Ended(watched); why != nil {
				s.conn.End(closeToken, asProblem(why).Code)
			}
		})()
		s.read(socket)
		s.coming.hold.Release()
		s.conn.Detach()
		s.calls.Wait() // what was taken is carried out
	}) {
		stop()
		s.conn.Detach()
	}
	return nil
}

// read reads frames until the connection ends. The library panics on a frame whose length is
// negative as an int; that must end the connection, not the node. A panic while a message is
// handled is a fault of the node, and is not caught.
func (s *stream) read(socket *gws.Conn) {
	defer func() {
		if !s.taking && recover() != nil {
			s.conn.End(closeTooBig, "message too large")
		}
	}()
	socket.ReadLoop()
}

// incoming counts the part of a message that has come against its client, until the message is whole.
type incoming struct {
	from    io.Reader
	conn    *push.Conn
	hold    *limits.Hold
	pending int // bytes read since the last message
	held    int // of those, bytes in hold
}

// controlFrame is what a ping or pong of a client takes beside its payload.
const controlFrame = 6

func (in *incoming) Read(p []byte) (int, error) {
	if more := in.pending - readBuffer - in.held; more > 0 {
		if err := in.hold.Grow(more); err != nil {
			in.conn.End(push.CloseTryLater, asProblem(err).Code)
			return 0, err
		}
		in.held += more
	}
	n, err := in.from.Read(p)
	in.pending += n
	return n, err
}

// control notes that a ping or pong has come, which is not kept.
func (in *incoming) control(payload []byte) {
	in.pending = max(0, in.pending-controlFrame-len(payload))
}

// whole notes that a message has come.
func (in *incoming) whole() {
	in.hold.Shrink(in.held)
	in.pending, in.held = 0, 0
}

// overloaded tells why a client cannot be connected.
func overloaded(err error) error {
	switch {
	case errors.Is(err, push.ErrFull):
		return problem("overloaded", "%v", err)
	case errors.Is(err, push.ErrClosed):
		return problem("unavailable", "%v", err)
	}
	return err
}

// socketConn is the connection as the WebSocket library sees it. After the
// handshake it reads, and what it writes by itself (the frame that ends the
// connection) goes the way of everything else.
type socketConn struct {
	net.Conn
	stream *stream
}

// Write writes the handshake, and then hands over frames.
func (c *socketConn) Write(p []byte) (int, error) {
	if !c.stream.done {
		return c.writeHandshake(p)
	}
	frame := bytes.Clone(p)
	if len(frame) >= 4 && binary.BigEndian.Uint16(frame[2:]) == closeInternal {
		// It says so of a message that cannot be unpacked.
		code := uint16(closeInvalid)
		if bytes.Contains(frame[4:], []byte("too large")) {
			code = closeTooBig
		}
		binary.BigEndian.PutUint16(frame[2:], code)
	}
	c.stream.conn.EndWith(frame)
	return len(p), nil
}

// writeHandshake writes the library's answer with what only this connection has,
// which the library cannot do.
func (c *socketConn) writeHandshake(p []byte) (int, error) {
	answer := p
	if c.stream.window > 0 {
		agreed := fmt.Appendf(nil, "%s; %s=%d", deflateName, serverWindow, bits.Len(uint(c.stream.window))-1)
		answer = bytes.Replace(answer, []byte(deflateName), agreed, 1)
	}
	more := ""
	if c.stream.ignored != "" {
		more += headerIgnored + ": " + c.stream.ignored + "\r\n"
	}
	if c.stream.speaks {
		more += headerProtocol + ": " + protocolName + "\r\n"
	}
	if status, headers, whole := bytes.Cut(answer, []byte("\r\n")); whole && more != "" {
		answer = fmt.Appendf(nil, "%s\r\n%s%s", status, more, headers)
	}
	if _, err := c.Conn.Write(answer); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Close does nothing after the handshake: see push.Conn.Detach.
func (c *socketConn) Close() error {
	if !c.stream.done {
		return c.Conn.Close()
	}
	return nil
}

// socketEvents is what the library calls, for all streams.
type socketEvents struct{ gws.BuiltinEventHandler }

func streamOf(socket *gws.Conn) *stream { return socket.NetConn().(*socketConn).stream }

// OnPing answers, and counts as a sign of life.
func (socketEvents) OnPing(socket *gws.Conn, payload []byte) {
	s := streamOf(socket)
	s.conn.Heard()
	s.coming.control(payload)
	s.conn.Pong(payload)
}

// OnPong is a sign of life.
func (socketEvents) OnPong(socket *gws.Conn, payload []byte) {
	s := streamOf(socket)
	s.conn.Heard()
	s.coming.control(payload)
}

// OnMessage takes a request.
func (socketEvents) OnMessage(socket *gws.Conn, m *gws.Message) {
	s := streamOf(socket)
	s.conn.Heard()
	s.coming.whole()
	if m.Opcode != gws.OpcodeText {
		s.conn.End(closeUnsupported, "messages are text")
		_ = m.Close()
		return
	}
	s.taking = true
	s.take(m)
	s.taking = false
}
