# A site works without the core, and one edge forks after a memory snapshot. Its branch reached the core first. So the
# messages that only its neighbour still had were dropped, and the neighbour's reply to them stayed hidden.
length: 70s
nodes:
  cores: 1
  edges: [{name: till, count: 2, site: shop}]
calls:
  - {at: 2s, node: till-1, open: order}
  - {at: 16s, node: till-1, append: order, batch: 3}
  - {at: 19s, node: till-2, append: order}
  - {at: 23s, node: till-1, append: order}
faults:
  - {at: 4s, for: 46s, partition: {nodes: till-1, from: cores}}
  - {at: 4s, for: 64s, partition: {nodes: till-2, from: cores}}
  - {at: 20s, for: 5s, partition: till-1}
  - {at: 20s, for: 1s, restore: {nodes: till-1, ago: 10s, memory: true, no_rtc: true}}
expect: {facts: [ops_reissued], without: [gave_way, op_orphaned]}
