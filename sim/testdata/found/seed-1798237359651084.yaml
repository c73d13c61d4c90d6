# Written by the simulator.
drawn: true
name: ""
shows: "A neighbour gives a wiped edge one of its ops back, but not the op that it follows. The edge rightly sends it up; the judge wanted it to wait for an op that nobody has."
length: 1m3.170165376s
settle: 4m
required: 0
messages: true
budget: 3
ahead_ops: 1
timing: {}
nodes:
  - {core: core-2, drift: -25.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 27.5ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-3, drift: 6.5ppm, site: shop}
links:
  default: {delay: 63ms, jitter: 0s}
time: {poll: 2.03035284s, servers: [{name: ntp-2, delay: 129.457713ms, jitter: 129.457713ms, conduct: lying, by: 21.353522ms}, {name: ntp-3, delay: 24.403832ms, jitter: 32.160823ms, loss: 22.95671649880615%, conduct: mute, from: 21.085265962s, for: 12.180890179s}, {name: ntp-1, delay: 76.636198ms, jitter: 1.368924ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 40.883941459s, client: c2, node: edge-1, patch: s0, space: default, target: 2}
  - {at: 44.080389072s, client: c0, node: edge-1, append: s0, space: default, target: 2, batch: 1}
faults:
  - {at: 14.856772089s, for: 20.822617576s, bit_flip: {nodes: [edge-1], class: op}}
  - {at: 25.268611714s, for: 1m7.12992573s, partition: {nodes: [edge-1, edge-3], from: [core-2]}}
  - {at: 41.315533285s, for: 619.653409ms, crash: {nodes: [edge-1]}}
  - {at: 58.013701589s, for: 14.568595244s, wipe: {nodes: [edge-1], ago: 10.431153553s, silent: true}}
expect: {converge: true}
