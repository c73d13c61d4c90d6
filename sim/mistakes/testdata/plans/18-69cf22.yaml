# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m40.263569772s
settle: 4m
required: 0
messages: false
budget: 1
pack_frames: true
whole_spaces: true
timing: {}
nodes:
  - {core: core-1, drift: 32.25ppm}
  - {core: core-2, drift: 17.75ppm}
  - {core: core-3, drift: -30.75ppm}
  - {edge: edge-1, drift: 35.25ppm}
  - {edge: edge-2, drift: -27.75ppm, join: 1m27.473312348s}
  - {edge: edge-3, spaces: ["*"], drift: -5.5ppm, join: 1m35.416861542s}
  - {edge: edge-4, drift: 16.5ppm}
  - {edge: edge-5, spaces: ["*"], drift: 44.5ppm}
links:
  default: {delay: 39.68988ms, jitter: 29.101413ms, loss: 4.3805448087555224%}
workload: {clients: 6, sessions: 3, every: 8.552973096s, batch: 3, spaces: [default, store-42], roam: 1.761749585244957%, same: 80.20821632528101%, keyed: 91.74318125948637%, core: 47.432214907354875%, mix: {append: 50, redact: 1, patch: 15, add: 72, insert: 4, remove: 2, erase: 1, read: 12, changes: 1}, at_cores: true}
faults:
  - {at: 14.06926431s, for: 36.187668416s, clone: {nodes: [edge-5], ago: 67.372619ms, silent: true, memory: true, no_rtc: true}}
  - {at: 27.582765676s, for: 15.561383272s, slow_disk: {nodes: [edge-4], by: 2.328636958s}}
  - {at: 27.633252791s, for: 5.49025754s, wipe: {nodes: [edge-1], ago: 1.833050315s, silent: true}}
  - {at: 28.688464243s, for: 7.518849469s, clock_step: {nodes: [core-2], by: -2153h22m58.731715174s}}
  - {at: 35.549663345s, for: 1.284223975s, partition: {nodes: [core-1, core-3, edge-1, edge-2, edge-3], from: [edge-1], direction: to}}
  - {at: 38.818018212s, for: 3.598763255s, lose_synced: {nodes: [core-1], ago: 1.336534737s}}
  - {at: 49.837866873s, clock_step: {nodes: [core-2], by: 2153h22m58.731715174s}}
  - {at: 53.204106332s, for: 142.740612ms, degrade: {nodes: [core-2, core-3, edge-3, edge-5], direction: from, delay: 1.563414944s, jitter: 619.985428ms, loss: {chance: 7.834579295495137%, correlation: 6.355367502081183%, keep_mean: true}}}
  - {at: 1m9.108965635s, for: 155.391666ms, partition: {nodes: [edge-1, edge-4]}}
  - {at: 1m27.608765108s, for: 29.373775455s, crash: {nodes: [edge-2]}}
  - {at: 1m28.79514795s, for: 16.778734364s, slow_disk: {nodes: [edge-3], by: 4.970075951s}}
  - {at: 1m33.52476243s, permanent: true, revoke: {nodes: [edge-3]}}
  - {at: 1m34.460397859s, for: 290.722804ms, degrade: {nodes: [core-1, edge-1, edge-2, edge-3], direction: from, delay: 381.463537ms, jitter: 836.375033ms, loss: {chance: 47.853140019269436%, correlation: 19.930737909193552%, keep_mean: true}}}
expect: {converge: true}
