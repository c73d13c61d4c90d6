# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 17.581272851s
settle: 4m
required: 0
messages: true
window: 3
timing: {}
nodes:
  - {core: core-2, drift: 38.25ppm}
  - {edge: edge-5, spaces: ["*"], drift: 44ppm}
links:
  default: {delay: 11ms, jitter: 0s}
time: {poll: 8.127310427s, servers: [{name: ntp-2, delay: 65.655997ms, jitter: 49.807541ms, loss: 15.02760436856585%}, {name: ntp-1, delay: 55.116001ms, jitter: 6.816587ms, loss: 6.753032779221163%}]}
calls:
  - {at: 1ms, client: opener, node: edge-5, open: s0, space: default, keyed: true, order: turns}
  - {at: 16.625691955s, client: c2, node: edge-5, patch: s0, space: default, target: 4}
  - {at: 16.937327892s, client: c0, node: edge-5, append: s0, space: default, target: 3, batch: 1}
  - {at: 17.157551717s, client: typist2, node: edge-5, text: s0, space: default, target: 1, keyed: true}
faults:
  - {at: 0s, for: 1m27.287826152s, slow_disk: {nodes: [edge-5], by: 852.419345ms}}
  - {at: 15.078478555s, for: 33.918709378s, clone: {nodes: [edge-5], ago: 1.772996087s, silent: true}}
expect: {converge: true}
