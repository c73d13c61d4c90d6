package httpapi_test

import (
	"bufio"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

// event is a Server-Sent Event.
type event struct{ id, name, data string }

// feed is an open stream of events.
type feed struct {
	t    testing.TB
	res  *http.Response
	in   *bufio.Reader
	stop context.CancelFunc
}

func (p *pipes) events(t testing.TB, path string, headers ...string) *feed {
	t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	t.Cleanup(stop)
	req, err := http.NewRequestWithContext(ctx, "GET", "http://node"+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(headers); i += 2 {
		req.Header.Set(headers[i], headers[i+1])
	}
	res, err := p.client().Do(req)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = res.Body.Close() })
	in := io.Reader(res.Body)
	if res.Header.Get("Content-Encoding") == "gzip" {
		if in, err = gzip.NewReader(res.Body); err != nil {
			t.Fatal(err)
		}
	}
	return &feed{t: t, res: res, in: bufio.NewReader(in), stop: stop}
}

// next gives the next event; one without a name is a comment.
func (f *feed) next() (event, error) {
	var e event
	for {
		line, err := f.in.ReadString('\n')
		if err != nil {
			return e, err
		}
		name, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), ": ")
		switch name {
		case "":
			return e, nil
		case "id":
			e.id = value
		case "event":
			e.name = value
		case "data":
			e.data = value
		}
	}
}

// until reads changes up to a caught_up.
func (f *feed) until() (ops []string, at event) {
	f.t.Helper()
	for {
		e, err := f.next()
		if err != nil {
			f.t.Fatal(err)
		}
		switch e.name {
		case "change":
			var c session.Change
			if err := json.Unmarshal([]byte(e.data), &c); err != nil || c.Version != e.id {
				f.t.Fatalf("event %+v: %v; its id must be the version", e, err)
			}
			ops = append(ops, c.Dot)
		case "caught_up":
			return ops, e
		default:
			f.t.Fatalf("got %+v", e)
		}
	}
}

// TestEvents: the stream of events has the changes of the list, under tokens
// with which any rung goes on.
func TestEvents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		p := serve(t, f.svc)
		for _, c := range []struct{ path, id string }{{at("s-1", "events"), "s-1"}, {"/v1/spaces/default/events", ""}} {
			e := p.events(t, c.path, "Accept", "text/event-stream")
			if got := e.res.Header.Get("Content-Type"); got != "text/event-stream" || e.res.StatusCode != 200 {
				t.Errorf("events = %d %s", e.res.StatusCode, got)
			}
			want, next := listed(t, f.svc, c.id, "")
			ops, at := e.until()
			if !slices.Equal(ops, want) || at.id != next {
				t.Errorf("%s: got %v up to %+v, want %v up to %s", c.path, ops, at, want, next)
			}
		}
		e := p.events(t, at("s-1", "events?since=AA"), "Last-Event-ID", lastOf(t, f, "s-1"))
		if ops, _ := e.until(); len(ops) != 0 {
			t.Errorf("behind Last-Event-ID came %v", ops)
		}
		f.must(t, "POST", at("s-1", "messages"), hello)
		got, err := e.next()
		if err != nil || got.name != "change" || got.id != lastOf(t, f, "s-1") {
			t.Errorf("got %+v, %v; want the change", got, err)
		}
		f.must(t, "DELETE", at("s-1", ""), "")
		if got, err = e.next(); err != nil || got.name != "problem" || !strings.Contains(got.data, "session_erased") {
			t.Errorf("got %+v, %v; want that the session was erased", got, err)
		}
		if _, err = e.next(); err != io.EOF {
			t.Errorf("after the problem came %v, want the end", err)
		}
	})
}

func lastOf(t *testing.T, f *fixture, id string) string {
	_, next := listed(t, f.svc, id, "")
	return next
}

// TestEventsBeat: a quiet stream is kept open by comments, for long.
func TestEventsBeat(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		e := serve(t, f.svc).events(t, at("s-1", "events"))
		e.until()
		begun := time.Now()
		for range 30 {
			if got, err := e.next(); err != nil || got != (event{}) {
				t.Fatalf("got %+v, %v; want a comment", got, err)
			}
		}
		if took := time.Since(begun); took != 10*time.Minute {
			t.Errorf("30 comments in %v, want one each 20s", took)
		}
	})
}

