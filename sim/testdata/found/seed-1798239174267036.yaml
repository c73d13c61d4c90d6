# Written by the simulator.
drawn: true
name: ""
shows: "A core node compares a refused frame with its store before its machine has heard of the last commit. It rightly forgets the frame; the judge took that for a message that is not understood."
length: 1m6.977457503s
settle: 4m
required: 0
messages: false
budget: 2
commit_ops: 2
ahead_ops: 1
timing: {}
nodes:
  - {core: core-3, drift: -38.25ppm}
  - {core: core-4, drift: 30ppm}
  - {core: core-5, drift: -18ppm}
  - {edge: edge-1, drift: -26ppm, compress: true, site: yard}
links:
  default: {delay: 3ms, jitter: 0s}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2.738742605s, client: c2, node: edge-1, append: s0, space: default, target: 7, keyed: true}
  - {at: 4.956777604s, client: c2, node: edge-1, add: s0, space: default, keyed: true}
  - {at: 6.647303326s, client: c2, node: edge-1, patch: s0, space: default, target: 3, keyed: true, if_match: true}
  - {at: 8.593702308s, client: c2, node: edge-1, append: s0, space: default, target: 4}
  - {at: 10.459451517s, client: c2, node: edge-1, append: s0, space: default, target: 2, batch: 3}
  - {at: 11.829512542s, client: c1, node: edge-1, append: s0, space: default, target: 1, batch: 1}
  - {at: 12.224933597s, client: c3, node: edge-1, append: s0, space: default, target: 7, batch: 3, core: true}
faults:
  - {at: 0s, for: 1m6.977457503s, slow_disk: {nodes: [core-3, core-4, core-5], by: 5.563798655s}}
  - {at: 20.740595333s, for: 6.313162751s, partition: {nodes: [edge-1], from: [core-3, core-4, core-5]}}
  - {at: 46.374701904s, for: 504.48476ms, stream_away: {}}
  - {at: 56.220571548s, for: 908.568084ms, wipe: {nodes: [core-5], ago: 20.155764705s}}
expect: {converge: true}
