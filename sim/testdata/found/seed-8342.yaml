# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 4.900261464s
settle: 4m
required: 0
messages: true
window: 1
timing: {}
nodes:
  - {core: core-3, drift: 36.25ppm}
  - {edge: edge-4, spaces: ["*"], drift: 22.5ppm, clock: 13h0m52.488800956s}
links:
  default: {delay: 12ms, jitter: 0s}
time: {poll: 7.325276886s, servers: [{name: ntp-1, delay: 12.072918ms, jitter: 2.62547ms}, {name: ntp-2, delay: 8.056531ms, jitter: 5.26895ms}, {name: ntp-3, delay: 19.467066ms, jitter: 17.62948ms}]}
calls:
  - {at: 276.244276ms, client: c3, node: edge-4, append: s0, space: store-42, target: 1, keyed: true}
  - {at: 1.238558983s, client: c3, node: edge-4, open: o1, space: store-42, target: 7, keyed: true, order: chat}
  - {at: 4.513945601s, client: c3, node: edge-4, open: s0, space: store-42, target: 1, keyed: true, order: turns}
faults:
  - {at: 0s, for: 1m45.690033163s, slow_disk: {nodes: [edge-4], by: 2.658583274s}}
expect: {converge: true}
