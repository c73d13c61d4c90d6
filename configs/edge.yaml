# An edge of causeway: causeway edge --config edge.yaml
#
# Every key is here with its default; a key that is left out keeps it. Each is
# a flag too (--name till-1) and the flag wins. Unknown keys are refused.

# Name of this edge, unique in the cluster: lower-case letters, digits, dashes. Without one
# it is called after its host, so that several machines can have the same file.
#node: edge-1

# Name of the cluster. Edge and core must agree, so that an edge never attaches
# to the wrong one.
cluster_name: causeway

# Directory of the store. One process at a time uses it. A copy or an older
# state may be put back: the edge then fetches what it lacks.
data: data/edge-1

# Where the HTTP API listens. Anything but loopback is refused until the cluster
# is founded (causeway cluster found), unless insecure says otherwise.
api: 127.0.0.1:7101

# Where /healthz, /readyz and /metrics are also served, such as 0.0.0.0:7501.
# This address has no TLS and asks for no token, so limit who can reach it.
monitor: ""

# Addresses of core nodes, any of which will do; the nearest is taken. None
# (core: []): those that are found by join. Without that the edge works alone and
# keeps everything until there is a core. An edge that has joined a cluster also
# takes wss://HOST/PATH. For that and for HTTPS_PROXY, see docs/operate/network.md.
core:
  - nats://127.0.0.1:7201

# Gossip addresses, HOST:PORT, of any other nodes; one is enough. The edge learns
# there where the core nodes are. See docs/operate/network.md.
join: []

# Where the other edges of the site find this one, HOST:PORT, UDP and TCP. None:
# the edge calls others, and nobody calls it.
gossip: ""

# A file of keys that encrypt gossip, one a line, 16, 24 or 32 bytes in base64
# (openssl rand -base64 32). The first one is used to send, all of them to read.
# The file is read again each minute. With keys gossip may listen on any address.
# Like all secrets they may lie elsewhere: see docs/secure/encryption.md.
gossip_key: ""

# The host under which others reach this node, if it is not that of the
# listeners: behind a translation of addresses, or for a name that stays.
advertise: ""

# Where the edge stands. The edges of one site watch each other.
site: ""

# Sync with the other edges of the site directly while the core cannot be reached;
# whoever reaches it carries the others' ops there. See docs/operate/edges.md, "Neighbours".
neighbours: false

# Spaces that this edge carries.
spaces:
  - default

# The space from which the edge takes durability, session_ttl and the rates of limits, as versions of
# the rollout settings. Whoever may write there decides. None: nowhere. See docs/develop/rollouts.md.
settings: ""

# The space from which the edge takes model, tokens, media and fields for the servers under models, as
# versions of the rollout settings.models. Whoever may write there decides, but cannot set a URL or
# a key. None: nowhere. See docs/develop/rollouts.md.
model_settings: ""

# How long other spaces are carried after somebody used them here last. They are
# fetched when a client first asks for them, and deleted after this time. 0s: they are
# refused; then a space that you take out of the list above may keep a backlog.
guest_idle: 12h

# How long the messages of a session that nobody uses are kept here. After that only
# the core has their content, and it is fetched when somebody reads it. 0s keeps all.
# See docs/operate/edges.md, "Less history at an edge".
history: 0s

# How many bytes of files are kept here. Above that, files that the core has are removed,
# the least recently used first. With 0 that happens only when the disk runs short.
# See docs/operate/edges.md.
file_cache: 0

# Without a core: whether expired sessions and replaced values are deleted once no change feed
# needs them: always, never or auto. With auto they are, unless the store has had a core or a
# release before 0.9.0. An edge with a core follows the core. See docs/operate/sizing.md.
free_expired: auto

# Whether the node keeps the records that make a search fast. With off a search still works,
# but reads the messages themselves. See docs/develop/search.md.
search: "on"

# Idle time after which sessions expire that are opened at this node without a ttl
# of their own. 0s: they never do.
session_ttl: 0s

