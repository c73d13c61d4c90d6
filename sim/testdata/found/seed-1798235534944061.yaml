# Written by the simulator.
drawn: true
name: ""
shows: "The disk of a copied edge is full when it takes a new origin. It wrote under that origin, which was not stored, and took its own ops for ones that the core has."
length: 1m17.70352259s
settle: 4m
required: 0
messages: false
rollouts: 3
timing: {}
nodes:
  - {core: core-1, drift: -29.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 8.5ppm, ntp: true}
links:
  default: {delay: 50ms, jitter: 0s}
  between:
    - {nodes: [edge-1], direction: to, delay: 284.461654ms, jitter: 186.301872ms, loss: 0.990362123307087%}
time: {poll: 1.793510781s, servers: [{name: ntp-2, delay: 54.611759ms, jitter: 38.067909ms, loss: 14.691788853975143%}, {name: ntp-1, delay: 6.470449ms, jitter: 3.962109ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 3.593528206s, client: c4, node: edge-1, append: s0, space: default, target: 6, batch: 4, core: true}
  - {at: 3.813082945s, client: c0, node: edge-1, append: s0, space: default, target: 1, batch: 4}
  - {at: 4.748904855s, client: c5, node: edge-1, add: s0, space: store-42}
  - {at: 5.309083668s, client: c0, node: edge-1, append: s0, space: default, target: 1, batch: 2, core: true}
  - {at: 5.564976039s, client: c4, node: edge-1, remove: s0, space: default, target: 6, keyed: true}
  - {at: 6.134440833s, client: c3, node: edge-1, move: s0, space: store-42, target: 1, to: active}
  - {at: 6.563585172s, client: c2, node: edge-1, append: s0, space: default, target: 6}
  - {at: 6.875161328s, client: c2, node: edge-1, append: s0, space: default, target: 2}
  - {at: 7.280928821s, client: c5, node: edge-1, append: s0, space: store-42, target: 1}
  - {at: 7.331387731s, client: c4, node: edge-1, patch: s0, space: default, target: 1}
  - {at: 10.650510595s, client: c3, node: edge-1, append: s0, space: store-42, target: 3}
  - {at: 10.862697464s, client: c5, node: edge-1, insert: s0, space: store-42}
  - {at: 11.436139997s, client: c5, node: edge-1, append: s0, space: store-42, target: 5}
  - {at: 48.155698694s, client: c3, node: edge-1, append: s0, space: store-42, target: 1}
  - {at: 48.721243524s, client: c3, node: edge-1, append: s0, space: store-42, target: 6}
  - {at: 48.794747927s, client: c0, node: edge-1, append: s0, space: default, target: 2}
  - {at: 49.342967306s, client: c5, node: edge-1, insert: s0, space: store-42, target: 5}
  - {at: 49.949434722s, client: c5, node: edge-1, append: s0, space: store-42}
  - {at: 50.198610913s, client: c5, node: edge-1, append: s0, space: store-42}
faults:
  - {at: 2.951607274s, for: 6.837569299s, partition: {nodes: [edge-1]}}
  - {at: 4.854894547s, for: 39.662146783s, clone: {nodes: [edge-1], ago: 1.002825074s, silent: true}}
  - {at: 14.468646594s, for: 3.842200456s, degrade: {nodes: [edge-1], delay: 1.122552633s, jitter: 295.918832ms, loss: {chance: 18.42005359067193%, correlation: 37.38372119216196%, keep_mean: true}}}
  - {at: 15.488625638s, for: 7.907479916s, disk_full: {nodes: [edge-1]}}
expect: {converge: true}
