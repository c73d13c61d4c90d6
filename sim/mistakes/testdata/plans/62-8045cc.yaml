# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 52.415496768s
settle: 4m
required: 0
messages: true
window: 1
whole_spaces: true
timing: {}
nodes:
  - {core: core-1, drift: 13.25ppm}
  - {core: core-2, drift: -48.75ppm}
  - {core: core-3, drift: -32.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 16.5ppm, ntp: true, compress: true}
  - {edge: edge-2, drift: 44.5ppm}
  - {edge: edge-3, drift: 22.5ppm}
  - {edge: edge-4, drift: -39.5ppm, clock: -16459h32m50.490721484s}
  - {edge: edge-5, spaces: ["*"], drift: -6.75ppm}
links:
  default: {delay: 94.949126ms, jitter: 87.300818ms}
time: {poll: 1.291812259s, servers: [{name: ntp-1, delay: 134.081612ms, jitter: 49.019572ms, conduct: mute, from: 8.504270864s, for: 28.537255416s}, {name: ntp-2, delay: 70.068035ms, jitter: 365.023µs}, {name: ntp-3, delay: 19.750894ms, jitter: 19.750894ms, conduct: lying, by: 5.418896ms}, {name: ntp-4, delay: 24.462629ms, jitter: 1.693786ms, loss: 1.2691984802250722%}, {name: ntp-5, delay: 16.58082ms, jitter: 6.323747ms}]}
workload: {clients: 2, sessions: 1, every: 2.050653621s, batch: 4, roam: 1.017747300246392%, same: 99.8772212212047%, keyed: 53.17455748283967%, core: 10.127705824081118%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, erase: 1, read: 12}}
faults:
  - {at: 1.635864285s, for: 14.557084804s, crash: {nodes: [core-1]}}
  - {at: 3.866717007s, for: 16.51615121s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 4.519582319s, for: 4.956408949s, partition: {nodes: [edge-2, edge-3, edge-5]}}
  - {at: 8.494785021s, for: 1.69675127s, crash: {nodes: [core-2]}}
  - {at: 14.357509196s, for: 18.479469202s, disk_full: {nodes: [core-3]}}
  - {at: 24.05650443s, for: 2.379081923s, partition: {nodes: [edge-2], from: [core-3], direction: to}}
  - {at: 28.646699767s, for: 3.392197699s, flap: {nodes: [core-1, core-3, edge-1, edge-2, edge-3, edge-5], from: [core-1], up: 204.793678ms, down: 2.794594023s}}
  - {at: 36.241859859s, for: 504.066439ms, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-3, edge-5], direction: from}}
  - {at: 36.419933992s, for: 324.822529ms, bit_flip: {nodes: [core-3], class: session}}
  - {at: 36.708206584s, for: 23.891039088s, crash: {nodes: [core-2]}}
  - {at: 37.696183571s, for: 2.014340201s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-3]}}
  - {at: 38.417927808s, permanent: true, revoke: {nodes: [edge-3]}}
  - {at: 38.87821793s, for: 2.438808943s, crash: {nodes: [core-1]}}
expect: {converge: true}
