# Found: the checker did not know that a resumed edge had used the number in a version again, for a Saw op.
drawn: true
name: ""
shows: ""
length: 31.913429085s
settle: 4m
required: 0
messages: true
frame_ops: 1
ahead_ops: 1
retention: 2.087539266s
mixed: 83
labels: 45
corrections: 4
timing: {}
nodes:
  - {core: core-1, drift: 34.5ppm}
  - {core: core-2, drift: 1.75ppm}
  - {core: core-3, drift: 37.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -35.25ppm, clock: -4.971771876s, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: 43.25ppm}
  - {edge: edge-3, spaces: ["*"], drift: -0.75ppm}
  - {edge: edge-4, spaces: ["*"], drift: -47.75ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: 24.25ppm}
links:
  default: {delay: 12.050037ms, jitter: 445.914µs, loss: 5.409195438113604%, burst: {enter: 1.7408668271968186%, leave: 25.29577131237263%, bad: 87.15813581760887%, good: 0%}, reorder: 1.3422176279474396%, reorder_gap: 3, corrupt: 1.3168873369253029%}
time: {poll: 1.494564256s, servers: [{name: ntp-2, delay: 133.514695ms, jitter: 133.514695ms, conduct: lying, by: -8h31m13.989688421s, for: 7.400230745s}, {name: ntp-1, delay: 93.379237ms, jitter: 93.379237ms, loss: 8.439799234786745%, conduct: lying, by: -8h31m13.989688421s, for: 7.400230745s}]}
workload: {clients: 4, sessions: 2, every: 470.98645ms, batch: 1, roam: 5.293240354343076%, same: 79.23409725566993%, keyed: 64.53676043472019%, core: 26.23554840494051%, after: 100%, mix: {open: 6, append: 50, edit: 5, redact: 1, patch: 15, insert: 4, remove: 2, move: 6, read: 12, changes: 1}, nodes: [edge-4]}
calls:
  - {at: 1.979796583s, client: unlucky, node: edge-3, append: s0, space: default}
  - {at: 2.977091241s, client: unlucky, node: edge-3, append: s0, space: default, keyed: true}
  - {at: 3.974385899s, client: unlucky, node: edge-3, append: s0, space: default}
faults:
  - {at: 0s, for: 3.989178635s, partition: {nodes: [edge-4]}}
  - {at: 982.501925ms, for: 7.978357264s, partition: {nodes: [edge-3], from: [core-1, core-2, core-3]}}
  - {at: 3.989178635s, for: 27.92425045s, degrade: {nodes: [edge-4], delay: 202.448835ms, jitter: 0s, bandwidth: 5472B/s}}
  - {at: 3.989178635s, for: 27.92425045s, flap: {nodes: [edge-4], up: 5.341782296s, down: 10.791152109s}}
  - {at: 4.971680557s, bit_flip: {nodes: [edge-3], class: unsent}}
  - {at: 5.968975215s, bit_flip: {nodes: [edge-3], class: unsent}}
  - {at: 7.285066258s, for: 31.913429085s, clone: {nodes: [edge-4], ago: 3.200512946s, silent: true, memory: true, no_rtc: true}}
  - {at: 7.285066258s, for: 9.860274188s, partition: {nodes: [edge-4]}}
  - {at: 7.400230745s, for: 24.51319834s, partition: {nodes: [edge-2]}}
  - {at: 9.285066258s, for: 1s, stream_away: {}}
  - {at: 9.452680369s, retire: {nodes: [edge-1]}}
  - {at: 10.285066258s, for: 1s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 25.303870901s, for: 5.778882924s, partition: {nodes: [edge-4]}}
expect: {converge: true}
