# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 59.072969382s
settle: 4m
required: 0
messages: true
budget: 2
pack_frames: true
ahead_ops: 1
history: 1.305005189s
retention: 4.243787572s
tool_calls: 3
timing: {}
nodes:
  - {core: core-1, drift: -47.5ppm}
  - {core: core-2, drift: -18.25ppm}
  - {core: core-3, drift: -21.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -27.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: 6ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: 16.75ppm, clock: -13h44m50.135359462s, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: 26.25ppm}
  - {edge: edge-5, spaces: ["*"], drift: -18.75ppm}
links:
  default: {delay: 129.793627ms, jitter: 52.76156ms}
time: {poll: 1.316965681s, servers: [{name: ntp-1, delay: 31.691228ms, jitter: 8.155448ms}, {name: ntp-2, delay: 10.337197ms, jitter: 641.045µs}]}
workload: {clients: 5, sessions: 4, every: 4.65110374s, batch: 2, roam: 20.668683640125035%, same: 82.30005665143278%, keyed: 79.6458936157294%, core: 42.10847184419887%, mix: {open: 6, append: 50, edit: 5, redact: 1, patch: 15, add: 72, insert: 4, remove: 2, move: 6, read: 12, changes: 1}, ttl: 56.69654354s}
faults:
  - {at: 17.379722719s, for: 3.254837071s, clog: {nodes: [core-2, core-3, edge-1, edge-5]}}
  - {at: 25.033673886s, for: 28.895425779s, flap: {nodes: [core-1, core-2, core-3, edge-2, edge-3, edge-5], from: [edge-3], direction: to, up: 5.626596585s, down: 440.895832ms}}
  - {at: 48.306526059s, for: 8.247686859s, wipe: {nodes: [core-3], ago: 46.66553483s}}
  - {at: 53.656945533s, for: 10.289588404s, clock_drift: {nodes: [core-1], ppm: 749ppm}}
  - {at: 57.586419193s, for: 445.797984ms, pause: {nodes: [core-2], suspend: true}}
expect: {converge: true}
