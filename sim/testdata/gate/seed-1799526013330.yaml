# known-issue snapshot-reorders-others: effects come after their causes
drawn: true
name: ""
shows: ""
length: 22.956987342s
settle: 4m
required: 0
messages: true
frame_ops: 1
open_batches: 1
whole_spaces: true
wide: 1
mixed: 55
labels: 20
timing: {}
nodes:
  - {core: core-1, drift: -4.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -37.25ppm, ntp: true}
  - {edge: edge-2, drift: -21.5ppm, clock: 5h36m50.225355166s}
  - {edge: edge-3, spaces: ["*"], drift: 0.75ppm}
links:
  default: {delay: 18ms, jitter: 0s}
time: {poll: 2.039671851s, servers: [{name: ntp-1, delay: 3.870152ms, jitter: 3.586817ms, conduct: lying, by: 5h36m50.225355166s, for: 6.484482052s}, {name: ntp-2, delay: 87.385378ms, jitter: 8.564006ms, conduct: lying, by: 5h36m50.225355166s, for: 6.484482052s}, {name: ntp-3, delay: 23.993833ms, jitter: 17.356033ms, conduct: lying, by: 5h36m50.225355166s, for: 6.484482052s}, {name: ntp-4, delay: 1.280157ms, jitter: 432.235µs, conduct: lying, by: 5h36m50.225355166s, for: 6.484482052s}, {name: ntp-5, delay: 6.513503ms, jitter: 2.019847ms, loss: 15.560116784084418%, conduct: lying, by: 5h36m50.225355166s, for: 6.484482052s}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1.357048548s, client: c1, node: edge-2, append: s0, space: default, target: 5, after: true, keyed: true}
  - {at: 4.741633495s, client: c3, node: edge-1, edit: s0, space: default, target: 5, keyed: true}
  - {at: 4.947115481s, client: c6, node: edge-1, edit: s0, space: default, target: 1}
  - {at: 10.232360298s, client: c1, node: edge-2, edit: s0, space: default, target: 3, keyed: true, retries: [{after: 175ms}, {after: 4.454s, node: edge-1, always: true}]}
  - {at: 13.667228347s, client: c1, node: edge-1, append: s0, space: default, target: 5, after: true, keyed: true}
  - {at: 14.297904905s, client: c3, node: edge-1, append: s0, space: default, target: 3, after: true}
  - {at: 18.435875206s, client: c3, node: edge-3, append: s0, space: default, target: 5, after: true}
  - {at: 18.43696862s, client: c6, node: edge-1, edit: s0, space: default, target: 6}
  - {at: 18.848374335s, client: c5, node: edge-3, edit: s0, space: default, target: 7, keyed: true}
  - {at: 21.084186085s, client: c5, node: edge-2, append: s0, space: default, target: 4, after: true}
faults:
  - {at: 2.203559816s, for: 13.118278481s, partition: {nodes: [edge-1, edge-2, edge-3]}}
  - {at: 5.429759567s, for: 336.86642ms, crash: {nodes: [edge-3]}}
  - {at: 11.021376993s, for: 9.026510841s, restore: {nodes: [edge-2], ago: 3.295656605s, silent: true, memory: true, no_rtc: true}}
  - {at: 15.321838297s, for: 6.55913924s, degrade: {nodes: [edge-1, edge-2, edge-3], bandwidth: 10710B/s}}
expect: {converge: true}
