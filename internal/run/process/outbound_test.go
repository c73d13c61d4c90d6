package process

import (
	"context"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// TestOutboundGivesUpDeadConnection: when the other end of a connection of HTTP/2 falls silent, a retry soon makes a
// new connection.
func TestOutboundGivesUpDeadConnection(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		dials := 0
		transport := OutboundTransport()
		transport.Proxy, transport.Protocols = nil, new(http.Protocols)
		transport.Protocols.SetUnencryptedHTTP2(true)
		transport.DialContext = func(context.Context, string, string) (net.Conn, error) {
			dials++
			near, far := net.Pipe()
			t.Cleanup(func() { far.Close() })
			go io.Copy(io.Discard, far)
			return near, nil
		}
		client := &http.Client{Transport: transport, Timeout: 10 * time.Second}
		for range 5 {
			if _, err := client.Get("http://silent/"); err == nil {
				t.Fatal("got an answer from nobody")
			}
		}
		if dials < 2 {
			t.Errorf("five calls that timed out used %d connection, want a new one", dials)
		}
	})
}
