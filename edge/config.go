package edge

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/accounts"
	"github.com/causeway-sync/causeway/internal/auth/authn"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/cluster/gossip"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/cluster/membership"
	"github.com/causeway-sync/causeway/internal/front"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/node/compaction"
	"github.com/causeway-sync/causeway/internal/node/searcher"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Config is what an edge needs to run. [DefaultConfig] is the only home of
// defaults.
type Config struct {
	// Node is the edge's name, unique in the cluster: "store-42-till-1".
	Node string `yaml:"node" arg:"NAME" help:"name of the node, unique in the cluster; taken from the host name if not set"`
	// ClusterName is the name that edge and core must share.
	ClusterName string `yaml:"cluster_name" arg:"NAME" help:"name of the cluster; must be the same at all nodes"`
	// Data is the directory of the store. It must not be shared or copied
	// while in use; a restored copy is noticed and gets a new origin.
	Data string `yaml:"data" arg:"DIR" help:"data directory of the node"`
	// API is where the HTTP API listens, HOST:PORT.
	API string `yaml:"api" arg:"HOST:PORT" help:"listen address of the HTTP API"`
	// Monitor is where /healthz, /readyz and /metrics are served too, HOST:PORT: plain HTTP without
	// tokens, from the first moment of a start. Empty: nowhere.
	Monitor string `yaml:"monitor" arg:"HOST:PORT" help:"extra listen address for health probes and metrics, without tokens or TLS"`
	// Core lists addresses of core nodes, nats://HOST:PORT or wss://HOST/PATH; any of them
	// will do. Empty: those that gossip tells of; without Join the edge works alone.
	Core []string `yaml:"core" arg:"URL,..." help:"core nodes, as nats://HOST:PORT or wss://HOST/PATH; if empty, they are discovered by gossip"`
	// Gossip is where the other edges of the site reach this one, HOST:PORT, UDP
	// and TCP. Empty: the edge calls others and nobody calls it.
	Gossip string `yaml:"gossip" arg:"HOST:PORT" help:"listen address (UDP and TCP) for gossip, by which nodes discover each other"`
	// Join lists gossip addresses of any other nodes, HOST:PORT; one is enough.
	// The edge learns of all core nodes there.
	Join []string `yaml:"join" arg:"HOST:PORT,..." help:"gossip addresses of other nodes; one is enough"`
	// GossipKey names a file of keys, one a line in base64, or refers to them: the first one
	// encrypts what is sent, all of them read.
	GossipKey string `yaml:"gossip_key" arg:"SECRET" help:"keys that encrypt gossip, one per line in base64"`
	// Advertise is the host under which others reach this node, if it is not that
	// of the listeners.
	Advertise string `yaml:"advertise" arg:"HOST" help:"host at which other nodes reach this node, if it differs from the listen addresses"`
	// Site is where the edge stands. The edges of one site watch each other.
	Site string `yaml:"site" arg:"NAME" help:"location of the node; edges of the same site monitor each other"`
	// Neighbours has the edges of the site sync with each other directly when the core
	// cannot be reached, and those that reach it carry the others' ops there. It takes
	// Site, and each start of the edge takes a new origin: see docs/operate/edges.md.
	Neighbours bool `yaml:"neighbours" help:"sync directly with the other edges of the site while the core is unreachable"`
	// Spaces that this edge carries; "default" always, "*" for every space. The spaces of a prefix, such as
	// "driver-*", are fetched only when a client asks for them.
	Spaces []string `yaml:"spaces" arg:"SPACE,..." help:"spaces that the edge keeps a copy of; * means all, and PREFIX* fetches a space when it is asked for"`
	// GuestIdle is how long the edge carries a space that is not among Spaces after
	// somebody used it here last. It is fetched when a client first asks for it, and
	// followed meanwhile. Then the edge deletes its copy. The default lasts a shift, so that a
	// person who pauses and then loses the link still has her space. Zero: other spaces are refused.
	GuestIdle config.Duration `yaml:"guest_idle" help:"how long after its last use an unlisted space stays at this edge, which then deletes its copy; 0 refuses unlisted spaces"`
	// History is how long the edge keeps the contents of messages in a session that is neither
	// written to nor fetched. Older ones are fetched from the core when somebody reads them.
	// Zero: the edge keeps everything.
	History config.Duration `yaml:"history" help:"how long the edge keeps the messages of an idle session, which stay at the core; 0 keeps them forever"`
	// Sync has further keys that reach sync. In a file they stand beside the others. Keys of core nodes have no effect here.
	Sync syncconfig.Keys `yaml:",inline" role:"edge"`
	// Versions has no effect. Programs and files for 0.7.0 set it, so "auto" and "short" are accepted.
	Versions string `yaml:"versions" help:"-"`
	// Search is "on" or "off": whether the node keeps search records. Without them a search reads the messages themselves.
	Search string `yaml:"search" arg:"on|off" help:"keep an index that makes searches fast; off saves its disk space"`
	// Settings is the space from which the edge takes durability, session_ttl and limits, as versions of
	// the rollout settings: whoever may write there decides. Empty: nowhere.
	Settings string `yaml:"settings" arg:"SPACE" help:"space whose rollout named settings overrides durability, session TTL and rate limits"`
	// ModelSettings is the space from which the edge takes model, tokens, media and fields for the servers in Models, as
	// versions of the rollout settings.models: whoever may write there decides. Empty: nowhere.
	ModelSettings string `yaml:"model_settings" arg:"SPACE" help:"space whose rollout named settings.models overrides model, tokens, media and fields of the model servers"`
	// SessionTTL is the idle time after which sessions expire that are opened here
	// without a ttl of their own. 0: they never do.
	SessionTTL config.Duration `yaml:"session_ttl" help:"idle time after which a session without its own TTL expires; 0 means never"`
	// Insecure admits every account, and allows listeners on addresses other than
	// loopback although nothing protects them yet.
	Insecure bool `yaml:"insecure" help:"admit every account, and allow listening beyond loopback without encryption or authentication"`
	// Accounts of the machine are admitted without a token or a certificate, as are root, the node's own account
	// and the members of its group.
	Accounts []string `yaml:"accounts" arg:"ACCOUNT,..." help:"names or user IDs that need no token on loopback, besides root, the node's account and the group causeway"`
	// Compress says when frames are compressed: "auto" above 5 ms of round
	// trip, "on", "off".
	Compress string `yaml:"compress" arg:"auto|on|off" help:"compress traffic to the core; auto does so if a round trip takes over 5 ms"`
	// Bandwidth is how much of the link to the core the edge uses at most, in
	// bytes a second each way; zero: all that it gets.
	Bandwidth config.Bytes `yaml:"bandwidth" help:"maximum bytes per second to and from the core, each way; 0 means no limit"`
	// LinkTimeout is how soon a dead link is noticed while nothing goes over it, and so how
	// often it is asked for a sign of life. While something is sent 5 s are enough.
	LinkTimeout config.Duration `yaml:"link_timeout" help:"time to detect that an idle link is broken; a longer time causes less traffic"`
	// CoreTimeout is how long a write that asks for level core waits before it
	// is answered as local and degraded. Longer waits hide short cuts from
	// clients, shorter ones answer sooner when the link is down.
	CoreTimeout config.Duration `yaml:"core_timeout" help:"how long a write with durability core waits for a quorum of core nodes"`
	// Reserve is the free disk space below which new writes are refused, so
	// that the store can still sync and close: 64MB holds about an hour of a
	// busy edge.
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
	// Audit is a file that gets a line for each refusal, each act of an administrator, and each
	// reader of a session.
	Audit string `yaml:"audit" arg:"FILE" help:"audit log, with a JSON line for each refusal, administrative action and reader of a session"`
	// Redis says where clients of Redis are served.
	Redis front.RedisConfig `yaml:"redis"`
	// Models has the servers of each model that clients of the OpenAI endpoint may ask for. Empty: the node calls no model.
	// Assign a map[string][]ModelServer.
	Models modelserver.Config `yaml:"models"`
	// Limits bounds what clients may ask of the node.
	Limits admission.LimitsConfig `yaml:"limits"`
	// Clock says where the node gets the time from.
	Clock clock.Config `yaml:"clock"`
	// Log is "debug", "info", "warn" or "error".
	Log string `yaml:"log" arg:"LEVEL" help:"log level: debug, info, warn or error"`
}

