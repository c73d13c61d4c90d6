package bus

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/causeway-sync/causeway/internal/auth/accounts"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/cluster/streamfiles"
	"github.com/causeway-sync/causeway/internal/store/keyring"
)

// Sizes of the bus. A frame has at most 512 KiB; the stream's limit leaves room
// for headers, and one stored message in base64 still fits into a payload.
const (
	MaxPayloadBytes = 1 << 20
	maxStoredBytes  = 576 << 10
	dedupWindow     = 2 * time.Minute // an optimisation only: feed numbers make retries idempotent
)

// MaxPartitions is the largest number of op streams.
const MaxPartitions = 256

// Config is what the embedded NATS server needs.
type Config struct {
	// Name of the core node, unique in the cluster. A node whose directory was
	// wiped needs a new name: under the old one it could vote for a state that
	// it no longer has.
	Name string
	// Cluster is the same at all core nodes; nodes of other clusters are refused.
	Cluster string
	// Dir is where streams are kept. It belongs to this node alone.
	Dir string
	// Listen is host:port for edges; port 0 takes a free one.
	Listen string
	// ClusterListen is host:port for the other core nodes. Empty for one node.
	ClusterListen string
	// Peers are ClusterListen addresses of the cluster, all or some; this node's
	// own may be among them.
	Peers []string
	// Replicas is the number of core nodes: 1, 3 or 5.
	Replicas int
	// Partitions is the number of streams, chosen when the cluster is made.
	Partitions int
	// MaxStoreBytes bounds all streams of this server together; each partition
	// gets its share, and then loses its oldest frames. Streams that exist keep
	// their size until a core node resizes them, to the smallest value of all nodes.
	MaxStoreBytes int64
	// MaxAge is how long frames stay in the streams. A core node that was away
	// for longer is filled from the others and from the edges instead.
	MaxAge time.Duration
	// Credentials are what this node shows and whom it lets in, if the cluster has
	// identities; nil: every admitted account may do everything.
	Credentials *credentials.Set
	// Accounts says which accounts may connect without TLS, as edges or as core nodes; nil: all.
	Accounts *accounts.Rule
	// Keys encrypt the streams; nil: they are not encrypted. Streams that are plain, or have the previous key, are
	// converted at the start.
	Keys *keyring.Ring
	// Log takes the server's messages too.
	Log *slog.Logger
}

// DefaultConfig is one core node on a free loopback port. Name, Cluster and
// Dir are left to the caller.
func DefaultConfig() Config {
	return Config{
		Listen:        "127.0.0.1:0",
		Replicas:      1,
		Partitions:    4,
		MaxStoreBytes: 16 << 30,
		MaxAge:        30 * 24 * time.Hour,
	}
}

// Validate reports everything that is wrong at once.
func (c Config) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("core: bus: "+format, args...)) }
	if c.Name == "" || strings.ContainsAny(c.Name, " \t\r\n") {
		bad("name: got %q, want a name without spaces", c.Name)
	}
	if c.Dir == "" {
		bad("directory: got none, want a path")
	}
	if !slices.Contains([]int{1, 3, 5}, c.Replicas) {
		bad("replicas: got %d, want 1, 3 or 5", c.Replicas)
	}
	if c.Partitions < 1 || c.Partitions > MaxPartitions {
		bad("partitions: got %d, want 1 to %d", c.Partitions, MaxPartitions)
	}
	if c.MaxStoreBytes < int64(max(c.Partitions, 1))*maxStoredBytes {
		bad("store size: got %d bytes for %d partitions, want at least %d each",
			c.MaxStoreBytes, c.Partitions, maxStoredBytes)
	}
	if c.MaxAge <= dedupWindow {
		bad("age: got %v, want more than %v", c.MaxAge, dedupWindow)
	}
	if _, _, err := splitAddress(c.Listen); err != nil {
		bad("nats address: %w", err)
	}
	errs = append(errs, c.validateCluster()...)
	return errors.Join(errs...)
}

func (c Config) validateCluster() []error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("core: bus: "+format, args...)) }
	for _, p := range c.Peers {
		if _, port, err := splitAddress(p); err != nil {
			bad("peer: %w", err)
		} else if port == 0 {
			bad("peer %s: want a fixed port", p)
		}
	}
	if c.Replicas <= 1 {
		if len(c.Peers) > 0 {
			bad("peers: got %d with replicas 1, want replicas 3 or 5", len(c.Peers))
		}
		return errs
	}
	if c.Cluster == "" || strings.ContainsAny(c.Cluster, " \t\r\n") {
		bad("cluster: got %q, want a name without spaces", c.Cluster)
	}
	_, port, err := splitAddress(c.ClusterListen)
	switch named := NamedNodes(c.ClusterListen, c.Peers); {
	case err != nil:
		bad("cluster address: %w", err)
	case port == 0:
		bad("cluster address %s: want a fixed port", c.ClusterListen)
	case named > c.Replicas:
		bad("peers: got a cluster of %d addresses, want at most as many as replicas (%d)", named, c.Replicas)
	}
	return errs
}

// NamedNodes returns how many core nodes a list of peers names, with the node that listens on the address own.
//
// The list may have that node under another spelling, such as a host name for 0.0.0.0. A core has an odd number of
// nodes, so a list of three or five addresses includes the node if one of them may lead to it.
func NamedNodes(own string, peers []string) int {
	peers = slices.Compact(slices.Sorted(slices.Values(peers)))
	mayHaveOwn := slices.ContainsFunc(peers, func(peer string) bool { return mayLeadTo(peer, own) })
	if slices.Contains(peers, own) || mayHaveOwn && (len(peers) == 3 || len(peers) == 5) {
		return len(peers)
	}
	return len(peers) + 1
}

