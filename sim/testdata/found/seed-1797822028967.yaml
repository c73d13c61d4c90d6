# A damaged op of a session that the core has forgotten left a message without content.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m6.674889758s
settle: 4m
required: 0
messages: true
window: 1
retention: 3.882582307s
timing: {}
nodes:
  - {core: core-1, drift: 10.75ppm}
  - {core: core-3, drift: 18ppm}
  - {edge: edge-1, spaces: ["*"], drift: 8.75ppm}
  - {edge: edge-2, spaces: ["*"], drift: 27.25ppm, ntp: true}
links:
  default: {delay: 41.417055ms, jitter: 16.442622ms, corrupt: 1.5904075773751643%}
time: {poll: 1.029703566s, servers: [{name: ntp-2, delay: 9.048076ms, jitter: 3.937475ms, conduct: lying, by: -949.401567ms, from: 41.350920377s, for: 12.442328971s}, {name: ntp-1, delay: 1.509222ms, jitter: 710.801µs, loss: 8.621111926098572%, conduct: slowing, from: 9.102676402s, for: 27.146795306s}, {name: ntp-4, delay: 2.430471ms, jitter: 372.273µs}, {name: ntp-3, delay: 6.075488ms, jitter: 993.646µs}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 5.877008509s}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns, ttl: 5.877008509s}
  - {at: 817.236574ms, client: c4, node: edge-1, append: s0, space: default, target: 1, batch: 4, core: true, keyed: true, retries: [{after: 2.724s}, {after: 3.636s, node: edge-2}]}
  - {at: 17.2145409s, client: c0, node: edge-1, append: s0, space: default, target: 4, keyed: true}
  - {at: 23.867210243s, client: c4, node: edge-1, append: s0, space: default, target: 6, keyed: true}
  - {at: 1m4.494425711s, client: c2, node: edge-1, read: s0, space: default, target: 6, keyed: true}
faults:
  - {at: 792.602356ms, for: 13.877623762s, clog: {nodes: [core-3, edge-2], direction: to}}
  - {at: 29.06437747s, for: 32.926751251s, crash: {nodes: [edge-1]}}
  - {at: 40.501125516s, for: 20.332941183s, crash: {nodes: [core-1, core-3]}}
  - {at: 47.487677381s, for: 29.011890956s, bit_flip: {nodes: [edge-1], class: op}}
expect: {converge: true}
