# Found: a core node counted its own store's word and let its outbox go before the stream had the frame.
drawn: true
name: ""
shows: ""
length: 1m2.696976635s
settle: 4m
required: 0
messages: true
window: 1
budget: 1
ahead_ops: 1
erase_within: 17.01155051s
tool_calls: 9
timing: {}
nodes:
  - {core: core-1, drift: 14.75ppm}
  - {core: core-2, drift: 7.75ppm}
  - {core: core-3, drift: 20.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -18.5ppm, join: 17.583308052s, compress: true}
  - {edge: edge-2, drift: 30.25ppm, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: -21.5ppm, ntp: true}
  - {edge: edge-4, drift: -12.25ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: 29.5ppm, clock: -46.048354354s}
links:
  default: {delay: 61.849667ms, jitter: 12.309708ms}
time: {poll: 3.913664413s, servers: [{name: ntp-1, delay: 29.53975ms, jitter: 3.150998ms, loss: 24.500912496680724%}, {name: ntp-2, delay: 2.785452ms, jitter: 2.173464ms}, {name: ntp-3, delay: 60.527944ms, jitter: 11.604108ms}]}
workload: {clients: 3, sessions: 1, every: 4.4697375s, batch: 3, roam: 30%, same: 3.1238365098673726%, keyed: 75.05477711713151%, if_match: 15.122470165850949%, core: 63.92896876750809%, mix: {open: 3, append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, read: 12, changes: 1}, at_cores: true}
faults:
  - {at: 2.07838238s, for: 26.822787779s, crash: {nodes: [edge-1]}}
  - {at: 2.702562025s, for: 9.334766064s, partition: {nodes: [edge-2]}}
  - {at: 3.984383315s, for: 6.638248683s, partition: {nodes: [edge-5]}}
  - {at: 6.192585024s, for: 2.813635115s, partition: {nodes: [core-3], direction: to}}
  - {at: 10.302188623s, for: 9.040319788s, partition: {nodes: [edge-1]}}
  - {at: 11.504596821s, for: 4.577394095s, pause: {nodes: [core-2]}}
  - {at: 14.959559074s, for: 13.456338876s, clog: {nodes: [core-1, edge-1, edge-4, edge-5]}}
  - {at: 19.709434463s, for: 1.472071723s, crash: {nodes: [edge-5]}}
  - {at: 23.943776252s, for: 2.722438571s, clog: {nodes: [core-1, edge-2, edge-4], direction: from}}
  - {at: 24.168960368s, for: 1.051118932s, crash: {nodes: [core-3]}}
  - {at: 24.640123701s, for: 689.125673ms, flap: {nodes: [core-3, edge-1], up: 5.232038246s, down: 2.459537346s}}
  - {at: 25.101236391s, for: 10.477774509s, clock_step: {nodes: [edge-3], by: -327.411751ms}}
  - {at: 36.078057542s, clock_step: {nodes: [edge-3], by: 327.411751ms}}
  - {at: 38.440646214s, for: 190.291478ms, wipe_streams: {nodes: [core-3], ago: 42.229120736s}}
  - {at: 39.896117303s, for: 10.443152852s, crash: {nodes: [core-3]}}
  - {at: 41.725952171s, for: 12.844514576s, pause: {nodes: [core-3]}}
  - {at: 42.879165995s, for: 31.219794586s, stop: {nodes: [core-1]}}
  - {at: 51.736395718s, for: 6.493995678s, crash: {nodes: [edge-5]}}
  - {at: 1m1.237529607s, for: 348.584242ms, stop: {nodes: [edge-5]}}
expect: {converge: true}
