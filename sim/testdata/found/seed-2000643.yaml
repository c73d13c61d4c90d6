# The replies to a message that was given up stand behind messages whose authors had seen them.
# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m24.143570418s
settle: 4m
required: 0
messages: true
ahead_ops: 1
wide: 2
history: 5.359933771s
timing: {}
nodes:
  - {core: core-1, drift: -4.5ppm}
  - {core: core-2, drift: 34.75ppm}
  - {core: core-3, drift: -13.25ppm}
  - {edge: edge-1, drift: 31ppm, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 43.5ppm, clock: -40m32.180831786s, ntp: true}
  - {edge: edge-3, drift: 41.25ppm, ntp: true, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: 29.75ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: -17.5ppm, clock: 22h36m30.039355621s, ntp: true, compress: true}
links:
  default: {delay: 122.129255ms, jitter: 87.955019ms, loss: 5.4176382993397755%}
time: {poll: 13.908603805s, servers: [{name: ntp-1, delay: 71.893485ms, jitter: 55.657791ms}, {name: ntp-2, delay: 2.692305ms, jitter: 2.060362ms, loss: 28.943461656846525%}, {name: ntp-3, delay: 1.174289ms, jitter: 708.913µs, loss: 10.044216387537099%}]}
workload: {clients: 4, sessions: 1, every: 5.644992736s, batch: 3, roam: 5.523322987339445%, same: 28.91931478718963%, keyed: 49.91370542837015%, core: 43.49983039163519%, mix: {open: 3, append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 36, read: 12}}
calls:
  - {at: 23.065310828s, client: unlucky, node: edge-2, append: s0, space: default, keyed: true}
  - {at: 25.694797403s, client: unlucky, node: edge-2, append: s0, space: default}
  - {at: 28.324283978s, client: unlucky, node: edge-2, append: s0, space: default, keyed: true}
faults:
  - {at: 19.279045268s, for: 36.8996664s, permanent: true, leave: {nodes: [edge-3]}}
  - {at: 20.435824253s, for: 21.0358926s, partition: {nodes: [edge-2], from: [core-1, core-2, core-3]}}
  - {at: 30.953770553s, bit_flip: {nodes: [edge-2], class: unsent}}
  - {at: 33.12793466s, for: 39.497473626s, clone: {nodes: [edge-4], ago: 6.499697037s}}
  - {at: 33.583257128s, bit_flip: {nodes: [edge-2], class: unsent}}
  - {at: 35.474878731s, for: 3.21883597s, crash: {nodes: [core-3]}}
  - {at: 41.45141631s, for: 3.122381997s, restore: {nodes: [edge-4], ago: 58.967933732s}}
  - {at: 42.717498151s, for: 33.302121405s, crash: {nodes: [edge-4]}}
  - {at: 43.135783855s, for: 8.247481602s, crash: {nodes: [edge-2]}}
  - {at: 45.425481022s, for: 7.976527695s, degrade: {nodes: [core-1, core-2, core-3, edge-2, edge-3], delay: 141.557679ms, jitter: 648.062755ms, loss: {chance: 34.3174902350813%, correlation: 21.868842095048452%, keep_mean: true}, bandwidth: 43854B/s}}
  - {at: 59.405023123s, for: 19.655487703s, crash: {nodes: [edge-3]}}
  - {at: 1m0.626734498s, for: 5.73518203s, degrade: {nodes: [core-1, core-2, core-3, edge-1, edge-3, edge-5], direction: from, delay: 616.702555ms, jitter: 438.932185ms, loss: {chance: 1.822864455237949%, correlation: 36.335072820664294%, keep_mean: true}, bandwidth: 26976B/s}}
  - {at: 1m0.883076268s, for: 1.132857288s, revoke: {nodes: [edge-1], from: [core-3]}}
  - {at: 1m13.825344863s, for: 11.058052375s, crash: {nodes: [edge-5]}}
expect: {converge: true}
