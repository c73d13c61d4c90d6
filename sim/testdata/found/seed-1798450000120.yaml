# An edge takes a neighbour's branch out. Its followers got the ops that follow the branch at once, without waiting for their causes.
drawn: true
name: ""
shows: ""
length: 1m42.771300949s
settle: 4m
required: 0
messages: false
small_limits: true
whole_spaces: true
history: 2.837249835s
timing: {}
nodes:
  - {core: core-3, drift: 19.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: 18ppm, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -4.25ppm, clock: 44m15.580224684s, compress: true, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 9ppm, site: shop}
links:
  default: {delay: 10ms, jitter: 0s}
time: {poll: 5.325267168s, servers: [{name: ntp-1, delay: 97.861691ms, jitter: 61.406761ms}, {name: ntp-2, delay: 33.515846ms, jitter: 12.584202ms}, {name: ntp-3, delay: 52.879035ms, jitter: 35.798707ms}, {name: ntp-4, delay: 46.42869ms, jitter: 45.796959ms}, {name: ntp-5, delay: 85.347713ms, jitter: 28.420477ms, loss: 22.349282083173333%}]}
calls:
  - {at: 1ms, client: opener, node: edge-3, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 1m30.28539377s, client: c3, node: edge-5, patch: s0, space: store-42, target: 6, keyed: true}
  - {at: 1m30.285609466s, client: c3, node: edge-5, patch: s0, space: store-42, target: 1, keyed: true}
  - {at: 1m30.392329741s, client: c1, node: edge-5, append: s0, space: store-42, target: 4, batch: 4, core: true, keyed: true}
  - {at: 1m35.671349286s, client: c3, node: edge-3, add: s0, space: store-42, target: 1, keyed: true}
faults:
  - {at: 1m0.625992778s, for: 32.432128538s, partition: {nodes: [edge-2, edge-3, edge-5], from: [core-3]}}
  - {at: 1m18.211419452s, for: 38.02977069s, clone: {nodes: [edge-5], ago: 2.208789659s, silent: true, memory: true, no_rtc: true}}
expect: {converge: true}
