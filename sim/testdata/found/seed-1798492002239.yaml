# All core disks are wiped. An erasure then waits for an op that is lost: it hides the session's changes, and is never applied.
drawn: true
name: ""
shows: ""
length: 54.234992621s
settle: 4m
required: 0
messages: true
ahead_ops: 1
timing: {}
nodes:
  - {core: core-1, drift: 49ppm}
  - {core: core-2, drift: -4.75ppm}
  - {core: core-3, drift: -14.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 44ppm, clock: -15003h49m46.609528529s, ntp: true, compress: true, site: shop}
links:
  default: {delay: 26ms, jitter: 0s}
time: {poll: 2.760902616s, servers: [{name: ntp-1, delay: 8.428431ms, jitter: 7.50121ms, loss: 7.08376632910009%}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 13.959432967s, client: c1, node: edge-1, patch: s0, space: store-42, target: 2}
  - {at: 14.135824473s, client: c5, node: core-3, add: s0, space: store-42, target: 7, keyed: true}
  - {at: 15.805192245s, client: c5, node: core-3, append: s1, space: store-42, target: 2, batch: 1, keyed: true, retries: [{after: 5.407s, node: edge-1, always: true}]}
  - {at: 33.251000643s, client: c1, node: core-1, erase: s0, space: store-42, target: 2, keyed: true}
faults:
  - {at: 14.099431399s, for: 15.495712176s, partition: {nodes: [edge-1], from: [core-1, core-2, core-3]}}
  - {at: 23.784251509s, bit_flip: {nodes: [edge-1], class: unsent}}
  - {at: 49.006471796s, for: 1s, stream_away: {}}
  - {at: 49.006471796s, for: 5.561656993s, wipe: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
