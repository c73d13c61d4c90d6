package stream

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/bits"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/lxzan/gws"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/push"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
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

// Backend is what a WebSocket needs of the API.
type Backend interface {
	// Handler serves a message as the HTTP call that it stands for, with that call's permission check.
	http.Handler
	// Admit waits until the write r to a session may run, and returns the write's context. The caller calls leave afterwards.
	Admit(h http.Header, r *http.Request, space, name string) (ctx context.Context, leave func(), err error)
	// Resolve checks that the client of r may follow a session, or the space for name "", and waits until the node has it.
	Resolve(r *http.Request, space, name string, since session.Version) (Feed, error)
}

// Feed is what a subscription follows.
type Feed struct {
	Session string // as it is stored; empty for the whole space
	Since   vclock.Vector
	Explain func(error) error // turns an error of the subscription into what the client is told
	Leave   func()            // to be called once the subscription has begun or failed
}

// Sockets serves the WebSockets of one node.
type Sockets struct {
	Backend Backend
	Hub     *push.Hub
	Auth    *access.Authenticator
	Budget  *limits.Budget // nil: memory is not counted
	Log     *slog.Logger

	once     sync.Once
	upgrades *gws.Upgrader
}

// Open turns an authorized request that has passed [CheckUpgrade] into a WebSocket.
func (a *Sockets) Open(w http.ResponseWriter, r *http.Request) error {
	nc, rest, err := http.NewResponseController(w).Hijack()
	if errors.Is(err, http.ErrNotSupported) {
		return problem.New("upgrade_required", "this connection cannot become a WebSocket")
	}
	if err != nil {
		return fmt.Errorf("take over the connection: %w", err)
	}
	s := &webSocket{server: a, net: nc, request: access.SameClient(r), ignored: w.Header().Get(parse.HeaderIgnored), protocol: access.AgreedProtocol(r)}
	if err := s.serve(r, rest.Reader); err != nil {
		a.refuseHijacked(nc, r, err)
	}
	return nil
}

// CheckUpgrade refuses a request that is not the handshake of a WebSocket.
func CheckUpgrade(r *http.Request) error {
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
		return problem.New("upgrade_required", "this is a WebSocket; events are the same as an event stream")
	case r.Header.Get("Sec-Websocket-Version") != "13":
		return problem.New("upgrade_required", "Sec-WebSocket-Version must be 13").At("Sec-WebSocket-Version")
	case r.Header.Get("Sec-Websocket-Key") == "":
		return problem.New("bad_header", "Sec-WebSocket-Key is missing").At("Sec-WebSocket-Key")
	}
	return nil
}

// refuseHijacked answers on a connection that the server has given away.
func (a *Sockets) refuseHijacked(nc net.Conn, r *http.Request, err error) {
	w := exchange.NewRecorder()
	exchange.Refuse(w, r, a.Log, err)
	w.Header().Set("Connection", "close")
	head := fmt.Sprintf("HTTP/1.1 %d %s\r\n", w.Status, http.StatusText(w.Status))
	var b strings.Builder
	b.WriteString(head)
	_ = w.Header().Write(&b) // a builder takes everything
	b.WriteString("\r\n")
	b.Write(w.Body.Bytes())
	_ = nc.SetWriteDeadline(time.Now().Add(exchange.HeaderTimeout)) // then the write fails
	_, _ = io.WriteString(nc, b.String())                           // the client may have gone
	_ = nc.Close()
}

// upgrader returns the library's upgrader. It is made for the first WebSocket, because it holds memory.
func (a *Sockets) upgrader() *gws.Upgrader {
	a.once.Do(func() {
		a.upgrades = gws.NewUpgrader(&socketEvents{}, &gws.ServerOption{
			ReadMaxPayloadSize: push.MaxMessageBytes, ReadBufferSize: readBuffer, CheckUtf8Enabled: true,
			PermessageDeflate: gws.PermessageDeflate{Enabled: true, PoolSize: 2, Level: 1},
			HandshakeTimeout:  exchange.HeaderTimeout,
		})
	})
	return a.upgrades
}

// webSocket is one client's WebSocket. Its reading goroutine owns it; what is
// written goes through conn.
type webSocket struct {
	server   *Sockets
	net      net.Conn
	conn     *push.Conn
	request  *http.Request // what its writes have in common
	ignored  string        // for the header of the handshake
	protocol string        // the same: the header line that names our protocol, if the client offered it
	window   int           // the same: what was agreed, if the client asked for less than all

	incoming incoming
	line     lifecycle.Line
	calls    sync.WaitGroup // writes under way
	upgraded bool           // the handshake is over
	handling bool           // a message is being handled
	ctx      context.Context
}

