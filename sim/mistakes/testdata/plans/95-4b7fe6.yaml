# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m13.69305856s
settle: 4m
required: 0
messages: false
spread_leaders: true
whole_spaces: true
tool_calls: 4
timing: {}
nodes:
  - {core: core-1, drift: -27ppm}
  - {core: core-2, drift: -38.25ppm}
  - {core: core-3, drift: 4ppm}
  - {edge: edge-1, spaces: ["*"], drift: -27.75ppm, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -47.5ppm, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 28ppm, ntp: true, compress: true}
  - {edge: edge-4, drift: -32.5ppm, ntp: true}
  - {edge: edge-5, drift: -33.5ppm, ntp: true, join: 24.678007224s}
links:
  default: {delay: 4.694004ms, jitter: 233.587µs}
time: {poll: 1.181652605s, servers: [{name: ntp-1, delay: 54.346069ms, jitter: 54.346069ms, conduct: lying, by: 83.272866ms}, {name: ntp-2, delay: 107.815153ms, jitter: 107.815153ms}, {name: ntp-3, delay: 11.860718ms, jitter: 18.312641ms}]}
workload: {clients: 2, sessions: 3, every: 1.159664178s, batch: 4, roam: 27.067023951177765%, same: 20.3706478441939%, keyed: 77.44791332457871%, if_match: 29.381051993788504%, core: 40.566461752175786%, mix: {append: 50, edit: 60, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}, at_cores: true}
faults:
  - {at: 14.62264531s, for: 543.505783ms, partition: {nodes: [core-1, core-3, edge-1, edge-3, edge-4, edge-5], from: [edge-1]}}
  - {at: 22.682672135s, for: 9.937175942s, clock_step: {nodes: [core-1], by: 13h17m50.883842939s}}
  - {at: 35.657918512s, for: 732.259873ms, partition: {nodes: [core-3, edge-3], from: [edge-4]}}
  - {at: 40.262913305s, clock_step: {nodes: [core-1], by: -13h17m50.883842939s}}
  - {at: 50.49545252s, for: 28.862218003s, clock_step: {nodes: [core-1], by: 31m24.363846623s}}
  - {at: 1m2.424874495s, for: 943.649155ms, restore: {nodes: [core-1], ago: 31.239251382s}}
expect: {converge: true}
