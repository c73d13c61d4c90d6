# An edge forks its feed, starts again, and writes on top of the fork under its new origin. Its neighbour has the other branch,
# and took that write all the same. So the write reached the core twice.
length: 60s
nodes:
  cores: 3
  edges: [{name: till, count: 2, site: shop}]
calls:
  - {at: 5s, node: till-1, open: order}
  - {at: 12s, node: till-1, append: order}
  - {at: 23s, node: till-1, append: order}
  - {at: 32s, node: till-1, append: order}
faults:
  - {at: 18s, for: 32s, partition: {nodes: edges, from: cores}}
  - {at: 18s, for: 10s, partition: till-1}
  - {at: 20s, for: 1s, restore: {nodes: till-1, ago: 10s, memory: true, no_rtc: true}}
  - {at: 25s, for: 1s, crash: till-1}
