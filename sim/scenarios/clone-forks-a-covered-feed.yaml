# A clone writes on in a feed that has ended and that a checkpoint covers; the fork is seen, and both branches are kept.
#
# F35. The clone is a memory snapshot without a hardware clock. The till has restarted twice since, and each core node once.
length: 150s
wide: 1
nodes: {cores: 3, edges: [till, kiosk, office]}
workload: {clients: 4, sessions: 2, every: 2s, until: 140s, same: 40%, keyed: 40%, batch: 2}
faults:
  - {at: 30s, for: 1s, stop: till}
  - {at: 45s, for: 1s, crash: till}
  - {at: 60s, for: 1s, stop: core-1}
  - {at: 65s, for: 1s, stop: core-2}
  - {at: 70s, for: 1s, stop: core-3}
  - {at: 89s, for: 20s, partition: till}
  - {at: 90s, for: 50s, clone: {nodes: till, ago: 75s, memory: true, no_rtc: true}}
expect:
  acked: 100
  facts: [covered_feed_forked, ops_reissued]
