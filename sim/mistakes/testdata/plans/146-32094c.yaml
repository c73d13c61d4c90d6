# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 39.676691372s
settle: 4m
required: 0
messages: false
window: 2
spread_leaders: true
whole_spaces: true
history: 1.118788774s
retention: 10.150896892s
timing: {}
nodes:
  - {core: core-1, drift: -15.25ppm}
  - {core: core-2, drift: -27ppm}
  - {core: core-3, drift: -44.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -5.25ppm, ntp: true, join: 35.62821821s}
  - {edge: edge-2, spaces: ["*"], drift: 31.75ppm}
  - {edge: edge-3, drift: -30.5ppm}
  - {edge: edge-4, drift: 5.5ppm, clock: -737.345435ms}
  - {edge: edge-5, spaces: ["*"], drift: 3.25ppm, ntp: true}
links:
  default: {delay: 7.78073ms, jitter: 6.620034ms, reorder: 2.1313757600305985%, reorder_gap: 4, corrupt: 0.5472743866828978%}
time: {poll: 1.173434054s, servers: [{name: ntp-1, delay: 10.693261ms, jitter: 2.369434ms}]}
workload: {clients: 6, sessions: 2, every: 847.707658ms, batch: 2, roam: 9.60841075293783%, same: 90%, keyed: 95.9658783558846%, if_match: 16.400341727001297%, core: 50%, mix: {open: 6, append: 50, redact: 1, add: 6, move: 6, read: 12, changes: 1}, ttl: 28.639573426s, nodes: [edge-4, edge-5]}
faults:
  - {at: 181.285959ms, for: 4.48906162s, crash: {nodes: [core-1]}}
  - {at: 2.960462037s, for: 9.242105621s, disk_full: {nodes: [edge-3]}}
  - {at: 3.413329662s, for: 1.201902505s, partition: {nodes: [core-1, edge-1, edge-3, edge-4, edge-5]}}
  - {at: 4.36326241s, for: 409.262251ms, stream_loss: {count: 47}}
  - {at: 5.012655753s, for: 232.060666ms, restore: {nodes: [edge-4], ago: 2.87888658s, silent: true, memory: true, no_rtc: true}}
  - {at: 5.012655753s, for: 20.232060666s, slow_disk: {nodes: [edge-4], by: 3.612728462s}}
  - {at: 7.885075703s, for: 3.258409604s, clock_step: {nodes: [edge-1], by: 651.535919ms}}
  - {at: 14.290985911s, clock_step: {nodes: [edge-1], by: -651.535919ms}}
  - {at: 17.890146562s, for: 15.946994723s, clog: {nodes: [core-1, core-2]}}
  - {at: 22.642896341s, for: 3.04988979s, restore: {nodes: [edge-4], ago: 1.916144992s, silent: true, memory: true, no_rtc: true}}
  - {at: 22.642896341s, for: 23.04988979s, slow_disk: {nodes: [edge-4], by: 2.17990622s}}
  - {at: 25.131326045s, for: 15.127750773s, degrade: {nodes: [edge-3], direction: from, delay: 165.776766ms, jitter: 331.081941ms, loss: {chance: 13.91029040807425%, correlation: 7.490937957362065%, keep_mean: true}}}
  - {at: 30.45344103s, for: 18.45597449s, clog: {nodes: [core-1, core-3, edge-1, edge-3, edge-4], direction: to}}
  - {at: 35.900745789s, for: 100.355615ms, partition: {nodes: [core-2, edge-3, edge-4], direction: to}}
expect: {converge: true}
