package httpapi_test

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/service"
)

// overHTTP2 returns a server whose clients share one new connection of HTTP/2, on which the server may send 64 KiB of
// an answer before the client reads any.
func (p *pipes) overHTTP2(t *testing.T) *pipes {
	t.Helper()
	return p.overHTTP2On(t, p.dial())
}

func (p *pipes) overHTTP2On(t *testing.T, conn net.Conn) *pipes {
	t.Helper()
	transport := &http.Transport{
		Protocols: new(http.Protocols), DisableCompression: true, HTTP2: &http.HTTP2Config{MaxReceiveBufferPerStream: 64 << 10},
		DialContext: func(context.Context, string, string) (net.Conn, error) { return conn, nil },
	}
	transport.Protocols.SetUnencryptedHTTP2(true)
	shared, err := transport.NewClientConn(context.Background(), "http", "localhost:80")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { shared.Close() })
	synctest.Wait() // for the server's settings
	return &pipes{stop: p.stop, shared: shared}
}

// eachProtocol runs a test in a bubble for each version of HTTP. The test connects to its server with over.
func eachProtocol(t *testing.T, test func(t *testing.T, over func(*pipes) *pipes)) {
	t.Run("HTTP1", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			defer synctest.Sleep(time.Second) // net/http lingers before it closes a connection with an unread body
			test(t, func(p *pipes) *pipes { return p })
		})
	})
	t.Run("HTTP2", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { test(t, func(p *pipes) *pipes { return p.overHTTP2(t) }) })
	})
}

// get returns the answer with its body unread.
func (p *pipes) get(t *testing.T, path string) *http.Response {
	t.Helper()
	resp, err := p.client().Get("http://localhost" + path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { resp.Body.Close() })
	return resp
}

// TestQuietEventsStay: an event stream outlives all timeouts of the server, although only heartbeats are written.
func TestQuietEventsStay(t *testing.T) {
	t.Parallel()
	eachProtocol(t, func(t *testing.T, over func(*pipes) *pipes) {
		f := newFixture(t)
		e := over(serve(t, f.svc)).events(t, at("s-1", "events"))
		e.until()
		for begun := time.Now(); time.Since(begun) < 10*time.Minute; {
			if got, err := e.next(); err != nil || got.name != "" {
				t.Fatalf("after %v: got %+v, %v; want a heartbeat", time.Since(begun), got, err)
			}
		}
		f.must(t, "POST", at("s-1", "messages"), hello)
		if got, err := e.next(); err != nil || got.name != "change" {
			t.Errorf("got %+v, %v; want the change", got, err)
		}
	})
}

// TestDownloadWaitsForItsSource: the time limits are for the client. They do not end an answer whose source pauses.
func TestDownloadWaitsForItsSource(t *testing.T) {
	t.Parallel()
	eachProtocol(t, func(t *testing.T, over func(*pipes) *pipes) {
		backup := func(_ context.Context, to io.Writer, _ bool) error {
			for range 2 {
				time.Sleep(2 * exchange.AnswerTimeout)
				if _, err := to.Write(make([]byte, 1<<20)); err != nil {
					return err
				}
			}
			return nil
		}
		resp := over(serveWith(t, newFixture(t).svc, httpapi.Options{Backup: backup})).get(t, "/v1/backup")
		if got := len(readAll(t, resp.Body)); got != 2<<20 {
			t.Errorf("got %d bytes, want %d", got, 2<<20)
		}
	})
}

// TestLateBody: a body that does not come is refused when its time is over.
func TestLateBody(t *testing.T) {
	t.Parallel()
	eachProtocol(t, func(t *testing.T, over func(*pipes) *pipes) {
		body, rest := io.Pipe()
		resp, err := over(serve(t, newFixture(t).svc)).client().Post("http://localhost"+at("s-1", "messages"), "application/json",
			io.MultiReader(strings.NewReader("{"), body))
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		defer rest.Close() // first: with HTTP/2, closing the answer waits for the body
		if text := readAll(t, resp.Body); !strings.Contains(text, "too_slow") {
			t.Errorf("got %d %s, want too_slow", resp.StatusCode, text)
		}
	})
}

// endless is a backup that writes until a write fails, and then sends the error.
func endless(failed chan<- error) func(context.Context, io.Writer, bool) error {
	return func(_ context.Context, to io.Writer, _ bool) error {
		for {
			if _, err := to.Write(make([]byte, 32<<10)); err != nil {
				failed <- err
				return err
			}
		}
	}
}

// TestHTTP2FailuresStayApart: a stream that is not read, a refused body and a refused WebSocket end neither their
// connection nor its other streams.
func TestHTTP2FailuresStayApart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f, failed := newFixture(t), make(chan error, 1)
		p := serveWith(t, f.svc, httpapi.Options{Backup: endless(failed)}).overHTTP2(t)
		e := p.events(t, at("s-1", "events"))
		e.until()

		p.get(t, "/v1/backup")
		time.Sleep(exchange.Patience + time.Second)
		if len(failed) == 0 {
			t.Error("the node still waits for a client that does not read")
		}

		resp, err := p.client().Post("http://localhost/v1/spaces/default/sessions", "application/json",
			strings.NewReader(strings.Repeat(" ", 100<<20)))
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if text := readAll(t, resp.Body); !strings.Contains(text, "body_too_large") {
			t.Errorf("got %d %s, want body_too_large", resp.StatusCode, text)
		}

		// Clients such as curl reject an answer of HTTP/2 that has one of these headers.
		if resp = p.get(t, "/v1/stream"); resp.StatusCode != 426 || resp.Header.Get("Upgrade")+resp.Header.Get("Connection") != "" {
			t.Errorf("got %d %v, want 426 without headers of a connection", resp.StatusCode, resp.Header)
		}

		wantChange(t, f, e)
	})
}

