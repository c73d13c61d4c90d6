# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m9.071394113s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-3, drift: 40.5ppm}
  - {edge: edge-3, drift: 15.25ppm, clock: 18h22m23.382722365s, ntp: true}
links:
  default: {delay: 37ms, jitter: 0s}
time: {poll: 14.345960284s, servers: [{name: ntp-2, delay: 7.247285ms, jitter: 2.388843ms, conduct: lying, by: 85.010076ms, from: 27.990823596s, for: 1.416495336s}, {name: ntp-4, delay: 48.662239ms, jitter: 47.07281ms, loss: 9.686884791935074%, conduct: mute, from: 35.037512829s, for: 1.994279745s}, {name: ntp-1, delay: 33.204765ms, jitter: 22.240731ms}, {name: ntp-3, delay: 26.457973ms, jitter: 9.954805ms}]}
calls:
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 40.625586922s, client: c1, node: edge-3, append: s2, space: default, batch: 1}
faults:
  - {at: 16.711140363s, for: 3.894882283s, stop: {nodes: [edge-3]}}
  - {at: 19.979477789s, for: 34.996083612s, partition: {nodes: [edge-3]}}
  - {at: 54.31091038s, for: 7.69442868s, partition: {nodes: [edge-3]}}
  - {at: 1m7.848673164s, for: 3.456745347s, disk_full: {nodes: [edge-3]}}
expect: {converge: true}
