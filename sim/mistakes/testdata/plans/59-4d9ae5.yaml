# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 25.004500857s
settle: 4m
required: 0
messages: false
whole_spaces: true
erase_within: 50.260649152s
timing: {}
nodes:
  - {core: core-1, drift: 26.75ppm}
  - {core: core-2, drift: -15ppm}
  - {core: core-3, drift: 7.75ppm}
  - {edge: edge-1, drift: -9.75ppm}
  - {edge: edge-2, spaces: ["*"], drift: 39.75ppm, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: -24.75ppm}
  - {edge: edge-4, spaces: ["*"], drift: -3ppm}
  - {edge: edge-5, spaces: ["*"], drift: -22ppm}
links:
  default: {delay: 103.989932ms, jitter: 10.632761ms}
  between:
    - {nodes: [edge-4], direction: to, delay: 513.300426ms, jitter: 498.389943ms, loss: 1.6145368889421176%}
workload: {clients: 4, sessions: 2, every: 792.274835ms, batch: 1, spaces: [default, store-42], roam: 14.635020483095043%, same: 22.150917304839346%, keyed: 74.53375015344175%, if_match: 10.509760122918967%, core: 18.255333156168485%, mix: {append: 50, edit: 5, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}, nodes: [edge-5]}
faults:
  - {at: 7.400492714s, for: 131.34465ms, restore: {nodes: [edge-5], ago: 1.311618031s, silent: true, memory: true, no_rtc: true}}
  - {at: 7.400492714s, for: 9.850409959s, partition: {nodes: [edge-5]}}
  - {at: 9.400492714s, for: 1s, stream_away: {}}
  - {at: 10.400492714s, for: 1s, crash: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
