# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m36.968737035s
settle: 4m
required: 0
messages: false
whole_spaces: true
timing: {}
nodes:
  - {core: core-1, drift: -23ppm}
  - {core: core-2, drift: 29.25ppm}
  - {core: core-3, drift: -39.75ppm}
  - {edge: edge-1, drift: -36.25ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: -35ppm, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: -1ppm, clock: -896.854202ms, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 38.75ppm}
  - {edge: edge-5, spaces: ["*"], drift: -23.25ppm}
links:
  default: {delay: 31.590031ms, jitter: 8.660393ms, corrupt: 0.2292409646248577%}
time: {poll: 1.05067786s, servers: [{name: ntp-3, delay: 15.396032ms, jitter: 2.787284ms, conduct: lying, by: -43.690485ms, from: 5.937066158s, for: 17.001191293s}, {name: ntp-2, delay: 4.881845ms, jitter: 1.520523ms}, {name: ntp-1, delay: 22.74726ms, jitter: 10.120957ms}]}
workload: {clients: 4, sessions: 2, every: 1.226671881s, batch: 1, spaces: [default, store-42], roam: 13.459409990461121%, same: 45.490254299098276%, keyed: 22.730365081178439%, core: 35.394266227508886%, mix: {open: 6, append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 12, remove: 12, move: 40, read: 12, changes: 1}, at_cores: true}
faults:
  - {at: 8.87330127s, for: 33.566188857s, partition: {nodes: [core-1, core-2, core-3, edge-4, edge-5], direction: from}}
  - {at: 19.193688693s, for: 2.287271249s, partition: {nodes: [core-1, core-2, edge-1, edge-3, edge-5], direction: from}}
  - {at: 52.816377549s, for: 19.390856133s, crash: {nodes: [edge-1]}}
  - {at: 1m16.034779938s, for: 10.180019633s, crash: {nodes: [core-2]}}
  - {at: 1m18.06722104s, for: 3.281112338s, clock_drift: {nodes: [edge-4], ppm: -843ppm}}
  - {at: 1m32.776362978s, for: 11.704425648s, partition: {nodes: [core-1, core-3, edge-1, edge-5], direction: to}}
expect: {converge: true}
