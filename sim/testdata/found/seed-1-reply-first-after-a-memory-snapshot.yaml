# A resumed edge kept its origin. A neighbour took the edge's branch, replied, and reached the core first. The reply was
# shown without its question, because the core had another op under the question's number.
length: 70s
nodes:
  cores: 1
  edges: [{name: till, count: 2, site: shop}]
calls:
  - {at: 5s, node: till-1, open: order}
  - {at: 12s, node: till-1, append: order}
  - {at: 23s, node: till-1, append: order}
  - {at: 37s, node: till-2, read: order}
  - {at: 38s, node: till-2, append: order}
  - {at: 62s, node: core-1, read: order}
faults:
  - {at: 8s, for: 12s, partition: till-2}
  - {at: 18s, for: 24s, partition: {nodes: edges, from: cores}}
  - {at: 20s, for: 1s, restore: {nodes: till-1, ago: 10s, memory: true}}
  - {at: 40s, for: 25s, partition: till-1}
