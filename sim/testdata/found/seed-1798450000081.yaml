# An edge with history gets the outline of an op of its own back, and the session is erased. The edge tried for ever to send the op, and never asked
# for the receipts that make that needless.
drawn: true
name: ""
shows: ""
length: 58.146469782s
settle: 4m
required: 0
messages: false
commit_ops: 3
pack_frames: true
ahead_ops: 1
wide: 3
history: 10.258255466s
retention: 17.718238629s
timing: {}
nodes:
  - {core: core-1, drift: -40.25ppm}
  - {core: core-2, drift: -7.5ppm}
  - {core: core-3, drift: -43.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 18.75ppm}
  - {edge: edge-3, spaces: ["*"], drift: 13.75ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 10.25ppm, ntp: true}
links:
  default: {delay: 105.301178ms, jitter: 99.87611ms}
time: {poll: 1.006747493s, servers: [{name: ntp-3, delay: 11.472675ms, jitter: 11.472675ms, conduct: lying, by: -1.48787ms}, {name: ntp-1, delay: 102.736856ms, jitter: 319.488µs, conduct: denying, from: 23.484759501s, for: 1.42190118s}, {name: ntp-5, delay: 31.417842ms, jitter: 8.625072ms, conduct: lying, by: -11.648277ms}, {name: ntp-2, delay: 28.887687ms, jitter: 8.917196ms}, {name: ntp-4, delay: 97.196543ms, jitter: 21.909923ms, conduct: mute, from: 21.419205362s, for: 18.591701714s}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 715.639234ms, client: c2, node: edge-3, add: s0, space: default, target: 4, keyed: true}
  - {at: 1.014387594s, client: c3, node: edge-4, append: s0, space: default, target: 5, batch: 1}
  - {at: 1.175139151s, client: c3, node: edge-4, patch: s0, space: default, target: 5, keyed: true}
  - {at: 1.484639492s, client: c3, node: edge-4, move: s0, space: default, keyed: true, to: reopened}
  - {at: 2.097617478s, client: c3, node: edge-4, add: s0, space: default, target: 2, keyed: true}
  - {at: 14.372550934s, client: c3, node: edge-4, append: s0, space: default, target: 6, batch: 1}
  - {at: 14.584569323s, client: c0, node: edge-4, insert: o0, space: default, target: 2, keyed: true}
  - {at: 14.672423783s, client: c3, node: edge-4, append: s0, space: default, target: 7, batch: 1, keyed: true}
  - {at: 21.020090323s, client: c2, node: edge-4, append: s0, space: default, target: 7}
  - {at: 21.348941909s, client: c1, node: edge-4, append: s0, space: default, target: 4}
  - {at: 57.470462673s, client: c3, node: edge-3, erase: s0, space: default, keyed: true}
faults:
  - {at: 1.693253351s, for: 33.698337535s, clone: {nodes: [edge-4], ago: 12.40990312s}}
  - {at: 8.65092713s, for: 34.14516622s, stop: {nodes: [core-2]}}
  - {at: 20.831205656s, for: 13.073367228s, partition: {nodes: [core-2, core-3, edge-1, edge-3], direction: to}}
  - {at: 21.070193755s, for: 19.644052061s, pause: {nodes: [edge-1], suspend: true}}
  - {at: 33.832942085s, for: 31.812966281s, partition: {nodes: [edge-4], direction: to}}
expect: {converge: true}
