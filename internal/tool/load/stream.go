package load

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/lxzan/gws"
)

// handshakeTimeout is long, because the node may be overloaded on purpose.
const handshakeTimeout = time.Minute

// stream is a WebSocket to a node. It turns the callbacks of gws into calls of receive.
type stream struct {
	gws.BuiltinEventHandler // answers pings

	conn     *gws.Conn
	messages chan []byte   // closed when the connection has ended
	err      error         // why the connection ended; set before messages is closed
	closed   chan struct{} // closed when nobody receives any more
}

// openStream opens a WebSocket to the node.
func (n *Node) openStream() (*stream, error) {
	conn, err := n.connect()
	if err != nil {
		return nil, err
	}
	s := &stream{messages: make(chan []byte), closed: make(chan struct{})}
	options := &gws.ClientOption{Addr: n.url("/v1/stream"), RequestHeader: n.header(), HandshakeTimeout: handshakeTimeout}
	var response *http.Response
	s.conn, response, err = gws.NewClientFromConn(s, options, conn) // closes conn if it fails
	if err != nil && response != nil {
		reason, _ := io.ReadAll(response.Body) // the part that arrived before conn was closed
		return nil, fmt.Errorf("%w: %s: %s", err, response.Status, reason)
	}
	if err != nil {
		return nil, err
	}
	go s.conn.ReadLoop()
	return s, nil
}

// OnMessage implements [gws.Event].
func (s *stream) OnMessage(_ *gws.Conn, message *gws.Message) {
	defer message.Close()
	select {
	case s.messages <- bytes.Clone(message.Bytes()):
	case <-s.closed:
	}
}

// OnClose implements [gws.Event].
func (s *stream) OnClose(_ *gws.Conn, err error) {
	s.err = err
	close(s.messages)
}

func (s *stream) send(text string) error { return s.conn.WriteString(text) }

// receive returns the next message, or why the connection ended.
func (s *stream) receive() ([]byte, error) {
	text, open := <-s.messages
	if !open {
		return nil, s.err
	}
	return text, nil
}

// close ends the connection. Call it once.
func (s *stream) close() {
	close(s.closed)
	_ = s.conn.NetConn().Close() // the node may have closed it already
}
