# Sessions expire and are opened again, while cut-off sites still write to them. What had expired stays away, and the other writes stay.
length: 4m
retention: 30s
nodes: {cores: 3, edges: [shop, branch, van]}
workload:
  {clients: 4, sessions: 3, every: 4s, until: 210s, roam: 30%, keyed: 50%, core: 25%, ttl: 6s,
   mix: {open: 12, append: 12, edit: 3, redact: 1, patch: 5, add: 3, insert: 3, move: 4, read: 12}}
faults:
  - {at: 20s, for: 25s, partition: shop}
  - {at: 70s, for: 10s, crash: branch}
  - {at: 90s, for: 1m, partition: van}
  - {at: 160s, for: 20s, partition: branch}
expect:
  acked: 40
  counts:
    - {of: session_reused, at_least: 5}
    - {of: degraded, at_least: 1}
