package core

import (
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/accounts"
	"github.com/causeway-sync/causeway/internal/auth/authn"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/cluster/gossip"
	"github.com/causeway-sync/causeway/internal/cluster/membership"
	"github.com/causeway-sync/causeway/internal/front"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/node/compaction"
	"github.com/causeway-sync/causeway/internal/node/searcher"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Config is what a core node needs to run. [DefaultConfig] is the only home of
// defaults.
type Config struct {
	// Node is the core node's name, unique in the cluster: "core-1".
	Node string `yaml:"node" arg:"NAME" help:"name of the node, unique in the cluster; taken from the host name if not set"`
	// ClusterName is the name that all core nodes and edges share.
	ClusterName string `yaml:"cluster_name" arg:"NAME" help:"name of the cluster; must be the same at all nodes"`
	// Data is the directory of the store and of the streams.
	Data string `yaml:"data" arg:"DIR" help:"data directory of the node"`
	// API is where the HTTP API listens, HOST:PORT.
	API string `yaml:"api" arg:"HOST:PORT" help:"listen address of the HTTP API"`
	// Monitor is where /healthz, /readyz and /metrics are served too, HOST:PORT: plain HTTP without
	// tokens, from the first moment of a start. Empty: nowhere.
	Monitor string `yaml:"monitor" arg:"HOST:PORT" help:"extra listen address for health probes and metrics, without tokens or TLS"`
	// NATS is where edges connect, HOST:PORT.
	NATS string `yaml:"nats" arg:"HOST:PORT" help:"listen address for edges"`
	// WebSocket is where edges connect by WebSocket, HOST:PORT: plain HTTP, for a server in front
	// of the core such as nginx. It needs a cluster with certificates. Empty: nowhere.
	WebSocket string `yaml:"websocket" arg:"HOST:PORT" help:"listen address for edges that connect by WebSocket, through nginx or an ingress"`
	// Cluster is where the other core nodes connect, HOST:PORT. Not used by a
	// core of one node.
	Cluster string `yaml:"cluster" arg:"HOST:PORT" help:"listen address for the other core nodes"`
	// Size is the number of core nodes: 1, 3 or 5, chosen when the cluster is
	// made. 0 counts Peers, this node included.
	Size int `yaml:"nodes" help:"number of core nodes: 1, 3 or 5; if not set, this node and its peers are counted"`
	// Peers are Cluster addresses of other core nodes: all of them, or with Size
	// any one, or with Join none (this node's own may be among them).
	Peers []string `yaml:"peers" arg:"HOST:PORT,..." help:"cluster addresses of the core nodes, with or without this one"`
	// Gossip is where other nodes ask who is there, HOST:PORT, UDP and TCP.
	Gossip string `yaml:"gossip" arg:"HOST:PORT" help:"listen address (UDP and TCP) for gossip, by which nodes discover each other"`
	// Join lists gossip addresses of any other core nodes, HOST:PORT; one is enough.
	Join []string `yaml:"join" arg:"HOST:PORT,..." help:"gossip addresses of other core nodes; one is enough"`
	// GossipKey names a file of keys, one a line in base64, or refers to them: the first one
	// encrypts what is sent, all of them read.
	GossipKey string `yaml:"gossip_key" arg:"SECRET" help:"keys that encrypt gossip, one per line in base64"`
	// Advertise is the host under which others reach this node, if it is not that
	// of the listeners.
	Advertise string `yaml:"advertise" arg:"HOST" help:"host at which other nodes reach this node, if it differs from the listen addresses"`
	// Site is where the node stands, for people to see.
	Site string `yaml:"site" arg:"NAME" help:"location of the node, for display only"`
	// Partitions is the number of op streams, chosen when the cluster is made.
	Partitions int `yaml:"partitions" help:"number of streams that replicate writes; fixed when the cluster is created"`
	// StreamBytes bounds the op streams of this node together. When they are full
	// the oldest frames go before StreamAge.
	StreamBytes config.Bytes `yaml:"stream_bytes" help:"maximum total size of this node's streams"`
	// StreamAge is how long frames stay in the streams; a core node that was
	// away for longer is filled by its peers and the edges.
	StreamAge config.Duration `yaml:"stream_age" help:"how long writes stay in the streams"`
	// PackFrames has small frames of many edges go into one message of a stream, which costs the
	// core less. A write is at level core only when a core store has it too. The same at all core nodes.
	PackFrames bool `yaml:"pack_frames" help:"combine small batches of writes from many edges into one stream message"`
	// Sync has further keys that reach sync. In a file they stand beside the others. Keys of edges have no effect here.
	Sync syncconfig.Keys `yaml:",inline" role:"core"`
	// Versions has no effect. Programs and files for 0.7.0 set it, so "auto" and "short" are accepted.
	Versions string `yaml:"versions" help:"-"`
	// Clearing has no effect. The configuration files that 0.7.0 ships set it to "auto", so that value is accepted.
	Clearing string `yaml:"clearing" help:"-"`
	// Search is "on" or "off": whether the node keeps search records. Without them a search reads the messages themselves.
	Search string `yaml:"search" arg:"on|off" help:"keep an index that makes searches fast; off saves its disk space"`
	// Retention is how long a session is kept after it expired: then it is forgotten,
	// everywhere. One that ended expires after this time. 0 keeps all sessions. It must
	// be longer than any edge is away. The same at all core nodes.
	// All nodes also free the values that were replaced for this long.
	Retention config.Duration `yaml:"retention" help:"how long to keep expired sessions and replaced values; 0 leaves that to free_expired"`
	// SessionTTL is the idle time after which sessions expire that are opened here
	// without a ttl of their own. 0: they never do.
	SessionTTL config.Duration `yaml:"session_ttl" help:"idle time after which a session without its own TTL expires; 0 means never"`
	// Insecure admits every account, and allows listeners on addresses other than
	// loopback although nothing protects them yet.
	Insecure bool `yaml:"insecure" help:"admit every account, and allow listening beyond loopback without encryption or authentication"`
	// Accounts of the machine are admitted without a token or a certificate, as are root, the node's own account
	// and the members of its group.
	Accounts []string `yaml:"accounts" arg:"ACCOUNT,..." help:"names or user IDs that need no token on loopback, besides root, the node's account and the group causeway"`
	// CoreTimeout is how long a write that asks for level core waits for the
	// quorum before it is answered as local and degraded.
	CoreTimeout config.Duration `yaml:"core_timeout" help:"how long a write with durability core waits for a quorum of core nodes"`
	// Reserve is the free disk space below which new writes are refused.
	Reserve config.Bytes `yaml:"reserve" help:"refuse writes when free disk space falls below this size"`
	// Privacy has the keys erase_within and store_key. In a file they stand beside the others.
	Privacy compaction.Config `yaml:",inline"`
	// Durability says which writes wait for the core's quorum although they do
	// not ask for it: SPACE/ROLE=LEVEL, the first rule that matches counts, else
	// local. ROLE is that of a message, or open, state, context, text, tool,
	// erase, or *. "bank-*/*=core" makes everything firm in those spaces.
	Durability []string `yaml:"durability" arg:"RULE,..." help:"durability of writes that ask for none; a rule is SPACE/ROLE=LEVEL, such as bank-*/*=core"`
	// AllowOrigins are web sites whose pages may read and write here, such as
	// "https://chat.example". Others cannot: a browser would let any page that a
	// person opens act at the nodes that the person can reach.
	AllowOrigins []string `yaml:"allow_origins" arg:"ORIGIN,..." help:"web origins whose pages may call the API, such as https://chat.example"`
	// Hosts are names under which a proxy on this machine hands requests on. A node that
	// listens on loopback refuses others: a web page could have a name of its own lead there.
	Hosts []string `yaml:"hosts" arg:"HOST,..." help:"extra names to accept in the Host header, for a proxy on this machine"`
	// TLS is the certificate of the API, which speaks HTTPS beyond loopback once the cluster
	// was founded.
	TLS front.TLSConfig `yaml:"tls"`
	// Tokens says which clients need one, once the cluster was founded.
	Tokens authn.Config `yaml:"tokens"`
	// Vault is where references that begin with vault lead.
	Vault secret.VaultConfig `yaml:"vault"`
	// RootKey refers to the key of the cluster's root, if that does not lie in the data
	// directory: the node that has it lets core nodes in.
	RootKey string `yaml:"root_key" arg:"SECRET" help:"root key of the cluster, such as vault-transit:NAME, if it is not in the data directory"`
	// Audit is a file that gets a line for each refusal, each act of an administrator, and each
	// reader of a session.
	Audit string `yaml:"audit" arg:"FILE" help:"audit log, with a JSON line for each refusal, administrative action and reader of a session"`
	// Redis says where clients of Redis are served.
	Redis front.RedisConfig `yaml:"redis"`
	// Models has the servers of each model that clients of the OpenAI endpoint may ask for. Empty: the node calls no model.
	Models modelserver.Config `yaml:"models"`
	// Limits bounds what clients may ask of the node.
	Limits admission.LimitsConfig `yaml:"limits"`
	// Clock says where the node gets the time from.
	Clock clock.Config `yaml:"clock"`
	// Log is "debug", "info", "warn" or "error".
	Log string `yaml:"log" arg:"LEVEL" help:"log level: debug, info, warn or error"`
}

// DefaultConfig is one core node on a developer's machine.
func DefaultConfig() Config {
	return Config{
		Node: "core-1", ClusterName: "causeway", Data: "data/core-1",
		API: "127.0.0.1:7001", NATS: "127.0.0.1:7201", Cluster: "127.0.0.1:7301",
		Search: searcher.On, Partitions: 4, StreamBytes: 16 << 30, StreamAge: config.Duration(30 * 24 * time.Hour),
		CoreTimeout: config.Duration(2 * time.Second), Reserve: 256 << 20,
		Durability: []string{}, AllowOrigins: []string{}, Hosts: []string{}, Tokens: authn.DefaultConfig(), Redis: front.DefaultRedisConfig(), Limits: admission.DefaultLimitsConfig(),
		Clock: clock.DefaultConfig(), Log: "info", Sync: syncconfig.Default(), Privacy: compaction.DefaultConfig(),
	}
}

// Validate reports everything that is wrong at once and changes nothing.
func (c Config) Validate() error {
	bad := func(path, got, rule string) error { return &config.FieldError{Path: path, Got: got, Rule: rule} }
	errs := []error{
		config.CheckListen("api", c.API, c.Insecure || credentials.Exist(c.Data)),
		config.CheckListen("nats", c.NATS, c.Insecure || credentials.Exist(c.Data)),
		membership.CheckGossip(c.gossip(), c.Insecure),
		config.CheckNode("node", c.Node), config.CheckNode("cluster_name", c.ClusterName),
		config.CheckRange("core_timeout", time.Duration(c.CoreTimeout), 50*time.Millisecond, time.Minute),
		config.CheckSpan("retention", time.Duration(c.Retention)), config.CheckSpan("session_ttl", time.Duration(c.SessionTTL)),
		config.CheckLog("log", c.Log), c.Clock.Validate(), c.Limits.Validate(), c.TLS.Validate(), c.Tokens.Validate(), accounts.Validate(c.Accounts), c.Sync.Validate(),
		c.Redis.Validate(c.API, c.Insecure, credentials.Exist(c.Data)), config.CheckListenOrNone("monitor", c.Monitor, true),
		config.CheckOrigins("allow_origins", c.AllowOrigins), c.Vault.Validate(),
		secret.Check(c.Vault.Address != "", c.TLS.KeyRef(), gossip.KeyRef(c.GossipKey)), c.Privacy.Validate(c.Vault.Address != ""),
		secret.CheckKey(c.Vault.Address != "", c.RootKeyRef()),
		c.Models.Validate(c.Vault.Address != ""),
	}
	if _, err := admission.ParsePolicy(c.Durability); err != nil {
		errs = append(errs, err)
	}
	if c.Data == "" {
		errs = append(errs, bad("data", `""`, "a directory"))
	}
	errs = append(errs, c.checkSize(), c.checkWebSocket(), syncconfig.CheckVersions(c.Versions), syncconfig.CheckClearing(c.Clearing),
		searcher.CheckSetting(c.Search))
	for i, p := range c.Peers {
		if _, _, err := net.SplitHostPort(p); err != nil {
			errs = append(errs, bad(fmt.Sprintf("peers[%d]", i), fmt.Sprintf("%q", p), "HOST:PORT"))
		}
	}
	if c.Partitions < 1 || c.Partitions > bus.MaxPartitions {
		errs = append(errs, bad("partitions", fmt.Sprint(c.Partitions), fmt.Sprintf("1 to %d", bus.MaxPartitions)))
	}
	return errors.Join(errs...)
}

// syncSettings returns what the configuration tells sync.
func (c Config) syncSettings() syncconfig.Settings {
	return syncconfig.Settings{Keys: c.Sync.For(syncconfig.Core), Retention: time.Duration(c.Retention), PackFrames: c.PackFrames}
}

// RootKeyRef is the reference to the key of the cluster's root.
func (c Config) RootKeyRef() secret.Ref { return secret.Ref{Key: "root_key", From: c.RootKey} }

// checkWebSocket refuses the listener without certificates, also on loopback and with Insecure: the
// server in front of it opens it to the world.
func (c Config) checkWebSocket() error {
	if c.WebSocket != "" && !credentials.Exist(c.Data) {
		return &config.FieldError{Path: "websocket", Got: fmt.Sprintf("%q", c.WebSocket),
			Rule: "none until the cluster has certificates (causeway cluster found)"}
	}
	return config.CheckListenOrNone("websocket", c.WebSocket, true)
}

func (c Config) checkSize() error {
	n, named := c.Nodes(), c.named()
	switch {
	case n != 1 && n != 3 && n != 5 && c.Size == 0:
		return &config.FieldError{Path: "peers", Got: fmt.Sprintf("a cluster of %d nodes", n),
			Rule: "1, 3 or 5 nodes, this one included; or nodes: 3, and any other one here"}
	case n != 1 && n != 3 && n != 5:
		return &config.FieldError{Path: "nodes", Got: fmt.Sprint(n), Rule: "1, 3 or 5"}
	case named > n:
		return &config.FieldError{Path: "peers", Got: fmt.Sprintf("%d nodes, this one included", named),
			Rule: fmt.Sprintf("at most nodes: %d", n)}
	case n > 1 && named < 2 && len(c.Join) == 0 && c.Gossip == "":
		return &config.FieldError{Path: "peers", Got: "none", Rule: "the cluster address of another core node, or join"}
	case n > 1:
		return config.CheckListen("cluster", c.Cluster, c.Insecure || credentials.Exist(c.Data))
	}
	return nil
}

// Nodes is the size of the cluster.
func (c Config) Nodes() int {
	if c.Size != 0 {
		return c.Size
	}
	return c.named()
}

// alone refuses to start a node of a core of several as the only one: it would begin a core of its own.
func (c Config) alone(own *credentials.Set) error {
	if c.Nodes() > 1 {
		return nil
	}
	if joined := own != nil && own.Settings.Invitation != "" && own.Settings.Begins == ""; !joined && !bus.RanInCluster(filepath.Join(c.Data, "streams")) {
		return nil
	}
	return &config.FieldError{Path: "nodes", Got: "1", Rule: "3 or 5, as at the other core nodes: this one is not the only one. " +
		`If the others are lost for good, see "Continuing with one core node" in docs/operate/backup.md`}
}

// named is how many core nodes the configuration names, this one included.
func (c Config) named() int { return bus.NamedNodes(c.Cluster, c.Peers) }

// gossip is the node's part in the gossip, without a log.
func (c Config) gossip() gossip.Config {
	card := peers.Card{Cluster: c.ClusterName, Node: c.Node, Role: peers.Core, Site: c.Site,
		API: c.API, NATS: c.NATS}
	if c.Nodes() > 1 {
		card.Routes = c.Cluster
	}
	return gossip.Config{
		Card: card, Listen: c.Gossip, Advertise: c.Advertise, Join: c.Join, KeyFile: c.GossipKey, Dir: c.Data,
	}
}

// Required is how many core stores must hold an op before its origin may let
// go of it: a majority.
func (c Config) Required() int { return c.Nodes()/2 + 1 }
