# The judge: an edge that was revoked for good wrote this just before it was killed, and answered it after the others had healed.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 25.757027802s
settle: 4m
required: 0
messages: false
window: 3
timing: {}
nodes:
  - {core: core-1, drift: -4.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 4.25ppm, clock: -5854h45m31.556477126s}
links:
  default: {delay: 41.74344ms, jitter: 2.153279ms, loss: 1.6861942535393203%, duplicate: 6.196700741922565%, corrupt: 1.658301454883439%}
time: {poll: 14.939424493s, servers: [{name: ntp-1, delay: 14.891699ms, jitter: 9.132094ms}, {name: ntp-2, delay: 63.606138ms, jitter: 43.142302ms}, {name: ntp-3, delay: 87.072068ms, jitter: 22.017362ms}, {name: ntp-4, delay: 35.123073ms, jitter: 18.063969ms}, {name: ntp-5, delay: 60.634848ms, jitter: 18.264ms}]}
calls:
  - {at: 4.516635597s, client: c1, node: edge-1, append: s0, space: default, target: 1, batch: 2, core: true}
  - {at: 8.652797996s, client: c1, node: edge-1, append: o2, space: default, target: 3, batch: 2, core: true, keyed: true, retries: [{after: 1.149s}]}
  - {at: 10.229429836s, client: c0, node: core-1, add: s0, space: default, target: 6, core: true, keyed: true, retries: [{after: 3.544s}]}
  - {at: 10.330536465s, client: c0, node: core-1, add: s3, space: default, target: 7}
  - {at: 10.725856244s, client: c1, node: edge-1, open: s0, space: default, target: 7, core: true, keyed: true, order: turns}
  - {at: 17.262424338s, client: c1, node: edge-1, add: s3, space: default, target: 4, keyed: true, retries: [{after: 4.067s}]}
  - {at: 17.507794821s, client: c1, node: edge-1, add: s4, space: default, keyed: true, retries: [{after: 1.984s}]}
  - {at: 17.87384574s, client: c1, node: edge-1, append: o2, space: default, target: 3, batch: 3, core: true, keyed: true, retries: [{after: 5.54s, always: true}]}
  - {at: 20.000467682s, client: c1, node: edge-1, append: o1, space: default, batch: 2, core: true, reuse: true}
  - {at: 20.265977287s, client: c1, node: edge-1, append: s5, space: default, target: 6, batch: 3, keyed: true, retries: [{after: 2.115s, always: true}, {after: 5.742s}]}
  - {at: 21.590148253s, client: c1, node: edge-1, add: s3, space: default, target: 4, keyed: true, retries: [{after: 9.044s}]}
  - {at: 23.112888822s, client: c1, node: edge-1, add: s0, space: default, target: 6, keyed: true, retries: [{after: 7.775s}, {after: 12.249s}]}
  - {at: 23.494588528s, client: c1, node: edge-1, append: s0, space: default, target: 3, batch: 2, core: true, keyed: true}
faults:
  - {at: 8.276961673s, for: 7.486755523s, partition: {nodes: [core-1], from: [core-1]}}
  - {at: 9.156181393s, for: 2.240022891s, degrade: {nodes: [core-1], direction: to, delay: 383.480956ms, jitter: 68.200271ms, loss: {chance: 4.668993170835417%, correlation: 44.900872866175295%, keep_mean: true}}}
  - {at: 14.883924771s, for: 8.961043513s, partition: {nodes: [edge-1]}}
  - {at: 17.939254646s, permanent: true, revoke: {nodes: [edge-1], from: [core-1]}}
  - {at: 22.812344443s, for: 3.089896523s, crash: {nodes: [edge-1]}}
expect: {converge: true}
