# All copies of a write at level core are destroyed. Another edge has a write of its own that the core had too.
length: 2m
nodes: {cores: 1, edges: [till, desk]}
calls:
  - {at: 5s, node: desk, open: kept}
  - {at: 6s, node: desk, append: kept, core: true}
  - {at: 20s, node: till, open: s}
  - {at: 21s, node: till, append: s, core: true}
faults:
  - {at: 10s, for: 1m, partition: desk}
  - {at: 28s, stream_away:}
  - {at: 30s, for: 5s, wipe: [till, core-1]}
