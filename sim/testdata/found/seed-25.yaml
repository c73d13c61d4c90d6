# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m31.130499738s
settle: 4m
required: 0
messages: true
window: 1
timing: {}
nodes:
  - {core: core-1, drift: -19.5ppm}
  - {core: core-2, drift: -35.5ppm}
  - {core: core-3, drift: -21.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -28.5ppm, compress: true}
links:
  default: {delay: 103ms, jitter: 0s}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 1m26.417960154s, client: c3, node: edge-1, append: s0, space: store-42, target: 2, batch: 1, keyed: true}
  - {at: 1m26.506823006s, client: c3, node: edge-1, append: s0, space: store-42, target: 6, batch: 4, keyed: true, retries: [{after: 7.079s, always: true}]}
faults:
  - {at: 1m5.200130276s, for: 15.068707537s, partition: {nodes: [edge-1]}}
  - {at: 1m5.871943858s, for: 27.509203663s, clone: {nodes: [edge-1], ago: 2.2361283s, silent: true}}
  - {at: 1m22.32254731s, for: 11.659710795s, disk_full: {nodes: [core-3]}}
expect: {converge: true}
