# An edge is resumed from a memory snapshot while the core is away. Its neighbour shows ops that the edge has forgotten.
# The edge kept its origin all the same, and forked its feed with the next write.
length: 60s
nodes:
  cores: 1
  edges: [{name: till, count: 2, site: shop}]
calls:
  - {at: 5s, node: till-1, open: order}
  - {at: 12s, node: till-1, append: order}
  - {at: 45s, node: till-1, append: order}
faults:
  - {at: 18s, for: 32s, partition: {nodes: edges, from: cores}}
  - {at: 20s, for: 1s, restore: {nodes: till-1, ago: 10s, memory: true, no_rtc: true}}
expect: {without: [forked, ops_reissued]}