// TestEventsWait: a session that is not here yet is waited for as long as the
// client says.
func TestEventsWait(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		p := serve(t, f.svc)
		begun := time.Now()
		e := p.events(t, at("never", "events?wait=10s"))
		if took := time.Since(begun); e.res.StatusCode != 404 || took != 10*time.Second {
			t.Errorf("events of a session that does not come = %d after %v", e.res.StatusCode, took)
		}
		go func() {
			time.Sleep(5 * time.Second)
			f.must(t, "POST", sessionsURL, `{"id":"late"}`)
		}()
		e = p.events(t, at("late", "events?wait=10s"))
		if ops, _ := e.until(); len(ops) != 1 {
			t.Errorf("got %v, want the opening", ops)
		}
	})
}

// TestEventsCompressed: each event comes at once although the stream is compressed.
func TestEventsCompressed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		e := serve(t, f.svc).events(t, at("s-1", "events"), "Accept-Encoding", "gzip")
		if got := e.res.Header.Get("Content-Encoding"); got != "gzip" {
			t.Fatalf("Content-Encoding is %q", got)
		}
		e.until()
		for i := range 3 {
			f.must(t, "POST", at("s-1", "messages"), fmt.Sprintf(`{"role":"user","content":"%d"}`, i))
			if got, err := e.next(); err != nil || !strings.Contains(got.data, fmt.Sprintf(`"content":"%d"`, i)) {
				t.Errorf("got %+v, %v; want message %d", got, err, i)
			}
		}
	})
}

// TestEventsStall: a client that does not read is let go, and costs no goroutine.
func TestEventsStall(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		e := serve(t, f.svc).events(t, at("s-1", "events"))
		e.until()
		for range 200 {
			f.must(t, "POST", at("s-1", "messages"), `{"role":"user","content":"`+strings.Repeat("x", 2000)+`"}`)
		}
		time.Sleep(time.Minute)
		for {
			got, err := e.next()
			if err != nil {
				break
			}
			if got.name == "change" && got.id == lastOf(t, f, "s-1") {
				t.Fatal("the client was waited for")
			}
		}
	})
}

// TestEventsHead: who asks for the headers of a stream gets them, and the connection goes on.
func TestEventsHead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		conn := serve(t, newFixture(t).svc).dial()
		defer conn.Close()
		in, begun := bufio.NewReader(conn), time.Now()
		for _, c := range []struct {
			method, path string
			status       int
		}{
			{"HEAD", at("s-1", "events"), 200}, {"HEAD", "/v1/spaces/default/events?wait=5m", 200},
			{"HEAD", at("never", "events?wait=5m"), 404}, {"HEAD", at("s-1", "changes?wait=5m"), 200},
			{"GET", "/healthz", 200},
		} {
			r, err := http.NewRequest(c.method, "http://node"+c.path, nil)
			if err != nil {
				t.Fatal(err)
			}
			r.Header.Set("Accept-Encoding", "gzip")
			if err := r.Write(conn); err != nil {
				t.Fatal(err)
			}
			res, err := http.ReadResponse(in, r)
			if err != nil || res.StatusCode != c.status {
				t.Fatalf("%s %s = %+v, %v; want %d", c.method, c.path, res, err, c.status)
			}
			if media := res.Header.Get("Content-Type"); strings.HasSuffix(c.path, "/events") && media != "text/event-stream" {
				t.Errorf("%s %s: Content-Type is %q", c.method, c.path, media)
			}
			readAll(t, res.Body)
		}
		if took := time.Since(begun); took != 0 {
			t.Errorf("the headers took %v", took)
		}
	})
}

// TestEventsEndCompressed: a compressed stream that the node ends is whole.
func TestEventsEndCompressed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		p := serve(t, f.svc)
		e := p.events(t, at("s-1", "events"), "Accept-Encoding", "br, GZIP; q=0.5")
		f.must(t, "DELETE", at("s-1", ""), "")
		if got := readAll(t, e.in); e.res.Header.Get("Content-Encoding") != "gzip" || !strings.Contains(got, "session_erased") {
			t.Errorf("got %q, want a compressed stream with its end", got)
		}
		for _, accept := range []string{"gzip;q=0", "gzip ; q=0.000, br", "x-gzip-2"} {
			e := p.events(t, "/v1/spaces/default/events", "Accept-Encoding", accept)
			if got := e.res.Header.Get("Content-Encoding"); got != "" {
				t.Errorf("%q gets %q", accept, got)
			}
		}
	})
}

