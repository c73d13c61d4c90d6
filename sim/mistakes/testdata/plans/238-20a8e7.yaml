# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m7.463033712s
settle: 4m
required: 0
messages: false
window: 1
budget: 1
ahead_ops: 1
erase_within: 17.024566807s
timing: {}
nodes:
  - {core: core-1, drift: -28ppm}
  - {core: core-2, drift: 28.5ppm}
  - {core: core-3, drift: 5ppm}
  - {edge: edge-1, guests: 3.000461799s, drift: 16ppm, clock: 24m13.595552125s, compress: true}
  - {edge: edge-2, guests: 6.017473424s, drift: 48.5ppm, clock: -554.630354ms}
  - {edge: edge-3, guests: 28.732561921s, drift: 45ppm, ntp: true, join: 24.768627487s, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: 25ppm, ntp: true}
  - {edge: edge-5, guests: 30.249048444s, drift: 35.75ppm, ntp: true}
links:
  default: {delay: 74.469965ms, jitter: 950.154µs}
time: {poll: 5.773991635s, servers: [{name: ntp-4, delay: 42.339239ms, jitter: 33.778376ms, conduct: lying, by: 3h15m24.339622219s, from: 23.040974383s, for: 1.021899261s}, {name: ntp-2, delay: 1.015836ms, jitter: 932.003µs, conduct: mute, from: 8.001064579s, for: 16.44367297s}, {name: ntp-1, delay: 10.196259ms, jitter: 5.340345ms}, {name: ntp-3, delay: 78.641387ms, jitter: 384.275µs}, {name: ntp-5, delay: 6.235344ms, jitter: 885.401µs}]}
workload: {clients: 4, sessions: 4, every: 6.020165712s, batch: 3, spaces: [default, store-42], roam: 53.26536412207638%, same: 97.70884968579547%, keyed: 68.38144481973758%, reuse: 20.873915949468927%, core: 13.29305554862122%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}, ttl: 8.865970611s}
faults:
  - {at: 1.714395813s, for: 9.52630697s, fsync_error: {nodes: [core-3]}}
  - {at: 4.527315411s, for: 16.906029036s, clog: {nodes: [edge-1, edge-3, edge-4, edge-5], from: [core-3]}}
  - {at: 10.398002003s, trespass: {nodes: [edge-2]}}
  - {at: 16.080794479s, for: 9.875447661s, clog: {nodes: [edge-4, edge-5]}}
  - {at: 18.674781052s, for: 8.899051014s, partition: {nodes: [edge-5]}}
  - {at: 31.193964099s, for: 5.082011094s, wipe: {nodes: [edge-3], ago: 14.319040069s}}
  - {at: 34.614274011s, for: 1.736693939s, crash: {nodes: [edge-5]}}
expect: {converge: true}
