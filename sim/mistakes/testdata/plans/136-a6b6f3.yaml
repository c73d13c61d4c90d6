# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m6.552252663s
settle: 4m
required: 0
messages: false
whole_spaces: true
timing: {}
nodes:
  - {core: core-1, drift: -34ppm}
  - {core: core-2, drift: 25.5ppm}
  - {core: core-3, drift: -17.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -38.75ppm, ntp: true, join: 38.900664844s, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 31.75ppm, site: yard}
  - {edge: edge-3, drift: -10.75ppm, ntp: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -32.75ppm, ntp: true, join: 16.990025782s, site: yard}
  - {edge: edge-5, spaces: ["*"], drift: -23.5ppm, clock: -12m46.201302624s, ntp: true, site: yard}
links:
  default: {delay: 111.581743ms, jitter: 64.36189ms, loss: 8.21598135034754%, reorder: 3.013039575906722%, corrupt: 0.5069115098324932%}
time: {poll: 4.729654918s, servers: [{name: ntp-2, delay: 1.313467ms, jitter: 674.498µs, loss: 8.803175938601417%, conduct: lying, by: -133.977745ms, from: 10.421881098s, for: 15.304593509s}, {name: ntp-4, delay: 2.281368ms, jitter: 878.29µs, conduct: mute, from: 1.457079943s, for: 41.95001315s}, {name: ntp-1, delay: 47.034513ms, jitter: 20.008229ms}, {name: ntp-3, delay: 4.937919ms, jitter: 2.173089ms}]}
workload: {clients: 7, sessions: 2, every: 1.027717271s, batch: 1, roam: 16.587343567792676%, same: 53.97538687305776%, keyed: 97.16007094315418%, reuse: 4.00842783674914%, if_match: 15.386327926639362%, core: 9.525117682604489%, mix: {append: 50, edit: 0, add: 6, move: 3, read: 12}, at_cores: true}
faults:
  - {at: 9.099626356s, for: 382.507733ms, clock_step: {nodes: [edge-2], by: -696.929566ms}}
  - {at: 10.979705983s, for: 2.469036331s, stop: {nodes: [edge-5]}}
  - {at: 15.177401079s, for: 5.483242918s, pause: {nodes: [core-1], suspend: true}}
  - {at: 16.310833798s, for: 22.200979169s, permanent: true, leave: {nodes: [edge-2]}}
  - {at: 18.019337192s, for: 11.503209204s, partition: {nodes: [core-1, core-2, edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1], direction: to}}
  - {at: 22.361090852s, for: 20.418284474s, partition: {nodes: [core-1, core-2, core-3, edge-3]}}
  - {at: 25.590504408s, for: 22.939430952s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 25.869221512s, for: 19.52735953s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 27.117873048s, for: 3.774200747s, bit_flip: {nodes: [core-1], class: session}}
  - {at: 28.309804329s, for: 5.51299031s, partition: {nodes: [core-1, core-2, edge-1, edge-2, edge-3, edge-4, edge-5], direction: from}}
  - {at: 37.178586372s, for: 20.229892369s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 40.076387525s, for: 201.852895ms, bit_flip: {nodes: [edge-4], class: op}}
  - {at: 49.469406363s, for: 21.545277522s, bit_flip: {nodes: [edge-1], class: any}}
  - {at: 54.992389589s, for: 684.591867ms, partition: {nodes: [core-1, core-3, edge-1, edge-2, edge-3, edge-4, edge-5], from: [edge-1], direction: from}}
  - {at: 1m2.376778818s, for: 2.164843321s, stop: {nodes: [edge-5]}}
expect: {converge: true}