// TestSinceInBody: a version goes into a body where it is too long for an address, and the
// stream lives as long as any other.
func TestSinceInBody(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		p := serve(t, f.svc)
		for _, path := range []string{at("s-1", ""), "/v1/spaces/default"} {
			list := decode[struct{ Next string }](t, f.must(t, "POST", path+"/changes?limit=3", ""))
			rest := decode[struct{ Changes []session.Change }](t, f.must(t, "POST", path+"/changes", `{"since":"`+list.Next+`"}`))
			r, err := http.NewRequest("POST", "http://node"+path+"/events?since=AA", strings.NewReader(`{"since":"`+list.Next+`"}`))
			if err != nil {
				t.Fatal(err)
			}
			res, err := p.client().Do(r)
			if err != nil {
				t.Fatal(err)
			}
			defer res.Body.Close()
			e := &feed{t: t, res: res, in: bufio.NewReader(res.Body)}
			ops, _ := e.until()
			want := make([]string, len(rest.Changes))
			for i, c := range rest.Changes {
				want[i] = c.Dot
			}
			if !slices.Equal(ops, want) || len(want) == 0 {
				t.Errorf("%s: events %v, changes %v", path, ops, want)
			}
			for range 10 {
				if got, err := e.next(); err != nil || got != (event{}) {
					t.Fatalf("got %+v, %v; want a comment", got, err)
				}
			}
		}
	})
}

// TestClientsAreBounded: WebSockets, event streams and long polls share one bound, and who
// leaves makes room.
func TestClientsAreBounded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		p := serveWith(t, f.svc, httpapi.Options{MaxClients: 3})
		p.events(t, at("s-1", "events")).until()
		leaves := p.events(t, at("s-1", "events"))
		poll := "/v1/spaces/default/changes?wait=1m&since=" + lastOf(t, f, "")
		polled := make(chan int, 1)
		go func() {
			res, err := p.client().Get("http://node" + poll)
			if err != nil {
				t.Error(err)
				return
			}
			polled <- res.StatusCode
			_ = res.Body.Close()
		}()
		synctest.Wait()
		for _, path := range []string{at("s-1", "events"), poll} {
			res := p.events(t, path).res
			if res.StatusCode != http.StatusServiceUnavailable || res.Header.Get("Retry-After") == "" || !res.Close {
				t.Errorf("%s of a fourth client = %d, want 503 and the end of the connection", path, res.StatusCode)
			}
		}
		if s, err := wsraw.New(p.dial(), "node", "/v1/stream", wsraw.Options{}); err == nil {
			t.Errorf("the WebSocket of a fourth client is open: %v", s)
		}
		if res := p.events(t, at("s-1", "")).res; res.StatusCode != http.StatusOK {
			t.Errorf("a request of a client that does not stay = %d", res.StatusCode)
		}
		leaves.stop()
		synctest.Wait()
		s := p.socket(t, wsraw.Options{})
		s.ask("ack", subscribe, "")
		if status := <-polled; status != http.StatusOK {
			t.Errorf("the poll = %d", status)
		}
	})
}

// TestIdleConnectionsAreBounded: who keeps many connections for later loses the oldest ones.
func TestIdleConnectionsAreBounded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := serveWith(t, newFixture(t).svc, httpapi.Options{MaxClients: 6})
		var idle []net.Conn
		get := func(c net.Conn) error {
			if _, err := io.WriteString(c, "GET /healthz HTTP/1.1\r\nHost: node\r\n\r\n"); err != nil {
				return err
			}
			res, err := http.ReadResponse(bufio.NewReader(c), nil)
			if err != nil {
				return err
			}
			_, err = io.Copy(io.Discard, res.Body)
			return errors.Join(err, res.Body.Close())
		}
		for range 5 {
			c := p.dial()
			defer c.Close()
			idle = append(idle, c)
			if err := get(c); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
		}
		for i, c := range idle {
			if err := get(c); (err != nil) != (i < 2) {
				t.Errorf("connection %d of 5: %v, want the first two ended", i+1, err)
			}
			synctest.Wait()
		}
	})
}
