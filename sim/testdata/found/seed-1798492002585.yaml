# The checker concluded that a value which was given up had lost against an earlier one.
drawn: true
name: ""
shows: ""
length: 49.211057484s
settle: 4m
required: 0
messages: false
window: 1
spread_leaders: true
whole_spaces: true
wide: 1
files: 13
timing: {}
nodes:
  - {core: core-1, drift: -12.5ppm}
  - {edge: edge-4, spaces: ["*"], drift: -1.25ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: -5ppm}
links:
  default: {delay: 90ms, jitter: 0s}
time: {poll: 1.088918913s, servers: [{name: ntp-2, delay: 43.479738ms, jitter: 24.270664ms}, {name: ntp-1, delay: 10.861421ms, jitter: 9.110436ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 5.931279837s, client: c1, node: edge-5, patch: s0, space: store-42, target: 6, keyed: true}
  - {at: 19.00843715s, client: c3, node: edge-4, patch: s0, space: store-42, target: 6, keyed: true}
  - {at: 26.698042782s, client: c3, node: edge-5, patch: s0, space: store-42, target: 4, keyed: true}
  - {at: 49.079837089s, client: c1, node: edge-4, read: s0, space: store-42, target: 7, keyed: true}
faults:
  - {at: 7.927925213s, for: 20.987972864s, partition: {nodes: [edge-4], from: [core-1]}}
  - {at: 21.045408253s, bit_flip: {nodes: [edge-4], class: unsent}}
expect: {converge: true}
