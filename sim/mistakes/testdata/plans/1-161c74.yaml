# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m2.093651924s
settle: 4m
required: 0
messages: true
window: 2
whole_spaces: true
history: 1.380577062s
erase_within: 12.809607981s
tool_calls: 9
timing: {}
nodes:
  - {core: core-1, drift: 34ppm}
  - {core: core-2, drift: -26ppm}
  - {core: core-3, drift: -4.75ppm}
  - {edge: edge-1, drift: -46.5ppm, compress: true}
  - {edge: edge-2, drift: -16.75ppm, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 1.5ppm, clock: -11h31m41.500754829s, ntp: true}
  - {edge: edge-4, drift: -2.5ppm, ntp: true, join: 37.544343369s}
  - {edge: edge-5, drift: -31.25ppm}
links:
  default: {delay: 112.812276ms, jitter: 50.549573ms}
time: {poll: 11.162238632s, servers: [{name: ntp-3, delay: 36.080716ms, jitter: 12.340377ms, conduct: mute, from: 21.228536417s, for: 1.163660358s}, {name: ntp-2, delay: 30.325617ms, jitter: 1.948226ms}, {name: ntp-1, delay: 49.216728ms, jitter: 7.880505ms, loss: 14.157810346246738%}]}
workload: {clients: 7, sessions: 6, every: 5.839060021s, batch: 3, roam: 28.693391796057277%, same: 49.8664981331687%, keyed: 68.12395289551589%, core: 42.147026022976997%, mix: {append: 50, edit: 5, redact: 1, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}, at_cores: true}
faults:
  - {at: 5.165499625s, for: 7.289081291s, flap: {nodes: [core-3], direction: to, up: 611.469708ms, down: 8.526852975s}}
  - {at: 5.584471504s, for: 5.672837401s, partition: {nodes: [core-1, core-2, edge-1], direction: from}}
  - {at: 32.980630657s, for: 288.700443ms, disk_full: {nodes: [edge-1]}}
  - {at: 33.178668898s, for: 135.703777ms, crash: {nodes: [edge-1]}}
  - {at: 33.31331532s, for: 8.184023297s, partition: {nodes: [core-1, core-3, edge-2]}}
  - {at: 34.459040244s, for: 2.975053678s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-3, edge-4, edge-5]}}
  - {at: 41.681600709s, for: 16.515163348s, partition: {nodes: [core-1, core-3, edge-1, edge-3, edge-4, edge-5], direction: from}}
  - {at: 53.579712932s, for: 372.611462ms, restore: {nodes: [edge-5], ago: 9.816123347s, silent: true}}
expect: {converge: true}
