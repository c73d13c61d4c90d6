drawn: true
name: ""
shows: "An edge that lost what it wrote gets it back from a neighbour after it has written on, and answers it. After a restart the answer went up first."
length: 80s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-3}
  - {edge: edge-1, site: shop}
  - {edge: edge-3, site: shop}
links:
  default: {jitter: 0s}
calls:
  - {at: 2ms, client: opener, node: edge-3, open: s1, space: default, keyed: true, order: turns}
  - {at: 30s, client: c0, node: edge-3, append: s1, space: default, batch: 1}
  - {at: 45.6s, client: c1, node: edge-3, append: s1, space: default, batch: 1}
  - {at: 60s, client: c2, node: edge-3, append: s1, space: default, batch: 1}
faults:
  - {at: 5s, for: 75s, partition: {nodes: [edge-1, edge-3], from: [core-3]}}
  - {at: 10s, for: 1s, crash: {nodes: [edge-3]}}
  - {at: 45s, for: 500ms, lose_synced: {nodes: [edge-3], ago: 25s, silent: true}}
  - {at: 70s, for: 1s, crash: {nodes: [edge-3]}}
expect: {converge: true}