// serve shakes hands and starts to read.
func (s *webSocket) serve(r *http.Request, rest *bufio.Reader) error {
	offer, window := deflateOffer(r.Header)
	var err error
	if s.conn, err = s.server.Hub.Attach(s.net, window, access.SubjectOf(r)); err != nil {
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
	s.conn.CountIn(s.server.Budget.Hold(access.ClientOf(r)))
	s.incoming = incoming{from: from, conn: s.conn, hold: s.server.Budget.Hold(access.ClientOf(r))}
	wire := &socketConn{Conn: s.net, stream: s}
	socket, err := s.server.upgrader().UpgradeFromConn(wire, bufio.NewReaderSize(&s.incoming, readBuffer), r)
	if err != nil {
		s.conn.Detach() // the reason was written
		return nil
	}
	s.upgraded = true
	ctx, stop := lifecycle.Both(context.WithoutCancel(r.Context()), s.server.Hub.Requests())
	s.ctx = context.WithValue(access.WithVia(ctx, audit.WebSocket), connKey{}, s.conn)
	if !s.server.Hub.Go(func() {
		defer stop()
		watched, unwatch, _ := s.server.Auth.Watch(context.Background(), s.request)
		defer unwatch()
		access.NoteGranted(watched, access.ClaimsOf(r))
		defer context.AfterFunc(watched, func() {
			if why := service.TokenEnded(watched); why != nil {
				s.conn.End(closeToken, problem.From(why).Code)
			}
		})()
		s.read(socket)
		s.incoming.hold.Release()
		s.conn.Detach()
		s.calls.Wait() // what was taken is carried out
	}) {
		stop()
		s.conn.Detach()
	}
	return nil
}

// read reads frames until the connection ends. In a 32-bit process the library panics on a frame
// whose length is negative as an int; that must end the connection, not the node. A panic while a message is
// handled is a fault of the node, and is not caught.
func (s *webSocket) read(socket *gws.Conn) {
	defer func() {
		if !s.handling && recover() != nil {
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
			in.conn.End(push.CloseTryLater, problem.From(err).Code)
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

// overloaded turns the hub's refusal of a client into a problem.
func overloaded(err error) error {
	switch {
	case errors.Is(err, push.ErrFull):
		return problem.New("overloaded", "%v", err)
	case errors.Is(err, push.ErrClosed):
		return problem.New("unavailable", "%v", err)
	}
	return err
}

// socketConn is the connection as the WebSocket library sees it. After the
// handshake it reads, and what it writes by itself (the frame that ends the
// connection) goes the way of everything else.
type socketConn struct {
	net.Conn
	stream *webSocket
}

// Write writes the handshake, and then hands over frames.
func (c *socketConn) Write(p []byte) (int, error) {
	if !c.stream.upgraded {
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
		more += parse.HeaderIgnored + ": " + c.stream.ignored + "\r\n"
	}
	more += c.stream.protocol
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
	if !c.stream.upgraded {
		return c.Conn.Close()
	}
	return nil
}

// socketEvents is what the library calls, for all streams.
type socketEvents struct{ gws.BuiltinEventHandler }

func webSocketOf(socket *gws.Conn) *webSocket { return socket.NetConn().(*socketConn).stream }

// OnPing answers, and counts as a sign of life.
func (socketEvents) OnPing(socket *gws.Conn, payload []byte) {
	s := webSocketOf(socket)
	s.conn.Heard()
	s.incoming.control(payload)
	s.conn.Pong(payload)
}

// OnPong is a sign of life.
func (socketEvents) OnPong(socket *gws.Conn, payload []byte) {
	s := webSocketOf(socket)
	s.conn.Heard()
	s.incoming.control(payload)
}

// OnMessage takes a request.
func (socketEvents) OnMessage(socket *gws.Conn, m *gws.Message) {
	s := webSocketOf(socket)
	s.conn.Heard()
	s.incoming.whole()
	if m.Opcode != gws.OpcodeText {
		s.conn.End(closeUnsupported, "messages are text")
		_ = m.Close()
		return
	}
	s.handling = true
	s.handle(m)
	s.handling = false
}

// connKey finds the WebSocket over which a request came.
type connKey struct{}

// ConnOf returns the WebSocket over which a request came, or nil.
func ConnOf(ctx context.Context) *push.Conn {
	c, _ := ctx.Value(connKey{}).(*push.Conn)
	return c
}
