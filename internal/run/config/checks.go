package config

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
)

var nodeName = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,62}$`)

// CheckNode checks the name of a node or cluster.
func CheckNode(path, name string) error {
	if nodeName.MatchString(name) {
		return nil
	}
	return &FieldError{Path: path, Got: fmt.Sprintf("%q", name),
		Rule: "1 to 63 lower-case letters, digits and dashes, beginning with a letter or digit"}
}

// CheckLog checks a log level.
func CheckLog(path, level string) error {
	var l slog.Level
	if err := l.UnmarshalText([]byte(level)); err != nil {
		return &FieldError{Path: path, Got: fmt.Sprintf("%q", level), Rule: "debug, info, warn or error"}
	}
	return nil
}

// CheckListen returns nil if a listener on addr is safe or wanted: loopback,
// or anything when insecure is set. It returns a *FieldError for path otherwise.
// Names other than localhost are not looked up and count as other addresses.
func CheckListen(path, addr string, insecure bool) error {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return &FieldError{Path: path, Got: strconv.Quote(addr), Rule: "HOST:PORT, like 127.0.0.1:7101"}
	}
	if n, err := strconv.ParseUint(port, 10, 16); err != nil {
		return &FieldError{Path: path, Got: strconv.Quote(addr), Rule: "a port from 0 to 65535"}
	} else if n == 0 && port != "0" {
		return &FieldError{Path: path, Got: strconv.Quote(addr), Rule: "a port in digits"}
	}
	if insecure || host == "localhost" {
		return nil
	}
	if ip := net.ParseIP(host); ip != nil && ip.IsLoopback() {
		return nil
	}
	remedy := "First run causeway cluster join, or causeway cluster found at the first core node"
	switch path {
	case "gossip":
		remedy = "Set gossip_key"
	case "redis.listen":
		remedy += ", and let api listen beyond loopback too"
	}
	return &FieldError{Path: path, Got: strconv.Quote(addr), Rule: "a loopback address such as 127.0.0.1:" + port +
		", because nothing protects this listener yet. " + remedy +
		". Only on a network where everybody may read and write everything, set insecure: true"}
}

// CheckListenOrNone is [CheckListen] for a listener that may be left out.
func CheckListenOrNone(path, addr string, insecure bool) error {
	if addr == "" {
		return nil
	}
	return CheckListen(path, addr, insecure)
}

// AnyPort ends an origin that stands for all ports of its host.
const AnyPort = ":*"

// CheckOrigins checks a list of web origins as browsers send them: lower case,
// and without the port that the scheme implies. One may end with [AnyPort].
func CheckOrigins(path string, origins []string) error {
	var errs []error
	for i, o := range origins {
		o = strings.TrimSuffix(o, AnyPort)
		u, err := url.Parse(o)
		if err == nil {
			err = http.NewCrossOriginProtection().AddTrustedOrigin(o)
		}
		if err != nil || (u.Scheme != "http" && u.Scheme != "https") || o != strings.ToLower(o) || u.User != nil ||
			u.Hostname() == "*" || strings.HasSuffix(u.Host, ":") || u.Scheme+u.Port() == "http80" || u.Scheme+u.Port() == "https443" {
			errs = append(errs, &FieldError{Path: fmt.Sprintf("%s[%d]", path, i), Got: fmt.Sprintf("%q", origins[i]),
				Rule: "https://HOST or https://HOST:PORT (or http) in lower case, without the usual port; * for any port"})
		}
	}
	return errors.Join(errs...)
}
