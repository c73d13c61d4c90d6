# An edge is put back as it was minutes ago; it takes a new origin and reuses no number.
#
# F36. Once its directory shows that it is a copy; once the whole disk was put
# back and nobody can tell.
length: 12m
nodes: {cores: 3, edges: 3}
workload: {clients: 6, sessions: 3, every: 3s, until: 11m, roam: 10%, same: 40%, keyed: 40%, core: 30%, batch: 2}
faults:
  - {at: 4m, for: 10s, restore: {nodes: edge-1, ago: 2m}}
  - {at: 8m, for: 10s, restore: {nodes: edge-2, ago: 3m, silent: true}}
expect:
  acked: 270
  facts: [storage_moved]
  without: [regressed, forked, origin_renewed]
