# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m42.78662256s
settle: 4m
required: 0
messages: false
spread_leaders: true
whole_spaces: true
history: 4.736753723s
timing: {}
nodes:
  - {core: core-1, drift: -23.25ppm}
  - {core: core-2, drift: 29.75ppm}
  - {core: core-3, drift: -45.75ppm}
  - {edge: edge-1, drift: 36.75ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: 38.5ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: 36.5ppm, ntp: true, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: -4.25ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: -45.5ppm}
links:
  default: {delay: 2.127841ms, jitter: 2.022882ms, reorder: 11.392177966164714%, reorder_gap: 3}
time: {poll: 3.568625794s, servers: [{name: ntp-1, delay: 3.620177ms, jitter: 615.244µs}, {name: ntp-2, delay: 94.453378ms, jitter: 21.559195ms}, {name: ntp-3, delay: 4.364261ms, jitter: 4.075388ms}, {name: ntp-4, delay: 92.317737ms, jitter: 60.380645ms}]}
workload: {clients: 6, sessions: 4, every: 1.062209347s, batch: 1, roam: 8.071591132872585%, same: 98.47053782125434%, keyed: 35.50681517052958%, core: 43.24116919865671%, mix: {open: 3, append: 50, edit: 60, redact: 1, patch: 15, add: 6, read: 12, changes: 1}}
faults:
  - {at: 13.008682992s, for: 2.166639326s, pause: {nodes: [edge-2]}}
  - {at: 14.830350285s, for: 1.585766936s, partition: {nodes: [core-1, core-2, edge-5], direction: to}}
  - {at: 16.92411109s, for: 8.933915654s, crash: {nodes: [core-2]}}
  - {at: 17.885046735s, for: 860.535641ms, crash: {nodes: [edge-4]}}
  - {at: 29.321674021s, for: 2.109043939s, partition: {nodes: [core-1, core-3, edge-1, edge-2, edge-5], from: [core-1], direction: to}}
  - {at: 33.827552218s, for: 14.469567338s, degrade: {nodes: [core-1, core-3, edge-1, edge-4, edge-5], direction: from, delay: 1.143093315s, jitter: 71.22279ms, loss: {chance: 30.356712215113113%, correlation: 34.348320363567925%, keep_mean: true}, bandwidth: 81995B/s}}
  - {at: 37.020745496s, for: 330.987408ms, partition: {nodes: [core-2, core-3, edge-1, edge-3]}}
  - {at: 1m4.793575854s, for: 32.841197285s, degrade: {nodes: [core-2, core-3, edge-1, edge-4, edge-5], direction: to, delay: 1.676375516s, jitter: 489.99628ms, loss: {chance: 35.428131585714395%, correlation: 14.864692740289887%, keep_mean: true}}}
  - {at: 1m24.344284957s, for: 6.319096529s, crash: {nodes: [edge-3]}}
  - {at: 1m32.30543831s, for: 7.165663881s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-3, edge-4], from: [edge-1], direction: from}}
  - {at: 1m32.349710653s, for: 3.294068504s, crash: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
