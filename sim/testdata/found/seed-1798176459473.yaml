# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: "The only store that differs from an edge gives way while the edge searches for the fork."
length: 1m3.611009387s
settle: 4m
required: 0
messages: false
budget: 1
rollouts: 3
timing: {}
nodes:
  - {core: core-1, drift: -0.5ppm}
  - {core: core-2, drift: 45ppm}
  - {core: core-3, drift: 19ppm}
  - {edge: edge-1, drift: -16.25ppm}
  - {edge: edge-2, spaces: ["*"], drift: 48.5ppm, ntp: true, compress: true}
links:
  default: {delay: 23ms, jitter: 0s}
time: {poll: 2.43382856s, servers: [{name: ntp-1, delay: 11.565795ms, jitter: 6.904187ms}, {name: ntp-2, delay: 28.45526ms, jitter: 16.087858ms}, {name: ntp-3, delay: 4.624589ms, jitter: 3.78003ms}, {name: ntp-4, delay: 9.766785ms, jitter: 2.762548ms}, {name: ntp-5, delay: 18.014138ms, jitter: 16.042152ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 5.691303968s, client: c1, node: edge-1, open: o1, space: default, target: 5, order: turns}
  - {at: 32.05249929s, client: c0, node: edge-1, insert: s0, space: default, keyed: true}
  - {at: 33.988680116s, client: c0, node: edge-1, insert: s1, space: default, target: 4, core: true, keyed: true, retries: [{after: 4.965s, always: true}]}
  - {at: 38.67900681s, client: c1, node: edge-2, append: s0, space: default, target: 4}
  - {at: 38.886131435s, client: c0, node: edge-1, append: s0, space: default, target: 6, keyed: true}
  - {at: 40.392558386s, client: c1, node: edge-1, append: s1, space: default, target: 4}
  - {at: 42.34719827s, client: c0, node: edge-1, read: s0, space: default, target: 3}
  - {at: 44.406135203s, client: c0, node: edge-1, append: o1, space: default, target: 5}
  - {at: 45.173461054s, client: c0, node: edge-1, append: s0, space: default, target: 7}
  - {at: 45.826310951s, client: c1, node: edge-1, append: s0, space: default, target: 6, batch: 3, core: true, keyed: true, retries: [{after: 8.196s, node: edge-1}, {after: 10.249s, node: edge-2}]}
faults:
  - {at: 5.568061898s, for: 12.464861687s, degrade: {nodes: [core-1, edge-2], to: [core-3], delay: 498.966472ms, jitter: 650.43078ms, loss: {chance: 32.749769354733826%, correlation: 42.278517597238713%, keep_mean: true}, bandwidth: 68318B/s}}
  - {at: 27.359025841s, for: 22.041412624s, crash: {nodes: [core-2]}}
  - {at: 30.238419934s, for: 686.927954ms, crash: {nodes: [edge-2]}}
  - {at: 32.634237814s, for: 14.440029068s, degrade: {nodes: [edge-1], direction: from, delay: 1.896257472s, jitter: 946.878126ms, loss: {chance: 36.41587563639932%, correlation: 37.320507734312125%, keep_mean: true}}}
  - {at: 33.411494038s, for: 34.50658688s, clone: {nodes: [edge-1], ago: 3.65724171s, silent: true}}
  - {at: 40.169616737s, for: 30.689195399s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 43.527094778s, for: 7.053595019s, crash: {nodes: [core-1]}}
  - {at: 48.801275022s, for: 9.672042353s, wipe_streams: {nodes: [core-1], ago: 12.563324165s}}
expect: {converge: true}
