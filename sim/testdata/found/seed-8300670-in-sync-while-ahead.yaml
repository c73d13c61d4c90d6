# A session that came ahead of its space gets a later op with a large value before the slow disk has that op. The edge
# must not report that it is in sync meanwhile.
drawn: true
name: ""
shows: ""
length: 25.191391914s
settle: 4m
required: 0
messages: false
wide: 1
timing: {}
nodes:
  - {core: core-1, drift: -26.5ppm}
  - {core: core-2, drift: 4.5ppm}
  - {core: core-3, drift: 28ppm}
  - {edge: edge-1, spaces: ["*"], drift: -18.75ppm}
  - {edge: edge-2, spaces: ["*"], drift: 0.5ppm}
links:
  default: {delay: 6ms, jitter: 0s}
time: {poll: 1.707532306s, servers: [{name: ntp-2, delay: 22.24439ms, jitter: 12.88812ms, conduct: mute, from: 40.564360208s, for: 45.865373541s}, {name: ntp-3, delay: 20.271381ms, jitter: 384.706µs}, {name: ntp-1, delay: 27.91474ms, jitter: 13.356141ms}]}
calls:
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 16.546152967s, client: c1, node: edge-2, append: s1, space: default, target: 7, batch: 1}
  - {at: 22.273826022s, client: c2, node: edge-2, edit: s1, space: default, target: 3, large: true, keyed: true}
  - {at: 22.289661866s, client: c0, node: edge-1, read: s1, space: default, target: 3}
faults:
  - {at: 49.696498ms, for: 130.248288ms, crash: {nodes: [edge-1]}}
  - {at: 8.380049181s, for: 11.253001777s, lose_synced: {nodes: [edge-1], ago: 55.057787421s}}
  - {at: 14.18685436s, for: 34.460848618s, crash: {nodes: [core-3]}}
  - {at: 14.428932746s, for: 29.91350018s, slow_disk: {nodes: [edge-1], by: 1.377366222s}}
expect: {converge: true}
