# A core node's time wanders within its bound, and an edge learns the rate of its own clock from that.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 4m39.882642949s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-2, drift: -8.5ppm}
  - {edge: edge-1, drift: -13.75ppm}
links:
  default: {delay: 2ms, jitter: 0s}
time: {poll: 4.050096841s, servers: [{name: ntp-1, delay: 2.562268ms, jitter: 627.783µs}, {name: ntp-2, delay: 73.379424ms, jitter: 24.83577ms, loss: 21.938746475702411%}, {name: ntp-3, delay: 33.832547ms, jitter: 21.716978ms}]}
faults:
  - {at: 1m17.493901886s, for: 14.335496637s, clock_drift: {nodes: [core-2], ppm: -611ppm}}
expect: {converge: true}
