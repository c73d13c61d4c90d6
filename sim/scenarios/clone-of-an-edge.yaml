# A virtual machine is cloned, and two edges of one name run at once; no number is used for two ops, and both keep their work.
#
# F35. The second clone includes the memory, so it goes on under the same origin: the core notices.
length: 10m
nodes: {cores: 3, edges: 3}
workload: {clients: 6, sessions: 3, every: 3s, until: 9m, roam: 10%, same: 40%, keyed: 40%, core: 20%, batch: 2}
faults:
  - {at: 2m, for: 2m, clone: {nodes: edge-1, ago: 20s}}
  - {at: 6m, for: 2m, clone: {nodes: edge-2, ago: 20s, memory: true, no_rtc: true}}
expect:
  acked: 240
  facts: [storage_moved, regressed, origin_renewed]
