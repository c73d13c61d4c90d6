# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 2m6.06764159s
settle: 4m
required: 0
messages: false
window: 1
budget: 1
small_limits: true
ahead_ops: 1
erase_within: 41.374330449s
timing: {}
nodes:
  - {core: core-1, drift: -22ppm}
  - {core: core-2, drift: 10.5ppm}
  - {core: core-3, drift: 4.75ppm}
  - {edge: edge-1, drift: -48ppm, clock: -35.373950139s, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: 32.75ppm, clock: 13h7m28.397154666s}
  - {edge: edge-3, spaces: ["*"], drift: 17ppm, clock: -9h59m2.82219939s, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: -45.25ppm, ntp: true, compress: true}
  - {edge: edge-5, drift: 41ppm, ntp: true, compress: true}
links:
  default: {delay: 147.296975ms, jitter: 3.395796ms}
time: {poll: 1.000119399s, servers: [{name: ntp-2, delay: 44.281028ms, jitter: 44.281028ms, conduct: lying, by: -85.43374ms}, {name: ntp-1, delay: 12.21453ms, jitter: 12.21453ms, loss: 11.257771933791257%}, {name: ntp-3, delay: 56.136842ms, jitter: 1.170834ms}]}
workload: {clients: 2, sessions: 1, every: 1.720274538s, batch: 1, until: 36.06764159s, roam: 30%, same: 47.968901944213704%, keyed: 55.98371890184503%, core: 14.02167776411768%, mix: {append: 50, edit: 5, redact: 1, patch: 15, insert: 4, remove: 2, move: 3, read: 12}}
calls:
  - {at: 0s, client: chain-edge-4, node: edge-4, open: sale-0, space: shop-0}
  - {at: 3s, client: chain-edge-4, node: edge-4, open: sale-1, space: shop-1}
  - {at: 6s, client: chain-edge-3, node: edge-3, open: sale-2, space: shop-2}
  - {at: 9s, client: chain-core-2, node: core-2, open: sale-3, space: shop-3}
  - {at: 12s, client: chain-core-1, node: core-1, open: sale-4, space: shop-4}
  - {at: 15s, client: chain-core-2, node: core-2, open: sale-5, space: shop-0}
  - {at: 18s, client: chain-core-2, node: core-2, open: sale-6, space: shop-1}
  - {at: 21s, client: chain-core-3, node: core-3, open: sale-7, space: shop-2}
  - {at: 24s, client: chain-edge-3, node: edge-3, open: sale-8, space: shop-3}
  - {at: 27s, client: chain-core-1, node: core-1, open: sale-9, space: shop-4}
  - {at: 30s, client: chain-edge-2, node: edge-2, open: sale-10, space: shop-0}
  - {at: 33s, client: chain-edge-2, node: edge-2, open: sale-11, space: shop-1}
  - {at: 36s, client: chain-edge-4, node: edge-4, open: sale-12, space: shop-2}
  - {at: 39s, client: chain-core-2, node: core-2, open: sale-13, space: shop-3}
  - {at: 42s, client: chain-core-1, node: core-1, open: sale-14, space: shop-4}
  - {at: 45s, client: chain-edge-4, node: edge-4, open: sale-15, space: shop-0}
  - {at: 48s, client: chain-core-2, node: core-2, open: sale-16, space: shop-1}
  - {at: 51s, client: chain-edge-2, node: edge-2, open: sale-17, space: shop-2}
  - {at: 54s, client: chain-edge-2, node: edge-2, open: sale-18, space: shop-3}
  - {at: 57s, client: chain-edge-3, node: edge-3, open: sale-19, space: shop-4}
  - {at: 1m, client: chain-core-3, node: core-3, open: sale-20, space: shop-0}
  - {at: 1m3s, client: chain-edge-3, node: edge-3, open: sale-21, space: shop-1}
  - {at: 1m6s, client: chain-edge-3, node: edge-3, open: sale-22, space: shop-2}
  - {at: 1m9s, client: chain-edge-4, node: edge-4, open: sale-23, space: shop-3}
  - {at: 1m12s, client: chain-edge-2, node: edge-2, open: sale-24, space: shop-4}
  - {at: 1m15s, client: chain-edge-4, node: edge-4, open: sale-25, space: shop-0}
  - {at: 1m18s, client: chain-core-1, node: core-1, open: sale-26, space: shop-1}
  - {at: 1m21s, client: chain-edge-3, node: edge-3, open: sale-27, space: shop-2}
  - {at: 1m24s, client: chain-edge-3, node: edge-3, open: sale-28, space: shop-3}
  - {at: 1m27s, client: chain-edge-3, node: edge-3, open: sale-29, space: shop-4}
  - {at: 1m30s, client: chain-edge-3, node: edge-3, open: sale-30, space: shop-0}
  - {at: 1m33s, client: chain-core-2, node: core-2, open: sale-31, space: shop-1}
  - {at: 1m36s, client: chain-edge-2, node: edge-2, open: sale-32, space: shop-2}
  - {at: 1m39s, client: chain-core-3, node: core-3, open: sale-33, space: shop-3}
  - {at: 1m42s, client: chain-edge-2, node: edge-2, open: sale-34, space: shop-4}
  - {at: 1m45s, client: chain-edge-4, node: edge-4, open: sale-35, space: shop-0}
  - {at: 1m48s, client: chain-core-2, node: core-2, open: sale-36, space: shop-1}
  - {at: 1m51s, client: chain-edge-4, node: edge-4, open: sale-37, space: shop-2}
  - {at: 1m54s, client: chain-core-1, node: core-1, open: sale-38, space: shop-3}
  - {at: 1m57s, client: chain-core-1, node: core-1, open: sale-39, space: shop-4}
  - {at: 2m, client: chain-core-3, node: core-3, open: sale-40, space: shop-0}
  - {at: 2m3s, client: chain-core-2, node: core-2, open: sale-41, space: shop-1}
  - {at: 2m6s, client: chain-core-3, node: core-3, open: sale-42, space: shop-2}
faults:
  - {at: 2.626378796s, for: 13.630357259s, crash: {nodes: [edge-3]}}
  - {at: 4.811111463s, for: 6.928901045s, partition: {nodes: [core-2, core-3, edge-1, edge-3]}}
  - {at: 5.353468529s, for: 1.509069672s, partition: {nodes: [edge-1]}}
  - {at: 16.199413191s, for: 8.265863893s, slow_disk: {nodes: [edge-2], by: 963.046784ms}}
  - {at: 19.361525205s, for: 14.906911849s, partition: {nodes: [edge-2], direction: to}}
  - {at: 22.547661267s, for: 13.519980323s, crash: {nodes: [edge-4]}}
  - {at: 29.010840049s, for: 1.334022854s, slow_disk: {nodes: [edge-2], by: 20.245181ms}}
  - {at: 30.585228661s, for: 162.63509ms, partition: {nodes: [core-1, core-2, core-3, edge-3, edge-5], direction: from}}
  - {at: 31.803653094s, for: 207.020271ms, stop: {nodes: [edge-5]}}
  - {at: 33.999341647s, for: 1.408897124s, disk_full: {nodes: [edge-1]}}
  - {at: 34.744844364s, for: 1.322797226s, wipe: {nodes: [edge-3], ago: 22.905077157s}}
  - {at: 35.949858664s, for: 117.782926ms, crash: {nodes: [edge-1]}}
  - {at: 37.06764159s, for: 2s, stop: {nodes: [core-1]}}
  - {at: 37.06764159s, for: 2s, stop: {nodes: [edge-4]}}
expect: {converge: true}
