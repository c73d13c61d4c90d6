# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m42.090929557s
settle: 4m
required: 0
messages: false
timing: {}
nodes:
  - {core: core-3, drift: 14.75ppm}
  - {edge: edge-3, spaces: ["*"], drift: -11.5ppm, clock: 13.79420603s, ntp: true}
links:
  default: {delay: 16ms, jitter: 0s}
time: {poll: 4.092196271s, servers: [{name: ntp-1, delay: 38.519352ms, jitter: 8.220805ms, loss: 1.738266532044237%, conduct: mute, from: 15.77363014s, for: 1.426731555s}, {name: ntp-2, delay: 2.09737ms, jitter: 1.354698ms}, {name: ntp-3, delay: 29.064694ms, jitter: 17.17µs}]}
calls:
  - {at: 1ms, client: opener, node: edge-3, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-3, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: store-42, keyed: true, order: chat}
  - {at: 1.420672608s, client: c1, node: edge-3, add: s0, space: store-42, target: 4, keyed: true}
  - {at: 9.566539104s, client: c1, node: edge-3, patch: s0, space: store-42, target: 5}
  - {at: 10.07187562s, client: c1, node: edge-3, append: s1, space: store-42, target: 3, keyed: true}
  - {at: 10.498712221s, client: c1, node: edge-3, append: s2, space: store-42, target: 6}
  - {at: 10.988928616s, client: c1, node: edge-3, append: s1, space: store-42, target: 6, keyed: true, if_match: true}
  - {at: 13.850278612s, client: c1, node: edge-3, append: s0, space: store-42, target: 7, keyed: true, if_match: true}
  - {at: 16.941262755s, client: c1, node: edge-3, insert: s1, space: store-42, keyed: true}
  - {at: 17.755222783s, client: c1, node: edge-3, add: s0, space: store-42, target: 6, keyed: true}
  - {at: 1m22.821267933s, client: c1, node: edge-3, remove: s2, space: store-42, keyed: true, if_match: true}
  - {at: 1m23.882215212s, client: c1, node: edge-3, patch: s2, space: store-42, target: 2, keyed: true}
  - {at: 1m25.111226219s, client: c0, node: edge-3, read: s0, space: default, target: 3, keyed: true}
  - {at: 1m26.757603049s, client: c1, node: edge-3, patch: s1, space: store-42, target: 4, keyed: true, if_match: true}
  - {at: 1m26.809232016s, client: c1, node: edge-3, append: s0, space: store-42, target: 1, batch: 1}
  - {at: 1m27.391534603s, client: c1, node: edge-3, append: s0, space: store-42, target: 2, keyed: true}
  - {at: 1m29.153145469s, client: c1, node: edge-3, append: s1, space: store-42, batch: 1, keyed: true}
  - {at: 1m29.75173898s, client: c1, node: edge-3, add: s2, space: store-42, keyed: true, if_match: true}
faults:
  - {at: 1m21.214591127s, for: 1.237232634s, partition: {nodes: [edge-3]}}
  - {at: 1m22.039210196s, for: 34.632904824s, clone: {nodes: [edge-3], ago: 2.709343355s, silent: true}}
expect: {converge: true}
