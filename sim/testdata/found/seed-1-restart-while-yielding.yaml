# A resumed edge restarts while it lets its neighbour send the forgotten branch first. If the edge forgets that it waits,
# the core takes the edge's branch, and the neighbour drops three acknowledged messages.
length: 90s
nodes:
  cores: 1
  edges: [{name: till, count: 2, site: shop}]
calls:
  - {at: 2s, node: till-1, open: order}
  - {at: 16s, node: till-1, append: order, batch: 3}
  - {at: 19s, node: till-2, append: order}
  - {at: 23s, node: till-1, append: order, batch: 1}
  - {at: 35s, node: till-2, append: order}
  - {at: 40s, node: till-1, append: order}
  - {at: 42s, node: till-1, read: order}
faults:
  - {at: 4s, for: 46s, partition: {nodes: till-1, from: cores}}
  - {at: 4s, for: 64s, partition: {nodes: till-2, from: cores}}
  - {at: 20s, for: 5s, partition: till-1}
  - {at: 20s, for: 1s, restore: {nodes: till-1, ago: 10s, memory: true, no_rtc: true}}
  - {at: 56s, for: 1s, crash: till-1}
expect: {facts: [ops_reissued], without: [gave_way, op_orphaned]}
