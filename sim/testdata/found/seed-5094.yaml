# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 27.864580838s
settle: 4m
required: 0
messages: false
window: 1
timing: {}
nodes:
  - {core: core-3, drift: 6.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 45ppm}
  - {edge: edge-3, spaces: ["*"], drift: 1ppm}
links:
  default: {delay: 141ms, jitter: 0s}
time: {poll: 15.723697725s, servers: [{name: ntp-4, delay: 23.198603ms, jitter: 13.920486ms, loss: 15.15716821421462%, conduct: lying, by: -37m45.216819277s, from: 19.031069266s, for: 7.634976754s}, {name: ntp-3, delay: 1.007968ms, jitter: 328.712µs, conduct: denying, from: 21.835192887s, for: 33.515444267s}, {name: ntp-2, delay: 3.087326ms, jitter: 304.148µs, loss: 29.190172595287894%}, {name: ntp-1, delay: 3.379685ms, jitter: 1.665247ms}, {name: ntp-5, delay: 8.367336ms, jitter: 32.336µs}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 31.69122026s}
  - {at: 16.974107895s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 22.647403865s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 26.681411956s, client: c0, node: edge-3, patch: s0, space: default}
faults:
  - {at: 16.753181848s, for: 17.889497812s, slow_disk: {nodes: [edge-3], by: 4.725864498s}}
  - {at: 23.937848038s, for: 2.1115895s, upgrade: {nodes: [edge-3]}}
expect: {converge: true}
