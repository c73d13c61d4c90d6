# The judge thought that a core node would take from a stream what it refuses, as it holds other content.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 20.999886429s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: -9ppm}
  - {core: core-2, drift: 47.5ppm}
  - {core: core-3, drift: 49.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 42.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: 5.25ppm}
  - {edge: edge-3, drift: -41.25ppm, ntp: true}
links:
  default: {delay: 9ms, jitter: 0s}
time: {poll: 11.146369485s, servers: [{name: ntp-1, delay: 84.520432ms, jitter: 18.508981ms}, {name: ntp-2, delay: 9.092125ms, jitter: 6.729995ms}, {name: ntp-3, delay: 2.151999ms, jitter: 1.992722ms}, {name: ntp-4, delay: 27.243038ms, jitter: 21.360449ms}]}
calls:
  - {at: 7.055538476s, client: c1, node: edge-1, open: o2, space: default, target: 7, keyed: true, order: chat}
  - {at: 7.361093611s, client: c4, node: edge-1, append: o2, space: default, target: 1, batch: 3, keyed: true, retries: [{after: 5.672s}, {after: 9.069s}]}
  - {at: 7.535837094s, client: c5, node: edge-1, patch: s0, space: default, target: 7, keyed: true, if_match: true, retries: [{after: 6.263s, node: edge-1}, {after: 10.085s, node: edge-1}]}
  - {at: 7.581941735s, client: c4, node: edge-1, patch: s0, space: default, target: 5, keyed: true, retries: [{after: 275ms, node: edge-1}]}
  - {at: 7.587394624s, client: c4, node: edge-1, patch: s1, space: default, target: 2, core: true, keyed: true, retries: [{after: 3.35s, node: edge-1}, {after: 11.814s}]}
  - {at: 7.700908078s, client: c5, node: edge-1, open: s0, space: default, target: 6, keyed: true, order: turns, retries: [{after: 8.767s, always: true}]}
  - {at: 7.869149753s, client: c3, node: edge-1, append: s0, space: default, target: 3, batch: 3, keyed: true, retries: [{after: 3.067s, always: true}]}
faults:
  - {at: 7.471994265s, for: 27.428423092s, clone: {nodes: [edge-1], ago: 1.15928324s, silent: true}}
  - {at: 7.471994265s, for: 10.845020014s, partition: {nodes: [edge-1]}}
  - {at: 9.471994265s, for: 1s, stream_away: {}}
  - {at: 10.471994265s, for: 1s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 16.974753472s, for: 25.198488705s, partition: {nodes: [core-2]}}
expect: {converge: true}
