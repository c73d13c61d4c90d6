# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: "An op that its author lost is durable at an edge only after the edge has attached again."
length: 9.619951129s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: 3.25ppm}
  - {core: core-3, drift: 34.75ppm}
  - {edge: edge-2, spaces: ["*"], drift: 7.25ppm, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: -7.75ppm, ntp: true, compress: true}
links:
  default: {delay: 55.504306ms, jitter: 43.960111ms, loss: 3.5669827872539105%, duplicate: 5.605081053939531%, reorder: 13.448574136038777%, reorder_gap: 4, corrupt: 1.6642800559923943%}
time: {poll: 5.663149378s, servers: [{name: ntp-1, delay: 3.538081ms, jitter: 2.347457ms, loss: 6.650359440286388%}, {name: ntp-2, delay: 46.755251ms, jitter: 27.568754ms}, {name: ntp-3, delay: 47.836597ms, jitter: 10.317307ms, loss: 20.723577634527018%}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 5.083987012s}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: default, keyed: true, order: chat, ttl: 5.083987012s}
  - {at: 5ms, client: opener, node: edge-2, open: s4, space: default, keyed: true, order: turns, ttl: 5.083987012s}
  - {at: 6ms, client: opener, node: edge-3, open: s5, space: default, keyed: true, order: chat, ttl: 5.083987012s}
  - {at: 1.066592996s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.004881891s, client: c2, node: core-3, append: s0, space: default, target: 3, batch: 1}
  - {at: 4.963483776s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 5.635485218s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 6.414777001s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 7.8812989s, client: c2, node: core-3, append: s0, space: default, target: 4}
  - {at: 8.492820911s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 9.08823514s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
faults:
  - {at: 0s, for: 21.435052311s, slow_disk: {nodes: [edge-2, edge-3], by: 422.795735ms}}
  - {at: 4.812358851s, for: 1.133987513s, crash: {nodes: [edge-2]}}
  - {at: 9.090056537s, for: 400.088261ms, wipe: {nodes: [core-1], ago: 49.259358482s}}
expect: {converge: true}
