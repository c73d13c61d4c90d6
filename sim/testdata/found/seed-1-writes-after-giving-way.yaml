# An edge has replied to a neighbour's branch, and the core has another one. The reply waits from then on. The edge kept
# its origin, so it refused every write to that session until its next start.
length: 80s
nodes:
  cores: 1
  edges: [{name: till, count: 2, site: shop}]
calls:
  - {at: 5s, node: till-1, open: order}
  - {at: 12s, node: till-1, append: order}
  - {at: 23s, node: till-1, append: order, batch: 3}
  - {at: 38s, node: till-2, append: order}
  - {at: 78s, node: till-2, append: order}
faults:
  - {at: 8s, for: 12s, partition: till-2}
  - {at: 18s, for: 24s, partition: {nodes: edges, from: cores}}
  - {at: 20s, for: 1s, restore: {nodes: till-1, ago: 10s, memory: true, no_rtc: true}}
expect: {facts: [gave_way], acked: 5}
