# Half of a frame off a stream was committed, then what was missing before it came from a peer, then the other half.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 8.986302437s
settle: 4m
required: 0
messages: true
commit_ops: 5
files: 12
timing: {}
nodes:
  - {core: core-1, drift: -26.75ppm}
  - {core: core-2, drift: 0.25ppm}
  - {core: core-3, drift: -12ppm}
  - {edge: edge-1, spaces: ["*"], drift: -4.25ppm}
  - {edge: edge-2, drift: -46.5ppm, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: -26ppm, clock: -33.122521287s}
links:
  default: {delay: 7ms, jitter: 0s}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 523.568302ms, client: c0, node: edge-1, move: s0, space: default, target: 2, to: active}
  - {at: 1.466457505s, client: c0, node: edge-1, move: s0, space: default, target: 1, to: paused}
  - {at: 1.801463068s, client: c0, node: edge-1, append: s0, space: default, target: 5, batch: 3}
  - {at: 4.268490932s, client: c2, node: edge-3, append: s0, space: default, target: 7, batch: 1}
  - {at: 4.596399222s, client: c3, node: edge-1, append: s0, space: default, target: 3, batch: 2}
  - {at: 5.188651497s, client: c3, node: edge-1, move: s0, space: default, to: active}
  - {at: 5.980075101s, client: c0, node: edge-1, append: s0, space: default, batch: 3, keyed: true, retries: [{after: 6.223s}]}
faults:
  - {at: 0s, for: 7.04762439s, crash: {nodes: [core-3]}}
  - {at: 0s, for: 44.615359285s, slow_disk: {nodes: [core-1, core-2, core-3], by: 1.276367691s}}
  - {at: 6.825739998s, for: 18.474800626s, stream_loss: {count: 20}}
expect: {converge: true}