// deafConn stops reading when it is told to.
type deafConn struct {
	net.Conn
	deaf atomic.Bool
	end  <-chan struct{}
}

func (c *deafConn) Read(b []byte) (int, error) {
	if c.deaf.Load() {
		<-c.end
	}
	return c.Conn.Read(b)
}

// TestHTTP2DeafClient: a client that stops reading its socket is let go, although no frame can tell it so.
func TestHTTP2DeafClient(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		failed := make(chan error, 1)
		server := serveWith(t, newFixture(t).svc, httpapi.Options{Backup: endless(failed)})
		conn := &deafConn{Conn: server.dial(), end: t.Context().Done()}
		resp := server.overHTTP2On(t, conn).get(t, "/v1/backup")
		synctest.Wait()
		conn.deaf.Store(true)
		go io.Copy(io.Discard, resp.Body)                  // lets the server send more
		time.Sleep(2*exchange.AnswerTimeout + time.Second) // the part of a write that got through starts the time once more
		if len(failed) == 0 {
			t.Error("the node still waits for the client")
		}
	})
}

// TestHTTP2StreamLimits: a connection has a bounded number of requests, all connections together have too, and one
// connection cannot keep another out.
func TestHTTP2StreamLimits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const clients = 10
		server := serveWith(t, newFixture(t).svc, httpapi.Options{MaxClients: clients, Backup: endless(make(chan error, 100))})
		greedy, other := server.overHTTP2(t), server.overHTTP2(t)
		if got := greedy.shared.Available(); got != httpapi.MaxStreams {
			t.Errorf("a connection may have %d requests, want %d", got, httpapi.MaxStreams)
		}
		fill := func(p *pipes, want int) (held []*http.Response) {
			t.Helper()
			for range want {
				if held = append(held, p.get(t, "/v1/backup")); held[len(held)-1].StatusCode != 200 {
					t.Fatalf("request %d of %d is refused", len(held), want)
				}
			}
			resp := p.get(t, "/healthz")
			if text := readAll(t, resp.Body); !strings.Contains(text, "overloaded") || resp.Header.Get("Retry-After") == "" {
				t.Fatalf("after %d requests: got %d %s %v, want overloaded", want, resp.StatusCode, text, resp.Header)
			}
			return held
		}
		held := fill(greedy, httpapi.OwnStreams+2*clients)
		fill(other, httpapi.OwnStreams)
		for _, resp := range held {
			resp.Body.Close()
		}
		synctest.Wait()
		fill(greedy, httpapi.OwnStreams+2*clients)
	})
}

// TestHTTP2CountsFollowers: each event stream of a connection counts as a client that stays connected.
func TestHTTP2CountsFollowers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const clients = 12
		p := serveWith(t, newFixture(t).svc, httpapi.Options{MaxClients: clients}).overHTTP2(t)
		for range clients {
			p.events(t, at("s-1", "events")).until()
		}
		if resp := p.get(t, at("s-1", "events")); resp.StatusCode == 200 || !strings.Contains(readAll(t, resp.Body), "overloaded") {
			t.Errorf("one stream too many: got %d, want overloaded", resp.StatusCode)
		}
		if resp := p.get(t, "/healthz"); resp.StatusCode != 200 {
			t.Errorf("a call beside the streams: got %d", resp.StatusCode)
		}
	})
}

// busyFiles is a store that reads no upload.
type busyFiles struct{ service.FileStore }

func (busyFiles) Largest() int64 { return 64 << 20 }

func (busyFiles) PutFile(ctx context.Context, _, _ string, _ io.Reader, _ string) (service.File, error) {
	<-ctx.Done()
	return service.File{}, ctx.Err()
}

// TestHTTP2UnreadBody: a body that no handler reads yet does not hold up other bodies on its connection.
func TestHTTP2UnreadBody(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := serveWith(t, newFixture(t).svc, httpapi.Options{Files: busyFiles{}}).overHTTP2(t)
		ctx, stop := context.WithCancel(t.Context())
		var waiting sync.WaitGroup
		defer waiting.Wait()
		defer stop()
		r, err := http.NewRequestWithContext(ctx, "POST", "http://localhost"+at("s-1", "files"), strings.NewReader(strings.Repeat("x", 4<<20)))
		if err != nil {
			t.Fatal(err)
		}
		waiting.Go(func() {
			if resp, err := p.client().Do(r); err == nil {
				t.Errorf("the upload = %d, want it to wait", resp.StatusCode)
				resp.Body.Close()
			}
		})
		synctest.Wait()
		begun := time.Now()
		resp, err := p.client().Post("http://localhost"+at("s-1", "messages"), "application/json", strings.NewReader(hello))
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if resp.StatusCode != 201 || time.Since(begun) > time.Second {
			t.Errorf("got %d after %v, want 201 at once", resp.StatusCode, time.Since(begun))
		}
	})
}
