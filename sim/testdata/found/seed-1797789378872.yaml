# A slow disk held up expiries; the clock was put back meanwhile, and one was written for a session that did not count as idle any more.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 7.095627329s
settle: 4m
required: 0
messages: false
timing: {}
nodes:
  - {core: core-3, drift: 6ppm}
  - {edge: edge-1, guests: 52.168055627s, drift: -7.5ppm, compress: true}
  - {edge: edge-3, guests: 6.365040585s, drift: 13.25ppm, clock: 45m10.779096359s, compress: true}
links:
  default: {delay: 8ms, jitter: 0s}
time: {poll: 1.103417819s, servers: [{name: ntp-1, delay: 14.773198ms, jitter: 14.773198ms, conduct: mute, from: 16.034921945s, for: 48.925797092s}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 2.389548703s}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns, ttl: 2.389548703s}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat, ttl: 2.389548703s}
  - {at: 6ms, client: opener, node: edge-1, open: s5, space: default, keyed: true, order: chat, ttl: 2.389548703s}
  - {at: 8ms, client: opener, node: edge-3, open: s7, space: default, keyed: true, order: turns, ttl: 2.389548703s}
  - {at: 2.266431919s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 2.45382725s, client: c1, node: edge-3, append: s0, space: store-42, target: 4, batch: 1}
faults:
  - {at: 0s, for: 1m8.683733826s, slow_disk: {nodes: [edge-1, edge-3], by: 900.504489ms}}
expect: {converge: true}
