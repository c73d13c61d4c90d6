# Found: while the whole core was refilled, an old request erased labelled-13, which was opened by a node that knew that request.
drawn: true
name: ""
shows: ""
length: 51.95280187s
settle: 4m
required: 0
messages: true
budget: 1
spread_leaders: true
ahead_ops: 1
wide: 2
erase_within: 23.137068006s
files: 15
labels: 44
timing: {}
nodes:
  - {core: core-1, drift: 44.25ppm}
  - {core: core-2, drift: 32.75ppm}
  - {core: core-3, drift: -47ppm}
  - {edge: edge-1, spaces: ["*"], drift: 47.25ppm}
  - {edge: edge-2, drift: 5.25ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: 31.5ppm, clock: -1h50m44.847944198s, ntp: true}
links:
  default: {delay: 80.133957ms, jitter: 56.812225ms}
time: {poll: 1.192684938s, servers: [{name: ntp-1, delay: 11.83053ms, jitter: 1.543417ms, conduct: lying, by: -10.395196ms, from: 2.306908073s, for: 6.754779636s}, {name: ntp-2, delay: 81.207913ms, jitter: 81.207913ms}, {name: ntp-3, delay: 13.057687ms, jitter: 4.57857ms, conduct: mute, from: 20.738101545s, for: 49.283141092s}, {name: ntp-4, delay: 10.666146ms, jitter: 10.666146ms}]}
workload: {clients: 2, sessions: 2, every: 1.495569456s, batch: 1, roam: 27.011151154908336%, same: 77.07726731352088%, keyed: 74.26093158657097%, reuse: 11.761044221887232%, core: 46.827686271634017%, large: 15.48819353458789%, reply: 31.21728938286572%, after: 50%, mix: {open: 3, append: 50, edit: 5, patch: 15, add: 6, insert: 4, move: 3, erase: 1, read: 12, changes: 1}, ttl: 36.898670761s}
faults:
  - {at: 3.049896956s, for: 328.308067ms, crash: {nodes: [edge-1]}}
  - {at: 8.03379425s, for: 852.373673ms, stop: {nodes: [edge-2]}}
  - {at: 9.062951182s, for: 981.037148ms, crash: {nodes: [edge-1]}}
  - {at: 19.942003452s, for: 18.322971804s, clock_drift: {nodes: [edge-3], ppm: 998ppm}}
  - {at: 28.37881109s, for: 619.98009ms, crash: {nodes: [edge-2]}}
  - {at: 29.177033806s, for: 950.78323ms, crash: {nodes: [edge-2]}}
  - {at: 30.174433227s, for: 692.187978ms, stop: {nodes: [edge-1]}}
  - {at: 30.466393015s, for: 817.361592ms, partition: {nodes: [core-1], from: [edge-2], direction: from}}
  - {at: 32.142627632s, for: 560.44066ms, crash: {nodes: [edge-1]}}
  - {at: 37.019561065s, for: 275.35082ms, flap: {nodes: [edge-3], direction: from, up: 9.280576692s, down: 458.739548ms}}
  - {at: 44.246963672s, for: 1s, stream_away: {}}
  - {at: 44.246963672s, for: 1.306145511s, wipe: {nodes: [core-1, core-2, core-3]}}
  - {at: 51.563053663s, for: 495.077168ms, crash: {nodes: [edge-1]}}
expect: {converge: true}
