# A stream that was cut short gave its numbers to other messages, and a reader took them for those that it had read.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m6.08707804s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: -9ppm}
  - {core: core-2, drift: 35.75ppm}
  - {core: core-3, drift: -20ppm}
  - {edge: edge-1, spaces: ["*"], drift: 15ppm, clock: 17.007340666s, ntp: true, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: -31.25ppm, clock: 23.608560626s, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: 43ppm, ntp: true, site: yard}
links:
  default: {delay: 37ms, jitter: 0s}
time: {poll: 12.616102323s, servers: [{name: ntp-3, delay: 34.477473ms, jitter: 1.965732ms, conduct: slowing, from: 30.25754518s, for: 16.421304697s}, {name: ntp-1, delay: 5.89985ms, jitter: 4.399201ms}, {name: ntp-2, delay: 80.008478ms, jitter: 58.078245ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 12.367138264s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 12.698851421s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 36.303647411s, client: typist1, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 48.181014369s, client: c2, node: core-2, append: s0, space: default, target: 3, keyed: true}
  - {at: 48.662014044s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 48.830889976s, client: c2, node: core-2, append: s0, space: default, target: 3, keyed: true}
faults:
  - {at: 6.205650637s, for: 18.957177561s, disk_full: {nodes: [core-3]}}
  - {at: 11.359801248s, for: 5.93305249s, fsync_error: {nodes: [core-1]}}
  - {at: 11.705215551s, for: 5.836531909s, crash: {nodes: [edge-2]}}
  - {at: 20.40745505s, for: 5.264655157s, partition: {nodes: [core-1, core-3, edge-2], direction: from}}
  - {at: 25.583678015s, for: 29.365577989s, crash: {nodes: [core-2]}}
  - {at: 36.398001093s, for: 24.592228362s, disk_full: {nodes: [core-1]}}
  - {at: 40.602030339s, for: 644.231113ms, crash: {nodes: [edge-2]}}
  - {at: 40.695223053s, for: 1.185212565s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 42.355888624s, for: 15.646708612s, partition: {nodes: [edge-1, edge-2, edge-3], from: [core-1, core-2, core-3]}}
  - {at: 59.558165279s, for: 2.926952578s, wipe_streams: {nodes: [core-3], ago: 8.001302088s}}
  - {at: 1m3.619227235s, for: 24.078111796s, disk_full: {nodes: [core-2]}}
expect: {converge: true}
