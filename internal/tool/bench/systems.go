package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/tool/launch"
	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Names of the systems in the table.
const (
	plainEdge      = "edge"
	productionEdge = "edge in production"
	earlierEdge    = "earlier edge"
	equalPostgres  = "PostgreSQL, equal duties"
	localRedis     = "Redis"
	localPostgres  = "PostgreSQL"
	bareHandler    = "bare handler"
)

// farTrip is the round trip to a data centre.
const farTrip = 40 * time.Millisecond

// system is a running server, and the way in which clients use it.
type system struct {
	name   string
	server *process
	dial   func(context.Context) (talker, error)
	addr   string // where it speaks the protocol of Redis or PostgreSQL
	edge   bool

	core    *process                            // the core node of an edge, or the replica of PostgreSQL
	synced  func(context.Context) (bool, error) // core has all writes
	data    string                              // directory of an edge in production
	restart func(context.Context) error         // that edge
	tidy    func(context.Context) error         // has PostgreSQL do now what it would do some time after a bulk load
}

// as gives the same server with another kind of client.
func (s system) as(name string, dial func(context.Context) (talker, error)) system {
	s.name, s.dial = name, dial
	return s
}

// stage has the servers and the results of one part of the comparison. Each part starts with empty servers.
type stage struct {
	*bench
	report
	dir   string
	stops []func()
}

func (s *stage) clear() error {
	for _, stop := range slices.Backward(s.stops) {
		stop()
	}
	return os.RemoveAll(s.dir)
}

// systems starts the servers with these names, in that order.
func (s *stage) systems(ctx context.Context, names ...string) ([]system, error) {
	starts := map[string]func(context.Context) (system, error){plainEdge: s.startEdge, productionEdge: s.startProduction,
		localRedis: s.startRedis, localPostgres: s.startPostgres, bareHandler: s.startBare,
		equalPostgres: s.startEqualPostgres, earlierEdge: s.startEarlier}
	all := make([]system, len(names))
	for i, name := range names {
		var err error
		if all[i], err = starts[name](ctx); err != nil {
			return nil, fmt.Errorf("start %s: %w", name, err)
		}
		all[i].name = cmp.Or(all[i].name, name)
	}
	return all, nil
}

// startEdge starts an edge without a core, with default settings and the Redis endpoint.
func (s *stage) startEdge(ctx context.Context) (system, error) { return s.startEdgeWith(ctx) }

func (s *stage) startEdgeWith(ctx context.Context, flags ...string) (system, error) {
	addr, err := s.ports.Address(ports.Loopback)
	if err != nil {
		return system{}, err
	}
	p, err := s.edge(ctx, filepath.Join(s.dir, fmt.Sprint("plain-", len(s.stops))), "", append(flags, "--redis.listen", addr)...)
	s.stops = append(s.stops, p.stop)
	if err != nil {
		return system{}, err
	}
	return system{server: p, dial: apiOf(p).dial, addr: addr, edge: true}, nil
}

func (s *stage) startBare(ctx context.Context) (system, error) {
	p, err := s.startRole(ctx, bareRole, filepath.Join(s.dir, "bare"))
	if err != nil {
		return system{}, err
	}
	return system{server: p, dial: apiOf(p).dial}, nil
}

