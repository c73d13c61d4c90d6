# Written by the simulator.
drawn: true
ahead_ops: 1
name: ""
shows: "An edge that lost commits holds a damaged op of a session that the core has forgotten: repair and fork waited for each other."
length: 1m3.302191468s
settle: 4m
required: 0
messages: true
window: 1
budget: 1
commit_ops: 7
retention: 5.864590651s
timing: {}
nodes:
  - {core: core-1, drift: 40.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 1.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: 48ppm}
links:
  default: {delay: 75ms, jitter: 0s}
time: {poll: 1.225579687s, servers: [{name: ntp-1, delay: 25.028453ms, jitter: 1.452878ms, conduct: lying, by: -26.542474ms}, {name: ntp-2, delay: 23.90489ms, jitter: 23.90489ms, conduct: mute, from: 21.079522497s, for: 19.671757222s}, {name: ntp-3, delay: 99.042303ms, jitter: 5.469214ms, conduct: lying, by: -28.220243ms}, {name: ntp-4, delay: 48.213218ms, jitter: 6.974346ms, loss: 23.360015417262758%}, {name: ntp-5, delay: 92.462462ms, jitter: 92.462462ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 34.947656352s}
  - {at: 12.886126466s, client: c4, node: edge-1, append: s0, space: default, target: 4, keyed: true}
  - {at: 15.759530616s, client: c3, node: edge-2, append: s0, space: default, keyed: true}
  - {at: 18.023382095s, client: c0, node: edge-1, append: s0, space: default, target: 4, batch: 1}
faults:
  - {at: 4.752570848s, for: 21.070460923s, slow_disk: {nodes: [edge-1], by: 1.671919609s}}
  - {at: 20.980902426s, for: 10.980168991s, lose_synced: {nodes: [edge-1], ago: 4.553686083s}}
  - {at: 21.957376272s, for: 4m50.758059042s, partition: {nodes: [edge-1]}}
  - {at: 52.276636245s, for: 3.065143124s, bit_flip: {nodes: [edge-1], class: op}}
expect: {converge: true}
