# Found: an edge put back to before its first op was not given that op again until it wrote.
drawn: true
name: ""
shows: ""
length: 51.267907702s
settle: 4m
required: 0
messages: false
window: 1
budget: 1
ahead_ops: 1
erase_within: 38.237313909s
timing: {}
nodes:
  - {core: core-1, drift: 4.75ppm}
  - {core: core-2, drift: 49.25ppm}
  - {core: core-3, drift: -6.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 36.25ppm, ntp: true}
  - {edge: edge-2, drift: -4.75ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -30.75ppm, ntp: true, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: 37.5ppm}
  - {edge: edge-5, drift: 20.25ppm, ntp: true, compress: true}
links:
  default: {delay: 82.967855ms, jitter: 5.396557ms}
time: {poll: 14.455952843s, servers: [{name: ntp-1, delay: 76.459206ms, jitter: 64.494967ms}, {name: ntp-2, delay: 1.794694ms, jitter: 1.599619ms}]}
workload: {clients: 6, sessions: 1, every: 6.641491776s, batch: 2, roam: 30%, same: 60.80420990831589%, keyed: 68.72274148776593%, core: 40.60506372032555%, mix: {append: 50, edit: 5, redact: 1, insert: 4, remove: 2, read: 12, changes: 1}}
faults:
  - {at: 1.928494875s, for: 13.893343385s, partition: {nodes: [edge-5]}}
  - {at: 5.049759944s, for: 1.727241536s, restore: {nodes: [edge-1], ago: 51.080353062s, silent: true, memory: true, no_rtc: true}}
  - {at: 7.288460213s, for: 151.505214ms, stop: {nodes: [edge-2]}}
  - {at: 8.29595712s, for: 4.321407888s, stop: {nodes: [core-3]}}
  - {at: 13.421543182s, for: 1.189837046s, partition: {nodes: [core-1, core-2, edge-2], from: [edge-1], direction: to}}
  - {at: 15.357880691s, for: 920.322097ms, permanent: true, leave: {nodes: [edge-3]}}
  - {at: 15.825344495s, for: 5.992701346s, partition: {nodes: [edge-5]}}
  - {at: 17.174139226s, for: 1.673296379s, crash: {nodes: [edge-5]}}
  - {at: 21.502682564s, for: 17.043553694s, partition: {nodes: [edge-5]}}
  - {at: 22.888294814s, for: 11.629702421s, partition: {nodes: [core-2, core-3, edge-1, edge-2, edge-4, edge-5]}}
  - {at: 25.268709872s, for: 7.473457512s, flap: {nodes: [core-3, edge-1, edge-2, edge-4, edge-5], up: 7.862786806s, down: 988.525324ms}}
  - {at: 27.216674274s, for: 22.128385736s, partition: {nodes: [core-1, edge-1, edge-4]}}
  - {at: 33.392293568s, for: 176.49567ms, partition: {nodes: [core-1, core-2, edge-2, edge-3, edge-4, edge-5], from: [core-1], direction: from}}
  - {at: 35.314155696s, for: 1.125138689s, crash: {nodes: [edge-5]}}
  - {at: 37.427199743s, for: 5.745055105s, crash: {nodes: [core-2]}}
  - {at: 38.834460957s, for: 1.845964194s, crash: {nodes: [edge-5]}}
  - {at: 42.326728339s, for: 7.113139023s, stream_loss: {count: 55, cut: true}}
expect: {converge: true}
