# A clone with memory kept its origin at a site with neighbours. An op that was ready waited for the next sweep.
drawn: true
name: ""
shows: ""
length: 20.317868477s
settle: 4m
required: 0
messages: true
window: 1
ahead_ops: 1
wide: 1
history: 2.789705428s
timing: {}
nodes:
  - {core: core-3}
  - {edge: edge-1, spaces: ["*"], drift: -46.5ppm, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -5.5ppm, clock: -28.474182516s, site: shop}
links:
  default: {delay: 41ms, jitter: 0s}
time: {poll: 2.389549924s, servers: [{name: ntp-1, delay: 51.41428ms, jitter: 51.41428ms, conduct: lying, by: 12.370355ms}, {name: ntp-2, delay: 80.677233ms, jitter: 8.668947ms}, {name: ntp-3, delay: 17.929462ms, jitter: 2.002551ms, conduct: mute, from: 39.370552365s, for: 38.992978443s}, {name: ntp-4, delay: 23.732079ms, jitter: 2.469241ms, loss: 3.773459224687061%}]}
calls:
  - {at: 11.38379907s, client: c0, node: edge-3, open: s0, space: default, keyed: true, order: turns}
  - {at: 16.473676674s, client: c3, node: edge-1, append: s0, space: default, target: 1, keyed: true}
  - {at: 16.559348563s, client: c1, node: edge-3, erase: s0, space: default, target: 6, keyed: true}
  - {at: 16.768069969s, client: c2, node: edge-1, append: s0, space: default, keyed: true}
faults:
  - {at: 10.227190719s, for: 11.201195753s, partition: {nodes: [edge-1], from: [core-3]}}
  - {at: 16.479021839s, for: 49.908195036s, clone: {nodes: [edge-1], ago: 6.654751854s, silent: true, memory: true}}
expect: {converge: true}
