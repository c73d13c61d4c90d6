# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 48.73188507s
settle: 4m
required: 0
messages: true
window: 2
timing: {}
nodes:
  - {core: core-2, drift: -14ppm}
  - {edge: edge-2, spaces: ["*"], drift: 74.5ppm, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 80.5ppm}
  - {edge: edge-5, spaces: ["*"], drift: -23.5ppm, clock: 48.262750884s}
links:
  default: {delay: 112ms, jitter: 0s}
calls:
  - {at: 14.872206256s, client: c2, node: edge-2, open: s0, space: default, target: 5, keyed: true, order: turns}
  - {at: 32.5183953s, client: c0, node: edge-2, move: s0, space: default, target: 4, keyed: true, to: ended}
  - {at: 37.293284704s, client: c0, node: edge-3, remove: s0, space: default, target: 5, keyed: true, retries: [{after: 1.219s}, {after: 4.304s, node: edge-2}]}
  - {at: 39.824586873s, client: c0, node: edge-3, insert: s0, space: default, target: 4, keyed: true, retries: [{after: 6.614s, node: edge-2}, {after: 8.722s, always: true}]}
  - {at: 40.819376032s, client: c0, node: edge-5, move: s0, space: default, target: 5, to: reopened}
  - {at: 48.228547668s, client: c2, node: edge-2, changes: s0, space: default, target: 4, keyed: true}
expect: {converge: true}
