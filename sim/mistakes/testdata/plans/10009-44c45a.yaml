# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m42.393728214s
settle: 4m
required: 0
messages: true
budget: 2
pack_frames: true
whole_spaces: true
erase_within: 52.053632951s
timing: {}
nodes:
  - {core: core-1, drift: -8.5ppm}
  - {core: core-2, drift: -37ppm}
  - {core: core-3, drift: 36ppm}
  - {edge: edge-1, spaces: ["*"], drift: -3ppm}
  - {edge: edge-2, spaces: ["*"], drift: 3.75ppm}
  - {edge: edge-3, spaces: ["*"], drift: 40.75ppm, ntp: true}
  - {edge: edge-4, drift: -6.75ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: -14ppm, ntp: true}
links:
  default: {delay: 1.002025ms, jitter: 433.668µs, loss: 8.147280238568093%, duplicate: 8.272575542974281%}
time: {poll: 1.369684706s, servers: [{name: ntp-1, delay: 12.479362ms, jitter: 13.675419ms}, {name: ntp-2, delay: 52.624479ms, jitter: 52.624479ms, conduct: lying, by: -60.940183ms}, {name: ntp-3, delay: 13.920931ms, jitter: 13.920931ms}]}
workload: {clients: 5, sessions: 3, every: 1.066112095s, batch: 2, roam: 9.095052138679291%, same: 1.5632424372737375%, keyed: 64.90522489941991%, core: 37.508471073897093%, large: 4.61533348293403%, mix: {open: 3, append: 50, edit: 5, redact: 0, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}}
faults:
  - {at: 1m19.43488235s, for: 21.012211066s, stop: {nodes: [edge-5]}}
expect: {converge: true}
