# A new edge that was being filled answered session_not_found for a session that the core had forgotten.
drawn: true
name: ""
shows: ""
length: 57.93076952s
settle: 4m
required: 0
messages: true
window: 1
budget: 1
spread_leaders: true
ahead_ops: 1
retention: 2.267547672s
timing: {}
nodes:
  - {core: core-3, drift: -47.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -48.25ppm}
  - {edge: edge-2, spaces: ["*"], drift: -44.5ppm, ntp: true, join: 55.183681118s}
  - {edge: edge-3, spaces: ["*"], drift: 11.25ppm, compress: true}
links:
  default: {delay: 91ms, jitter: 0s}
time: {poll: 8.451172055s, servers: [{name: ntp-3, delay: 29.684957ms, jitter: 8.492919ms, conduct: lying, by: 8h43m55.556643599s, from: 42.174950897s, for: 1m27.585184803s}, {name: ntp-2, delay: 88.734069ms, jitter: 66.811429ms}, {name: ntp-1, delay: 4.824965ms, jitter: 736.396µs}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 14.971242638s}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat, ttl: 14.971242638s}
  - {at: 1.983752159s, client: c3, node: edge-3, append: s0, space: default, target: 6, keyed: true}
  - {at: 3.30079169s, client: c0, node: edge-1, append: s2, space: default, keyed: true}
  - {at: 14.541367693s, client: c3, node: edge-3, append: s2, space: default, target: 5, batch: 1}
  - {at: 17.001122982s, client: c5, node: edge-1, append: s0, space: default, target: 5, batch: 1}
  - {at: 29.047141245s, client: c5, node: edge-3, append: s0, space: default, target: 4}
  - {at: 44.515058854s, client: c2, node: edge-3, append: s0, space: default, target: 6, batch: 1}
  - {at: 57.417551194s, client: c0, node: edge-2, append: s2, space: default, target: 4}
expect: {converge: true}
