# Found: a wiped core node got feeds of its peers from nobody.
drawn: true
name: ""
shows: ""
length: 1m18.884758113s
settle: 4m
required: 0
messages: true
window: 1
budget: 1
small_limits: true
ahead_ops: 1
timing: {}
nodes:
  - {core: core-1, drift: -35.25ppm}
  - {core: core-2, drift: 27ppm}
  - {core: core-3, drift: -36ppm}
  - {edge: edge-1, drift: 47.75ppm, clock: 396.288222ms}
  - {edge: edge-2, spaces: ["*"], drift: 43.75ppm, ntp: true}
  - {edge: edge-3, drift: -4.75ppm}
  - {edge: edge-4, spaces: ["*"], drift: 23.75ppm}
  - {edge: edge-5, spaces: ["*"], drift: -2.5ppm, clock: 800.832732ms, ntp: true, join: 35.355381954s, compress: true}
links:
  default: {delay: 93.194616ms, jitter: 9.628177ms}
time: {poll: 4.460204387s, servers: [{name: ntp-1, delay: 30.139108ms, jitter: 20.657032ms}, {name: ntp-2, delay: 41.594923ms, jitter: 28.493594ms}, {name: ntp-3, delay: 11.656367ms, jitter: 1.191298ms}, {name: ntp-4, delay: 71.979926ms, jitter: 27.89031ms}, {name: ntp-5, delay: 55.736485ms, jitter: 14.839057ms, loss: 29.790665488993406%}]}
workload: {clients: 6, sessions: 2, every: 11.003241096s, batch: 3, roam: 30%, same: 60.08080167932629%, keyed: 48.47194501866313%, if_match: 29.03554724862802%, core: 11.134731668419673%, mix: {open: 36, append: 50, edit: 5, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}, ttl: 36.207794227s, at_cores: true}
faults:
  - {at: 0s, for: 13.965721344s, crash: {nodes: [core-3]}}
  - {at: 3.286543608s, for: 16.222987485s, flap: {nodes: [core-2, edge-2], direction: from, up: 7.276728099s, down: 1.073737579s}}
  - {at: 8.843909325s, for: 14.73950772s, crash: {nodes: [core-1]}}
  - {at: 10.926002361s, for: 2.454679164s, crash: {nodes: [core-2]}}
  - {at: 12.805146559s, for: 2.757810283s, stream_loss: {nodes: [core-1, core-2, core-3], count: 1}}
  - {at: 14.742746844s, for: 25.747840778s, partition: {nodes: [edge-5]}}
  - {at: 19.291602651s, for: 11.110045423s, stream_loss: {nodes: [core-1, core-2, core-3], count: 1}}
  - {at: 32.409243618s, for: 27.734905315s, slow_disk: {nodes: [core-1], by: 544.487449ms}}
  - {at: 36.404060873s, for: 9.768432636s, clog: {nodes: [core-3], from: [edge-2], direction: to}}
  - {at: 37.506362614s, for: 11.890901634s, slow_disk: {nodes: [edge-4], by: 1.007123631s}}
  - {at: 38.430908202s, for: 14.380055601s, stream_away: {}}
  - {at: 45.590795241s, for: 598.131988ms, clog: {nodes: [core-2, core-3, edge-1, edge-2, edge-4, edge-5], from: [edge-4], direction: from}}
  - {at: 47.31414324s, for: 32.825676647s, wipe: {nodes: [core-3], ago: 57.335238572s}}
  - {at: 50.201696604s, for: 15.629833315s, partition: {nodes: [edge-3]}}
  - {at: 57.597590082s, for: 3.196939573s, stream_away: {}}
expect: {converge: true}
