# A till gives up damaged writes while the only neighbour that has them is away; no feed forks, and the writes come back with the neighbour.
#
# F4. The tills share writes without the core. Then till-2 is cut off, and till-1 reaches the core with three
# damaged writes that only till-2 has.
length: 8m
nodes:
  cores: 3
  edges: [{name: till, count: 2, site: shop}]
workload: {clients: 4, sessions: 2, every: 4s, until: 7m, same: 100%, keyed: 40%, batch: 2}
faults:
  - {at: 30s, for: 2m, partition: {nodes: edges, from: cores}}
  - {at: 100s, bit_flip: {nodes: till-1, class: unsent}}
  - {at: 101s, bit_flip: {nodes: till-1, class: unsent}}
  - {at: 102s, bit_flip: {nodes: till-1, class: unsent}}
  - {at: 110s, for: 4m, partition: till-2}
expect:
  acked: 250
  without: [forked, equivocation, fenced, gave_way, hash_lost, op_orphaned, ops_reissued, origin_renewed, regressed]
  counts:
    - {of: op_lost, at_least: 1}
    - {of: op_recovered, at_least: 4}
