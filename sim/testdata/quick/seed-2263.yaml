# Found: a stream cut short reused its numbers; what an edge held of a feed that had ended was never asked for.
drawn: true
name: ""
shows: ""
length: 2m4.372402246s
settle: 4m
required: 0
messages: false
small_limits: true
ahead_ops: 1
history: 3.30371654s
timing: {}
nodes:
  - {core: core-1, drift: -22.25ppm}
  - {core: core-2, drift: 42.75ppm, join: 14.798802406s}
  - {core: core-3, drift: -31.75ppm, join: 14.798802406s}
  - {edge: edge-1, spaces: ["*"], drift: -40.75ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: -17.25ppm}
  - {edge: edge-3, spaces: ["*"], drift: 46.75ppm, clock: -962.551934ms, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: 46.5ppm}
  - {edge: edge-5, spaces: ["*"], drift: -4.5ppm, ntp: true}
links:
  default: {delay: 24.788088ms, jitter: 11.936155ms, burst: {enter: 1.4950188153889814%, leave: 22.32371946875878%, bad: 45.75883868696162%, good: 0%}, reorder: 5.23705403522847%, reorder_gap: 2, corrupt: 0.8878870519098225%}
time: {poll: 1.159535701s, servers: [{name: ntp-1, delay: 10.025411ms, jitter: 10.025411ms, loss: 13.636228357671495%, conduct: lying, by: 16.18362ms}, {name: ntp-2, delay: 29.99106ms, jitter: 3.239219ms, conduct: mute, from: 22.565024334s, for: 39.324383939s}, {name: ntp-3, delay: 147.051606ms, jitter: 147.051606ms}, {name: ntp-4, delay: 99.154094ms, jitter: 15.238665ms}, {name: ntp-5, delay: 24.280367ms, jitter: 24.280367ms, loss: 11.857539645854781%}]}
workload: {clients: 5, sessions: 3, every: 7.009336366s, batch: 1, roam: 14.628284434098662%, same: 27.7879331850565%, keyed: 76.46234182853692%, if_match: 12.972503826681167%, core: 48.78740001661559%, mix: {append: 50, edit: 5, redact: 1, add: 6, insert: 4, remove: 2, move: 3, erase: 1, read: 12, changes: 1}, ttl: 9.724026214s, at_cores: true}
faults:
  - {at: 1.978421608s, for: 513.347948ms, partition: {nodes: [core-2, core-3, edge-1, edge-4], from: [core-1], direction: to}}
  - {at: 15.584429112s, for: 5.819003601s, clock_drift: {nodes: [core-3], ppm: -643ppm}}
  - {at: 38.319972676s, for: 5.446555192s, crash: {nodes: [edge-5]}}
  - {at: 52.669493281s, for: 362.537922ms, partition: {nodes: [core-1, core-2, edge-3, edge-5]}}
  - {at: 52.74485139s, for: 18.011026451s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-3]}}
  - {at: 1m25.373923871s, trespass: {nodes: [edge-5]}}
expect: {converge: true}
