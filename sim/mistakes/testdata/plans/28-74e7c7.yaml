# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 6.066757263s
settle: 4m
required: 0
messages: false
ahead_ops: 1
wide: 2
files: 9
labels: 43
timing: {}
nodes:
  - {core: core-1, drift: -23.75ppm}
  - {core: core-2, drift: 17ppm}
  - {core: core-3, drift: 3.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 37.5ppm, clock: 9.785785147s, ntp: true}
  - {edge: edge-2, drift: 6.25ppm, ntp: true}
links:
  default: {delay: 63.979503ms, jitter: 17.384602ms}
time: {poll: 4.426583178s, servers: [{name: ntp-1, delay: 39.477012ms, jitter: 27.105267ms, loss: 13.648694821552224%}, {name: ntp-2, delay: 39.423091ms, jitter: 36.135219ms}]}
workload: {clients: 4, sessions: 5, every: 2.387412124s, batch: 2, spaces: [default, store-42], roam: 19.00192418336736%, same: 23.081249651767688%, keyed: 3.365352072206296%, reuse: 8.265579029880112%, core: 47.66523490766602%, large: 64.25414742731239%, after: 50%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}}
calls:
  - {at: 2.254475067s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 2.834251516s, client: typist2, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 2.995812654s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 138ms}, {after: 6.434s, node: edge-1, always: true}]}
  - {at: 3.86209785s, client: typist2, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 4.131659524s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
faults:
  - {at: 56.52456ms, for: 2.593495413s, slow_disk: {nodes: [edge-1], by: 880.476624ms}}
  - {at: 336.001641ms, for: 647.956938ms, fsync_error: {nodes: [core-3]}}
  - {at: 783.209793ms, for: 123.041526ms, crash: {nodes: [edge-1]}}
  - {at: 1.559123225s, for: 2.887010509s, clog: {nodes: [core-2, edge-1, edge-2], from: [core-2]}}
  - {at: 2.467550298s, for: 216.153911ms, stop: {nodes: [core-1]}}
  - {at: 2.984573064s, trespass: {nodes: [edge-1]}}
  - {at: 3.942320657s, for: 1s, stream_away: {}}
  - {at: 3.942320657s, for: 2.945346998s, wipe: {nodes: [core-1, core-2, core-3]}}
  - {at: 4.815330738s, for: 2.053143691s, partition: {nodes: [edge-2], direction: to}}
  - {at: 5.192846375s, for: 1.059173723s, clog: {nodes: [core-1, core-3, edge-2], direction: from}}
  - {at: 5.242429213s, for: 1.109663143s, crash: {nodes: [edge-1]}}
  - {at: 5.699084142s, for: 654.346483ms, clock_drift: {nodes: [edge-2], ppm: 736ppm}}
expect: {converge: true}
