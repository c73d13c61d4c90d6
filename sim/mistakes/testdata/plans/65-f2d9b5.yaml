# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m30.158684274s
settle: 4m
required: 0
messages: true
window: 2
pack_frames: true
whole_spaces: true
retention: 2.114784942s
tool_calls: 13
timing: {}
nodes:
  - {core: core-1, drift: 16ppm}
  - {core: core-2, drift: -18.25ppm}
  - {core: core-3, drift: -20ppm}
  - {edge: edge-1, spaces: ["*"], drift: -2.75ppm}
  - {edge: edge-2, spaces: ["*"], drift: 42.25ppm, ntp: true}
  - {edge: edge-3, drift: -19.5ppm, join: 43.87180295s}
  - {edge: edge-4, drift: 47.75ppm}
  - {edge: edge-5, drift: -12.5ppm}
links:
  default: {delay: 47.721734ms, jitter: 2.007342ms, loss: 0.08725386717904683%, burst: {enter: 0.6045600026424449%, leave: 30.12204122102851%, bad: 31.297496895427485%, good: 0%}, duplicate: 5.4888603332292%, reorder: 13.833791526701875%}
time: {poll: 2.345447534s, servers: [{name: ntp-1, delay: 23.815714ms, jitter: 23.815714ms}, {name: ntp-2, delay: 75.735071ms, jitter: 75.735071ms, loss: 19.38111513968469%, conduct: lying, by: -68.710553ms}, {name: ntp-3, delay: 10.110391ms, jitter: 10.110391ms}]}
workload: {clients: 2, sessions: 3, every: 3.314309336s, batch: 4, roam: 4.187494322811699%, same: 16.609540724329497%, keyed: 33.29875966624585%, core: 90.0929659683028%, mix: {open: 6, append: 50, edit: 5, redact: 1, add: 6, remove: 2, move: 6, erase: 0, read: 12, changes: 1}}
faults:
  - {at: 2.666134009s, for: 7.194488129s, crash: {nodes: [core-1]}}
  - {at: 8.899876394s, for: 35.626458124s, stream_loss: {nodes: [core-1, core-2, core-3], count: 5}}
  - {at: 11.142292291s, for: 11.529917978s, stream_away: {}}
  - {at: 1m11.595998403s, for: 476.660313ms, flap: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-3, edge-4], direction: from, up: 1.311777285s, down: 230.457919ms}}
  - {at: 1m12.331197571s, for: 4.26743877s, stream_away: {}}
  - {at: 1m27.690014891s, for: 34.080071274s, partition: {nodes: [core-1, edge-1, edge-3, edge-4]}}
expect: {converge: true}
