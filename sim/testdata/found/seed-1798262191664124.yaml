# Written by the simulator.
drawn: true
name: ""
shows: "A clone that never reached the core is destroyed. Its feed ends where the others have a fold, and the judge missed the fork before that fold."
length: 55.229537542s
settle: 4m
required: 0
messages: false
spread_leaders: true
ahead_ops: 1
retention: 3.656979509s
files: 16
timing: {}
nodes:
  - {core: core-1, drift: -10ppm}
  - {core: core-2, drift: -30.25ppm}
  - {core: core-3, drift: -3ppm}
  - {edge: edge-3, drift: 23.75ppm, join: 4.429619499s}
links:
  default: {delay: 120ms, jitter: 0s}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 4.623347366s, client: c0, node: edge-3, append: s0, space: default, target: 6, batch: 2, if_match: true}
  - {at: 9.53522019s, client: c0, node: edge-3, open: o1, space: default, target: 7, keyed: true, order: chat}
  - {at: 16.703249774s, client: c0, node: edge-3, append: s1, space: default, target: 7, keyed: true}
  - {at: 20.82680036s, client: c0, node: edge-3, append: s0, space: default, target: 6, keyed: true}
  - {at: 20.852390915s, client: c0, node: edge-3, redact: s0, space: default, target: 7, keyed: true, if_match: true}
  - {at: 33.951492476s, client: c2, node: edge-3, append: o1, space: default, target: 1, batch: 1, keyed: true}
  - {at: 34.787749208s, client: c2, node: edge-3, open: o0, space: default, target: 2, keyed: true, order: turns}
  - {at: 39.492916605s, client: c0, node: core-3, move: s0, space: default, target: 6, to: ended}
faults:
  - {at: 6.663784135s, for: 14.060999854s, revoke: {nodes: [edge-3], from: [core-1]}}
  - {at: 19.21639208s, for: 39.886595736s, clone: {nodes: [edge-3], ago: 4.343254208s, silent: true}}
expect: {converge: true}
