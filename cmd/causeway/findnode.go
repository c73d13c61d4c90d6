package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"net"
	"os"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// defaultCore is the default address of a core node's API.
const defaultCore = "http://127.0.0.1:7001"

// bindOperator is bind for an operator's command, which under sudo administers the package's node.
func (n *nodeFlags) bindOperator(fs *flag.FlagSet) {
	n.bind(fs)
	n.operator = fs
}

// useService points the flags of an operator's command at the package's node with the first of the roles that has a
// directory. It does nothing if a node or a token was named, or if this user cannot read that node's certificate. Only
// the first call counts.
func (n *nodeFlags) useService(roles ...string) {
	fs := n.operator
	n.operator = nil
	if fs == nil || given(fs, "node") || given(fs, "config") || cmp.Or(os.Getenv(envNode), n.data, n.token) != "" {
		return
	}
	data := findData("", roles...)
	if _, err := credentials.Address(data); data == "" || err != nil {
		return
	}
	if data != packageData(roles[0]) && listens(context.Background(), defaultNode) { // an edge that was started by hand
		return
	}
	n.data = data
}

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
	for _, data := range []string{dataOf(peers.Edge, file, e.Data), dataOf(peers.Core, file, c.Data)} {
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
	for _, url := range urls {
		if listens(ctx, url) {
			return url
		}
	}
	return urls[0]
}

func listens(ctx context.Context, url string) bool {
	dialer := net.Dialer{Timeout: time.Second}
	conn, err := dialer.DialContext(ctx, "tcp", strings.TrimPrefix(url, "http://"))
	return err == nil && conn.Close() == nil
}

// explainHTTPS replaces the error of a plain call to an API that speaks HTTPS.
func explainHTTPS(err error) error {
	if p, ok := errors.AsType[*client.Problem](err); !ok || p.Code != "not_causeway" || !strings.Contains(p.Detail, "HTTP request to an HTTPS server") {
		return err
	}
	return errors.New("the node's API listens beyond loopback, so every client needs HTTPS and a token\n" +
		"on the node's machine, pass --data DIR (status also takes --config FILE) as a user who can read the data directory\n" +
		"with the package, use sudo; DIR is " + packageData(peers.Edge) + " or " + packageData(peers.Core) + "\n" +
		"elsewhere, pass --node https://HOST:PORT, --root and --token-file")
}
