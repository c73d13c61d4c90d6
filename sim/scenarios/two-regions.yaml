# Two regions are cut apart, and then one is down. Its edge fails over and returns, and its pinned space stays at home.
length: 100s
identities: true
nodes:
  - {core: eu-1, region: eu}
  - {core: us-1, region: us}
  - {edge: clinic, region: eu, spaces: [patients]}
  - {edge: shop, region: us}
place:
  - {spaces: "*", in: [eu, us]}
  - {spaces: patients, in: [eu], pin: true}
workload: {clients: 4, spaces: [default, patients], every: 2s, core: 50%, remote: 50%}
faults:
  - {at: 15s, for: 20s, partition: {nodes: eu-1, from: us-1}}
  - {at: 30s, for: 60s, crash: eu-1}
expect:
  acked: 100
  counts:
    - {of: failed_over, at_least: 1}
    - {of: write_at_remote, at_least: 1}
