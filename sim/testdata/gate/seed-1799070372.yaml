# Found: the run ended before the edges had fetched a freed value that was current again.
drawn: true
name: ""
shows: ""
length: 44.046878757s
settle: 4m
required: 0
messages: false
ahead_ops: 1
retention: 5.130355771s
tool_calls: 20
timing: {}
nodes:
  - {core: core-1, drift: 5.5ppm}
  - {core: core-2, drift: 1.5ppm}
  - {core: core-3, drift: -12.75ppm}
  - {edge: edge-1, drift: -12.25ppm, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 26ppm}
  - {edge: edge-3, spaces: ["*"], drift: -16ppm, ntp: true, join: 17.241374996s}
  - {edge: edge-4, drift: -0.5ppm, ntp: true, join: 26.069145902s}
  - {edge: edge-5, spaces: ["*"], drift: -3.25ppm, clock: 6513h38m25.413211057s, ntp: true, compress: true}
links:
  default: {delay: 73.768699ms, jitter: 55.336168ms}
time: {poll: 11.365885979s, servers: [{name: ntp-1, delay: 33.843677ms, jitter: 15.474176ms}]}
workload: {clients: 6, sessions: 5, every: 497.937444ms, batch: 4, spaces: [default, store-42], roam: 19.910684071882293%, same: 90%, keyed: 35.158665227170893%, core: 50%, mix: {open: 6, append: 50, edit: 5, patch: 15, add: 6, insert: 4, remove: 2, move: 6, read: 12, changes: 1}, ttl: 53.755074106s, nodes: [edge-5, edge-1]}
calls:
  - {at: 23.062155475s, client: unlucky, node: edge-1, append: s0, space: default, keyed: true}
  - {at: 24.438620436s, client: unlucky, node: edge-1, append: s0, space: default, keyed: true}
  - {at: 25.815085397s, client: unlucky, node: edge-1, append: s0, space: default}
faults:
  - {at: 886.170917ms, for: 2.31676517s, crash: {nodes: [edge-1]}}
  - {at: 2.906515779s, for: 14.544350198s, clog: {nodes: [core-1, core-2, edge-2, edge-4, edge-5], from: [core-2], direction: from}}
  - {at: 7.363935782s, for: 4.467056883s, partition: {nodes: [edge-5]}}
  - {at: 7.614994031s, for: 1.056260215s, partition: {nodes: [edge-5]}}
  - {at: 8.865502251s, for: 229.064836ms, restore: {nodes: [edge-5], ago: 1.837668593s, silent: true, memory: true, no_rtc: true}}
  - {at: 9.318914739s, for: 4.158612425s, restore: {nodes: [edge-5], ago: 2.699254122s}}
  - {at: 15.253716616s, for: 2.154311207s, lose_synced: {nodes: [edge-3], ago: 2.860307266s, silent: true}}
  - {at: 18.071947726s, for: 2.041407191s, clog: {nodes: [core-3]}}
  - {at: 21.685690514s, for: 11.011719688s, partition: {nodes: [edge-1], from: [core-1, core-2, core-3]}}
  - {at: 27.191550358s, bit_flip: {nodes: [edge-1], class: unsent}}
  - {at: 28.961255133s, for: 3.511623428s, crash: {nodes: [edge-2]}}
  - {at: 40.98361088s, for: 20.903399746s, crash: {nodes: [edge-2]}}
  - {at: 41.715747936s, for: 18.221372338s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 41.986916706s, for: 198.091596ms, flap: {nodes: [core-1], direction: to, up: 8.999001913s, down: 7.351364313s}}
expect: {converge: true}
