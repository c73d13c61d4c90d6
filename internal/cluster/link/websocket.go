package link

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/lxzan/gws"
)

// subprotocol names what the WebSocket carries: the bytes of a TLS connection to a core node's
// NATS port, in binary messages that may be cut anywhere.
const subprotocol = "causeway-link"

// maxMessageBytes bounds a message that is read. Those that are written have at most writePiece.
const maxMessageBytes = 4 * writePiece

// openWebSocket asks the HTTP server at the other end of c for the WebSocket at url.
func openWebSocket(c net.Conn, url string, timeout time.Duration) (net.Conn, error) {
	limited := &limitedConn{Conn: c, left: maxHeaderBytes}
	s := newStream(c)
	socket, answer, err := gws.NewClientFromConn(streamEvents{}, &gws.ClientOption{
		Addr: url, HandshakeTimeout: timeout, ReadMaxPayloadSize: maxMessageBytes,
		RequestHeader: http.Header{"Sec-Websocket-Protocol": {subprotocol}, "User-Agent": {userAgent}},
	}, limited)
	switch {
	case err == nil:
	case answer != nil && answer.StatusCode != http.StatusSwitchingProtocols:
		return nil, &statusError{request: "WebSocket", status: answer.StatusCode, advice: upgradeAdvice[answer.StatusCode]}
	default:
		return nil, fmt.Errorf("WebSocket handshake: %w", err)
	}
	limited.lifted = true
	s.start(socket)
	return s, nil
}

// upgradeAdvice explains the usual answers of a server in front of the core that is set up wrongly.
var upgradeAdvice = map[int]string{
	http.StatusOK:              "this path does not lead to a core node",
	http.StatusNotFound:        "this path does not lead to a core node",
	http.StatusUpgradeRequired: "a server on the way drops the headers Upgrade and Connection",
	http.StatusBadGateway:      "the server in front of the core reaches no core node",
}

// limitedConn bounds what is read during the handshake, which the library does not.
type limitedConn struct {
	net.Conn
	left   int
	lifted bool
}

func (c *limitedConn) Read(b []byte) (int, error) {
	if c.lifted {
		return c.Conn.Read(b)
	}
	if c.left <= 0 {
		return 0, errLongHeader
	}
	n, err := c.Conn.Read(b)
	c.left -= n
	return n, err
}

// WebSocketAcceptor is the core node's end of the WebSockets that edges open.
type WebSocketAcceptor struct{ upgrader *gws.Upgrader }

// NewWebSocketAcceptor makes an acceptor whose handshakes take at most timeout.
func NewWebSocketAcceptor(timeout time.Duration) *WebSocketAcceptor {
	return &WebSocketAcceptor{gws.NewUpgrader(streamEvents{}, &gws.ServerOption{
		SubProtocols: []string{subprotocol}, HandshakeTimeout: timeout, ReadMaxPayloadSize: maxMessageBytes,
	})}
}

// Accept turns a request into a stream of bytes, which the caller must close. If it returns an
// error, it has answered the request.
func (a *WebSocketAcceptor) Accept(w http.ResponseWriter, r *http.Request) (net.Conn, error) {
	if r.Header.Get("Upgrade") == "" {
		w.Header().Set("Upgrade", "websocket")
		w.Header().Set("Connection", "Upgrade, close")
		http.Error(w, "edges of causeway connect here by WebSocket", http.StatusUpgradeRequired)
		return nil, fmt.Errorf("a %.16s request without the header Upgrade", r.Method)
	}
	socket, err := a.upgrader.Upgrade(w, r)
	if err != nil {
		return nil, fmt.Errorf("WebSocket handshake: %w", err)
	}
	s := newStream(socket.NetConn())
	s.start(socket)
	return s, nil
}

// stream is the bytes of a WebSocket's messages. Deadlines are those of the connection below; one
// that has passed ends the stream.
type stream struct {
	net.Conn // below the WebSocket
	socket   *gws.Conn
	in       *io.PipeReader
	received *io.PipeWriter // blocks until in is read, so at most one message is held

	ended       chan struct{} // closed when the read loop has ended
	why         error         // it ended; set before ended is closed
	writeFailed atomic.Bool
}

func newStream(below net.Conn) *stream {
	s := &stream{Conn: below, ended: make(chan struct{})}
	s.in, s.received = io.Pipe()
	return s
}

const streamKey = "stream" // in the session of a socket

// start reads messages until the WebSocket ends.
func (s *stream) start(socket *gws.Conn) {
	s.socket = socket
	socket.Session().Store(streamKey, s)
	go func() {
		defer func() {
			if r := recover(); r != nil { // in a 32-bit process the library panics on a length that is negative as an int
				s.why = fmt.Errorf("malformed WebSocket frame: %v", r)
			}
			s.received.Close()
			close(s.ended)
		}()
		socket.ReadLoop()
	}()
}

// reason says why the connection below was closed. The read loop knows, but may be waiting for a reader that never comes.
func (s *stream) reason() error {
	s.received.Close()
	<-s.ended
	return s.why
}

func (s *stream) Read(b []byte) (int, error) {
	n, err := s.in.Read(b)
	if errors.Is(err, io.EOF) {
		err = s.reason()
	}
	return n, err
}

func (s *stream) Write(b []byte) (n int, err error) {
	for piece := range slices.Chunk(b, writePiece) {
		if err := s.socket.WriteMessage(gws.OpcodeBinary, piece); err != nil {
			if !s.writeFailed.Swap(true) && errors.Is(err, net.ErrClosed) {
				err = s.reason()
			}
			return n, err
		}
		n += len(piece)
	}
	return n, nil
}

// Close sends no close frame, which could wait behind a dead link. The TLS inside marks its own end.
func (s *stream) Close() error {
	s.in.CloseWithError(net.ErrClosed)
	return s.Conn.Close()
}

// streamEvents passes the events of a WebSocket to its stream.
type streamEvents struct{ gws.BuiltinEventHandler }

func streamOf(socket *gws.Conn) *stream {
	s, _ := socket.Session().Load(streamKey) // stored before the first event
	return s.(*stream)
}

func (streamEvents) OnMessage(socket *gws.Conn, m *gws.Message) {
	defer m.Close()
	if m.Data.Len() > 0 {
		_, _ = streamOf(socket).received.Write(m.Bytes()) // fails only when the connection is closed, which ends the read loop too
	}
}

func (streamEvents) OnPing(socket *gws.Conn, payload []byte) {
	_ = socket.WritePong(payload) // an error ends the read loop, which reports it
}

func (streamEvents) OnClose(socket *gws.Conn, err error) {
	streamOf(socket).why = err
}
