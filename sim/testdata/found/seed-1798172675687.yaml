# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: "A neighbour offers an edge its lost ops while earlier ones of that feed wait to be made again."
length: 48.815289382s
settle: 4m
required: 0
messages: true
window: 1
retention: 3.128844433s
timing: {}
nodes:
  - {core: core-1, drift: -30ppm}
  - {core: core-2, drift: 32.75ppm}
  - {edge: edge-1, guests: 14.087259287s, drift: 19.25ppm, site: shop}
  - {edge: edge-2, guests: 42.647048813s, drift: 24.75ppm, site: shop}
links:
  default: {delay: 138ms, jitter: 0s}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-2, open: s4, space: default, keyed: true, order: turns}
  - {at: 2.232160649s, client: c0, node: edge-1, move: s5, space: default, target: 3, keyed: true, to: active}
  - {at: 2.369316488s, client: c0, node: edge-1, patch: o2, space: default, target: 7, keyed: true}
  - {at: 3.304684271s, client: c0, node: edge-1, append: s0, space: default, target: 5, batch: 4, core: true, keyed: true, retries: [{after: 6.796s}]}
  - {at: 4.184380199s, client: c5, node: edge-1, append: s0, space: store-42, target: 3, keyed: true}
  - {at: 4.385376337s, client: c2, node: edge-2, redact: s0, space: default, target: 5, core: true, keyed: true, retries: [{after: 9.682s}]}
  - {at: 4.428869511s, client: c0, node: edge-1, append: o0, space: default, target: 6, batch: 1, keyed: true}
  - {at: 4.473584261s, client: c0, node: edge-1, open: s0, space: default, target: 5, order: turns}
  - {at: 4.544983741s, client: c1, node: edge-1, append: s0, space: store-42, target: 4, batch: 1, keyed: true}
  - {at: 4.739061742s, client: c0, node: edge-1, append: o2, space: default, target: 7, keyed: true, reuse: true}
  - {at: 4.842689213s, client: c5, node: edge-1, append: s0, space: store-42, target: 3}
  - {at: 20.269571035s, client: c6, node: edge-2, move: s0, space: default, target: 3, keyed: true, to: ended}
  - {at: 22.601314661s, client: c0, node: edge-2, append: s3, space: default, target: 7}
faults:
  - {at: 3.75796614s, for: 6.498081952s, crash: {nodes: [edge-2]}}
  - {at: 10.66160903s, for: 13.300290314s, bit_flip: {nodes: [edge-2], class: op}}
  - {at: 44.827539706s, for: 16.222490987s, lose_synced: {nodes: [edge-2], ago: 30.377786528s}}
expect: {converge: true}