# Admit every account, and allow listeners beyond loopback although nothing protects
# them yet. Whoever reaches the address can then read and write everything.
insecure: false

# Without a token or a certificate, the node admits root, its own account, the members of its
# group, and these names or user IDs. Each may read and erase everything, so list no proxy.
accounts: []

# When frames are compressed: auto (when the round trip is above 5 ms), on, off.
compress: auto

# How much of the link to the core this edge uses at most, in bytes a second each
# way, such as 64KB. The tills may need the rest. 0: all that it gets.
bandwidth: 0B

# How soon a cut is noticed while nothing is sent; while something is, 5 s are enough. An
# idle edge sends and gets 2 MB a day at 15s, and a quarter of that at 10m: for metered links.
link_timeout: 15s

# How long a write that asks for durability "core" waits before it is answered
# as local and degraded (202). Longer hides short cuts of the link from
# clients, shorter answers sooner while it is down. 50ms to 1m.
core_timeout: 2s

# Free disk space below which new writes are refused; reading and syncing go on.
reserve: 64MiB

# Time after an erasure within which its bytes leave this node's disk; see docs/secure/erasure.md.
erase_within: 1h

# Reference to the key that encrypts stored data, such as credential:store-key; see docs/secure/encryption.md.
store_key: ""

# Which writes wait for the core's quorum although they do not ask for it:
# SPACE/ROLE=LEVEL. The first rule that matches counts; what none matches is
# local. ROLE is that of a message, or open, state, context, text, tool, erase, or
# *. When the core cannot be had, such a write is answered as local (202).
#   durability: ["bank-*/*=core", "*/tool=core"]
durability: []

# Web sites whose pages may read and write here, as browsers name them. Pages of
# others cannot. A page that goes on at another node when one fails needs this at
# each. Browsers ask the user first if a page of the public web wants to reach a
# private address, and let no https page call http, except on the same machine.
#   allow_origins: ["https://chat.example", "http://127.0.0.1:8080"]
allow_origins: []

# Names that a proxy on this machine passes on in the Host header, such as
#   hosts: ["sessions.example"]
# A node on loopback answers to the names of this machine only, and to those of allow_origins.
hosts: []

# Certificate and key of the API, files in PEM, as certbot and Caddy write them; the key may lie
# elsewhere (docs/secure/encryption.md). They are read again when they change. The API speaks HTTPS when it listens beyond loopback and the cluster
# was founded. Without files a core node makes a certificate itself.
tls:
  certificate: ""
  key: ""
  # A name for the site's browsers, such as shop.local, and a directory for its certificates. The
  # name gets a root of its own, which can vouch for no other site. See docs/secure/tablet.md.
  local_name: ""
  local_dir: ""

# Who needs a token once the cluster was founded: always, or beyond. With beyond, all clients need one
# if api is not a loopback address, also those on this machine. On loopback only administrators,
# clients behind a proxy and accounts that are not admitted do. See docs/secure/tokens.md.
tokens:
  require: beyond
  # Identity providers (OpenID Connect) whose tokens this node takes, and exchanges:
  #   - issuer: https://login.example
  #     keys: https://login.example/keys     # or a file
  #     audience: causeway                   # or audiences: [web, phone]
  #     audience_claim: aud                  # azp or client_id for tokens without aud
  #     subject: email                       # the claim that names the person; default: sub
  #     groups: realm_access.roles           # the claim with the groups; default: groups
  #     scopes: {"shop-42-staff": "write:store-42"}       # rights by group
  #     oauth_scopes: {"chats.read": "read:store-42"}     # by a word in scope or scp
  #     subjects: {"ann@example.org": "status"}           # by subject
  #     emails: {"*@example.org": "read:handbook"}        # by verified address
  #     email_verified_claim: xms_edov       # a claim that counts like email_verified
  #     trust_emails: false                  # true: addresses count as verified without a claim
  #     max_exchange: 24h                    # longest life of an exchanged token, or never; default: 30d
  # See docs/reference/identity-providers.md.
  issuers: []
  # Files in which this node keeps valid tokens for programs. See docs/secure/tokens.md.
  #   - {path: /var/lib/causeway-tokens/backend/token, subject: backend, scope: "write:store-42"}
  files: []

