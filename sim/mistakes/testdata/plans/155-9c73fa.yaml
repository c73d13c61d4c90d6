# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m47.096581451s
settle: 4m
required: 0
messages: false
pack_frames: true
whole_spaces: true
erase_within: 12.017093662s
tool_calls: 15
timing: {}
nodes:
  - {core: core-1, drift: 46.25ppm}
  - {core: core-2, drift: 14.25ppm}
  - {core: core-3, drift: -24.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 23.25ppm, clock: -774.250267ms}
  - {edge: edge-2, spaces: ["*"], drift: -29.25ppm, clock: -37.652033305s, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: -38.25ppm, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: -8.25ppm, ntp: true, join: 27.426063555s}
  - {edge: edge-5, spaces: ["*"], drift: 20.25ppm, ntp: true}
links:
  default: {delay: 12.955424ms, jitter: 11.745678ms}
time: {poll: 14.15235926s, servers: [{name: ntp-1, delay: 5.748522ms, jitter: 1.620131ms}, {name: ntp-2, delay: 66.569423ms, jitter: 48.214291ms}, {name: ntp-3, delay: 55.34966ms, jitter: 41.971185ms, loss: 18.826985713466302%}]}
workload: {clients: 4, sessions: 6, every: 839.82188ms, batch: 1, spaces: [default, store-42], roam: 4.655458854145531%, same: 90%, keyed: 26.77498113369321%, core: 50%, mix: {append: 50, edit: 5, redact: 1, patch: 15, insert: 4, remove: 2, move: 3, read: 12, changes: 1}, nodes: [edge-1, edge-1]}
faults:
  - {at: 45.65177986s, for: 2.373709722s, partition: {nodes: [edge-1]}}
  - {at: 47.269025055s, for: 35.628279541s, clone: {nodes: [edge-1], ago: 1.184275406s, silent: true, memory: true, no_rtc: true}}
  - {at: 47.384694589s, for: 11.777617586s, crash: {nodes: [edge-1]}}
  - {at: 57.966187689s, for: 16.1598104s, stream_away: {}}
  - {at: 1m39.851170571s, for: 3.852723624s, degrade: {nodes: [core-2], to: [core-2], delay: 790.515539ms, jitter: 617.88609ms, loss: {chance: 28.544307899774607%, correlation: 34.79657456054422%, keep_mean: true}, bandwidth: 93263B/s}}
expect: {converge: true}
