# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: "Two of five time sources lie while an edge wakes up and has not heard the core again."
length: 31.900583363s
settle: 4m
required: 0
messages: false
budget: 3
files: 19
timing: {}
nodes:
  - {core: core-1, drift: -17.5ppm}
  - {core: core-2, drift: 19.25ppm}
  - {core: core-3, drift: 27.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: 0.5ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: 36.5ppm, clock: 14365h24m0.029617269s, ntp: true, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: 10ppm}
  - {edge: edge-5, spaces: ["*"], drift: 40.25ppm}
links:
  default: {delay: 125.91906ms, jitter: 101.458844ms, reorder: 0.7089190174611271%, reorder_gap: 5, corrupt: 0.6860898000934033%}
time: {poll: 12.925533231s, servers: [{name: ntp-1, delay: 34.926629ms, jitter: 15.895515ms, conduct: lying, by: -40.247724ms, from: 8.531110529s, for: 39.016008316s}, {name: ntp-4, delay: 57.194905ms, jitter: 28.093501ms, conduct: lying, by: 14345h43m26.898146842s, from: 1.851807089s, for: 32.624775756s}, {name: ntp-3, delay: 27.556081ms, jitter: 907.116µs, loss: 8.405748172869477%}, {name: ntp-2, delay: 4.379939ms, jitter: 3.910916ms}]}
calls:
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns, ttl: 16.686624253s}
  - {at: 2ms, client: opener, node: edge-3, open: s1, space: store-42, keyed: true, order: turns, ttl: 16.686624253s}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat, ttl: 16.686624253s}
  - {at: 3ms, client: opener, node: edge-4, open: s2, space: store-42, keyed: true, order: chat, ttl: 16.686624253s}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: default, keyed: true, order: turns, ttl: 16.686624253s}
  - {at: 4ms, client: opener, node: edge-5, open: s3, space: store-42, keyed: true, order: turns, ttl: 16.686624253s}
  - {at: 5ms, client: opener, node: edge-5, open: s4, space: default, keyed: true, order: turns, ttl: 16.686624253s}
  - {at: 5ms, client: opener, node: edge-2, open: s4, space: store-42, keyed: true, order: turns, ttl: 16.686624253s}
  - {at: 4.199072105s, client: c2, node: edge-3, patch: s3, space: default, target: 1}
faults:
  - {at: 10.350204824s, for: 16.562929002s, pause: {nodes: [edge-2], suspend: true}}
expect: {converge: true}
