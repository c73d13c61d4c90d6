# Without retention, sessions expire and values are replaced while sites are away. Nodes delete that content, but not before those sites are back.
length: 4m
erase_within: 10s
nodes: {cores: 3, edges: [shop, branch, van]}
workload:
  {clients: 4, sessions: 6, every: 6s, until: 180s, roam: 30%, keyed: 50%, core: 25%, ttl: 6s,
   mix: {open: 6, append: 12, patch: 8, move: 2, read: 12}}
faults:
  - {at: 20s, for: 40s, partition: shop}
  - {at: 100s, for: 50s, partition: van}
expect:
  acked: 10
  counts:
    - {of: session_forgotten, at_least: 1}
    - {of: write_came_late, at_most: 0}
