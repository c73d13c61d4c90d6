# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: "A frame is refused for a gap, which other content fills in the same commit: the fork is kept as evidence too."
length: 44.922513736s
settle: 4m
required: 0
messages: false
files: 3
rollouts: 4
timing: {}
nodes:
  - {core: core-1, drift: -5.75ppm}
  - {core: core-2, drift: -17.5ppm}
  - {core: core-3, drift: -15.5ppm}
  - {edge: edge-1, spaces: ["*"], guests: 4.533432237s, drift: -27.75ppm}
  - {edge: edge-2, guests: 9.150713445s, drift: 9.75ppm, clock: -14.458993838s}
  - {edge: edge-3, guests: 26.87908988s, drift: 21.25ppm, ntp: true}
links:
  default: {delay: 40ms, jitter: 0s}
time: {poll: 12.686341561s, servers: [{name: ntp-1, delay: 21.316593ms, jitter: 20.644193ms}, {name: ntp-2, delay: 9.708336ms, jitter: 3.530296ms}, {name: ntp-3, delay: 72.129625ms, jitter: 65.196022ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 2.544351147s, client: c6, node: edge-1, open: o0, space: default, order: turns}
  - {at: 17.240561491s, client: c0, node: edge-1, append: o0, space: default, target: 2, batch: 2}
  - {at: 21.83278546s, client: c0, node: edge-1, append: s0, space: default, target: 3, batch: 3, core: true}
faults:
  - {at: 322.252195ms, for: 43.319641958s, disk_full: {nodes: [core-1]}}
  - {at: 8.466501859s, for: 2.943769404s, stream_loss: {nodes: [core-1, core-2, core-3], count: 26}}
  - {at: 17.613069233s, for: 5.595068006s, partition: {nodes: [edge-1]}}
  - {at: 18.990627149s, for: 30.642817859s, clone: {nodes: [edge-1], ago: 2.23437907s, silent: true}}
expect: {converge: true}
