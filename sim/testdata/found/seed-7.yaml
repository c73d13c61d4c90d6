# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 25.506604068s
settle: 4m
required: 0
messages: false
window: 3
timing: {}
nodes:
  - {core: core-3, drift: -6.75ppm}
  - {edge: edge-4, spaces: ["*"], drift: -31.5ppm, ntp: true}
links:
  default: {delay: 43ms, jitter: 0s}
time: {poll: 1.554011994s, servers: [{name: ntp-1, delay: 89.110228ms, jitter: 70.448825ms, loss: 0.11101079425996363%}, {name: ntp-2, delay: 6.086483ms, jitter: 4.429057ms}, {name: ntp-3, delay: 22.223767ms, jitter: 8.136235ms, loss: 22.700079170136733%}, {name: ntp-4, delay: 54.027951ms, jitter: 30.420205ms}]}
calls:
  - {at: 5ms, client: opener, node: edge-4, open: s4, space: default, keyed: true, order: turns}
  - {at: 319.561038ms, client: c3, node: edge-4, open: o0, space: default, target: 6, order: chat}
  - {at: 5.124119379s, client: c0, node: edge-4, append: s4, space: default, target: 2, reuse: true}
  - {at: 11.729929223s, client: c2, node: edge-4, append: o0, space: default, target: 6}
  - {at: 14.93676921s, client: c3, node: edge-4, redact: o0, space: default, target: 4}
  - {at: 24.416913369s, client: c1, node: edge-4, edit: o0, space: default, keyed: true}
faults:
  - {at: 5.288325669s, for: 300.156603ms, restore: {nodes: [edge-4], ago: 1.880256827s, silent: true}}
  - {at: 5.288325669s, for: 9.23392637s, partition: {nodes: [edge-4]}}
expect: {converge: true}
