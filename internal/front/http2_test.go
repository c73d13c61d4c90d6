package front

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

const (
	shopSessions = "/v1/spaces/shop/sessions"
	// followed is more sessions than a browser can follow over HTTP/1.1, where it opens six connections to a host.
	followed = 20
)

// secured is a node that speaks HTTPS, with the sessions s-0, s-1 and so on.
type secured struct {
	*served
	admin string // a token
}

func serveSecured(t *testing.T) *secured {
	t.Helper()
	data, own := founded(t)
	admin, err := own.Administer("root", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	s := &secured{serveAccess(t, AccessConfig{API: beyond, Data: data}), admin}
	for i := range followed {
		s.must("POST", shopSessions, fmt.Sprintf(`{"id":"s-%d"}`, i))
	}
	return s
}

// must makes a call as the administrator, and returns the answer.
func (s *secured) must(method, path, body string) string {
	s.t.Helper()
	code, text := s.ask(method, path, body, s.admin)
	if code >= 300 {
		s.t.Fatalf("%s %s = %d %s", method, path, code, text)
	}
	return text
}

// say appends the message "to s-i" to the session s-i.
func (s *secured) say(i int) {
	s.t.Helper()
	s.must("POST", fmt.Sprintf("%s/s-%d/messages", shopSessions, i), fmt.Sprintf(`{"role":"user","content":"to s-%d"}`, i))
}

func (s *secured) token(subject string) (text, id string) {
	s.t.Helper()
	var made struct{ Token, ID string }
	answer := s.must("POST", "/v1/tokens", `{"subject":"`+subject+`","scope":"write:shop","for":"1h"}`)
	if err := json.Unmarshal([]byte(answer), &made); err != nil {
		s.t.Fatal(err)
	}
	return made.Token, made.ID
}

// tls returns the configuration of a client that trusts the node and offers the protocols.
func (s *secured) tls(protocols ...string) *tls.Config {
	return &tls.Config{RootCAs: s.client.Transport.(*http.Transport).TLSClientConfig.RootCAs, NextProtos: protocols}
}

func (s *secured) host() string { return strings.TrimPrefix(s.url, "https://") }

// connect opens one connection, on which the client offers both versions of HTTP. It is never replaced by another.
func (s *secured) connect() *http.ClientConn {
	s.t.Helper()
	transport := &http.Transport{TLSClientConfig: s.tls(), ForceAttemptHTTP2: true}
	conn, err := transport.NewClientConn(s.t.Context(), "https", s.host())
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { conn.Close() })
	return conn
}

// get returns the answer to a request over HTTP/2, with its body unread.
func (s *secured) get(conn *http.ClientConn, path, token string) *http.Response {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Minute)
	s.t.Cleanup(cancel)
	r, err := http.NewRequestWithContext(ctx, "GET", s.url+path, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+token)
	resp, err := conn.RoundTrip(r)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { resp.Body.Close() })
	if resp.ProtoMajor != 2 {
		s.t.Fatalf("the node speaks %s, want HTTP/2", resp.Proto)
	}
	return resp
}

// follow opens the event stream of the session s-i, and reads what is there already.
func (s *secured) follow(conn *http.ClientConn, i int, token string) *bufio.Reader {
	s.t.Helper()
	events := bufio.NewReader(s.get(conn, fmt.Sprintf("%s/s-%d/events", shopSessions, i), token).Body)
	readUntil(s.t, events, "event: caught_up")
	return events
}

func readUntil(t *testing.T, events *bufio.Reader, want string) {
	t.Helper()
	for {
		line, err := events.ReadString('\n')
		if err != nil {
			t.Fatalf("the stream ended before %q: %s %v", want, line, err)
		}
		if strings.Contains(line, want) {
			return
		}
	}
}

// wantLastEvent reads a stream to its end, which must be orderly and follow a problem with the code.
func wantLastEvent(t *testing.T, events io.Reader, code string) {
	t.Helper()
	rest, err := io.ReadAll(events)
	if _, last, _ := strings.Cut(string(rest), "event: problem\n"); err != nil || !strings.Contains(last, `"`+code+`"`) {
		t.Errorf("the stream ends with %q, %v; want the problem %s", rest, err, code)
	}
}

