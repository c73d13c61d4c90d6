# Found: a version with a number that a memory snapshot used twice put a later message first.
drawn: true
name: ""
shows: ""
length: 1m2.206414014s
settle: 4m
required: 0
messages: true
whole_spaces: true
mixed: 63
timing: {}
nodes:
  - {core: core-1, drift: 34.25ppm}
  - {core: core-2, drift: -24ppm}
  - {core: core-3, drift: -31.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 29.75ppm, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -19.25ppm}
  - {edge: edge-3, spaces: ["*"], drift: 13.75ppm}
  - {edge: edge-4, spaces: ["*"], drift: -27.75ppm, ntp: true, compress: true}
  - {edge: edge-5, spaces: ["*"], drift: 27.75ppm, ntp: true}
links:
  default: {delay: 48.955873ms, jitter: 18.359217ms}
time: {poll: 1.60638303s, servers: [{name: ntp-1, delay: 15.566872ms, jitter: 1.353037ms, loss: 0.5675882852255309%}]}
workload: {clients: 3, sessions: 3, every: 363.089253ms, batch: 4, roam: 18.291485311061778%, same: 90%, keyed: 91.40233013464717%, core: 50%, after: 100%, mix: {append: 50, edit: 5, patch: 15, add: 6, insert: 4, read: 12, changes: 1}, ttl: 49.926476242s, nodes: [edge-2, edge-1]}
faults:
  - {at: 5.232613104s, for: 16.679627997s, partition: {nodes: [edge-2]}}
  - {at: 5.320090996s, for: 29.869563948s, clone: {nodes: [edge-2], ago: 2.269904554s, silent: true, memory: true, no_rtc: true}}
  - {at: 8.711866607s, for: 173.921562ms, bit_flip: {nodes: [edge-3], class: session}}
  - {at: 18.092032995s, for: 3.988891428s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 24.362721143s, for: 3.688208075s, crash: {nodes: [core-2]}}
  - {at: 27.304042634s, for: 15.772782338s, stream_loss: {nodes: [core-1, core-2, core-3], count: 92}}
  - {at: 28.493817496s, for: 166.512293ms, restore: {nodes: [core-1], ago: 20.265505414s}}
  - {at: 32.838067313s, for: 2.097376518s, partition: {nodes: [edge-2]}}
  - {at: 34.087352972s, for: 28.021397399s, clone: {nodes: [edge-2], ago: 1.106613037s, silent: true, memory: true, no_rtc: true}}
  - {at: 50.275617466s, for: 2.762617281s, crash: {nodes: [core-3]}}
  - {at: 52.442464708s, for: 8.79175013s, stream_loss: {count: 29}}
expect: {converge: true}
