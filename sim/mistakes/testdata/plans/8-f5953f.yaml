# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 11.692615513s
settle: 4m
required: 0
messages: true
small_limits: true
spread_leaders: true
whole_spaces: true
wide: 1
erase_within: 39.183843693s
mixed: 34
timing: {}
nodes:
  - {core: core-1, drift: 36ppm}
  - {core: core-2, drift: 36ppm}
  - {core: core-3, drift: -23.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -18.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: -35.25ppm, clock: 16h13m34.333743213s}
links:
  default: {delay: 19.581626ms, jitter: 17.504462ms, duplicate: 4.1417476942119426%, reorder: 13.00216896142884%, corrupt: 0.3729234016694534%}
time: {poll: 14.804566915s, servers: [{name: ntp-1, delay: 9.203856ms, jitter: 7.069401ms}]}
workload: {clients: 7, sessions: 5, every: 6.92227272s, batch: 2, roam: 25.16649523395148%, same: 79.13383372723446%, keyed: 90.82278447387621%, core: 49.639202742111505%, large: 59.63601771871765%, reply: 26.234827763807955%, after: 100%, mix: {open: 3, append: 50, edit: 5, redact: 1, patch: 15, insert: 4, remove: 24, erase: 1, read: 12}, at_cores: true}
faults:
  - {at: 1.473453468s, for: 1.024969108s, crash: {nodes: [edge-1]}}
  - {at: 3.437100216s, for: 301.582723ms, crash: {nodes: [edge-2]}}
  - {at: 3.785269513s, for: 786.691134ms, stop: {nodes: [core-3]}}
  - {at: 4.191876438s, for: 2.461576939s, partition: {nodes: [edge-2]}}
  - {at: 5.153275586s, retire: {nodes: [edge-1]}}
  - {at: 5.653453377s, for: 17.089600356s, crash: {nodes: [edge-2]}}
  - {at: 5.653453377s, for: 619.650612ms, stop: {nodes: [edge-1]}}
  - {at: 8.238298715s, for: 128.785979ms, stop: {nodes: [edge-1]}}
  - {at: 8.366961295s, for: 702.530459ms, crash: {nodes: [edge-1]}}
  - {at: 8.572468834s, for: 1.033066225s, crash: {nodes: [edge-2]}}
  - {at: 8.941207677s, for: 221.40522ms, stop: {nodes: [edge-2]}}
  - {at: 9.012720958s, for: 152.103452ms, stream_loss: {nodes: [core-3], count: 96}}
  - {at: 9.410743202s, for: 5.455163354s, clog: {nodes: [core-2, edge-1]}}
  - {at: 9.678706561s, for: 887.614556ms, crash: {nodes: [edge-1]}}
  - {at: 9.687183169s, for: 941.524515ms, crash: {nodes: [edge-2]}}
  - {at: 10.237094623s, for: 341.649204ms, move_link: {nodes: [edge-1], to: [core-1]}}
  - {at: 10.45378435s, for: 928.852389ms, crash: {nodes: [edge-2]}}
  - {at: 11.294229467s, for: 1.07884052s, stop: {nodes: [edge-2]}}
  - {at: 11.326297199s, for: 534.354882ms, wipe_streams: {nodes: [core-3], ago: 9.551315182s}}
expect: {converge: true}
