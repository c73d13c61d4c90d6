# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 3m49.6875s
settle: 4m
required: 0
messages: true
ahead_ops: 1
retention: 1m34.946223594s
mixed: 50
files: 4
timing: {}
nodes:
  - {core: core-1, drift: -15.75ppm}
  - {core: core-2, drift: -28.75ppm}
  - {core: core-3, drift: -4ppm}
  - {edge: edge-1, spaces: ["*"], drift: -22.25ppm, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 9ppm, join: 1m0.125819531s, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -36.5ppm, ntp: true, compress: true, site: yard}
links:
  default: {delay: 34.966887ms, jitter: 12.231284ms}
time: {poll: 4.753294582s, servers: [{name: ntp-1, delay: 1.349091ms, jitter: 1.10986ms}, {name: ntp-2, delay: 3.854181ms, jitter: 3.512447ms}, {name: ntp-3, delay: 21.347396ms, jitter: 8.626026ms, loss: 14.739720091479538%}, {name: ntp-4, delay: 28.231596ms, jitter: 1.756585ms, loss: 13.511560519881566%}, {name: ntp-5, delay: 11.548437ms, jitter: 11.259106ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 21.417793879s}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns, ttl: 21.417793879s}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: store-42, keyed: true, order: turns, ttl: 21.417793879s}
  - {at: 16.820035769s, client: c2, node: edge-4, patch: s0, space: default, target: 1, core: true, keyed: true, retries: [{after: 3m43.155616106s, always: true}]}
  - {at: 17.740453916s, client: c4, node: core-3, append: s0, space: default, target: 1, keyed: true}
  - {at: 18.725676934s, client: c2, node: edge-4, patch: s0, space: default, large: true, keyed: true}
  - {at: 1m56.549629838s, client: c2, node: edge-4, open: s0, space: default, target: 7, keyed: true, order: turns, ttl: 21.417793879s}
  - {at: 1m57.047742388s, client: c2, node: edge-4, append: s0, space: default, target: 4, keyed: true}
  - {at: 2m22.380813215s, client: c3, node: core-1, open: s0, space: store-42, target: 3, keyed: true, order: turns, ttl: 21.417793879s}
  - {at: 2m22.945258483s, client: c0, node: core-2, append: s0, space: default, target: 3, keyed: true}
  - {at: 2m41.898299278s, client: c2, node: edge-2, redact: s0, space: default, target: 5, keyed: true}
  - {at: 2m49.746410165s, client: c0, node: core-2, redact: s0, space: default, target: 1}
  - {at: 3m11.789158423s, client: c2, node: edge-4, open: o0, space: default, target: 7, order: turns, ttl: 21.417793879s}
  - {at: 3m12.138169297s, client: c0, node: core-2, append: s0, space: default, target: 5, keyed: true}
  - {at: 3m14.086371495s, client: c2, node: edge-4, append: s0, space: default, target: 3}
  - {at: 3m35.89266515s, client: c0, node: edge-2, append: s0, space: default, target: 1, keyed: true}
  - {at: 3m39.430650401s, client: c0, node: edge-2, patch: s0, space: default, target: 1, keyed: true}
faults:
  - {at: 6.763985271s, for: 1m49.007373165s, partition: {nodes: [edge-1, edge-2, edge-4], from: [core-1, core-2, core-3]}}
expect: {converge: true}
