# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: "The author of a write loses it, then all copies of the streams do, before a core node has read it."
length: 13.192270169s
settle: 4m
required: 0
messages: false
budget: 1
timing: {}
nodes:
  - {core: core-1, drift: 9.5ppm}
  - {core: core-2, drift: 36.25ppm}
  - {core: core-3, drift: -49.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: 41ppm, compress: true}
links:
  default: {delay: 107ms, jitter: 0s}
time: {poll: 4.89804872s, servers: [{name: ntp-1, delay: 81.015858ms, jitter: 79.092023ms}, {name: ntp-2, delay: 21.985395ms, jitter: 10.952254ms}, {name: ntp-3, delay: 20.886771ms, jitter: 10.65459ms, loss: 2.193176885270649%}]}
calls:
  - {at: 5ms, client: opener, node: edge-2, open: s4, space: default, keyed: true, order: turns}
  - {at: 4.14722932s, client: c1, node: core-2, patch: s4, space: default, target: 6, keyed: true}
faults:
  - {at: 0s, for: 12.630283923s, crash: {nodes: [core-1]}}
  - {at: 0s, for: 1.229477927s, crash: {nodes: [core-3]}}
  - {at: 0s, for: 2.167895809s, crash: {nodes: [core-1]}}
  - {at: 2.497858435s, for: 5.115395915s, clog: {nodes: [core-3, edge-2], direction: from}}
  - {at: 5.518523755s, for: 411.483924ms, lose_synced: {nodes: [core-2], ago: 8.579526063s}}
  - {at: 12.273513062s, for: 919.128145ms, stream_loss: {nodes: [core-1, core-2, core-3], count: 6}}
expect: {converge: true}
