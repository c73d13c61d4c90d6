# The only time server went on losing answers after the healing, and the checker demanded a synced clock all the same.
drawn: true
name: ""
shows: ""
length: 52.690800762s
settle: 4m
required: 0
messages: true
small_limits: true
pack_frames: true
ahead_ops: 1
retention: 10.527414062s
timing: {}
nodes:
  - {core: core-1, drift: -24ppm}
  - {core: core-2, drift: -17.75ppm}
  - {core: core-3, drift: 48.75ppm}
  - {edge: edge-2, drift: -39.75ppm, ntp: true, site: shop}
  - {edge: edge-5, drift: -46.25ppm, clock: 17955h26m33.332442883s, ntp: true, site: shop}
links:
  default: {delay: 27ms, jitter: 0s}
  between:
    - {nodes: [edge-2], direction: to, delay: 213.969797ms, jitter: 129.729025ms, loss: 4.401176573798432%}
time: {poll: 15.866372938s, servers: [{name: ntp-1, delay: 1.754946ms, jitter: 1.589382ms, loss: 25.59255303009943%}]}
faults:
  - {at: 12.151764243s, for: 28.357200872s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 21.918962562s, for: 9.404872579s, crash: {nodes: [core-3]}}
  - {at: 24.418184188s, for: 28.972215794s, partition: {nodes: [core-3]}}
  - {at: 30.211469544s, for: 3.060376569s, crash: {nodes: [core-2]}}
  - {at: 41.165967848s, for: 1.950345619s, partition: {nodes: [core-1, core-3, edge-5]}}
  - {at: 48.441607048s, for: 1.366188871s, crash: {nodes: [edge-5]}}
expect: {converge: true}