// ModelServer is a server in [Config.Models]. It needs URL, API ("chat" or "responses"), Model and Spaces.
// The fields are the settings of a model server in docs/reference/openai.md.
type ModelServer = modelserver.Server

// Duration is the type of the lengths of time in [Config], as in edge.Duration(time.Hour).
type Duration = config.Duration

// DefaultConfig works on a developer's machine without a file.
func DefaultConfig() Config {
	return Config{
		Node: "edge-1", ClusterName: "causeway", Data: "data/edge-1",
		API: "127.0.0.1:7101", Core: []string{"nats://127.0.0.1:7201"}, Spaces: []string{"default"}, Search: searcher.On,
		GuestIdle: config.Duration(12 * time.Hour),
		Compress:  "auto", LinkTimeout: config.Duration(15 * time.Second), CoreTimeout: config.Duration(2 * time.Second), Reserve: 64 << 20,
		Durability: []string{}, AllowOrigins: []string{}, Hosts: []string{}, Tokens: authn.DefaultConfig(), Redis: front.DefaultRedisConfig(), Limits: admission.DefaultLimitsConfig(),
		Clock: clock.DefaultConfig(), Log: "info", Sync: syncconfig.Default(), Privacy: compaction.DefaultConfig(),
	}
}

// leastBandwidth is the lowest limit: with it the biggest op takes 16 s.
const leastBandwidth = 16 << 10

