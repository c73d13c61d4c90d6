# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m15.147598443s
settle: 4m
required: 0
messages: true
ahead_ops: 1
retention: 2.005640886s
timing: {}
nodes:
  - {core: core-1, drift: -8.25ppm}
  - {core: core-2, drift: -22.5ppm}
  - {core: core-3, drift: 27.75ppm}
  - {edge: edge-1, drift: -40.5ppm, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 4.5ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 40ppm, ntp: true}
links:
  default: {delay: 9ms, jitter: 0s}
time: {poll: 1.676087245s, servers: [{name: ntp-1, delay: 1.058755ms, jitter: 883.828µs}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 3.417702814s, client: c1, node: core-2, read: s1, space: default, target: 4, keyed: true}
  - {at: 3.767293894s, client: c3, node: edge-1, append: s2, space: default, target: 2, keyed: true}
  - {at: 4.837508236s, client: c4, node: edge-3, move: s1, space: default, to: ended}
  - {at: 4.909765306s, client: c2, node: core-3, append: s0, space: default, target: 1}
  - {at: 54.070225917s, client: c2, node: edge-1, redact: s0, space: default, target: 1}
  - {at: 1m11.013584647s, client: c1, node: core-3, append: s1, space: default, target: 4}
faults:
  - {at: 9.30143967s, for: 5.708808811s, crash: {nodes: [edge-4]}}
  - {at: 10.190661823s, for: 7.175534351s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 54.009089762s, for: 1s, stream_away: {}}
  - {at: 54.009089762s, for: 8.784650048s, wipe: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
