package link

import (
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

// A node that stops closes the connection, and TLS then writes its last message while nobody reads.
func TestWriteToClosedWebSocketWithUnreadMessage(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c, err := NewWebSocketAcceptor(time.Minute).Accept(w, r)
		if err != nil {
			t.Error(err)
			return
		}
		defer c.Close()
		if _, err := c.Write([]byte("ab")); err != nil {
			t.Error(err)
		}
	}))
	defer server.Close()
	below, err := new(net.Dialer).DialContext(t.Context(), "tcp", server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	c, err := openWebSocket(below, "ws://"+server.Listener.Addr().String(), time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	below.Close()
	if _, err := c.Write([]byte("bye")); err == nil {
		t.Error("a write to a closed connection succeeded")
	}
}
