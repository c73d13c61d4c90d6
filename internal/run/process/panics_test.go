package process_test

import (
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/run/process"
)

// lines takes each line of a log. It is closed by nobody.
type lines chan string

func (l lines) Write(p []byte) (int, error) {
	l <- string(p)
	return len(p), nil
}

func faulty(_ http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/abort":
		panic(http.ErrAbortHandler)
	case "/text":
		panic("my PIN\ngoroutine 1 is PIN 1234")
	}
	_ = r.Header["None"][0]
}

func serve(t *testing.T, http2 bool) (*httptest.Server, lines) {
	logged, srv := make(lines, 16), httptest.NewUnstartedServer(http.HandlerFunc(faulty))
	srv.Config.ErrorLog = process.ServerLog(slog.New(slog.NewTextHandler(logged, &slog.HandlerOptions{Level: slog.LevelDebug})))
	srv.EnableHTTP2 = http2
	srv.StartTLS()
	t.Cleanup(srv.Close)
	return srv, logged
}

func TestPanicOfAHandlerIsAnError(t *testing.T) {
	t.Setenv(process.PanicFileVariable, "") // these panics must not fail the run
	for _, http2 := range []bool{false, true} {
		srv, logged := serve(t, http2)
		for _, c := range []struct{ path, want string }{{"/abort", ""}, {"/text", "[withheld]"}, {"/index", "index out of range"}} {
			if res, err := srv.Client().Get(srv.URL + c.path); err == nil {
				t.Fatalf("%s: got %s, %v; want no answer", c.path, res.Status, res.Body.Close())
			}
			if c.want == "" { // a line for it would be taken for that of the next request
				continue
			}
			line := <-logged
			if !strings.Contains(line, "level=ERROR") || !strings.Contains(line, c.want) || !strings.Contains(line, "process_test.faulty") ||
				strings.Contains(line, "PIN") {
				t.Errorf("%s, HTTP/2 %v: got %s, want an error with %q and the stack", c.path, http2, line, c.want)
			}
		}
	}
}

func TestFaultOfAClientIsNoError(t *testing.T) {
	t.Parallel()
	srv, logged := serve(t, false)
	var d net.Dialer
	conn, err := d.DialContext(t.Context(), "tcp", srv.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	if err := conn.Close(); err != nil {
		t.Fatal(err)
	}
	if line := <-logged; !strings.Contains(line, "level=DEBUG") || !strings.Contains(line, "TLS handshake error") {
		t.Errorf("got %s, want the failed handshake at level debug", line)
	}
}
