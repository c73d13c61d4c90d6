# known-issue damaged-frame-is-acknowledged: acknowledged writes survive
drawn: true
name: ""
shows: ""
length: 14.731354931s
settle: 4m
required: 0
messages: true
small_limits: true
ahead_ops: 1
wide: 1
erase_within: 23.414997157s
files: 1
labels: 11
tool_calls: 6
timing: {}
nodes:
  - {core: core-1, drift: -20.75ppm}
  - {core: core-2, drift: -35ppm}
  - {core: core-3, drift: 1.75ppm}
  - {edge: edge-1, drift: 46.5ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: 34.5ppm, ntp: true, compress: true}
links:
  default: {delay: 5.482791ms, jitter: 2.544069ms, duplicate: 5.8980262744322144%, reorder: 13.65002650604526%, reorder_gap: 2, corrupt: 1.1475352886545392%}
time: {poll: 1.652313094s, servers: [{name: ntp-2, delay: 86.205367ms, jitter: 5.59978ms, conduct: lying, by: 48.255058ms, from: 424.108421ms, for: 1.04783197s}, {name: ntp-3, delay: 53.299359ms, jitter: 67.73829ms}, {name: ntp-1, delay: 18.853895ms, jitter: 18.853895ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 2.544813152s}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns, ttl: 2.544813152s}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: default, keyed: true, order: chat, ttl: 2.544813152s}
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: default, keyed: true, order: turns, ttl: 2.544813152s}
  - {at: 5ms, client: opener, node: edge-2, open: s4, space: default, keyed: true, order: turns, ttl: 2.544813152s}
  - {at: 6ms, client: opener, node: core-1, open: s5, space: default, keyed: true, order: chat, ttl: 2.544813152s}
  - {at: 1.86908991s, client: c0, node: core-1, append: s0, space: default, target: 3, batch: 2, after: true, keyed: true, retries: [{after: 5.173s, always: true}]}
  - {at: 2.784860424s, client: c2, node: core-3, edit: s0, space: default, target: 4, large: true}
  - {at: 8.719443564s, client: c2, node: core-3, append: s5, space: default, batch: 1, after: true, core: true}
faults:
  - {at: 0s, for: 14.731354931s, slow_disk: {nodes: [edge-1, edge-2], by: 1.08179492s}}
  - {at: 706.932487ms, trespass: {nodes: [edge-1]}}
  - {at: 1.176120504s, for: 2.492919042s, partition: {nodes: [edge-1, edge-2], direction: to}}
  - {at: 1.90870306s, for: 189.060811ms, stop: {nodes: [edge-2]}}
  - {at: 5.621368427s, for: 894.473272ms, crash: {nodes: [core-2]}}
  - {at: 6.202084272s, for: 905.777631ms, stop: {nodes: [edge-2]}}
  - {at: 6.249549514s, for: 294.897193ms, crash: {nodes: [edge-1]}}
  - {at: 7.008208736s, for: 930.321982ms, stop: {nodes: [edge-1]}}
  - {at: 9.489669186s, for: 1s, restore: {nodes: [core-3], ago: 4.879872571s}}
expect: {converge: true}
