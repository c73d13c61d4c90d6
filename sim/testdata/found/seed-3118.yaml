# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 16.031247023s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: 0.25ppm}
  - {core: core-2, drift: -37ppm}
  - {core: core-3, drift: -16ppm}
  - {edge: edge-1, drift: -5.75ppm, clock: -17h11m23.355937362s, ntp: true, compress: true}
  - {edge: edge-5, spaces: ["*"], drift: 43.5ppm, ntp: true}
links:
  default: {delay: 44ms, jitter: 0s}
time: {poll: 14.792936405s, servers: [{name: ntp-1, delay: 91.140948ms, jitter: 27.244263ms}, {name: ntp-2, delay: 20.404541ms, jitter: 5.53123ms, loss: 25.579645398891765%}, {name: ntp-3, delay: 99.622618ms, jitter: 90.626521ms}, {name: ntp-4, delay: 9.861904ms, jitter: 775.148µs}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 13.339210568s}
  - {at: 317.605759ms, client: c0, node: edge-1, append: s0, space: default}
  - {at: 4.28482052s, client: c0, node: edge-5, add: s0, space: default, target: 5}
  - {at: 6.852251953s, client: c5, node: edge-5, edit: s0, space: store-42, keyed: true}
  - {at: 6.878296801s, client: c2, node: edge-5, append: s0, space: default, batch: 2, core: true}
faults:
  - {at: 4.965225017s, for: 4.45457586s, partition: {nodes: [edge-5]}}
  - {at: 6.803484361s, for: 16.619304316s, clone: {nodes: [edge-5], ago: 2.972920418s, silent: true}}
  - {at: 11.311272639s, for: 17.622778284s, stream_loss: {nodes: [core-1, core-2, core-3], count: 22}}
  - {at: 15.854687042s, for: 1.162851206s, wipe: {nodes: [core-1], ago: 16.987603911s}}
expect: {converge: true}
