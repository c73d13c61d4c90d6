package link

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"

	"golang.org/x/net/http/httpproxy"
)

// Proxy is an HTTP proxy that opens tunnels to core nodes. A nil *Proxy is none.
type Proxy struct {
	host, port string
	user       *url.Userinfo // nil: no credentials
	tls        *tls.Config   // for the connection to the proxy itself; nil: none
	covers     func(hostPort string) bool
	err        error // why the setting cannot be used; every attempt through the proxy fails with it
}

// ProxyFromEnvironment gives the proxy that HTTPS_PROXY names, for the addresses that NO_PROXY
// does not exclude; nil if there is none. Both may be written in lower case. As in other Go
// programs, localhost and loopback addresses are always excluded.
func ProxyFromEnvironment() *Proxy {
	env := httpproxy.FromEnvironment()
	if env.HTTPSProxy == "" {
		return nil
	}
	p := parseProxy(env.HTTPSProxy)
	// The library takes a malformed URL for no proxy, or for another one, so it only applies NO_PROXY.
	choose := (&httpproxy.Config{HTTPSProxy: "http://proxy.invalid", NoProxy: env.NoProxy}).ProxyFunc()
	p.covers = func(hostPort string) bool {
		chosen, err := choose(&url.URL{Scheme: "https", Host: hostPort})
		return err == nil && chosen != nil
	}
	return p
}

// parseProxy reads the URL of a proxy, which then covers all addresses. Errors never quote the
// text, because a malformed URL may have its password anywhere.
func parseProxy(text string) *Proxy {
	p := &Proxy{covers: func(string) bool { return true }}
	if text = strings.TrimSpace(text); !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	switch {
	case err != nil || u.Hostname() == "" || strings.Contains(u.Path+u.RawQuery+u.Fragment, "@"):
		p.err = errors.New("it is malformed; want http://[USER:PASSWORD@]HOST:PORT, with special characters percent-encoded")
	case u.Scheme == "http":
		p.host, p.port, p.user = u.Hostname(), cmp.Or(u.Port(), "80"), u.User
	case u.Scheme == "https": // this certificate is checked: the proxy gets the password
		p.host, p.port, p.user = u.Hostname(), cmp.Or(u.Port(), "443"), u.User
		p.tls = &tls.Config{MinVersion: tls.VersionTLS12}
	default:
		p.err = errors.New("only http:// and https:// proxies are supported")
	}
	return p
}

func (p *Proxy) applies(to address) bool { return p != nil && p.covers(to.hostPort()) }

// name is how messages call the proxy: without its credentials.
func (p *Proxy) name() string {
	if p.err != nil {
		return "HTTPS_PROXY"
	}
	return "proxy " + net.JoinHostPort(p.host, p.port)
}

// maxHeaderBytes bounds the header of an HTTP answer from a proxy or a WebSocket server.
const maxHeaderBytes = 32 << 10

var errLongHeader = errors.New("the HTTP header of the answer is too long")

// tunnel asks the proxy at the other end of c to connect it to target, HOST:PORT. The proxy looks
// the name up: a site behind a proxy often cannot.
func (p *Proxy) tunnel(c net.Conn, target string) error {
	ask := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: target}, Host: target,
		Header: http.Header{"User-Agent": {userAgent}}}
	if p.user != nil {
		password, _ := p.user.Password()
		ask.Header.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(p.user.Username()+":"+password)))
	}
	if err := ask.Write(c); err != nil {
		return fmt.Errorf("CONNECT: %w", err)
	}
	header, err := readHeader(c)
	if err != nil {
		return fmt.Errorf("no answer to CONNECT: %w", err)
	}
	answer, err := http.ReadResponse(bufio.NewReader(bytes.NewReader(header)), ask)
	if err != nil {
		return errors.New("the answer to CONNECT is not HTTP") // err quotes the answer, which may echo the credentials
	}
	refused := &statusError{request: "CONNECT", status: answer.StatusCode}
	switch status := answer.StatusCode; {
	case status/100 == 2:
		return nil
	case status == http.StatusForbidden:
		refused.advice = "the proxy must allow this host and port"
	case status != http.StatusProxyAuthRequired && status != http.StatusUnauthorized:
	case p.user == nil:
		refused.advice = "HTTPS_PROXY needs a user name and a password"
	default:
		refused.advice = "check the user name and the password in HTTPS_PROXY"
	}
	return refused
}

// userAgent tells the administrator of a proxy which program connects.
const userAgent = "causeway"

// readHeader reads up to the empty line that ends an HTTP header, and not a byte of what follows.
func readHeader(r io.Reader) ([]byte, error) {
	var header []byte
	var next [1]byte
	for !bytes.HasSuffix(header, []byte("\n\r\n")) && !bytes.HasSuffix(header, []byte("\n\n")) {
		if len(header) == maxHeaderBytes {
			return nil, errLongHeader
		}
		if _, err := io.ReadFull(r, next[:]); err != nil {
			return nil, err
		}
		header = append(header, next[0])
	}
	return header, nil
}

// statusError is the refusal of a proxy, or of a server in front of the core. It has no text of
// the answer, which may echo the credentials.
type statusError struct {
	request string
	status  int
	advice  string // may be empty
}

func (e *statusError) Error() string {
	text := strings.TrimSpace(fmt.Sprintf("%s refused with %d %s", e.request, e.status, http.StatusText(e.status)))
	if e.advice != "" {
		text += " (" + e.advice + ")"
	}
	return text
}

// proxyError says why an attempt through a proxy failed.
type proxyError struct {
	proxy string
	err   error
}

func (e *proxyError) Error() string { return e.proxy + ": " + reasonOf(e.err) }
func (e *proxyError) Unwrap() error { return e.err }
