# Found: a restarted core node took the receipt of its own store for level core.
drawn: true
name: ""
shows: ""
length: 54.721184575s
settle: 4m
required: 0
messages: true
window: 1
budget: 1
pack_frames: true
ahead_ops: 1
history: 6.703476441s
tool_calls: 10
rollouts: 3
timing: {}
nodes:
  - {core: core-1, drift: 41ppm}
  - {core: core-2, drift: 26.5ppm}
  - {core: core-3, drift: 4ppm}
  - {edge: edge-1, spaces: ["*"], drift: -39.75ppm, join: 33.845403285s}
  - {edge: edge-2, drift: -46ppm, site: kiosk}
  - {edge: edge-3, spaces: ["*"], drift: -17ppm}
  - {edge: edge-4, drift: -38.25ppm, compress: true, site: kiosk}
  - {edge: edge-5, spaces: ["*"], drift: 42.5ppm, join: 40.572219585s}
links:
  default: {delay: 57.915487ms, jitter: 11.925863ms}
workload: {clients: 3, sessions: 1, every: 1.4380962s, batch: 1, roam: 30%, same: 5.0296631468843334%, keyed: 74.21503627492496%, if_match: 14.007342401868883%, core: 47.673374786651884%, after: 100%, mix: {append: 50, edit: 5, redact: 1, insert: 4, remove: 2, move: 3, erase: 1, read: 12, changes: 1}, at_cores: true}
calls:
  - {at: 19.382556939s, client: kiosk, node: edge-4, open: kiosk, space: default}
  - {at: 19.724481867s, client: kiosk, node: edge-4, append: kiosk, space: default, bytes: 7420}
  - {at: 20.120606839s, client: kiosk, node: edge-4, append: kiosk, space: default, bytes: 1163}
  - {at: 20.194196927s, client: kiosk, node: edge-4, append: kiosk, space: default, bytes: 6786}
  - {at: 20.271642181s, client: kiosk, node: edge-4, append: kiosk, space: default, bytes: 6486}
faults:
  - {at: 0s, for: 54.721184575s, slow_disk: {nodes: [core-1, core-2, core-3], by: 1.093681194s}}
  - {at: 5.440035383s, for: 2.541616719s, partition: {nodes: [edge-2], from: [core-1]}}
  - {at: 6.749617197s, for: 25.265879484s, partition: {nodes: [edge-4, edge-2]}}
  - {at: 8.181017899s, for: 4.017333809s, wipe: {nodes: [edge-3], ago: 2.53538718s}}
  - {at: 10.145549591s, for: 108.322468ms, fsync_error: {nodes: [core-3]}}
  - {at: 10.432441542s, for: 16.564691625s, partition: {nodes: [edge-2]}}
  - {at: 10.918906176s, for: 697.304939ms, slow_disk: {nodes: [edge-2], by: 313.570103ms}}
  - {at: 13.387167573s, for: 25.542789059s, partition: {nodes: [edge-2, edge-4], from: [core-3]}}
  - {at: 19.786600313s, for: 15.416385407s, clock_step: {nodes: [edge-2], by: -729.306384ms}}
  - {at: 23.923093157s, for: 16.6381034s, partition: {nodes: [edge-5]}}
  - {at: 24.896786657s, for: 11.116358588s, partition: {nodes: [edge-4]}}
  - {at: 27.245697819s, for: 11.998636333s, partition: {nodes: [core-1, core-2, core-3, edge-2, edge-3, edge-4, edge-5], from: [edge-1]}}
  - {at: 31.729856696s, leave: {nodes: [edge-4]}}
  - {at: 32.015496681s, for: 22.705687894s, degrade: {nodes: [edge-2], delay: 411.024134ms, jitter: 0s, bandwidth: 32843B/s}}
  - {at: 32.015496681s, retire: {nodes: [edge-2]}}
  - {at: 34.12509793s, for: 2.602529616s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 37.573379076s, for: 1.649160884s, crash: {nodes: [edge-2]}}
  - {at: 44.825952586s, for: 6.819433923s, wipe_streams: {nodes: [core-2], ago: 47.654583709s}}
  - {at: 48.477461495s, for: 1.960409184s, crash: {nodes: [edge-4]}}
  - {at: 54.393487222s, for: 818.745413ms, partition: {nodes: [edge-4], from: [core-3], direction: to}}
expect: {converge: true}
