# Found: a restored node made its ops again without end.
drawn: true
name: ""
shows: ""
length: 44.953420168s
settle: 4m
required: 0
messages: true
ahead_ops: 1
timing: {}
nodes:
  - {core: core-1, drift: -29.25ppm}
  - {core: core-2, drift: 19.5ppm}
  - {core: core-3, drift: 2.75ppm}
  - {edge: edge-1, drift: -2.25ppm}
  - {edge: edge-2, drift: 8ppm, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 25.25ppm}
  - {edge: edge-4, spaces: ["*"], drift: 19.25ppm}
  - {edge: edge-5, drift: -21.5ppm, clock: 22392h16m5.495348589s}
links:
  default: {delay: 130.605477ms, jitter: 11.855158ms}
workload: {clients: 5, sessions: 1, every: 2.739701638s, batch: 2, roam: 1.6722350796112662%, same: 12.440053874001855%, keyed: 9.057136651349218%, reuse: 16.154577119717525%, core: 48.355524856317905%, mix: {open: 3, append: 50, edit: 5, redact: 1, patch: 15, insert: 4, remove: 2, read: 12}, ttl: 17.261516109s}
faults:
  - {at: 0s, for: 810.122341ms, crash: {nodes: [core-1]}}
  - {at: 39.327727ms, for: 19.84909586s, stream_loss: {count: 64, cut: true}}
  - {at: 3.650143971s, for: 14.267261843s, clock_step: {nodes: [edge-2], by: 10h24m14.724906295s}}
  - {at: 12.259059869s, for: 295.641252ms, restore: {nodes: [edge-3], ago: 11.673596101s, silent: true, memory: true, no_rtc: true}}
  - {at: 12.783542622s, for: 5.508692909s, pause: {nodes: [core-2], suspend: true}}
  - {at: 13.565235811s, for: 4.237076274s, degrade: {nodes: [edge-5], delay: 1.996737204s, jitter: 577.163174ms, loss: {chance: 0.0009737803164266978%, correlation: 4.785248189527813%, keep_mean: true}, bandwidth: 79341B/s}}
  - {at: 17.372646702s, for: 3.964394981s, degrade: {nodes: [core-1, core-2, core-3, edge-2, edge-3, edge-4], direction: to, delay: 715.999315ms, jitter: 204.741894ms, loss: {chance: 37.80110244740826%, correlation: 44.750115610078517%, keep_mean: true}}}
  - {at: 18.025391714s, for: 11.427554435s, clone: {nodes: [edge-3], ago: 5.457704882s, silent: true, memory: true, no_rtc: true}}
  - {at: 40.927726002s, for: 6.792470016s, wipe_streams: {nodes: [core-2], ago: 44.421304514s}}
expect: {converge: true}
