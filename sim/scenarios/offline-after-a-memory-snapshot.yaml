# A running edge is put back from a snapshot of its memory and then works for 24 minutes without its uplink; its feed forks, and all its writes reach the core.
#
# F36. The edge has no hardware clock, so it uses numbers again that the core has. When the uplink is back, the edge
# stores the thousands of messages of its branch again under a new origin.
length: 30m
nodes: {cores: 3, edges: 2}
workload: {clients: 4, sessions: 8, every: 4s, until: 25m, nodes: [edge-1], batch: 3, mix: {append: 100}}
faults:
  - {at: 2m, for: 2s, restore: {nodes: edge-1, ago: 1m, memory: true, no_rtc: true}}
  - {at: 2m, for: 24m, partition: edge-1}
expect:
  acked: 1400
  facts: [ops_reissued]
