# Found: the oracle took two writes without keys and with one stamp for copies of each other.
drawn: true
name: ""
shows: ""
length: 2m10.261312759s
settle: 4m
required: 0
messages: false
whole_spaces: true
history: 6.159826624s
mixed: 20
labels: 34
corrections: 4
rollouts: 3
timing: {}
nodes:
  - {core: core-1, drift: -17.75ppm}
  - {core: core-2, drift: 32.25ppm, join: 13.427640954s}
  - {core: core-3, drift: -18.25ppm, join: 13.427640954s}
  - {edge: edge-1, drift: -15.75ppm, ntp: true, compress: true}
  - {edge: edge-2, drift: 49.25ppm, join: 31.249386738s}
  - {edge: edge-3, spaces: ["*"], drift: 18.5ppm, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: 14.25ppm, clock: -46.672001789s, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: -44ppm, ntp: true, compress: true}
links:
  default: {delay: 5.977857ms, jitter: 2.023713ms, loss: 3.052352624498829%, duplicate: 6.475448945056604%, reorder: 18.74363715909105%, reorder_gap: 5, corrupt: 0.14390329251546907%}
time: {poll: 3.059935193s, servers: [{name: ntp-2, delay: 73.656455ms, jitter: 5.781328ms, loss: 23.524346187344586%, conduct: lying, by: -6h8m59.365998303s, for: 18.084641386s}, {name: ntp-5, delay: 2.074584ms, jitter: 597.466µs, conduct: lying, by: -6h8m59.365998303s, for: 18.084641386s}, {name: ntp-1, delay: 3.666264ms, jitter: 3.586608ms, conduct: lying, by: -6h8m59.365998303s, for: 18.084641386s}, {name: ntp-4, delay: 7.149571ms, jitter: 4.264137ms, conduct: lying, by: -6h8m59.365998303s, for: 18.084641386s}, {name: ntp-3, delay: 87.630442ms, jitter: 6.233016ms, loss: 12.144704891781419%, conduct: lying, by: -6h8m59.365998303s, for: 18.084641386s}]}
workload: {clients: 2, sessions: 2, every: 500.00442ms, batch: 1, roam: 19.419001104070588%, same: 84.42565653418812%, keyed: 39.72714612949816%, reuse: 2.915237692048086%, core: 19.57879295764272%, after: 100%, mix: {open: 6, append: 50, edit: 5, redact: 12, insert: 12, remove: 12, move: 40, read: 12, changes: 1}, ttl: 19.7225144s}
faults:
  - {at: 0s, for: 16.282664094s, partition: {nodes: [edge-5]}}
  - {at: 2.172256223s, for: 34.751875136s, partition: {nodes: [core-2, core-3, edge-2, edge-4, edge-5], from: [edge-4]}}
  - {at: 3.029783722s, for: 10.585514196s, clock_step: {nodes: [edge-2], by: -47.031016499s}}
  - {at: 7.939323904s, for: 1.338994381s, clock_drift: {nodes: [edge-2], ppm: 723ppm}}
  - {at: 16.282664094s, for: 1m53.978648665s, degrade: {nodes: [edge-5], delay: 351.374704ms, jitter: 0s, bandwidth: 10203B/s}}
  - {at: 16.282664094s, for: 1m53.978648665s, flap: {nodes: [edge-5], up: 5.01335404s, down: 17.725667356s}}
  - {at: 18.084641386s, for: 1m52.176671373s, partition: {nodes: [edge-4]}}
  - {at: 23.646723033s, for: 34.563866837s, partition: {nodes: [core-2, edge-4, edge-5]}}
  - {at: 23.709707293s, clock_step: {nodes: [edge-2], by: 47.031016499s}}
  - {at: 28.086949909s, for: 320.01822ms, clock_step: {nodes: [edge-4], by: -6066h2m56.31112346s}}
  - {at: 30.451987234s, for: 27.759892277s, partition: {nodes: [core-1, edge-2, edge-3, edge-4]}}
  - {at: 36.250414034s, for: 28.551585699s, stop: {nodes: [core-3]}}
  - {at: 46.709348808s, for: 6.30482587s, stop: {nodes: [edge-5]}}
  - {at: 47.125633777s, trespass: {nodes: [edge-3]}}
  - {at: 1m1.758399561s, for: 2.392311539s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-4, edge-5]}}
  - {at: 1m8.935895936s, clock_step: {nodes: [edge-4], by: 6066h2m56.31112346s}}
expect: {converge: true}