# A file that gets a JSON line for each erasure, act of an administrator, new token, reader and
# refusal: see docs/secure/README.md. It is rotated, and may be moved away at any time.
audit: ""

# The models that clients of the OpenAI endpoint may ask for, each with its servers in the order in
# which they are tried. Without this key the node calls no model. See docs/integrate/openai.md.
#models:
#  assistant:
#    - {url: "https://models.example/v1", api: responses, model: large, key: "file:model.key", spaces: ["*"],
#       tokens: 20000, fields: {max_output_tokens: 4000}}
#    - {url: "http://127.0.0.1:8080/v1", api: chat, model: small, spaces: ["*"], pinned: true, tokens: 6000,
#       answer_anew: true}

# Where clients of Redis are served, HOST:PORT, such as 127.0.0.1:6379; empty: nowhere. Their
# SELECT 0, 1, … are these spaces. See docs/integrate/redis.md.
redis:
  listen: ""
  spaces: [default]
  # Who grants locks, such as SET NX: cluster, or local. With local they also work offline in a
  # space that several edges write, but two nodes can grant the same lock.
  locks: cluster

# What clients may ask of the node. Rates are of writes a second, 0 for no limit;
# over one the answer is 429. A client is the subject of its token, a Causeway-Actor, or an address.
# A burst of 0 means the writes of one second.
limits:
  node_rate: 0
  node_burst: 0
  space_rate: 0
  space_burst: 0
  client_rate: 0
  client_burst: 0
  # Model tokens an hour for each customer, whose access token may say neither
  # system nor assistant; 0: no limit.
  customer_tokens: 3000000
  # At a core node: frames and signals a second that each edge may send up, and
  # their bytes. The rest waits at the edge; 0: no limit.
  edge_rate: 0
  edge_bytes: 0B
  # The largest file that a client may store in a session.
  file_bytes: 64MiB
  # Writes carried out at a time. Imports may fill five eighths of it, backlog
  # three eighths; the rest is for live turns.
  writes: 256
  # Writes that wait for their turn, and for how long, before they get 503.
  waiting: 1024
  max_wait: 1s
  # Memory that the process may take. 0 takes GOMEMLIMIT, or that of the control
  # group. Writes are refused with an eighth of it left, imports with a quarter.
  memory: 0B
  # Memory that keeps recently read messages ready to send; at most an eighth of
  # the memory above. 0 switches the cache off. Without a limit, this default stays
  # within an eighth of the machine's memory. It is at most 32MiB where the memory is 1GiB or less.
  read_cache: 2000MiB

# Where the node gets the time from. The system clock is read and never set;
# stamps use a corrected time. See docs/operate/cluster.md, "Clocks".
clock:
  # NTP servers, HOST or HOST:PORT. One is believed, two only while they agree,
  # of three or more a minority may lie. None: chronyd and, at an edge, the core.
  servers: []
  # NTP servers that smear leap seconds. Best all servers or none.
  smeared: []
  # The chronyd of this machine: auto (asked, and used if it answers), off, or
  # the HOST:PORT of its command port.
  chrony: auto
  # A PTP hardware clock, such as /dev/ptp0; empty: none. And how far it is ahead
  # of UTC: 0s, or 37s if it keeps TAI, as ptp4l does.
  ptp: ""
  ptp_ahead: 0s
  # Pause between two questions to a server; 64s is the least for public ones.
  poll: 64s
  # How far the system clock may be off before the alarm is raised.
  limit: 250ms

# debug, info, warn or error; logs go to standard error.
log: info
