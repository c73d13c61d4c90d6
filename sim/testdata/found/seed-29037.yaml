# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m17.908372073s
settle: 15m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: 9.25ppm}
  - {edge: edge-2, spaces: ["*"], drift: 8.5ppm, clock: -34.458265697s}
links:
  default: {delay: 109ms, jitter: 0s}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 49.452705566s, client: c3, node: core-1, append: s0, space: default, target: 1, keyed: true, if_match: true}
  - {at: 53.405578657s, client: c2, node: edge-2, append: s0, space: default, target: 4}
faults:
  - {at: 11.348299642s, for: 46.504869565s, clone: {nodes: [edge-2], ago: 33.094888ms, silent: true}}
  - {at: 40.240718264s, for: 20.832227386s, disk_full: {nodes: [edge-2]}}
expect: {converge: true}
