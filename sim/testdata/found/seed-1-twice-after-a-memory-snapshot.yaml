# A resumed edge kept its origin, forked its feed, started again, and wrote on top of the fork. A neighbour took that write.
# The edge stored the write again when it healed the fork, so the message reached the core twice.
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
  - {at: 8s, for: 12s, partition: till-2}
  - {at: 18s, for: 32s, partition: {nodes: edges, from: cores}}
  - {at: 18s, for: 10s, partition: till-1}
  - {at: 20s, for: 1s, restore: {nodes: till-1, ago: 10s, memory: true}}
  - {at: 25s, for: 1s, crash: till-1}
