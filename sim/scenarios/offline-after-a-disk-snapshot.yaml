# An edge is put back from a snapshot of its disk and then works for 24 minutes without its uplink; nothing forks, and all its writes reach the core.
#
# F36. The edge cannot tell that its disk is a copy. It starts under a new origin like after any other stop, so the
# thousands of messages that it takes meanwhile collide with nothing.
length: 30m
nodes: {cores: 3, edges: 2}
workload: {clients: 4, sessions: 8, every: 4s, until: 25m, nodes: [edge-1], batch: 3, mix: {append: 100}}
faults:
  - {at: 2m, for: 2s, restore: {nodes: edge-1, ago: 1m, silent: true}}
  - {at: 2m, for: 24m, partition: edge-1}
expect:
  acked: 1400
  facts: [unreachable]
  without: [forked, ops_reissued]
