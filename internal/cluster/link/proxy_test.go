package link

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// secureNATS is a NATS server with the certificate of a core node.
type secureNATS struct {
	addr   string
	root   *x509.Certificate
	client *tls.Config
	names  chan string // that clients sent by SNI
}

func startSecureNATS(t *testing.T) secureNATS {
	t.Helper()
	own, err := credentials.Found(t.TempDir(), "acme", "core-1", credentials.Settings{})
	if err != nil {
		t.Fatal(err)
	}
	names, secure := make(chan string, 64), own.ForEdges()
	secure.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		select {
		case names <- hello.ServerName:
		default:
		}
		return nil, nil
	}
	s, err := server.NewServer(&server.Options{ServerName: "core-1", Host: "127.0.0.1", Port: server.RANDOM_PORT, NoLog: true, NoSigs: true,
		TLSConfig: secure, TLSHandshakeFirst: true, TLSTimeout: linkPatience.Seconds()})
	if err != nil {
		t.Fatal(err)
	}
	s.Start()
	t.Cleanup(func() { s.Shutdown(); s.WaitForShutdown() })
	if !s.ReadyForConnections(linkPatience) {
		t.Fatal("nats server is not ready")
	}
	return secureNATS{addr: s.Addr().String(), root: own.Root, client: own.ToCore(), names: names}
}

// closedAddress has a host name, and nobody listens there.
func closedAddress(t *testing.T) string {
	return strings.Replace(porttest.Address(t), "127.0.0.1", "localhost", 1)
}

// serveTCP calls handle with each connection to the address that it returns.
func serveTCP(t *testing.T, handle func(net.Conn)) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go func() { defer c.Close(); handle(c) }()
		}
	}()
	return l.Addr().String()
}

// splice passes bytes between c and the server at addr, until one of them ends.
func splice(c net.Conn, addr string) {
	far, err := net.Dial("tcp", addr)
	if err != nil {
		return // the client sees the end of its connection
	}
	go func() { _, _ = io.Copy(far, c); far.Close() }()
	_, _ = io.Copy(c, far)
}

const (
	proxyUser     = "till:p%40ss%2Fword" // p@ss/word
	proxyPassword = "Basic dGlsbDpwQHNzL3dvcmQ="
)

// tunnelTo is a proxy that wants a password, allows only target, and connects that to addr.
func tunnelTo(target, addr string) func(net.Conn) {
	return func(c net.Conn) {
		r, err := http.ReadRequest(bufio.NewReader(c))
		switch {
		case err != nil:
		case r.Header.Get("Proxy-Authorization") != proxyPassword:
			fmt.Fprintf(c, "HTTP/1.1 407 not %s\r\n\r\n", r.Header.Get("Proxy-Authorization"))
		case r.Method != http.MethodConnect || r.RequestURI != target:
			fmt.Fprint(c, "HTTP/1.1 403 Forbidden\r\n\r\n")
		default:
			fmt.Fprint(c, "HTTP/1.0 200 Connection established\r\nVia: test\r\n\r\n")
			splice(c, addr)
		}
	}
}

// TestAllConnectionsUseTheProxy: the link, the measurement and a single question reach a core node
// that only the proxy leads to, and each sends the host's name by SNI.
func TestAllConnectionsUseTheProxy(t *testing.T) {
	t.Parallel()
	core, public := startSecureNATS(t), closedAddress(t)
	proxy := parseProxy("http://" + proxyUser + "@" + serveTCP(t, tunnelTo(public, core.addr)))
	sentName := func(what string) {
		t.Helper()
		if name := await(t, core.names, what); name != "localhost" {
			t.Errorf("%s sends the name %q", what, name)
		}
	}
	if node, _, err := greet(t.Context(), "nats://"+public, core.client, proxy); err != nil || node != "core-1" {
		t.Fatalf("greet = %q, %v", node, err)
	}
	sentName("the measurement")
	_, err := Ask(t.Context(), Question{Addr: public, TLS: core.client, Proxy: proxy, Inbox: "_INBOX.x", Subject: func(string) string { return "x" }})
	if !errors.Is(err, ErrNoResponder) {
		t.Fatalf("Ask = %v, want the server's word that nobody listens", err)
	}
	sentName("the question")
	l := runLink(t, func(c *Config) { c.Servers, c.TLS, c.Proxy = []string{"nats://" + public}, core.client, proxy })
	await(t, l.up, "link up")
	sentName("the link")
	if !l.conn.Load().relayed {
		t.Error("the link does not know that it passes a proxy")
	}
}

