# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m1.493201662s
settle: 4m
required: 0
messages: true
budget: 3
ahead_ops: 1
retention: 19.626203275s
timing: {}
nodes:
  - {core: core-1, drift: -8.75ppm}
  - {core: core-2, drift: -44ppm}
  - {core: core-3, drift: 49.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -45ppm, compress: true, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 17ppm, ntp: true, site: yard}
  - {edge: edge-3, spaces: ["*"], drift: -9.25ppm, ntp: true, site: yard}
  - {edge: edge-4, spaces: ["*"], drift: 41.5ppm, ntp: true, join: 37.030455035s, site: yard}
  - {edge: edge-5, spaces: ["*"], drift: 21.5ppm, site: shop}
links:
  default: {delay: 19.075209ms, jitter: 8.83862ms, reorder: 12.70372175488085%, corrupt: 1.2986083692337114%}
time: {poll: 1.128270294s, servers: [{name: ntp-1, delay: 29.993872ms, jitter: 6.348552ms, loss: 19.41565366273039%, conduct: mute, from: 4.419520828s, for: 1.354841262s}, {name: ntp-2, delay: 10.335689ms, jitter: 3.326591ms}, {name: ntp-3, delay: 14.90801ms, jitter: 10.750518ms}]}
workload: {clients: 3, sessions: 3, every: 1.000006037s, batch: 3, roam: 29.890304989134336%, same: 9.158320807139064%, keyed: 97.0623869978998%, core: 2.921186845894652%, mix: {open: 6, append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 0, move: 6, read: 12}}
faults:
  - {at: 18.84526755s, for: 50.41105846s, partition: {nodes: [edge-5]}}
  - {at: 28.804151684s, for: 19.333717123s, disk_full: {nodes: [core-3]}}
  - {at: 38.130117265s, for: 24.515992721s, pause: {nodes: [edge-1]}}
  - {at: 39.623138097s, for: 29.303243038s, crash: {nodes: [edge-5]}}
  - {at: 1m0.482594079s, for: 16.763772521s, partition: {nodes: [edge-1, edge-5], from: [core-1, core-2, core-3]}}
expect: {converge: true}
