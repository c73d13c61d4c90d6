# The stream loses what a neighbour carried before a core node reads it, and the author is gone for good.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 45.286908603s
settle: 15m
required: 0
messages: false
timing: {}
nodes:
  - {core: core-1, drift: -9.75ppm}
  - {core: core-2, drift: 33.75ppm}
  - {core: core-3, drift: 0.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 4ppm, compress: true, site: yard}
  - {edge: edge-2, spaces: ["*"], drift: -49.25ppm, site: yard}
links:
  default: {delay: 14ms, jitter: 0s}
time: {poll: 7.708239434s, servers: [{name: ntp-1, delay: 33.451408ms, jitter: 25.873413ms, conduct: lying, by: 12m4.365902234s, from: 3.043484888s, for: 40.7140619s}, {name: ntp-3, delay: 13.736837ms, jitter: 136.868µs, loss: 6.978164390261005%}, {name: ntp-2, delay: 10.655903ms, jitter: 7.270244ms, loss: 0.6258013400229456%}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 22.373111438s, client: c2, node: edge-1, append: s0, space: default, target: 4, batch: 1, keyed: true}
  - {at: 22.755757506s, client: c3, node: edge-1, add: s0, space: store-42, target: 7}
  - {at: 23.10110109s, client: c2, node: edge-2, append: s0, space: default, target: 7, keyed: true}
faults:
  - {at: 16.149407682s, for: 13.457098739s, pause: {nodes: [edge-2]}}
  - {at: 20.158220324s, for: 1.119654469s, crash: {nodes: [core-1]}}
  - {at: 30.604392024s, for: 22.335195773s, stream_loss: {count: 14, cut: true}}
  - {at: 44.847650925s, for: 21.972747442s, permanent: true, leave: {nodes: [edge-1]}}
expect: {converge: true}
