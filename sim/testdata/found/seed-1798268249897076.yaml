# Written by the simulator.
drawn: true
name: ""
shows: "An edge crashes while it opens a session, and its clone gives the same number to a later op. The judge took that for the last use of the session."
length: 11.140778908s
settle: 4m
required: 0
messages: false
spread_leaders: true
retention: 7.271133558s
timing: {}
nodes:
  - {core: core-1, drift: -0.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -29.75ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: 44.25ppm, ntp: true, compress: true}
links:
  default: {delay: 27ms, jitter: 0s}
time: {poll: 3.503037915s, servers: [{name: ntp-3, delay: 88.064455ms, jitter: 67.456029ms, loss: 7.289501489302021%, conduct: lying, by: 460.54691ms, from: 981.808124ms, for: 5.139231562s}, {name: ntp-2, delay: 8.671884ms, jitter: 3.358997ms}, {name: ntp-4, delay: 25.719625ms, jitter: 24.493199ms}, {name: ntp-1, delay: 2.675324ms, jitter: 451.516µs}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 7.452903733s}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns, ttl: 7.452903733s}
  - {at: 3ms, client: opener, node: edge-1, open: s2, space: default, keyed: true, order: chat, ttl: 7.452903733s}
  - {at: 4ms, client: opener, node: edge-2, open: s3, space: default, keyed: true, order: turns, ttl: 7.452903733s}
  - {at: 5ms, client: opener, node: edge-1, open: s4, space: default, keyed: true, order: turns, ttl: 7.452903733s}
  - {at: 6ms, client: opener, node: edge-2, open: s5, space: default, keyed: true, order: chat, ttl: 7.452903733s}
faults:
  - {at: 0s, for: 48.397950658s, slow_disk: {nodes: [edge-1, edge-2], by: 828.140982ms}}
  - {at: 328.20333ms, for: 14.302177331s, clone: {nodes: [edge-2], ago: 3.653351782s, silent: true}}
  - {at: 825.952021ms, for: 9.132997073s, crash: {nodes: [edge-2]}}
expect: {converge: true}
