# A till that was in sync reads large values offline, and the core keeps one that got level core when every edge is lost.
length: 1m
nodes:
  cores: 3
  edges: [till, office]
calls:
  - {at: 10s, node: office, open: order}
  - {at: 12s, node: office, append: order, large: true, core: true}
  - {at: 15s, node: core-1, patch: order, large: true, core: true}
  - {at: 45s, node: till, read: order}
  - {at: 50s, node: office, edit: order, large: true, core: true}
faults:
  - {at: 25s, for: 28s, partition: till}
  - {at: 54s, leave: [till, office]}
expect:
  acked: 4
  counts:
    - {of: value_at_core, at_least: 3}
    - {of: value_read_offline, at_least: 1}