// startRole starts this program as one of its reference servers.
func (s *stage) startRole(ctx context.Context, role, argument string) (*process, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	addr, err := s.ports.Address(ports.Loopback)
	if err != nil {
		return nil, err
	}
	p, err := s.serve(ctx, exec.Command(self, role, argument, addr), nil, func() error {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	if err != nil {
		return nil, err
	}
	p.url = "http://" + addr
	return p, nil
}

// startProduction starts a core node and an edge with certificates and encrypted stores. Clients use HTTPS,
// idempotency keys, and a token for each session.
func (s *stage) startProduction(ctx context.Context) (system, error) {
	atCore, data, key := filepath.Join(s.dir, "core-1"), filepath.Join(s.dir, "edge-1"), filepath.Join(s.dir, "store.key")
	_, err := credentials.Found(atCore, "bench", "core-1", credentials.Settings{})
	if err := errors.Join(err, os.WriteFile(key, []byte(rand.Text()+rand.Text()), 0o600)); err != nil {
		return system{}, err
	}
	cores, err := s.cores(ctx, s.dir, 1, "--store-key", key)
	if err != nil {
		return system{}, err
	}
	s.stops = append(s.stops, cores[0].stop)
	if _, err := join(ctx, atCore, data, "edge-1"); err != nil {
		return system{}, err
	}
	api, err := s.secureAPI(ctx, atCore)
	if err != nil {
		return system{}, err
	}
	edge := &process{}
	start := func(ctx context.Context) error {
		if edge.Process != nil {
			edge.stop()
		}
		p, err := s.startNode(ctx, launch.Node{Role: "edge", Node: "edge-1", Data: data, API: "0.0.0.0:" + portOf(api.host),
			Core: []string{cores[0].nats}, Flags: []string{"--store-key", key, "--tokens.require", "always"}})
		if err != nil {
			return err
		}
		if edge.Process == nil {
			s.stops = append(s.stops, edge.stop)
		}
		*edge = *p
		var why error // HTTPS fails until the core has made the edge's certificate
		err = until(ctx, time.Minute, func() (ok bool, _ error) {
			ok, why = api.synced(ctx)
			return ok, nil
		})
		return errors.Join(err, why)
	}
	return system{server: edge, dial: api.dial, edge: true, core: cores[0], synced: api.synced, data: data, restart: start}, start(ctx)
}

// secureAPI gives a free address, and what a client needs for an edge of the cluster there.
func (s *stage) secureAPI(ctx context.Context, atCore string) (httpAPI, error) {
	own, err := credentials.Load(atCore)
	if err != nil {
		return httpAPI{}, err
	}
	authorize := func(subject, allowed string) (string, error) {
		now := time.Now().Truncate(time.Second)
		scope, err := token.ParseScope(allowed)
		text, failed := token.Sign(&token.Claims{ID: rand.Text(), Subject: subject, Scope: scope, Cluster: own.Who.Cluster,
			Issued: now, Expires: now.Add(12 * time.Hour)}, own.Issuer.Key, rand.Reader)
		return "Authorization: Bearer " + text + "\r\n", errors.Join(err, failed)
	}
	monitor, err := authorize("monitor", "status")
	if err != nil {
		return httpAPI{}, err
	}
	root, err := output(exec.CommandContext(ctx, s.binary, "cluster", "root", "show", "--data", atCore))
	if err != nil {
		return httpAPI{}, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM([]byte(root)) {
		return httpAPI{}, fmt.Errorf("no root certificate in %q", root)
	}
	host, err := s.ports.Address(ports.Loopback)
	return httpAPI{host: host, view: viewFor("openai"), header: monitor, authorize: authorize,
		tls: &tls.Config{RootCAs: roots, ServerName: "localhost"}}, err
}

func (a httpAPI) status(ctx context.Context) ([]byte, error) {
	c, err := a.connect(ctx)
	if err != nil {
		return nil, err
	}
	defer c.Conn.Close()
	status, err := c.Do(c.Request("GET", "/v1/status", nil))
	if err != nil || status != http.StatusOK {
		return nil, errors.Join(err, fmt.Errorf("status of the edge: %d: %s", status, c.Body))
	}
	return c.Body, nil
}

// synced reports whether the edge is attached to its core and has an empty outbox.
func (a httpAPI) synced(ctx context.Context) (bool, error) {
	var st nodeStatus
	body, err := a.status(ctx)
	if err == nil {
		err = json.Unmarshal(body, &st)
	}
	return st.Link != nil && st.Link.State == "attached" && st.backlog() == 0, err
}

// far gives an address that leads to addr with a round trip of farTrip.
func (s *stage) far(ctx context.Context, addr string) (string, error) {
	l, err := newLink(ctx, addr)
	if err != nil {
		return "", err
	}
	s.stops = append(s.stops, l.stop)
	l.proxy.Set(linkproxy.State{Up: true, Latency: farTrip / 2})
	return l.proxy.Addr(), nil
}

func portOf(addr string) string { return addr[strings.LastIndexByte(addr, ':')+1:] }

func join(ctx context.Context, atCore, data, name string) (own *credentials.Set, err error) {
	ask := trust.AdminAsk{Invite: &trust.Invited{Node: name, Role: peers.Edge, Uses: 1, Until: time.Now().Add(time.Hour),
		Spaces: []trust.Grant{{Space: "default", Write: true}}}}
	var told trust.AdminTold
	if err := until(ctx, 30*time.Second, func() (bool, error) { // a young core node is not ready for it
		var err error
		told, err = link.Administer(ctx, atCore, ask)
		return err == nil, nil
	}); err != nil {
		return nil, err
	}
	return link.Join(ctx, data, told.Invitations[0], "")
}
