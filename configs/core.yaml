# A core node of causeway: causeway core --config core.yaml
#
# Every key is here with its default; a key that is left out keeps it. Each is
# a flag too (--name core-2) and the flag wins. Unknown keys are refused.

# Name of this core node, unique in the cluster: lower-case letters, digits, dashes.
# Without one: the host's name and "-core".
#node: core-1

# Name of the cluster, shared by all core nodes and edges.
cluster_name: causeway

# Directory of the store and of the streams. One process at a time uses it.
data: data/core-1

# Where the HTTP API listens. Anything but loopback is refused until the cluster
# is founded (causeway cluster found), unless insecure says otherwise.
api: 127.0.0.1:7001

# Where /healthz, /readyz and /metrics are also served, such as 0.0.0.0:7501.
# This address has no TLS and asks for no token, so limit who can reach it.
monitor: ""

# Where edges connect.
nats: 127.0.0.1:7201

# Where edges connect by WebSocket, behind nginx or an ingress that has port 443,
# such as 0.0.0.0:7202. It needs a founded cluster. See docs/operate/network.md.
websocket: ""

# Where the other core nodes connect. A core of one node does not listen here.
cluster: 127.0.0.1:7301

# Number of core nodes: 1, 3 or 5, the same at all of them, chosen when the
# cluster is made. 0 counts the peers, this node included.
nodes: 0

# Cluster addresses of all core nodes, with or without this one. If nodes is set, one
# other node is enough, but this node then needs that one to find the rest at a start.
peers: []

# Where other nodes ask who is there, HOST:PORT, UDP and TCP. None: nobody finds
# this node by gossip. See docs/operate/network.md.
gossip: ""

# Gossip addresses of any other core nodes; one is enough, and takes the place of
# peers.
join: []

# A file of keys that encrypt gossip, one a line, 16, 24 or 32 bytes in base64
# (openssl rand -base64 32). The first one is used to send, all of them to read.
# The file is read again each minute. With keys gossip may listen on any address.
# Like all secrets they may lie elsewhere: see docs/secure/encryption.md.
gossip_key: ""

# The host under which others reach this node, if it is not that of the
# listeners: behind a translation of addresses, or for a name that stays.
advertise: ""

# Where the node stands, for people to see.
site: ""

# Number of op streams, chosen when the cluster is made; it cannot change later.
partitions: 4

# Bound of the op streams of this node together. When they are full the oldest
# frames go before stream_age; the stores have them. The smallest value of all
# core nodes counts: see docs/operate/sizing.md.
stream_bytes: 16GiB

# How long frames stay in the streams at most; the compaction after an erasure
# drops them sooner. A core node that has missed frames is filled by its peers
# and the edges.
stream_age: 30d

# Puts small frames of many edges into one message of a stream: for thousands of edges
# that write at once. The same at all core nodes. See docs/operate/sizing.md, "Many edges".
pack_frames: false

# Whether the node keeps the records that make a search fast. With off a search still works,
# but reads the messages themselves. See docs/develop/search.md.
search: "on"

# How long a session is kept after it expired; then it is forgotten, at all nodes,
# and its space on the disks is free again. One that ended expires after this time,
# and is forgotten after as long again. 0 leaves it to free_expired. Choose
# more than the longest time that an edge is away, and the same at all core nodes.
# Replaced values are freed after the same time. See docs/operate/sizing.md.
retention: 0s

# Without retention: whether expired sessions are deleted once no edge and no change feed
# needs them: always, never or auto. With auto they are, unless the cluster has run a release
# before 0.8.0. The same at all core nodes.
free_expired: auto

# Whether replaced values are freed too: always, never or auto. With auto they are,
# unless an earlier release ran on this store with retention. The same at all core nodes.
free_replaced: auto

# Idle time after which sessions expire that are opened at this node without a ttl
# of their own. 0s: they never do.
session_ttl: 0s

# Admit every account, and allow listeners beyond loopback although nothing protects
# them yet. Whoever reaches the address can then read and write everything.
insecure: false

# Without a token or a certificate, the node admits root, its own account, the members of its
# group, and these names or user IDs. Each may read and erase everything, so list no proxy.
accounts: []

# How long a write that asks for durability "core" waits for the quorum before
# it is answered as local and degraded (202). 50ms to 1m.
core_timeout: 2s

# Free disk space below which new writes are refused; reading and syncing go on.
reserve: 256MiB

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

# HashiCorp Vault, for references that begin with vault: its URL, the AppRole of this node
# (secret_id refers to the secret id, wrapped or not), and the file of the authorities that signed
# its certificate, if the system does not know them. See docs/secure/encryption.md.
vault:
  address: ""
  role_id: ""
  secret_id: ""
  ca: ""
  # The namespace, such as admin at HCP Vault; empty: the root namespace.
  namespace: ""
  # Where the AppRole method and the transit engine are mounted; empty: approle and transit.
  approle_mount: ""
  transit_mount: ""

# A reference to the key of the cluster's root, if that does not lie in trust/ of the data
# directory, such as vault-transit:causeway-root. The node that has it lets core nodes in.
root_key: ""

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
