# A damaged op was taken to be mendable by an edge that was revoked.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 28.015719304s
settle: 4m
required: 0
messages: false
timing: {}
nodes:
  - {core: core-1, drift: -21ppm}
  - {core: core-2, drift: -31.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 26.25ppm, clock: -13h3m6.36101176s, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 39.25ppm, site: shop}
links:
  default: {delay: 116ms, jitter: 0s}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 243.101387ms, client: c5, node: core-1, append: s0, space: default, target: 7}
  - {at: 4.144325854s, client: c4, node: edge-2, append: s0, space: default, target: 2}
  - {at: 5.418959615s, client: c3, node: edge-1, append: s0, space: default, batch: 6, keyed: true, retries: [{after: 4.941s, always: true}, {after: 7.044s}]}
  - {at: 9.164421646s, client: c4, node: core-2, append: s0, space: default, target: 3}
faults:
  - {at: 3.212015769s, for: 20.653725308s, partition: {nodes: [edge-1, edge-2], from: [core-1, core-2]}}
  - {at: 8.811417806s, permanent: true, revoke: {nodes: [edge-1], from: [core-2]}}
  - {at: 25.403393731s, for: 3.698053572s, bit_flip: {nodes: [edge-2], class: op}}
expect: {converge: true}
