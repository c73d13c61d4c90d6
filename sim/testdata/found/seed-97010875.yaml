# A clone writes where the original could not yet leave its origin: the disk is full, in two spaces.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 50s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1}
  - {edge: edge-1, spaces: ["*"]}
links:
  default: {delay: 20ms, jitter: 0s}
calls:
  - {at: 1s, client: c0, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2s, client: c0, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 12.3s, client: c0, node: edge-1, append: s0, space: store-42, batch: 1}
  - {at: 12.6s, client: c0, node: edge-1, append: s0, space: store-42, batch: 1}
  - {at: 14s, client: c0, node: edge-1, append: s0, space: default, batch: 1}
  - {at: 14.3s, client: c0, node: edge-1, append: s0, space: default, batch: 1}
  - {at: 14.6s, client: c0, node: edge-1, append: s0, space: default, batch: 1}
faults:
  - {at: 10s, for: 15s, clone: {nodes: [edge-1], ago: 1ms, silent: true}}
  - {at: 11s, for: 12s, disk_full: {nodes: [edge-1]}}
expect: {converge: true}
