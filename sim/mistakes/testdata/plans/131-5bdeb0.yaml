# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 49.583695931s
settle: 4m
required: 0
messages: true
whole_spaces: true
history: 5.2536627s
timing: {}
nodes:
  - {core: core-1, drift: -43.25ppm}
  - {core: core-2, drift: -37.25ppm}
  - {core: core-3, drift: -21.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -7.75ppm, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -48.75ppm, clock: 413.157496ms, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -8ppm}
  - {edge: edge-4, spaces: ["*"], drift: -9ppm, ntp: true, join: 34.889434956s}
  - {edge: edge-5, drift: 38.5ppm}
links:
  default: {delay: 3.976662ms, jitter: 2.558181ms, loss: 5.727654237537691%, burst: {enter: 0.5435662547606328%, leave: 28.419542290167665%, bad: 71.55139475777612%, good: 0%}, duplicate: 4.037225747522183%, corrupt: 0.9556671629983512%}
time: {poll: 15.230500176s, servers: [{name: ntp-1, delay: 27.22457ms, jitter: 9.937767ms}, {name: ntp-2, delay: 11.736604ms, jitter: 1.048571ms}, {name: ntp-3, delay: 55.290057ms, jitter: 1.515665ms, loss: 17.908974429010874%}, {name: ntp-4, delay: 48.979682ms, jitter: 578.377µs}, {name: ntp-5, delay: 8.954633ms, jitter: 7.192845ms}]}
workload: {clients: 6, sessions: 4, every: 1.156453806s, batch: 2, spaces: [default, store-42], roam: 22.998176406709703%, same: 6.437267180320316%, keyed: 17.271593482859138%, reuse: 5.429517330723411%, core: 17.795489226029454%, mix: {append: 50, edit: 5, redact: 12, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12}}
faults:
  - {at: 1.384924056s, for: 8.245880939s, wipe: {nodes: [edge-1], ago: 33.4393353s}}
  - {at: 7.316171575s, for: 2.969676855s, crash: {nodes: [core-3]}}
  - {at: 15.933047232s, for: 122.64796ms, pause: {nodes: [core-2]}}
  - {at: 19.576413994s, for: 24.346640555s, restore: {nodes: [core-2], ago: 41.141424039s}}
  - {at: 34.472138653s, for: 305.229809ms, stream_away: {}}
  - {at: 36.43535344s, for: 18.502147604s, fsync_error: {nodes: [edge-2]}}
  - {at: 37.588919313s, for: 22.160744225s, disk_full: {nodes: [core-1]}}
  - {at: 44.741922152s, for: 2.741776591s, pause: {nodes: [edge-2], suspend: true}}
expect: {converge: true}
