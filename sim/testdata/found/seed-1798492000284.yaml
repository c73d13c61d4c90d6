# A receipt for another node's feed shows that a core store was replaced. Its earlier receipts no longer count.
drawn: true
name: ""
shows: ""
length: 47.598683071s
settle: 4m
required: 0
messages: false
pack_frames: true
ahead_ops: 1
wide: 3
history: 2.997690103s
timing: {}
nodes:
  - {core: core-1, drift: 40.25ppm}
  - {core: core-2, drift: 40.25ppm}
  - {core: core-3, drift: -1ppm}
  - {edge: edge-1, guests: 25.457831393s, drift: -39ppm, compress: true}
  - {edge: edge-2, guests: 3.009989801s, drift: 1ppm, clock: 248.818316ms, ntp: true, compress: true}
  - {edge: edge-3, guests: 7.48082523s, drift: 49.5ppm, clock: -666.839082ms}
  - {edge: edge-4, spaces: ["*"], drift: -32.75ppm}
links:
  default: {delay: 62ms, jitter: 0s}
time: {poll: 2.193240096s, servers: [{name: ntp-1, delay: 86.758262ms, jitter: 9.163986ms, conduct: denying, from: 30.402757615s, for: 8.273086793s}, {name: ntp-2, delay: 74.445564ms, jitter: 10.641403ms, conduct: slowing, from: 18.19088244s, for: 1.007878689s}, {name: ntp-5, delay: 11.544303ms, jitter: 5.877622ms, loss: 18.745140078025704%}, {name: ntp-3, delay: 81.206101ms, jitter: 9.037292ms}, {name: ntp-4, delay: 92.108775ms, jitter: 82.339136ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 5.125550322s}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns, ttl: 5.125550322s}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns, ttl: 5.125550322s}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: store-42, keyed: true, order: turns, ttl: 5.125550322s}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat, ttl: 5.125550322s}
  - {at: 21.516971722s, client: c1, node: edge-4, open: s0, space: store-42, target: 4, keyed: true, order: turns, ttl: 5.125550322s}
  - {at: 26.78435355s, client: c3, node: edge-2, open: o1, space: store-42, target: 1, core: true, keyed: true, order: turns, ttl: 5.125550322s, retries: [{after: 4.422s, node: edge-1}]}
faults:
  - {at: 0s, for: 1m2.169708502s, slow_disk: {nodes: [core-1, core-2, core-3], by: 3.198342208s}}
  - {at: 9.556852474s, for: 5.186240763s, wipe_streams: {nodes: [core-1], ago: 15.851633113s}}
  - {at: 17.551947299s, for: 11.594947683s, partition: {nodes: [edge-2], direction: from}}
  - {at: 44.488086086s, for: 169.494369ms, wipe: {nodes: [core-1], ago: 32.429843771s}}
expect: {converge: true}
