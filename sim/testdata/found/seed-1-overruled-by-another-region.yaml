# An edge is resumed from a snapshot of its memory, fails over, and gives two regions that are apart different writes under one number.
# The branch that the edge still has loses, and is stored again.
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
  - {edge: mall, region: us}
place:
  - {spaces: "*", in: [eu, us]}
workload: {clients: 2, nodes: [car], every: 3s, core: 30%, same: 50%, mix: {append: 70, patch: 10, read: 20}}
faults:
  - {at: 10s, for: 90s, partition: {nodes: eu-*, from: us-*}}
  - {at: 30s, for: 1s, restore: {nodes: car, ago: 15s, silent: true, memory: true, no_rtc: true}}
  - {at: 30s, for: 70s, partition: {nodes: car, from: eu-*}}
expect: {acked: 50, facts: [fork_overruled]}
