# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m34.470578708s
settle: 4m
required: 0
messages: false
whole_spaces: true
tool_calls: 20
timing: {}
nodes:
  - {core: core-1, drift: 27.25ppm}
  - {core: core-2, drift: -23ppm}
  - {core: core-3, drift: -26.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 24.5ppm, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: -40.25ppm, ntp: true, join: 34.349844753s, compress: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: 32.25ppm, ntp: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: 27.5ppm, join: 19.005177851s, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: -3.5ppm, clock: 17h31m33.46781131s, ntp: true, site: shop}
links:
  default: {delay: 92.418921ms, jitter: 80.366989ms, reorder: 2.5697449351737258%, reorder_gap: 3, corrupt: 0.3453623766521101%}
time: {poll: 2.210997506s, servers: [{name: ntp-2, delay: 68.500738ms, jitter: 46.249874ms, conduct: lying, by: -35.638499417s, from: 2.904199013s, for: 25.799481726s}, {name: ntp-1, delay: 5.842259ms, jitter: 3.125959ms}, {name: ntp-3, delay: 6.303233ms, jitter: 5.985202ms}]}
workload: {clients: 2, sessions: 9, every: 7.205517705s, batch: 1, spaces: [default, store-42], roam: 15.29249063840232%, same: 89.61534796945424%, keyed: 50%, core: 48.01187339749037%, mix: {append: 50, edit: 8, redact: 8, patch: 15, insert: 4, remove: 2, move: 3, erase: 5, read: 12, changes: 1}}
faults:
  - {at: 1.742228156s, for: 11.353139893s, partition: {nodes: [core-1, core-2, core-3, edge-3, edge-4, edge-5]}}
  - {at: 14.931532583s, for: 38.375462248s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 17.129318056s, for: 4.295190658s, slow_disk: {nodes: [core-1], by: 2.489766887s}}
  - {at: 23.397049457s, for: 23.597536359s, stop: {nodes: [edge-5]}}
  - {at: 26.930384255s, for: 40.786770642s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 30.446103882s, for: 32.5084116s, clone: {nodes: [edge-2], ago: 13.844549086s}}
  - {at: 36.283988743s, for: 3.528749962s, crash: {nodes: [core-2]}}
  - {at: 39.197757613s, for: 1.658989319s, partition: {nodes: [edge-3], from: [core-1]}}
  - {at: 44.632455629s, for: 30.256864872s, upgrade: {nodes: [edge-5]}}
  - {at: 45.914340231s, for: 23.376211232s, stop: {nodes: [core-1, core-2, core-3]}}
  - {at: 59.598042945s, for: 30.018015955s, flap: {nodes: [core-1], up: 1.431182402s, down: 2.95422612s}}
  - {at: 1m4.745338945s, for: 1.705032842s, crash: {nodes: [edge-2]}}
  - {at: 1m9.999799506s, for: 16.019920667s, crash: {nodes: [edge-1]}}
  - {at: 1m18.639433166s, for: 25.089837355s, slow_disk: {nodes: [edge-5], by: 708.315886ms}}
  - {at: 1m24.528356948s, for: 3.89575118s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 1m24.83394797s, for: 35.853542413s, crash: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
