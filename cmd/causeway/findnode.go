package main

import (
	"context"
	"errors"
	"net"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// defaultCore is the default address of a core node's API.
const defaultCore = "http://127.0.0.1:7001"

// useConfig points the flags at the node of a configuration file. A file does not name its role, and may fit both.
func (n *nodeFlags) useConfig(ctx context.Context, file string, probing bool) error {
	e, c := edge.DefaultConfig(), core.DefaultConfig()
	notEdge, notCore := config.Load(file, &e), config.Load(file, &c)
	switch {
	case notEdge != nil && notCore != nil && len(notCore.Error()) < len(notEdge.Error()): // the role with fewer faults
		return usageError{notCore}
	case notEdge != nil && notCore != nil:
		return usageError{notEdge}
	case notEdge != nil:
		e.Data, e.API = c.Data, c.API
	case notCore != nil:
		c.Data, c.API = e.Data, e.API
	}
	for _, data := range []string{e.Data, c.Data} {
		if _, err := credentials.Address(data); err == nil { // else the cluster was not founded, or the directory is another user's
			n.data = data
			return nil
		}
	}
	if probing && e.API != c.API {
		return usagef("%s fits both an edge and a core node; set api in it, or pass --node", file)
	}
	n.node = firstListening(ctx, localURL(e.API), localURL(c.API))
	return nil
}

// localURL returns the URL at which this machine reaches a listen address.
func localURL(listen string) string {
	if host, port, err := net.SplitHostPort(listen); err == nil && (host == "" || net.ParseIP(host).IsUnspecified()) {
		listen = net.JoinHostPort("127.0.0.1", port)
	}
	return "http://" + listen
}

// firstListening returns the first of some http URLs that takes a connection, or else the first.
func firstListening(ctx context.Context, urls ...string) string {
	dialer := net.Dialer{Timeout: time.Second}
	for _, url := range urls {
		if conn, err := dialer.DialContext(ctx, "tcp", strings.TrimPrefix(url, "http://")); err == nil && conn.Close() == nil {
			return url
		}
	}
	return urls[0]
}

// explainHTTPS replaces the error of a plain call to an API that speaks HTTPS.
func explainHTTPS(err error) error {
	if p, ok := errors.AsType[*client.Problem](err); !ok || p.Code != "not_causeway" || !strings.Contains(p.Detail, "HTTP request to an HTTPS server") {
		return err
	}
	return errors.New("the node's API listens beyond loopback, so every client needs HTTPS and a token\n" +
		"on the node's machine, pass --data DIR (status also takes --config FILE) as a user who can read the data directory\n" +
		"elsewhere, pass --node https://HOST:PORT, --root and --token-file")
}
