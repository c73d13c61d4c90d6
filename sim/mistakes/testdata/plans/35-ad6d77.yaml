# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m47.857444225s
settle: 4m
required: 0
messages: true
window: 1
budget: 1
commit_ops: 6
ahead_ops: 1
timing: {}
nodes:
  - {core: core-1, drift: 26.5ppm}
  - {core: core-2, drift: -7.75ppm}
  - {core: core-3, drift: 35ppm}
  - {edge: edge-1, spaces: ["*"], drift: -27ppm, ntp: true, site: shop}
  - {edge: edge-2, drift: -25ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-3, drift: 5.5ppm, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -42.75ppm, ntp: true, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 41.75ppm, site: shop}
links:
  default: {delay: 50.732964ms, jitter: 18.135875ms}
time: {poll: 14.229225897s, servers: [{name: ntp-1, delay: 24.043529ms, jitter: 18.969093ms}, {name: ntp-2, delay: 79.931725ms, jitter: 3.920752ms, loss: 20.08319948100013%}]}
workload: {clients: 5, sessions: 5, every: 9.50950712s, batch: 4, roam: 30%, same: 92.16967952181169%, keyed: 24.228842636598158%, core: 22.748440537983244%, mix: {append: 50, edit: 0, patch: 15, add: 6, insert: 4, remove: 2, move: 3, erase: 3, read: 12, changes: 1}}
faults:
  - {at: 4.280164318s, for: 45.926637907s, crash: {nodes: [core-2]}}
  - {at: 19.278763246s, for: 12.660628324s, crash: {nodes: [core-1]}}
  - {at: 23.437534129s, for: 14.106673209s, bit_flip: {nodes: [edge-5], class: session}}
  - {at: 23.57876644s, for: 52.492375337s, restore: {nodes: [core-2], ago: 17.762393675s}}
  - {at: 35.673312963s, for: 2.374966852s, wipe_streams: {nodes: [core-2], ago: 7.347442347s}}
  - {at: 35.702051761s, for: 9.223736028s, partition: {nodes: [edge-1, edge-2, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 40.406095342s, for: 2.13486065s, clock_step: {nodes: [core-1], by: 80.605663ms}}
  - {at: 41.466191389s, for: 52.558282386s, partition: {nodes: [edge-5]}}
  - {at: 41.907942319s, for: 42.900090304s, bit_flip: {nodes: [edge-1], class: op}}
  - {at: 47.62690004s, for: 10.432816913s, partition: {nodes: [core-1, core-3, edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 53.100219219s, for: 4.416927883s, bit_flip: {nodes: [edge-2], class: session}}
  - {at: 57.063074154s, for: 39.441969477s, clone: {nodes: [edge-4], ago: 1.628855066s}}
  - {at: 57.110766253s, for: 29.637948435s, crash: {nodes: [core-1]}}
  - {at: 1m8.907405086s, for: 4.082476664s, stream_loss: {nodes: [core-2], count: 75}}
  - {at: 1m13.35902082s, for: 31.920483629s, clock_drift: {nodes: [core-3], ppm: -987ppm}}
  - {at: 1m22.457115319s, for: 39.308633444s, clock_step: {nodes: [edge-5], by: -15m41.978506296s}}
  - {at: 1m23.472497743s, for: 21.590859938s, partition: {nodes: [edge-4, edge-5]}}
  - {at: 1m38.437068347s, for: 17.080859019s, bit_flip: {nodes: [edge-5], class: session}}
  - {at: 1m40.594723291s, for: 12.808350446s, crash: {nodes: [core-2]}}
  - {at: 1m46.103757543s, for: 2.234056871s, partition: {nodes: [core-2, core-3, edge-5]}}
expect: {converge: true}