// TestProxyWithTLS: a proxy gets the password only if its certificate is trusted.
func TestProxyWithTLS(t *testing.T) {
	t.Parallel()
	core, public := startSecureNATS(t), closedAddress(t)
	lender := httptest.NewTLSServer(nil) // for its certificate
	defer lender.Close()
	addr := serveTCP(t, func(c net.Conn) { tunnelTo(public, core.addr)(tls.Server(c, lender.TLS)) })
	proxy := parseProxy("https://" + proxyUser + "@" + addr)
	proxy.tls.RootCAs = x509.NewCertPool()
	if _, _, err := greet(t.Context(), public, core.client, proxy); err == nil || !strings.Contains(err.Error(), "unknown authority") {
		t.Errorf("with an unknown certificate: %v", err)
	}
	proxy.tls.RootCAs.AddCert(lender.Certificate())
	if _, _, err := greet(t.Context(), public, core.client, proxy); err != nil {
		t.Error(err)
	}
}

// TestProxyRefusalIsShown: in the status and in the log, without the credentials, even if the proxy echoes them.
func TestProxyRefusalIsShown(t *testing.T) {
	t.Parallel()
	core, public := startSecureNATS(t), closedAddress(t)
	addr := serveTCP(t, tunnelTo("elsewhere:443", core.addr))
	for setting, want := range map[string]string{
		addr:                            "CONNECT refused with 407 Proxy Authentication Required (HTTPS_PROXY needs a user name",
		"till:secret@" + addr:           "CONNECT refused with 407 Proxy Authentication Required (check the user name",
		proxyUser + "@" + addr:          "proxy " + addr + ": CONNECT refused with 403 Forbidden",
		"http://till:12/secret@" + addr: "HTTPS_PROXY: it is malformed",
		"http://till:secret%@" + addr:   "HTTPS_PROXY: it is malformed",
		"socks5://till:secret@" + addr:  "only http:// and https://",
	} {
		var lines lockedLog
		l := runLink(t, func(c *Config) {
			c.Servers, c.TLS, c.Proxy = []string{"nats://" + public}, core.client, parseProxy(setting)
			c.Log = slog.New(slog.NewTextHandler(&lines, nil))
		})
		for began := time.Now(); !strings.Contains(l.Failure(), want) || !strings.Contains(lines.String(), want); {
			if <-time.After(5 * time.Millisecond); time.Since(began) > linkPatience {
				t.Fatalf("%s: the status says %q, and the log\n%s", setting, l.Failure(), lines.String())
			}
		}
		for _, secret := range []string{"secret", "till", "Basic", "p@ss", "p%40ss"} {
			if shown := l.Failure() + lines.String(); strings.Contains(shown, secret) {
				t.Errorf("%q is shown in %s", secret, shown)
			}
		}
	}
}

// TestRefusalOutlastsOtherFailures: addresses that a firewall hides do not push it out of the status.
func TestRefusalOutlastsOtherFailures(t *testing.T) {
	t.Parallel()
	var f tried
	log := slog.New(slog.DiscardHandler)
	f.failed(time.Now(), "wss://front", &dialError{direct: &statusError{request: "WebSocket", status: 403}}, log)
	f.failed(time.Now(), "nats://inner:7201", errors.New("i/o timeout"), log)
	if got := f.summary(); got != "nats://inner:7201: i/o timeout; before that wss://front: WebSocket refused with 403 Forbidden" {
		t.Errorf("summary = %q", got)
	}
	if f.failed(time.Now(), "wss://front", io.EOF, log); f.summary() != "wss://front: EOF" {
		t.Errorf("after the refusals have ended: %q", f.summary())
	}
}

// TestUselessProxyIsPassedOver: an edge that can connect directly does so, whatever is wrong with the proxy.
func TestUselessProxyIsPassedOver(t *testing.T) {
	t.Parallel()
	core, stranger := startSecureNATS(t), startSecureNATS(t)
	for what, setting := range map[string]string{
		"refuses":      serveTCP(t, tunnelTo("", "")),
		"is down":      porttest.Address(t),
		"is silent":    serveTCP(t, func(c net.Conn) { _, _ = io.Copy(io.Discard, c) }),
		"inspects TLS": proxyUser + "@" + serveTCP(t, tunnelTo(core.addr, stranger.addr)),
		"is malformed": "http://[",
	} {
		t.Run(what, func(t *testing.T) {
			t.Parallel()
			var lines lockedLog
			l := runLink(t, func(c *Config) {
				c.Servers, c.TLS, c.Proxy = []string{"nats://" + core.addr}, core.client, parseProxy(setting)
				c.Log = slog.New(slog.NewTextHandler(&lines, nil))
			})
			if await(t, l.up, "link up"); !strings.Contains(lines.String(), "reached without the proxy") {
				t.Errorf("the log says\n%s", lines.String())
			}
		})
	}
}

// TestProxyWithoutCertificates: the server's first line may arrive together with the proxy's answer.
func TestProxyWithoutCertificates(t *testing.T) {
	t.Parallel()
	proxy := parseProxy(serveTCP(t, func(c net.Conn) {
		if _, err := readHeader(c); err == nil {
			fmt.Fprint(c, "HTTP/1.1 200 OK\r\n\r\nINFO {\"server_name\":\"core-1\"}\r\n")
		}
	}))
	if node, _, err := greet(t.Context(), closedAddress(t), nil, proxy); err != nil || node != "core-1" {
		t.Errorf("greet = %q, %v", node, err)
	}
}

