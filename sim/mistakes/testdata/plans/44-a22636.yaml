# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 52.760490966s
settle: 4m
required: 0
messages: false
whole_spaces: true
history: 2.822053695s
retention: 2.378318347s
tool_calls: 1
timing: {}
nodes:
  - {core: core-1, drift: 10.25ppm}
  - {core: core-2, drift: 18.75ppm}
  - {core: core-3, drift: -16ppm}
  - {edge: edge-1, spaces: ["*"], drift: 9.75ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: 46ppm}
  - {edge: edge-3, spaces: ["*"], drift: 5.75ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: -1.75ppm, ntp: true, compress: true}
  - {edge: edge-5, spaces: ["*"], drift: 38.25ppm, ntp: true}
links:
  default: {delay: 149.778424ms, jitter: 67.110649ms}
time: {poll: 4.132824875s, servers: [{name: ntp-1, delay: 21.24418ms, jitter: 3.626767ms}, {name: ntp-2, delay: 62.462434ms, jitter: 47.298949ms}, {name: ntp-3, delay: 7.688274ms, jitter: 787.503µs}, {name: ntp-4, delay: 6.986003ms, jitter: 5.536672ms}, {name: ntp-5, delay: 4.043475ms, jitter: 1.40604ms, loss: 26.433831939263647%}]}
workload: {clients: 3, sessions: 3, every: 1.529720926s, batch: 3, roam: 6.894125941665359%, same: 95.68517443069064%, keyed: 71.87808891213965%, core: 24.954750094634476%, mix: {open: 6, append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 6, read: 12, changes: 1}, nodes: [edge-5]}
faults:
  - {at: 7.897494591s, for: 6.472139387s, partition: {nodes: [edge-1]}}
  - {at: 15.937315896s, for: 17.542308768s, clog: {nodes: [core-2, edge-5], direction: to}}
  - {at: 17.416050718s, for: 161.47642ms, disk_full: {nodes: [edge-2]}}
  - {at: 18.786489485s, for: 1.718161868s, crash: {nodes: [core-2]}}
  - {at: 20.300793797s, for: 12.957335527s, stream_loss: {nodes: [core-1, core-2, core-3], count: 6}}
  - {at: 25.705658018s, trespass: {nodes: [edge-1]}}
  - {at: 26.80816683s, for: 22.132356244s, slow_disk: {nodes: [core-1], by: 29.190604ms}}
  - {at: 27.268874687s, for: 7.399966453s, stream_loss: {nodes: [core-1, core-2, core-3], count: 34}}
  - {at: 29.860538373s, for: 129.142926ms, restore: {nodes: [edge-5], ago: 27.722225765s, silent: true, memory: true, no_rtc: true}}
  - {at: 46.093950721s, for: 4.950749183s, stop: {nodes: [edge-5]}}
  - {at: 50.16005598s, for: 1.767517693s, stream_loss: {nodes: [core-2], count: 20}}
  - {at: 51.453072262s, for: 4.011528328s, pause: {nodes: [edge-1], suspend: true}}
  - {at: 51.479507613s, for: 7.32760407s, slow_disk: {nodes: [edge-3], by: 252.911276ms}}
expect: {converge: true}
