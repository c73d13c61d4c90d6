# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: "A core node learns from another core node that an origin has forked, and lets it attach."
length: 16.2656733s
settle: 4m
required: 0
messages: true
window: 3
timing: {}
nodes:
  - {core: core-1, drift: -32.75ppm}
  - {core: core-2, drift: -47.75ppm}
  - {core: core-3, drift: -17.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 5.5ppm}
links:
  default: {delay: 106.726604ms, jitter: 33.244049ms}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 2.274443679s, client: typist2, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 2.468419915s, client: c4, node: edge-1, read: s0, space: default}
  - {at: 2.679581147s, client: c4, node: edge-1, append: s0, space: default, target: 4, batch: 1, core: true}
  - {at: 3.033558588s, client: c4, node: edge-1, append: s0, space: default, target: 6, batch: 2, core: true, keyed: true}
  - {at: 6.802009908s, client: c4, node: edge-1, move: s0, space: default, to: active}
  - {at: 6.970857378s, client: c0, node: edge-1, patch: s0, space: default, target: 2, core: true}
  - {at: 6.972228881s, client: c4, node: edge-1, append: s0, space: default, batch: 1, core: true}
  - {at: 15.98435731s, client: c3, node: edge-1, append: s0, space: store-42, target: 1, batch: 2}
faults:
  - {at: 0s, for: 9.809225214s, crash: {nodes: [core-2]}}
  - {at: 2.610009056s, for: 3.879454761s, partition: {nodes: [edge-1]}}
  - {at: 2.941074875s, for: 3.407737947s, restore: {nodes: [edge-1], ago: 1.76090132s, silent: true}}
  - {at: 4.993757985s, for: 6.696562755s, crash: {nodes: [core-3]}}
  - {at: 8.123967384s, for: 4.612240548s, crash: {nodes: [core-1]}}
  - {at: 9.346100616s, for: 8.986014454s, stream_loss: {nodes: [core-1, core-2, core-3], count: 50}}
  - {at: 15.480377404s, for: 2.99419668s, partition: {nodes: [edge-1]}}
expect: {converge: true}