// Validate reports everything that is wrong at once and changes nothing.
func (c Config) Validate() error {
	errs := []error{
		config.CheckNode("node", c.Node), config.CheckNode("cluster_name", c.ClusterName), CheckSpaces(c.Spaces),
		config.CheckListen("api", c.API, c.Insecure || credentials.Exist(c.Data)), membership.CheckGossip(c.gossip(), c.Insecure),
		config.CheckRange("core_timeout", time.Duration(c.CoreTimeout), 50*time.Millisecond, time.Minute),
		config.CheckLog("log", c.Log), c.Clock.Validate(), c.Limits.Validate(), c.TLS.Validate(), c.Tokens.Validate(), accounts.Validate(c.Accounts), c.Sync.Validate(),
		c.Redis.Validate(c.API, c.Insecure, credentials.Exist(c.Data)), config.CheckListenOrNone("monitor", c.Monitor, true),
		secret.Check(false, c.TLS.KeyRef(), gossip.KeyRef(c.GossipKey)), c.Privacy.Validate(false),
		config.CheckOrigins("allow_origins", c.AllowOrigins), config.CheckSpan("session_ttl", time.Duration(c.SessionTTL)),
		c.Models.Validate(false),
	}
	if _, err := admission.ParsePolicy(c.Durability); err != nil {
		errs = append(errs, err)
	}
	if c.Data == "" {
		errs = append(errs, &config.FieldError{Path: "data", Got: `""`, Rule: "a directory"})
	}
	for i, addr := range c.Core {
		if !strings.HasPrefix(addr, "nats://") && (!link.IsWebSocket(addr) || link.CheckAddress(addr) != nil) {
			errs = append(errs, &config.FieldError{
				Path: fmt.Sprintf("core[%d]", i), Got: fmt.Sprintf("%q", addr), Rule: "nats://HOST:PORT or wss://HOST[:PORT]/PATH"})
		}
	}
	if c.Bandwidth != 0 && (c.Bandwidth < leastBandwidth || c.Bandwidth > 1<<30) {
		errs = append(errs, &config.FieldError{Path: "bandwidth", Got: c.Bandwidth.String(), Rule: "0, or 16KiB to 1GiB a second"})
	}
	if c.Neighbours && (c.Site == "" || !c.gossip().Enabled()) {
		errs = append(errs, &config.FieldError{Path: "neighbours", Got: "true", Rule: "false without site, and join or gossip"})
	}
	if c.LinkTimeout != 0 { // else as soon as while something is sent
		errs = append(errs, config.CheckRange("link_timeout", time.Duration(c.LinkTimeout), 5*time.Second, time.Hour))
	}
	errs = append(errs, syncconfig.CheckVersions(c.Versions), searcher.CheckSetting(c.Search))
	if c.History != 0 {
		errs = append(errs, config.CheckRange("history", time.Duration(c.History), time.Second, protocol.MaxHistory))
	}
	if c.GuestIdle != 0 {
		errs = append(errs, config.CheckRange("guest_idle", time.Duration(c.GuestIdle), time.Second, 30*24*time.Hour))
	}
	if session.IsSpacePrefix(c.Settings) {
		errs = append(errs, &config.FieldError{Path: "settings", Got: c.Settings, Rule: "the name of a space"})
	} else if c.Settings != "" {
		errs = append(errs, CheckSpaces([]string{c.Settings}))
	}
	if c.ModelSettings != "" && !session.ValidName(c.ModelSettings) {
		errs = append(errs, &config.FieldError{Path: "model_settings", Got: fmt.Sprintf("%q", c.ModelSettings), Rule: "the name of a space"})
	}
	switch c.Compress {
	case "auto", "on", "off":
	default:
		errs = append(errs, &config.FieldError{Path: "compress", Got: fmt.Sprintf("%q", c.Compress), Rule: "auto, on or off"})
	}
	return errors.Join(errs...)
}

// syncSettings returns what the configuration tells sync.
func (c Config) syncSettings() syncconfig.Settings {
	return syncconfig.Settings{
		Keys: c.Sync.For(syncconfig.Edge), Neighbours: c.Neighbours, GuestIdle: time.Duration(c.GuestIdle),
		History: time.Duration(c.History), LinkTimeout: time.Duration(c.LinkTimeout),
	}
}

// hasCore reports whether the edge may find a core.
func (c Config) hasCore() bool { return len(c.Core) > 0 || c.gossip().Enabled() }

// gossip is the edge's part in the gossip, without a log.
func (c Config) gossip() gossip.Config {
	return gossip.Config{
		Card:   peers.Card{Cluster: c.ClusterName, Node: c.Node, Role: peers.Edge, Site: c.Site, API: c.API},
		Listen: c.Gossip, Advertise: c.Advertise, Join: c.Join, KeyFile: c.GossipKey, Dir: c.Data,
	}
}

// CheckSpaces checks a list of spaces.
func CheckSpaces(spaces []string) error {
	var errs []error
	for i, s := range spaces {
		if !session.ValidSpacePattern(s) {
			errs = append(errs, &config.FieldError{Path: fmt.Sprintf("spaces[%d]", i), Got: fmt.Sprintf("%q", s),
				Rule: `"*", or letters, digits and ._~:- beginning with a letter or digit, at most 128, perhaps with "*" behind them`})
		}
	}
	return errors.Join(errs...)
}
