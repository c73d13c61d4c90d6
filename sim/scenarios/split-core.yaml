# The core is split in two, then in three; only a majority takes frames, every edge goes on, and one history comes out.
#
# F15, F21 without the removal.
length: 12m
nodes: {cores: 3, edges: 4}
workload: {clients: 6, sessions: 3, every: 4s, until: 11m, roam: 10%, same: 40%, keyed: 40%, core: 30%, at_cores: true}
faults:
  - {at: 2m, for: 2m, split: [[core-1, edge-1, edge-2], [core-2, core-3, edge-3, edge-4]]}
  - {at: 6m, for: 2m, split: [[core-1, edge-1], [core-2, edge-2], [core-3, edge-3, edge-4]]}
  - {at: 9m, for: 1m, partition: {nodes: core-3, from: core-1, direction: to}}
expect:
  acked: 300
  at_core: 51
  counts:
    - {of: at_core, during: 125s-4m, nodes: core-1, at_most: 0}
    - {of: degraded, during: 125s-4m, nodes: core-1, at_least: 6}
    - {of: at_core, during: 130s-4m, nodes: [core-2, core-3, edge-3, edge-4], at_least: 10}
    - {of: at_core, during: 365s-8m, at_most: 0}
    - {of: local, during: 365s-8m, at_least: 15}
    - {of: degraded, during: 9m-10m, at_least: 1}
