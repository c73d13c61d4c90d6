# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m31.468740923s
settle: 4m
required: 0
messages: false
timing: {}
nodes:
  - {core: core-1, drift: 39ppm}
  - {core: core-2, drift: 49ppm}
  - {core: core-3, drift: 41ppm}
  - {edge: edge-1, spaces: ["*"], drift: 18.25ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: -6ppm, compress: true}
links:
  default: {delay: 7ms, jitter: 0s}
time: {poll: 8.565830734s, servers: [{name: ntp-4, delay: 95.561264ms, jitter: 30.200634ms, loss: 17.492845228248993%, conduct: mute, from: 14.114606647s, for: 27.574495214s}, {name: ntp-1, delay: 19.236975ms, jitter: 8.498433ms, conduct: denying, from: 20.830695716s, for: 22.356206527s}, {name: ntp-2, delay: 29.985545ms, jitter: 15.827265ms}, {name: ntp-3, delay: 4.666901ms, jitter: 3.673281ms, loss: 18.923724632363517%}]}
calls:
  - {at: 48.210971546s, client: c0, node: edge-1, open: o1, space: default, target: 7, keyed: true, order: turns, ttl: 9.68612568s}
faults:
  - {at: 0s, for: 1m31.468740923s, slow_disk: {nodes: [core-1, core-2, core-3], by: 4.684165488s}}
  - {at: 26.633904627s, for: 13.184925421s, restore: {nodes: [edge-1], ago: 2.854413455s}}
  - {at: 48.084286481s, for: 5.259323463s, partition: {nodes: [core-2], direction: to}}
  - {at: 49.373325302s, for: 21.877210609s, crash: {nodes: [edge-2]}}
expect: {converge: true}
