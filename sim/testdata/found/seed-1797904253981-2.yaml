# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: "Who wrote at a core node had seen an op of a copied edge, under whose number another session has the op that stayed."
length: 21.021331969s
settle: 4m
required: 0
messages: false
budget: 2
spread_leaders: true
timing: {}
nodes:
  - {core: core-1, drift: 21ppm}
  - {core: core-2, drift: 23.25ppm}
  - {core: core-3, drift: -12.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: -4.25ppm, ntp: true}
links:
  default: {delay: 1ms, jitter: 0s}
time: {poll: 15.272235657s, servers: [{name: ntp-1, delay: 5.358343ms, jitter: 4.356567ms}, {name: ntp-2, delay: 40.097012ms, jitter: 33.350997ms}, {name: ntp-3, delay: 1.136546ms, jitter: 757.491µs, loss: 23.860204976867594%}, {name: ntp-4, delay: 42.545639ms, jitter: 42.088751ms}, {name: ntp-5, delay: 52.206839ms, jitter: 26.535039ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 27.045391077s}
  - {at: 1ms, client: opener, node: core-1, open: s0, space: store-42, keyed: true, order: turns, ttl: 27.045391077s}
  - {at: 4ms, client: opener, node: edge-2, open: s3, space: default, keyed: true, order: turns, ttl: 27.045391077s}
  - {at: 3.454331513s, client: c3, node: edge-2, insert: s0, space: store-42, target: 5}
  - {at: 8.851722096s, client: c1, node: edge-2, patch: s1, space: store-42, target: 6}
  - {at: 12.236776809s, client: c1, node: edge-2, append: s0, space: store-42, target: 6, batch: 1}
  - {at: 12.421497974s, client: c1, node: edge-2, append: s3, space: store-42, target: 3, keyed: true}
  - {at: 12.525380262s, client: c0, node: edge-2, append: s0, space: default, target: 4, batch: 1}
  - {at: 18.285991835s, client: c0, node: edge-2, append: s3, space: default, target: 7, batch: 1, keyed: true}
  - {at: 20.857038844s, client: c2, node: core-3, append: s3, space: default, target: 4, batch: 1, keyed: true}
faults:
  - {at: 3.463788241s, for: 10.626905688s, crash: {nodes: [edge-2]}}
  - {at: 4.992753379s, for: 9.231764146s, clone: {nodes: [edge-2], ago: 1.245070024s, silent: true}}
  - {at: 7.311296924s, for: 6.193832592s, crash: {nodes: [core-3]}}
  - {at: 13.030442743s, for: 11.185917717s, stream_loss: {nodes: [core-1, core-2, core-3], count: 89}}
  - {at: 13.769018896s, for: 10.770137988s, partition: {nodes: [core-2]}}
expect: {converge: true}
