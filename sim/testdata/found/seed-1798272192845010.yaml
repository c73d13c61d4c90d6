# Written by the simulator.
drawn: true
name: ""
shows: "The simulator forged four answers in a row to a repair after the faults had ended. The judge blamed the edge for waiting until its next try."
length: 13.431476037s
settle: 4m
required: 0
messages: true
budget: 1
ahead_ops: 1
retention: 7.268958497s
timing: {}
nodes:
  - {core: core-1, drift: 31ppm}
  - {edge: edge-1, spaces: ["*"], drift: 36.75ppm, clock: 45.318604965s, join: 39.085583696s}
  - {edge: edge-2, drift: -17.5ppm, ntp: true}
links:
  default: {delay: 1.012507ms, jitter: 207.964µs, burst: {enter: 0.2910626287566407%, leave: 15.397742761130276%, bad: 34.36658102103678%, good: 0%}, corrupt: 1.498380259685484%}
time: {poll: 1.493803155s, servers: [{name: ntp-2, delay: 34.40569ms, jitter: 34.40569ms, conduct: lying, by: -2.328553ms, from: 15.378210961s, for: 22.133010014s}, {name: ntp-4, delay: 28.747675ms, jitter: 28.747675ms, loss: 20.42355367268014%}, {name: ntp-3, delay: 10.531874ms, jitter: 10.531874ms, conduct: mute, from: 4.917607936s, for: 12.464310426s}, {name: ntp-1, delay: 31.158272ms, jitter: 19.077073ms}]}
calls:
  - {at: 4ms, client: opener, node: edge-2, open: s3, space: default, keyed: true, order: turns}
  - {at: 2.791303062s, client: c2, node: edge-2, append: s3, space: default, target: 3, keyed: true}
faults:
  - {at: 13.274736534s, for: 13.820427626s, bit_flip: {nodes: [edge-2], class: op}}
expect: {converge: true}
