# An edge that lost what it wrote gets it back from a neighbour after it has written on.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m34.27642218s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-3, drift: -43.75ppm}
  - {edge: edge-1, guests: 8.10557592s, drift: 44ppm, clock: 15h44m5.773133597s, ntp: true, site: shop}
  - {edge: edge-3, guests: 4.58294749s, drift: 33.25ppm, site: shop}
links:
  default: {jitter: 0s}
time: {poll: 11.12473705s, servers: [{name: ntp-1, delay: 4.806398ms, jitter: 2.638164ms}, {name: ntp-2, delay: 2.83324ms, jitter: 2.829112ms}, {name: ntp-3, delay: 4.645715ms, jitter: 129.06µs}, {name: ntp-4, delay: 40.890224ms, jitter: 9.007903ms, loss: 9.923026567474759%}]}
calls:
  - {at: 2ms, client: opener, node: edge-3, open: s1, space: default, keyed: true, order: turns, ttl: 8.161402479s}
  - {at: 4.985658192s, client: c2, node: edge-3, insert: s1, space: default}
  - {at: 10.149091113s, client: c4, node: edge-3, append: s1, space: default, target: 5, batch: 1}
  - {at: 18.264145429s, client: c2, node: edge-3, append: s1, space: default, target: 6, batch: 1}
  - {at: 23.37322981s, client: c4, node: edge-3, append: s1, space: default, target: 1, batch: 1}
  - {at: 31.840909092s, client: c4, node: edge-3, append: s1, space: default, target: 1, keyed: true, if_match: true}
  - {at: 33.751676356s, client: c2, node: edge-3, append: s1, space: default, batch: 1}
  - {at: 41.043865712s, client: c0, node: edge-3, append: s1, space: default, target: 3, batch: 1}
  - {at: 43.406161753s, client: c0, node: edge-3, append: s1, space: default, target: 6}
  - {at: 50.826752163s, client: c2, node: edge-3, append: s1, space: default, batch: 1}
  - {at: 58.522701468s, client: c4, node: edge-3, append: s1, space: default, target: 3, batch: 1, keyed: true}
faults:
  - {at: 36.932770168s, for: 1.405314317s, crash: {nodes: [edge-3]}}
  - {at: 52.852034501s, for: 1m26.036704829s, partition: {nodes: [edge-1, edge-3], from: [core-3]}}
  - {at: 58.830032446s, for: 106.61097ms, lose_synced: {nodes: [edge-3], ago: 53.121625502s, silent: true}}
  - {at: 1m26.667912431s, for: 3.871291426s, lose_synced: {nodes: [edge-3], ago: 3.21812351s, silent: true}}
expect: {converge: true}
