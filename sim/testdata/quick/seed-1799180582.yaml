# Found: an addition that two cut-off edges had taken under one key was carried by both, and counted twice.
drawn: true
name: ""
shows: ""
length: 5m
settle: 4m
required: 0
messages: true
small_limits: true
commit_ops: 2
ahead_ops: 1
history: 1.482821342s
retention: 2.548435989s
labels: 36
corrections: 4
timing: {}
nodes:
  - {core: core-1, drift: 23.25ppm}
  - {core: core-2, drift: 35.75ppm}
  - {core: core-3, drift: -1ppm}
  - {edge: edge-1, drift: -29.5ppm}
  - {edge: edge-2, drift: -36.75ppm}
  - {edge: edge-3, spaces: ["*"], drift: 15.75ppm}
  - {edge: edge-4, spaces: ["*"], drift: 7.25ppm}
  - {edge: edge-5, spaces: ["*"], drift: -45.25ppm, clock: -44m37.913970804s, compress: true}
links:
  default: {delay: 2.717581ms, jitter: 2.05022ms, duplicate: 0.8527728551333059%}
workload: {clients: 6, sessions: 2, every: 15.145950352s, batch: 3, spaces: [default, store-42], roam: 20%, same: 39.69402713671182%, keyed: 70%, late: 50%, core: 2.7102679635933158%, reply: 8.158121957874283%, after: 100%, mix: {open: 6, append: 50, edit: 5, patch: 15, add: 6, insert: 48, remove: 2, move: 6, read: 12, changes: 1}, ttl: 59.732289914s}
faults:
  - {at: 0s, for: 37.5s, partition: {nodes: [edge-2]}}
  - {at: 32.972645512s, for: 47.581592824s, wipe: {nodes: [core-3], ago: 54.493324253s}}
  - {at: 37.5s, for: 4m22.5s, degrade: {nodes: [edge-2], delay: 159.087876ms, jitter: 0s, bandwidth: 2099B/s}}
  - {at: 37.5s, for: 4m22.5s, flap: {nodes: [edge-2], up: 8.976431782s, down: 36.648827569s}}
  - {at: 38.40390336s, for: 18.891910912s, clock_drift: {nodes: [edge-5], ppm: -144ppm}}
  - {at: 1m0.208708977s, for: 4m17.64301886s, partition: {nodes: [core-1, core-2, core-3, edge-2], direction: from}}
  - {at: 1m18.116275833s, for: 51.51131495s, partition: {nodes: [core-2, edge-5], from: [edge-4], direction: to}}
  - {at: 1m30.079109265s, for: 4m47.234095697s, partition: {nodes: [core-1, edge-4], from: [edge-4]}}
expect: {converge: true}
