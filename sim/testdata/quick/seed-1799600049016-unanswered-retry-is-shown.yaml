# Found: a wrong clock made an unanswered retry the shown attempt, and the checker did not know when that retry ran.
drawn: true
name: ""
shows: ""
length: 13.659444744s
settle: 4m
required: 0
messages: true
frame_ops: 1
ahead_ops: 1
wide: 2
history: 6.87181841s
mixed: 23
labels: 22
tool_calls: 8
rollouts: 2
timing: {}
nodes:
  - {core: core-2, drift: -48.75ppm, no_batches: true}
  - {edge: edge-1, spaces: ["*"], drift: -18.75ppm, ntp: true}
  - {edge: edge-2, drift: 12.5ppm, clock: 8h32m10.888621932s}
links:
  default: {delay: 6.992563ms, jitter: 6.270571ms, burst: {enter: 1.3791220071375204%, leave: 15.330228097806498%, bad: 85.24971186256107%, good: 0%}}
time: {poll: 8.298548279s, servers: [{name: ntp-1, delay: 2.984072ms, jitter: 1.506464ms, conduct: lying, by: 8h32m10.888621932s, for: 3.414919528s}, {name: ntp-2, delay: 2.359979ms, jitter: 1.064917ms, conduct: lying, by: 8h32m10.888621932s, for: 3.414919528s}, {name: ntp-3, delay: 38.246424ms, jitter: 34.876782ms, conduct: lying, by: 8h32m10.888621932s, for: 3.414919528s}, {name: ntp-4, delay: 18.225234ms, jitter: 5.127084ms, conduct: lying, by: 8h32m10.888621932s, for: 3.414919528s}, {name: ntp-5, delay: 17.409843ms, jitter: 7.890899ms, conduct: lying, by: 8h32m10.888621932s, for: 3.414919528s}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 4.592911358s, client: c0, node: edge-2, append: s0, space: default, target: 4, batch: 1, after: true, core: true, keyed: true, retries: [{after: 7.686s, node: edge-1, always: true}, {after: 16.771s, node: edge-2}]}
  - {at: 11.619392603s, client: c2, node: edge-2, read: s0, space: default, target: 3}
  - {at: 12.202697762s, client: c2, node: edge-1, append: s0, space: default, target: 7, after: true, keyed: true}
faults:
  - {at: 3.414919528s, for: 12.195874466s, partition: {nodes: [edge-2]}}
  - {at: 12.894929656s, for: 957.478122ms, stop: {nodes: [edge-1]}}
expect: {converge: true}