// mayLeadTo reports whether an address may be another spelling of a listen address. It resolves no names.
func mayLeadTo(addr, listen string) bool {
	host, port, err := splitAddress(addr)
	ownHost, ownPort, ownErr := splitAddress(listen)
	ip, ownIP := net.ParseIP(host), net.ParseIP(ownHost)
	return err == nil && ownErr == nil && port == ownPort && (ip == nil || ownIP == nil || ownIP.IsUnspecified() || ip.Equal(ownIP))
}

// routes returns one address for each core node, because the server takes the size of the cluster from their number.
// This node's own address stands in for those that are not known; the servers tell each other of the rest.
//
// No route is a wildcard such as 0.0.0.0:7301. The server does not dial a node whose listen address is among its routes,
// and all nodes may listen on the same wildcard.
func (c Config) routes() []string {
	routes := slices.Compact(slices.Sorted(slices.Values(c.Peers)))
	for len(routes) < c.Replicas {
		routes = append(routes, c.ClusterListen)
	}
	for i, route := range routes {
		if host, port, err := net.SplitHostPort(route); err == nil && net.ParseIP(host).IsUnspecified() {
			routes[i] = net.JoinHostPort("127.0.0.1", port)
		}
	}
	return routes
}

// splitAddress splits host:port; an empty host is an error, so that nobody
// listens on all interfaces by leaving it out.
func splitAddress(addr string) (host string, port int, err error) {
	host, p, err := net.SplitHostPort(addr)
	if err != nil {
		return "", 0, fmt.Errorf("got %q, want host:port", addr)
	}
	port, err = strconv.Atoi(p)
	if err != nil || port < 0 || port > 65535 || host == "" {
		return "", 0, fmt.Errorf("got %q, want host:port", addr)
	}
	return host, port, nil
}

func (c Config) serverOptions() (*server.Options, error) {
	host, port, err := splitAddress(c.Listen)
	if err != nil {
		return nil, fmt.Errorf("core: nats address: %w", err)
	}
	o := &server.Options{
		ServerName:             c.Name,
		Host:                   host,
		Port:                   cmp.Or(port, server.RANDOM_PORT),
		NoLog:                  true, // the adapter is set on the server itself
		NoSigs:                 true,
		MaxPayload:             MaxPayloadBytes,
		WriteDeadline:          10 * time.Second,
		WriteTimeout:           server.WriteTimeoutPolicyRetry, // a client that takes something in that time is slow, not dead
		PingInterval:           2 * time.Minute,                // edges ping; who takes nothing goes by WriteDeadline
		MaxPingsOut:            2,
		AuthTimeout:            startTimeout.Seconds(), // for a client to say who it is
		LameDuckDuration:       30 * time.Second,
		JetStream:              true,
		StoreDir:               c.Dir,
		SyncAlways:             true,
		SyncInterval:           2 * time.Minute,
		JetStreamMaxStore:      serverStoreBytes,
		JetStreamMaxMemory:     64 << 20,
		DisableJetStreamBanner: true,
	}
	if c.Keys != nil {
		o.JetStreamKey, o.JetStreamCipher = streamfiles.Secret(c.Keys), server.AES
	}
	if c.Credentials != nil {
		c.secure(o)
	}
	// Clients must not learn addresses that lead around a proxy on their way.
	o.Cluster.NoAdvertise = true
	if c.Replicas <= 1 {
		return o, nil
	}
	chost, cport, err := splitAddress(c.ClusterListen)
	if err != nil {
		return nil, fmt.Errorf("core: cluster address: %w", err)
	}
	o.Cluster.Name = c.Cluster
	o.Cluster.Host = chost
	o.Cluster.Port = cport
	o.Cluster.Username = c.layout().Encode() // for routes to servers that others have told of
	o.Cluster.AuthTimeout = startTimeout.Seconds()
	o.Cluster.Compression.Mode = server.CompressionOff
	o.Cluster.PingInterval = 5 * time.Second
	o.Cluster.MaxPingsOut = 2
	// Servers that told each other of themselves try again for ever too.
	o.Cluster.ConnectRetries = math.MaxInt32
	if c.Credentials != nil {
		o.Cluster.TLSConfig, o.Cluster.TLSTimeout = c.Credentials.AmongCores(), TLSTimeout.Seconds()
	}
	for _, r := range c.routes() {
		o.Routes = append(o.Routes, c.routeURL(r))
	}
	return o, nil
}

// routeURL is what the server dials for a cluster address. Its user is this node's layout; see [Bus.admitsLayout].
func (c Config) routeURL(addr string) *url.URL {
	return &url.URL{Scheme: "nats-route", User: url.User(c.layout().Encode()), Host: addr}
}

// TLSTimeout is how long a handshake may take: a busy machine or a thin link needs more than
// the 2 s of the server.
const TLSTimeout = 10 * time.Second

// plainWait is how long the server waits for a handshake before it takes who connects for a
// node without a certificate.
const plainWait = 300 * time.Millisecond

// secure has those who connect as clients speak TLS, and their certificates judged by the [Gate].
func (c Config) secure(o *server.Options) {
	o.TLSConfig, o.TLSTimeout, o.TLSHandshakeFirst = c.Credentials.ForEdges(), TLSTimeout.Seconds(), true
	if c.Credentials.Settings.Plain {
		o.AllowNonTLS, o.TLSHandshakeFirstFallback = true, plainWait
	}
}

// inboxToken makes a node name fit for one token of a subject.
func inboxToken(name string) string {
	return strings.NewReplacer(".", "%2E", "*", "%2A", ">", "%3E").Replace(name)
}
