# Ten of thirty shops lose their thin uplink for a weekend, go on serving customers, and catch up on Monday.
length: 50h
timing: {sweep: 1m}                # less housekeeping makes a long run faster
nodes:
  cores: 3
  edges:                           # each shop has its own space
    - {name: north, count: 10, shared: {space: store-north, by: 1}}
    - {name: south, count: 20, shared: {space: store-south, by: 1}}
links:
  between: [{nodes: edges, delay: 40ms, bandwidth: 256kbit}]
workload: {spaces: [store-*], every: 5m, words: 50}
faults:
  - {at: 1h, for: 48h, partition: north-*}
expect: {acked: 17000, within: 1m}
