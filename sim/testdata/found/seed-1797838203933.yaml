# A core grew while its new node was cut off: what the smaller core had released was in one store for longer than a minute.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m47.710876464s
settle: 4m
required: 0
messages: true
budget: 2
retention: 12.672824539s
timing: {}
nodes:
  - {core: core-1, drift: 27.75ppm}
  - {core: core-3, drift: 48.75ppm, join: 41.049986838s}
  - {edge: edge-1, drift: 22ppm, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -14.75ppm, compress: true}
links:
  default: {delay: 87ms, jitter: 0s}
time: {poll: 3.835835904s, servers: [{name: ntp-5, delay: 6.455682ms, jitter: 4.169279ms, conduct: denying, from: 16.801969435s, for: 4.525857121s}, {name: ntp-2, delay: 31.635785ms, jitter: 22.846412ms, loss: 25.542582805255903%, conduct: lying, by: -27.35353ms, from: 21.900631642s, for: 30.515328825s}, {name: ntp-3, delay: 12.437507ms, jitter: 3.16538ms}, {name: ntp-1, delay: 74.956758ms, jitter: 28.251132ms}, {name: ntp-4, delay: 1.55914ms, jitter: 1.407003ms, loss: 1.0256460056852023%}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 9.137272857s, client: c6, node: edge-2, move: s0, space: default, target: 1, keyed: true, to: ended}
faults:
  - {at: 16.890572094s, for: 2m23.867759215s, partition: {nodes: [core-3, edge-1, edge-2], direction: from}}
  - {at: 1m46.185643676s, for: 40.251361038s, crash: {nodes: [core-1]}}
expect: {converge: true}
