# A memory snapshot has a patch without a key in its outbox, which the core gets before the snapshot is put back. An edge
# that stores its whole outbox again, instead of finding the first op that differs, stores the patch twice.
length: 50s
nodes: {cores: 1, edges: [till]}
calls:
  - {at: 2s, node: till, open: order}
  - {at: 7s, node: till, patch: order}
  - {at: 22s, node: till, append: order}
  - {at: 33s, node: till, append: order}
faults:
  - {at: 5s, for: 7s, partition: till}
  - {at: 28s, for: 10s, partition: till}
  - {at: 30s, for: 1s, restore: {nodes: till, ago: 20s, memory: true, no_rtc: true}}
expect: {facts: [ops_reissued]}
