# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m55.463139965s
settle: 4m
required: 0
messages: false
window: 3
pack_frames: true
ahead_ops: 1
mixed: 77
timing: {}
nodes:
  - {core: core-1, drift: 5.5ppm}
  - {core: core-2, drift: -34.75ppm}
  - {core: core-3, drift: -9.5ppm}
  - {edge: edge-1, drift: 10ppm, ntp: true, site: kiosk}
  - {edge: edge-2, drift: 21.5ppm, clock: -881.66031ms, site: kiosk}
  - {edge: edge-3, spaces: ["*"], drift: -31ppm}
  - {edge: edge-4, drift: -45.5ppm, ntp: true}
  - {edge: edge-5, drift: 18ppm, compress: true}
links:
  default: {delay: 37ms, jitter: 0s}
time: {poll: 1.940840473s, servers: [{name: ntp-4, delay: 12.796421ms, jitter: 12.796421ms, conduct: lying, by: -17.897341ms, from: 17.148620236s, for: 1m4.386042742s}, {name: ntp-2, delay: 11.358202ms, jitter: 26.716751ms, conduct: denying, from: 41.827909925s, for: 52.520262216s}, {name: ntp-1, delay: 10.592946ms, jitter: 18.032765ms}, {name: ntp-3, delay: 144.882373ms, jitter: 23.841494ms, conduct: mute, from: 30.944724202s, for: 1m7.737127579s}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 10.412984319s, client: c4, node: edge-3, append: s0, space: default, target: 3}
faults:
  - {at: 5.352980716s, for: 1m4.783025134s, partition: {nodes: [edge-1, edge-2]}}
  - {at: 10.298504393s, for: 18.386042663s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 1m27.29190436s, for: 7.594385938s, wipe: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
