# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 12.192497344s
settle: 4m
required: 0
messages: false
frame_ops: 1
pack_frames: true
ahead_ops: 1
wide: 2
erase_within: 12.845430746s
labels: 32
tool_calls: 15
timing: {}
nodes:
  - {core: core-1, drift: -9.75ppm}
  - {core: core-2, drift: 10.5ppm}
  - {core: core-3, drift: 45ppm}
  - {edge: edge-1, spaces: ["*"], drift: -0.75ppm, clock: -3h12m42.180764427s, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -43.25ppm}
  - {edge: edge-3, spaces: ["*"], drift: 46.25ppm, compress: true}
links:
  default: {delay: 133.668496ms, jitter: 20.305465ms, duplicate: 8.185282945371572%, reorder: 0.7831872354362446%, reorder_gap: 6, corrupt: 1.9180116664627687%}
time: {poll: 1.012423455s, servers: [{name: ntp-2, delay: 45.711885ms, jitter: 4.030987ms, loss: 22.604830194855674%, conduct: slowing, from: 5.844573981s, for: 1.382402019s}, {name: ntp-1, delay: 10.650631ms, jitter: 9.020138ms}]}
workload: {clients: 4, sessions: 6, every: 598.099212ms, batch: 4, spaces: [default, store-42], roam: 12.164587925529916%, same: 90%, keyed: 58.91210262515081%, core: 50%, after: 100%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, move: 3, erase: 0, read: 12, changes: 1}, nodes: [edge-1, edge-2]}
faults:
  - {at: 0s, for: 2.076803347s, crash: {nodes: [core-2]}}
  - {at: 736.984348ms, for: 234.918287ms, crash: {nodes: [core-3]}}
  - {at: 1.854752141s, for: 321.921159ms, stream_loss: {count: 53}}
  - {at: 2.605615943s, for: 2.524062168s, partition: {nodes: [edge-2]}}
  - {at: 2.652114273s, for: 2.279285721s, fsync_error: {nodes: [core-1]}}
  - {at: 3.355970183s, for: 1.698561364s, partition: {nodes: [core-2, core-3, edge-1, edge-2]}}
  - {at: 3.439228937s, for: 4.662880958s, partition: {nodes: [core-2, edge-2, edge-3]}}
  - {at: 3.453794709s, for: 309.334103ms, stop: {nodes: [edge-1]}}
  - {at: 3.691127482s, for: 222.477717ms, stop: {nodes: [edge-2]}}
  - {at: 3.73332525s, for: 3.844832882s, partition: {nodes: [edge-1]}}
  - {at: 4.129678111s, for: 22.781779343s, crash: {nodes: [edge-2]}}
  - {at: 4.129678111s, for: 556.709766ms, stop: {nodes: [edge-2]}}
  - {at: 4.149200113s, for: 406.807274ms, stop: {nodes: [core-3]}}
  - {at: 4.40689117s, for: 1.877124228s, partition: {nodes: [core-2], from: [edge-1]}}
  - {at: 4.495995581s, for: 123.856462ms, lose_synced: {nodes: [edge-1], ago: 1.048230302s, silent: true}}
  - {at: 5.172974532s, for: 665.976568ms, stop: {nodes: [edge-1]}}
  - {at: 6.328019636s, for: 351.688633ms, stop: {nodes: [edge-2]}}
  - {at: 6.815633069s, for: 1s, restore: {nodes: [core-1], ago: 6.776327595s}}
  - {at: 8.134437s, for: 960.01083ms, crash: {nodes: [edge-1]}}
  - {at: 9.123681133s, for: 261.40861ms, partition: {nodes: [core-1, core-2, edge-2], from: [core-2], direction: to}}
  - {at: 9.360795789s, for: 123.879203ms, pause: {nodes: [edge-2], suspend: true}}
  - {at: 9.838586809s, for: 717.879506ms, stop: {nodes: [edge-1]}}
  - {at: 11.795939658s, for: 111.7266ms, crash: {nodes: [edge-2]}}
expect: {converge: true}
