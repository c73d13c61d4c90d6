package config

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"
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

// CheckRange checks a duration.
func CheckRange(path string, got, low, high time.Duration) error {
	if low <= got && got <= high {
		return nil
	}
	return &FieldError{Path: path, Got: got.String(), Rule: fmt.Sprintf("%s to %s", low, high)}
}

// CheckLog checks a log level.
func CheckLog(path, level string) error {
	var l slog.Level
	if err := l.UnmarshalText([]byte(level)); err != nil {
		return &FieldError{Path: path, Got: fmt.Sprintf("%q", level), Rule: "debug, info, warn or error"}
	}
	return nil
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

// CheckSpan checks a time that may be 0, for never or for ever, or up to some hundred years.
func CheckSpan(path string, d time.Duration) error {
	if d == 0 {
		return nil
	}
	return CheckRange(path, d, time.Second, 100*366*24*time.Hour)
}
