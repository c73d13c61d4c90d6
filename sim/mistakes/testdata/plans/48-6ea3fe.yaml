# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 5m
settle: 4m
required: 0
messages: true
budget: 3
small_limits: true
pack_frames: true
ahead_ops: 1
timing: {}
nodes:
  - {core: core-1, drift: -25.25ppm}
  - {core: core-2, drift: 19.75ppm}
  - {core: core-3, drift: 38.25ppm}
  - {edge: edge-1, drift: 31.5ppm, ntp: true, site: shop}
  - {edge: edge-2, drift: 4.5ppm, ntp: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -3.75ppm, ntp: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -43.5ppm, ntp: true, site: shop}
  - {edge: edge-5, drift: -45.75ppm, site: shop}
links:
  default: {delay: 31.696525ms, jitter: 25.209354ms, loss: 9.438851457305336%, duplicate: 4.5058466294839575%, corrupt: 0.22220499873104684%}
  between:
    - {nodes: [edge-5], delay: 382.65252ms, jitter: 310.546364ms, loss: 12.111097590065266%}
time: {poll: 2.900539034s, servers: [{name: ntp-1, delay: 20.275473ms, jitter: 1.969449ms}, {name: ntp-2, delay: 23.086853ms, jitter: 19.767118ms}, {name: ntp-3, delay: 35.301519ms, jitter: 329.39µs}, {name: ntp-4, delay: 63.228664ms, jitter: 14.697484ms}]}
workload: {clients: 6, sessions: 4, every: 4.92709387s, batch: 1, spaces: [default, store-42], roam: 20%, same: 62.54246483278804%, keyed: 70%, late: 50%, core: 49.17037307902503%, reply: 29.048886662783613%, after: 100%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 72, remove: 2, move: 3, read: 12, changes: 1}}
faults:
  - {at: 10.836278065s, for: 1.410307775s, stop: {nodes: [edge-3]}}
  - {at: 21.748077196s, for: 1s, restore: {nodes: [edge-3], ago: 10.206645244s, silent: true}}
  - {at: 22.55105091s, for: 1.644769594s, stop: {nodes: [edge-3]}}
  - {at: 33.970990975s, for: 1m11.811016405s, partition: {nodes: [core-3], from: [edge-1], direction: to}}
  - {at: 43.385983922s, for: 22.485207916s, bit_flip: {nodes: [edge-4], class: run}}
  - {at: 1m7.792760235s, for: 3m6.194416867s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 1m45.028409185s, for: 48.970460193s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 2m16.14507394s, for: 3.580769188s, wipe_streams: {nodes: [core-3], ago: 1.451824076s}}
  - {at: 2m30.895842208s, for: 9.29794658s, flap: {nodes: [core-3, edge-3, edge-5], up: 6.616513279s, down: 2.911015491s}}
  - {at: 3m3.49198386s, for: 1m4.068053164s, clock_step: {nodes: [edge-3], by: -261.769226ms}}
  - {at: 3m7.596288347s, retire: {nodes: [edge-2]}}
  - {at: 3m8.920781685s, for: 3m42.905187065s, partition: {nodes: [core-2, edge-4]}}
  - {at: 3m8.933974726s, clock_step: {nodes: [edge-3], by: 261.769226ms}}
  - {at: 3m17.519636822s, for: 5.94371938s, degrade: {nodes: [core-1, core-2, edge-1, edge-2, edge-4], direction: to, delay: 913.671213ms, jitter: 472.37382ms, loss: {chance: 33.58664973797567%, correlation: 24.92450020402362%, keep_mean: true}}}
  - {at: 3m48.193228484s, for: 1.729536548s, stop: {nodes: [edge-3]}}
  - {at: 3m58.695038475s, for: 1.582465957s, stop: {nodes: [edge-3]}}
  - {at: 4m37.195951539s, for: 1m52.48716236s, partition: {nodes: [core-1, core-2, core-3, edge-2, edge-4], from: [core-3], direction: to}}
expect: {converge: true}
