# An edge is resumed from a snapshot of its memory, and fails over while two regions are apart. It kept its origin, so
# the regions got different writes under one number, and writes at level core were lost.
length: 2m
identities: true
nodes:
  - {core: eu-1, region: eu}
  - {core: eu-2, region: eu}
  - {core: eu-3, region: eu}
  - {core: us-1, region: us}
  - {core: us-2, region: us}
  - {core: us-3, region: us}
  - {edge: car, region: eu}
  - {edge: shop, region: eu}
  - {edge: mall, region: us}
place:
  - {spaces: "*", in: [us, eu]}
workload: {clients: 3, every: 3s, core: 30%, same: 50%, mix: {append: 70, patch: 10, read: 20}}
faults:
  - {at: 10s, for: 90s, partition: {nodes: eu-*, from: us-*}}
  - {at: 30s, for: 1s, restore: {nodes: car, ago: 15s, silent: true, memory: true}}
  - {at: 30s, for: 70s, partition: {nodes: car, from: eu-*}}
expect: {acked: 50, facts: [resume_noticed, failed_over], without: [fork_overruled]}
