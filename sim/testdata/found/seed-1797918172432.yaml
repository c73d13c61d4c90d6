# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: "Damaged ops are mended by forgetting their session, not by a repair: an edge that came meanwhile was never sent the rest."
length: 42.578258238s
settle: 4m
required: 0
messages: true
retention: 11.012961342s
files: 15
timing: {}
nodes:
  - {core: core-2, drift: -40.5ppm}
  - {core: core-3, drift: 38.5ppm}
  - {edge: edge-1, drift: -8.25ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: -12.25ppm, clock: -58m37.476115916s, ntp: true, join: 33.887420922s}
links:
  default: {delay: 85ms, jitter: 0s}
time: {poll: 7.389492554s, servers: [{name: ntp-1, delay: 85.102124ms, jitter: 43.59616ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2.139686228s, client: c2, node: edge-1, patch: o1, space: default, target: 4, keyed: true}
  - {at: 2.708642143s, client: c0, node: edge-1, add: s1, space: default, target: 7, if_match: true}
  - {at: 2.948649118s, client: c2, node: edge-1, append: s0, space: default, target: 7, keyed: true}
  - {at: 13.747401166s, client: c0, node: edge-1, insert: s2, space: default, target: 7, keyed: true}
  - {at: 17.520252949s, client: c2, node: edge-1, move: s0, space: default, target: 3, keyed: true, to: ended}
faults:
  - {at: 17.37185755s, for: 436.533729ms, bit_flip: {nodes: [core-3], class: op}}
  - {at: 28.453398568s, for: 11.160004386s, bit_flip: {nodes: [core-3], class: op}}
  - {at: 32.62263121s, for: 16.352850725s, partition: {nodes: [core-2, core-3, edge-1], direction: to}}
expect: {converge: true}
