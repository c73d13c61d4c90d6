# Found: an edge with history released waiting ops, and took the log entries of a stub for damaged records.
drawn: true
name: ""
shows: ""
length: 49.194118964s
settle: 4m
required: 0
messages: false
window: 1
budget: 1
ahead_ops: 1
wide: 2
history: 3.88569719s
timing: {}
nodes:
  - {core: core-3, drift: -0.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -32.25ppm, site: kiosk}
  - {edge: edge-2, spaces: ["*"], drift: 29.75ppm, ntp: true, join: 16.143392538s, site: kiosk}
  - {edge: edge-3, spaces: ["*"], drift: 1.5ppm, compress: true}
links:
  default: {delay: 72ms, jitter: 0s}
time: {poll: 1.398427342s, servers: [{name: ntp-1, delay: 38.065131ms, jitter: 1.760143ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 5.086198097s, client: c0, node: edge-1, patch: s0, space: default, target: 5}
  - {at: 7.75587938s, client: c2, node: edge-3, append: s0, space: default, target: 4, batch: 2, core: true}
  - {at: 10.291413928s, client: c6, node: edge-3, append: s0, space: default, target: 3, batch: 2}
  - {at: 10.371613545s, client: c1, node: edge-1, append: s0, space: default, target: 1, batch: 2, core: true, keyed: true}
  - {at: 16.113021193s, client: kiosk, node: edge-1, open: kiosk, space: default}
  - {at: 16.42965209s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 4514}
  - {at: 17.594089524s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 5771}
  - {at: 25.842644699s, client: c1, node: edge-1, insert: s0, space: default, target: 6, keyed: true}
  - {at: 28.318159493s, client: c0, node: edge-2, append: s0, space: default, target: 3, keyed: true}
faults:
  - {at: 1.713698723s, for: 28.79864494s, partition: {nodes: [edge-1, edge-2]}}
  - {at: 29.405285148s, leave: {nodes: [edge-1]}}
  - {at: 30.512343663s, for: 18.681775301s, degrade: {nodes: [edge-2], delay: 479.611957ms, jitter: 0s, bandwidth: 20524B/s}}
  - {at: 49.10347921s, for: 1.812774573s, wipe: {nodes: [edge-2], ago: 10.242742155s}}
expect: {converge: true}
