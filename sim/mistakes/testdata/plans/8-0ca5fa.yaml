# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m10.15569308s
settle: 4m
required: 0
messages: true
spread_leaders: true
whole_spaces: true
erase_within: 39.183843693s
timing: {}
nodes:
  - {core: core-1, drift: 36ppm}
  - {core: core-2, drift: 36ppm}
  - {core: core-3, drift: -23.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -18.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: -35.25ppm, clock: 16h13m34.333743213s}
  - {edge: edge-3, drift: 3.75ppm, ntp: true, join: 13.754589629s}
  - {edge: edge-4, spaces: ["*"], drift: 12.25ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: -31.75ppm}
links:
  default: {delay: 13.537865ms, jitter: 4.427986ms, duplicate: 9.481413258394976%, corrupt: 1.9962426228777183%}
time: {poll: 14.804566915s, servers: [{name: ntp-1, delay: 9.203856ms, jitter: 7.069401ms}]}
workload: {clients: 4, sessions: 5, every: 1.417774095s, batch: 2, roam: 7.457365834022096%, same: 8.010849830910916%, keyed: 32.83670833134942%, core: 16.128604671474683%, mix: {open: 3, append: 50, edit: 5, patch: 15, add: 6, insert: 4, remove: 24, move: 3, read: 12}}
faults:
  - {at: 54.07632575s, for: 417.154361ms, clog: {nodes: [core-1, core-3, edge-1, edge-4]}}
  - {at: 57.271112659s, for: 16.893785808s, wipe: {nodes: [edge-3], ago: 1.027992251s, silent: true}}
  - {at: 1m5.002987101s, for: 2.167874929s, stream_loss: {nodes: [core-1], count: 53}}
  - {at: 1m7.957783192s, for: 2.743923551s, degrade: {nodes: [core-1, core-2, edge-1, edge-2, edge-5], to: [core-3], direction: from, delay: 1.884676855s, jitter: 968.556413ms, loss: {chance: 33.845209627482487%, correlation: 8.495793369738763%, keep_mean: true}}}
expect: {converge: true}
