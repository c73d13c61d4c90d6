# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m9.763040678s
settle: 4m
required: 0
messages: false
timing: {}
nodes:
  - {core: core-1, drift: 22ppm}
  - {core: core-2, drift: 0.75ppm}
  - {core: core-3, drift: -2.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 4.75ppm, clock: 497.177742ms}
  - {edge: edge-2, spaces: ["*"], drift: 32ppm}
  - {edge: edge-3, spaces: ["*"], drift: 23.5ppm}
  - {edge: edge-4, spaces: ["*"], drift: -36.75ppm}
  - {edge: edge-5, drift: 49.25ppm}
links:
  default: {delay: 91ms, jitter: 0s}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 4.187177984s, client: c0, node: edge-1, append: s1, space: default, batch: 4, keyed: true}
  - {at: 4.222309793s, client: c2, node: edge-2, append: s0, space: default, target: 1, batch: 4, keyed: true, retries: [{after: 886ms}]}
  - {at: 4.517058755s, client: c3, node: edge-2, append: s0, space: default, target: 1, batch: 3}
  - {at: 55.242354049s, client: c2, node: edge-5, append: s1, space: default, target: 5, batch: 4, keyed: true, retries: [{after: 8.262s, node: edge-2}]}
  - {at: 56.378002207s, client: c4, node: edge-2, append: s0, space: default, target: 7, batch: 5, keyed: true, retries: [{after: 4.664s}]}
  - {at: 1m0.912898582s, client: c4, node: edge-2, append: s0, space: default, batch: 1, core: true, keyed: true, retries: [{after: 4.396s}]}
  - {at: 1m1.829778564s, client: c4, node: edge-2, add: s0, space: default, keyed: true, retries: [{after: 4.575s}, {after: 5.051s}]}
faults:
  - {at: 5.480002004s, for: 1.22437644s, crash: {nodes: [edge-3]}}
  - {at: 9.485969957s, for: 6.244002104s, bit_flip: {nodes: [edge-2], class: op}}
  - {at: 40.53327872s, for: 30.968703896s, crash: {nodes: [edge-5]}}
  - {at: 59.380644053s, for: 3.90733258s, restore: {nodes: [edge-2], ago: 5.085111616s, silent: true}}
expect: {converge: true}
