# An edge resumes unnoticed from a memory snapshot, and hears of its later ops before it writes again.
drawn: true
name: ""
shows: ""
length: 48.769989378s
settle: 4m
required: 0
messages: false
pack_frames: true
ahead_ops: 1
erase_within: 12.845430746s
tool_calls: 15
timing: {}
nodes:
  - {core: core-1, drift: -9.75ppm}
  - {core: core-2, drift: 10.5ppm}
  - {core: core-3, drift: 45ppm}
  - {edge: edge-1, spaces: ["*"], drift: -0.75ppm, clock: -3h12m42.180764427s, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -43.25ppm}
  - {edge: edge-3, spaces: ["*"], drift: 46.25ppm, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: 24.5ppm, compress: true}
  - {edge: edge-5, spaces: ["*"], drift: 24.75ppm, clock: 52.355654878s, ntp: true, join: 24.441243602s}
links:
  default: {delay: 37.881377ms, jitter: 31.418406ms}
  between:
    - {nodes: [edge-4], direction: to, delay: 468.939569ms, jitter: 227.274465ms, loss: 0.8888571107790144%, bandwidth: 105408B/s}
    - {nodes: [edge-4], delay: 491.167746ms, jitter: 83.889687ms, loss: 8.039255252478644%, bandwidth: 160957B/s}
time: {poll: 1.343752086s, servers: [{name: ntp-1, delay: 22.799302ms, jitter: 9.020138ms}, {name: ntp-2, delay: 10.805864ms, jitter: 4.030987ms, loss: 22.604830194855674%}]}
workload: {clients: 4, sessions: 4, every: 598.099212ms, batch: 3, spaces: [default, store-42], roam: 12.164587925529916%, same: 90%, keyed: 44.12018105897807%, core: 50%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, erase: 0, read: 12, changes: 1}, at_cores: true, nodes: [edge-1, edge-3]}
faults:
  - {at: 4.544505989s, for: 179.928685ms, partition: {nodes: [core-3, edge-1, edge-2, edge-3, edge-4, edge-5], from: [edge-3]}}
  - {at: 7.365441095s, for: 454.295356ms, clock_step: {nodes: [edge-3], by: -23h2m10.764227096s}}
  - {at: 8.255313181s, for: 2.183107361s, slow_disk: {nodes: [core-1], by: 1.590824203s}}
  - {at: 10.608457092s, for: 8.92617534s, degrade: {nodes: [core-2, core-3, edge-2, edge-3, edge-4, edge-5], direction: to, delay: 1.042189531s, jitter: 958.867772ms, loss: {chance: 19.035545683418537%, correlation: 9.401512989125649%, keep_mean: true}, bandwidth: 26396B/s}}
  - {at: 11.044423137s, for: 220.32645ms, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-4, edge-5], from: [core-2]}}
  - {at: 13.324352103s, for: 14.524631194s, fsync_error: {nodes: [core-3]}}
  - {at: 16.073372632s, clock_step: {nodes: [edge-3], by: 23h2m10.764227096s}}
  - {at: 17.221311996s, for: 3.844832882s, partition: {nodes: [edge-1]}}
  - {at: 17.368169694s, for: 1.204198928s, stop: {nodes: [core-3]}}
  - {at: 17.983982327s, for: 123.856462ms, lose_synced: {nodes: [edge-1], ago: 1.048230302s, silent: true}}
  - {at: 24.923083576s, for: 13.886658287s, clone: {nodes: [edge-1], ago: 5.141187263s, silent: true, memory: true, no_rtc: true}}
  - {at: 31.589767857s, for: 11.086980156s, partition: {nodes: [core-1, core-2, edge-1, edge-2, edge-4]}}
  - {at: 33.112010311s, for: 110.745724ms, partition: {nodes: [edge-1, edge-2, edge-5], from: [core-3]}}
  - {at: 37.536923586s, for: 10.995096007s, clock_step: {nodes: [core-3], by: -9h4m38.103820272s}}
  - {at: 37.579259437s, for: 1.228458273s, crash: {nodes: [core-3]}}
  - {at: 38.757624572s, for: 657.849297ms, stream_loss: {count: 41}}
expect: {converge: true}
