# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 40.911680729s
settle: 4m
required: 0
messages: true
whole_spaces: true
erase_within: 16.727663137s
timing: {}
nodes:
  - {core: core-1, drift: -16.75ppm}
  - {core: core-2, drift: 27.75ppm}
  - {core: core-3, drift: -43.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 29.25ppm, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -29ppm}
  - {edge: edge-3, drift: 49.25ppm, ntp: true, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: 28.75ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: -35.5ppm, clock: -2h57m42.261124007s, ntp: true}
links:
  default: {delay: 138.273919ms, jitter: 3.429858ms}
time: {poll: 1.398575028s, servers: [{name: ntp-3, delay: 86.37814ms, jitter: 62.575707ms, conduct: denying, from: 17.736921609s, for: 23.795873754s}, {name: ntp-2, delay: 2.797528ms, jitter: 2.572706ms, loss: 13.583527738729592%}, {name: ntp-1, delay: 20.124811ms, jitter: 232.473µs, loss: 0.990251592444945%}]}
workload: {clients: 3, sessions: 4, every: 1.235896779s, batch: 1, spaces: [default, store-42], roam: 23.143414592811284%, same: 23.623198345363627%, keyed: 58.79872480274095%, core: 29.23667995238635%, mix: {open: 3, append: 50, patch: 15, add: 6, remove: 2, move: 3, erase: 1, read: 12, changes: 1}}
faults:
  - {at: 0s, for: 40.911680729s, slow_disk: {nodes: [core-1, core-2, core-3], by: 2.776605059s}}
  - {at: 5.541145993s, for: 10.72674173s, lose_synced: {nodes: [edge-1], ago: 6.776564418s}}
  - {at: 13.132067237s, for: 5.44351665s, wipe_streams: {nodes: [core-1], ago: 1.013573192s}}
  - {at: 13.262002486s, for: 4.328223074s, bit_flip: {nodes: [edge-2], class: session}}
  - {at: 15.128499325s, for: 15.463346097s, clog: {nodes: [edge-1, edge-2]}}
  - {at: 20.622501194s, for: 1.510125262s, bit_flip: {nodes: [edge-5], class: any}}
  - {at: 28.855464098s, for: 19.454641418s, partition: {nodes: [core-2, core-3, edge-1, edge-3, edge-5], from: [edge-3], direction: to}}
  - {at: 34.698406596s, for: 8.342124828s, partition: {nodes: [core-1, core-3, edge-4, edge-5], direction: to}}
  - {at: 36.370936617s, for: 367.087865ms, partition: {nodes: [edge-3], direction: to}}
  - {at: 38.462174678s, for: 7.996377428s, crash: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
