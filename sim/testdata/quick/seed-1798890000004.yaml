# Found: the checkers took a retry after a clearing for the first try, whose value was freed.
drawn: true
name: ""
shows: ""
length: 5m
settle: 4m
required: 0
messages: false
window: 1
commit_ops: 7
pack_frames: true
whole_spaces: true
retention: 29.917005444s
mixed: 109
files: 18
tool_calls: 16
timing: {}
nodes:
  - {core: core-1, drift: -45ppm}
  - {core: core-2, drift: 40.75ppm}
  - {core: core-3, drift: 39.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -37.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: 48.75ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: 34.75ppm, clock: -1496h1m50.652727213s, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 23.75ppm, compress: true}
  - {edge: edge-5, spaces: ["*"], drift: -25.5ppm, ntp: true, join: 1m8.007177248s}
links:
  default: {delay: 2.303358ms, jitter: 1.298452ms}
  between:
    - {nodes: [edge-3], direction: to, delay: 490.283692ms, jitter: 289.366067ms, loss: 1.3385014095334647%, bandwidth: 188005B/s}
    - {nodes: [edge-2], delay: 292.461942ms, jitter: 188.319127ms, loss: 3.4790335095224556%}
time: {poll: 12.056526095s, servers: [{name: ntp-3, delay: 40.882904ms, jitter: 16.408019ms, conduct: lying, by: 10m50.421470632s, from: 25.898219029s, for: 1.241587724s}, {name: ntp-1, delay: 1.300362ms, jitter: 1.234319ms}, {name: ntp-2, delay: 27.30174ms, jitter: 23.749529ms}]}
workload: {clients: 5, sessions: 6, every: 2.554248868s, batch: 3, roam: 20%, same: 95.77478194876956%, keyed: 70%, late: 50%, core: 43.44413259929463%, reply: 33.786483998868927%, after: 100%, mix: {open: 6, append: 50, edit: 5, redact: 12, patch: 15, add: 6, insert: 4, remove: 2, move: 6, read: 12, changes: 1}, ttl: 10.936483728s}
faults:
  - {at: 27.832092216s, for: 8.847402102s, partition: {nodes: [core-1, core-2, edge-1, edge-2, edge-3, edge-5]}}
  - {at: 2m25.951300572s, for: 40.544364987s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-5], direction: to}}
  - {at: 2m46.324151839s, for: 2m6.274190362s, partition: {nodes: [core-1, core-2, core-3, edge-2, edge-3, edge-4]}}
  - {at: 2m47.395264492s, for: 33.028433802s, partition: {nodes: [core-1, edge-1, edge-2], direction: to}}
  - {at: 3m14.509422282s, for: 53.448764004s, partition: {nodes: [edge-3]}}
  - {at: 3m54.610615323s, for: 3m13.167178222s, partition: {nodes: [core-2, core-3, edge-2, edge-3, edge-5], direction: to}}
expect: {converge: true}
