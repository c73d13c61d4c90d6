# After a clone with memory, a neighbour writes on top of the branch that the core refuses. That write has level core, and stays hidden.
drawn: true
name: ""
shows: ""
length: 1m59.282259319s
settle: 4m
required: 0
messages: true
spread_leaders: true
whole_spaces: true
wide: 1
timing: {}
nodes:
  - {core: core-1, drift: -44.5ppm}
  - {core: core-2, drift: 49.25ppm}
  - {edge: edge-2, drift: 43ppm, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -5.75ppm, clock: 30.217861589s, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: 39ppm, site: shop}
links:
  default: {delay: 110ms, jitter: 0s}
time: {poll: 1.008439609s, servers: [{name: ntp-1, delay: 11.378401ms, jitter: 11.378401ms, loss: 8.677626746290949%, conduct: lying, by: -16.003839ms}, {name: ntp-2, delay: 42.37145ms, jitter: 42.37145ms}, {name: ntp-3, delay: 55.081586ms, jitter: 45.794537ms, conduct: mute, from: 2.535619822s, for: 13.463255102s}, {name: ntp-4, delay: 24.008435ms, jitter: 24.008435ms, conduct: lying, by: -20.525057ms}, {name: ntp-5, delay: 109.933603ms, jitter: 10.089518ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-2, open: s4, space: default, keyed: true, order: turns}
  - {at: 19.57889915s, client: c4, node: edge-4, move: s4, space: default, target: 6, keyed: true, to: active}
  - {at: 19.875068687s, client: c0, node: edge-4, append: s0, space: default, keyed: true}
  - {at: 1m47.105730369s, client: c3, node: edge-4, move: s1, space: default, target: 5, to: active}
  - {at: 1m47.372380625s, client: c3, node: edge-4, append: s1, space: default, target: 5, keyed: true}
  - {at: 1m48.57223083s, client: c3, node: edge-4, move: s4, space: default, target: 4, to: paused}
  - {at: 1m49.784994788s, client: c2, node: edge-3, patch: s4, space: default, target: 2, core: true}
faults:
  - {at: 1m15.701612288s, for: 9.747529596s, crash: {nodes: [core-1]}}
  - {at: 1m33.041185953s, for: 11.640483818s, partition: {nodes: [edge-2, edge-3, edge-4], from: [core-1, core-2]}}
  - {at: 1m39.630079832s, for: 44.870958703s, clone: {nodes: [edge-4], ago: 238.707157ms, silent: true, memory: true}}
expect: {converge: true}