// TestHTTPSVersions: one listener serves HTTP/2, HTTP/1.1 and WebSockets, also to clients that name no protocol.
func TestHTTPSVersions(t *testing.T) {
	t.Parallel()
	s := serveSecured(t)
	conn := s.connect()
	// The longest address is larger than a frame, so it comes in several.
	for _, path := range []string{shopSessions, "/healthz?" + strings.Repeat("x", httpapi.MaxAddressBytes-100)} {
		if resp := s.get(conn, path, s.admin); resp.StatusCode != 200 {
			t.Errorf("%.40s over HTTP/2 = %d", path, resp.StatusCode)
		}
	}
	for _, offered := range [][]string{{"http/1.1"}, nil} {
		client := &http.Client{Transport: &http.Transport{TLSClientConfig: s.tls(offered...), DisableKeepAlives: true}}
		resp, err := client.Get(s.url + "/healthz")
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != 200 || resp.Proto != "HTTP/1.1" {
			t.Errorf("a client that offers %q gets %d over %s", offered, resp.StatusCode, resp.Proto)
		}

		nc, err := tls.Dial("tcp", s.host(), s.tls(offered...))
		if err != nil {
			t.Fatal(err)
		}
		defer nc.Close()
		socket, err := wsraw.New(nc, s.host(), "/v1/stream", wsraw.Options{Header: http.Header{"Authorization": {"Bearer " + s.admin}}})
		if err != nil {
			t.Fatalf("WebSocket of a client that offers %q: %v", offered, err)
		}
		if err := socket.Send(`{"type":"subscribe","space":"shop","session":"s-0"}`); err != nil {
			t.Fatal(err)
		}
		for text := []byte{}; !strings.Contains(string(text), "caught_up"); {
			if text, err = socket.NextText(); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// TestHTTP2Revocation: a revocation ends the streams of its token. Other streams of the same connection go on, and the
// connection takes new requests, as a proxy that serves many users needs it.
func TestHTTP2Revocation(t *testing.T) {
	t.Parallel()
	s := serveSecured(t)
	ann, annID := s.token("ann")
	bob, _ := s.token("bob")
	conn := s.connect()
	ofAnn, ofBob := s.follow(conn, 0, ann), s.follow(conn, 0, bob)
	s.must("DELETE", "/v1/tokens/"+annID, "")
	wantLastEvent(t, ofAnn, "token_revoked")
	if resp := s.get(conn, shopSessions, ann); resp.StatusCode != 401 {
		t.Errorf("a request with the revoked token = %d", resp.StatusCode)
	}
	s.say(0)
	readUntil(t, ofBob, "to s-0")
	s.follow(conn, 1, bob)
}

// TestHTTP2Stop: a node that stops ends each event stream with an event that says so. A stream that the node had to cut
// off after drainTimeout would end with an error instead.
func TestHTTP2Stop(t *testing.T) {
	t.Parallel()
	s := serveSecured(t)
	conn := s.connect()
	var streams []io.Reader
	for i := range followed {
		streams = append(streams, s.follow(conn, i, s.admin))
	}
	s.stop()
	for _, events := range streams {
		wantLastEvent(t, events, "unavailable")
	}
}

// TestBrowserFollowsManySessions: Chromium holds many event streams at once, and beside them makes a call and opens a WebSocket.
//
//test:system runs Chromium
func TestBrowserFollowsManySessions(t *testing.T) {
	t.Parallel()
	s := serveSecured(t)
	ann, _ := s.token("ann")
	page := browsertest.Open(t, s.url+"/healthz", 800, 600, "--ignore-certificate-errors")
	page.Eval(fmt.Sprintf(`globalThis.token = %q; globalThis.sessions = %q; globalThis.heard = Array(%d).fill("");`, ann, shopSessions, followed) + followAll)
	page.Until(`heard.every((text) => text.includes("event: caught_up"))`)
	for i := range followed {
		s.say(i)
	}
	page.Until(`heard.every((text, i) => text.includes('"to s-' + i + '"')) && overSocket.includes("to s-0") && called.includes("to s-0")`)
}

// followAll is the script of the page. heard has the text of each stream that is open. Everything is tried again, because
// Chromium drops its connections whenever a network interface of the machine changes, as happens in other tests.
const followAll = `
	globalThis.overSocket = globalThis.called = "";
	const call = (path) => fetch(sessions + path, {headers: {Authorization: "Bearer " + token}});
	const repeat = (work) => work().catch(console.error).then(() => setTimeout(repeat, 100, work));
	heard.forEach((_, i) => repeat(async () => {
		try {
			const answer = await call("/s-" + i + "/events");
			for await (const text of answer.body.pipeThrough(new TextDecoderStream())) heard[i] += text;
		} finally {
			heard[i] = "";
		}
	}));
	repeat(async () => called = await (await call("/s-0/messages")).text());
	repeat(() => new Promise((closed) => {
		const socket = new WebSocket("wss://" + location.host + "/v1/stream", ["causeway", "causeway.token." + token]);
		socket.onopen = () => socket.send(JSON.stringify({type: "subscribe", space: "shop", session: "s-0"}));
		socket.onmessage = (message) => overSocket += message.data;
		socket.onclose = closed;
	}));
	""`