func TestProxyFromEnvironment(t *testing.T) {
	for _, name := range []string{"HTTPS_PROXY", "https_proxy", "NO_PROXY", "no_proxy"} {
		t.Setenv(name, "")
	}
	if p := ProxyFromEnvironment(); p != nil {
		t.Fatalf("without HTTPS_PROXY: %+v", p)
	}
	t.Setenv("https_proxy", "proxy.example:3128")
	t.Setenv("NO_PROXY", ".shop.example, 10.0.0.0/8,core.example:7300")
	for addr, want := range map[string]bool{
		"core.example:7201": true, "wss://core.example/causeway": true, "ws://192.0.2.1": true, "[2001:db8::1]:7201": true,
		"core.example:7300": false, "wss://a.shop.example": false, "10.1.2.3:7201": false, "127.0.0.1:7201": false, "localhost:7201": false,
	} {
		to, err := parseAddress(addr)
		if got := ProxyFromEnvironment().applies(to); err != nil || got != want {
			t.Errorf("the proxy applies to %s: %v, %v; want %v", addr, got, err, want)
		}
	}
}

func TestAddresses(t *testing.T) {
	t.Parallel()
	for addr, want := range map[string]string{
		"core:7201": "core:7201", "nats://ann:secret@core": "core:4222", "wss://core/a?b=c": "core:443", "ws://[::1]:81": "[::1]:81",
		"https://core": "", "wss:///path": "", "wss://ann:secret@core": "", "core:port": "", "core:70000": "", "WSS://core": "",
	} {
		to, err := parseAddress(addr)
		if (err != nil) != (want == "") || err == nil && to.hostPort() != want || strings.Contains(fmt.Sprint(to, err), "secret") {
			t.Errorf("parseAddress(%q) = %+v, %v; want %q", addr, to, err, want)
		}
	}
}

// TestWebSocketOfAStranger: whoever answers at a wss address is not trusted, and cannot harm the edge.
func TestWebSocketOfAStranger(t *testing.T) {
	t.Parallel()
	core, stranger := startSecureNATS(t), startSecureNATS(t)
	accepting := func(then func(*stream)) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if c, err := NewWebSocketAcceptor(linkPatience).Accept(w, r); err == nil {
				defer c.Close()
				then(c.(*stream))
			}
		}
	}
	sending := func(frame string) http.HandlerFunc {
		return accepting(func(s *stream) { fmt.Fprint(s.Conn, frame); _, _ = io.Copy(io.Discard, s) })
	}
	for want, handler := range map[string]http.HandlerFunc{
		credentials.ErrImpostor.Error(): accepting(func(s *stream) { splice(s, stranger.addr) }),
		"protocol error":                sending("\x82\x7f\xff\xff\xff\xff\xff\xff\xff\xf0"),
		"too large":                     sending("\x82\x7f\x00\x00\x00\x00\x10\x00\x00\x00"),
		"refused with 404":              http.NotFound,
		"is too long":                   func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("X", strings.Repeat("x", 1<<20)) },
	} {
		front := httptest.NewTLSServer(handler)
		_, _, err := greet(t.Context(), "wss://"+front.Listener.Addr().String(), core.client, nil)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("greet = %.300v, want %q", err, want)
		}
		front.Close()
	}
	if _, _, err := greet(t.Context(), "wss://"+core.addr, nil, nil); !errors.Is(err, errNeedsCertificate) {
		t.Errorf("without certificates: %v", err)
	}
}

// TestRelayedLinkIsNeverIdleForLong: proxies cut idle connections, however long link_timeout is.
func TestRelayedLinkIsNeverIdleForLong(t *testing.T) {
	t.Parallel()
	c := DefaultConfig()
	if c.Notice = time.Hour; c.idle(true) != 20 || c.idle(false) != 3595 {
		t.Errorf("pings after %d s, and after %d s without a proxy", c.idle(true), c.idle(false))
	}
}

// TestLostFrontComesBeforeHiddenAddresses: an edge behind a firewall does not first wait for each
// address that has never answered.
func TestLostFrontComesBeforeHiddenAddresses(t *testing.T) {
	t.Parallel()
	servers := []string{"wss://front/causeway", "nats://hidden:7201", "nats://other:7201"}
	l := newTestLink(t, func(*Config) {})
	l.heardFrom(servers[0])
	l.heardFrom(servers[2])
	l.last.Store(&servers[0])
	var got []string
	for range servers {
		var pool []nats.Server
		for _, s := range poolURLs(servers) {
			u, err := url.Parse(s)
			if err != nil {
				t.Fatal(err)
			}
			pool = append(pool, nats.Server{URL: u})
		}
		chosen, _ := l.next(pool, nats.ServerInfo{})
		got = append(got, serverOf(chosen.URL.String()))
	}
	if want := []string{servers[2], servers[0], servers[1]}; !slices.Equal(got, want) {
		t.Errorf("the link tries %v, want %v", got, want)
	}
}
