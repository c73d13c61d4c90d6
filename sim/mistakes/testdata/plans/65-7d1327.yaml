# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 15.026447379s
settle: 4m
required: 0
messages: true
window: 2
frame_ops: 1
open_batches: 1
pack_frames: true
ahead_ops: 1
retention: 2.012311269s
labels: 33
corrections: 1
tool_calls: 13
rollouts: 3
timing: {}
nodes:
  - {core: core-1, drift: 16ppm}
  - {core: core-2, drift: -18.25ppm}
  - {core: core-3, drift: -20ppm}
  - {edge: edge-1, spaces: ["*"], drift: -2.75ppm}
  - {edge: edge-2, spaces: ["*"], drift: 42.25ppm, ntp: true}
links:
  default: {delay: 18.247038ms, jitter: 8.098564ms, burst: {enter: 0.6045600026424449%, leave: 30.12204122102851%, bad: 31.297496895427485%, good: 0%}}
time: {poll: 4.499740372s, servers: [{name: ntp-1, delay: 88.268796ms, jitter: 34.807051ms}, {name: ntp-2, delay: 96.802755ms, jitter: 39.583556ms, loss: 19.38111513968469%}, {name: ntp-3, delay: 17.271097ms, jitter: 6.58733ms}]}
workload: {clients: 4, sessions: 2, every: 1.572166783s, batch: 1, roam: 27.02199061447318%, same: 10.990224607178434%, keyed: 3.171392279990426%, core: 90.0929659683028%, large: 60.56282059213491%, after: 100%, mix: {open: 6, append: 50, edit: 5, patch: 15, add: 6, insert: 4, remove: 2, move: 6, erase: 0, read: 12, changes: 1}, at_cores: true}
faults:
  - {at: 0s, for: 1.878305922s, partition: {nodes: [edge-1]}}
  - {at: 346.062689ms, for: 268.261459ms, pause: {nodes: [edge-1], suspend: true}}
  - {at: 1.400365373s, for: 7.452782627s, clog: {nodes: [core-1, core-2, core-3, edge-2], direction: to}}
  - {at: 1.878305922s, for: 13.148141457s, degrade: {nodes: [edge-1], delay: 263.247297ms, jitter: 0s, bandwidth: 6319B/s}}
  - {at: 1.878305922s, for: 13.148141457s, flap: {nodes: [edge-1], up: 15.284392579s, down: 27.1559624s}}
  - {at: 3.61331495s, for: 7.513223689s, partition: {nodes: [edge-1, edge-2]}}
  - {at: 3.846128974s, for: 7.04896787s, clock_drift: {nodes: [edge-2], ppm: -381ppm}}
  - {at: 6.872615031s, for: 722.07825ms, wipe_streams: {nodes: [core-1], ago: 8.460176347s}}
  - {at: 11.126538639s, for: 3.756611844s, degrade: {nodes: [edge-1, edge-2], bandwidth: 7165B/s}}
  - {at: 11.932666401s, for: 162.078879ms, pause: {nodes: [core-1], suspend: true}}
  - {at: 12.708349236s, for: 102.353209ms, clog: {nodes: [core-2, edge-1], direction: to}}
expect: {converge: true}
