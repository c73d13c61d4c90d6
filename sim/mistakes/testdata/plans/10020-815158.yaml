# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 49m53.490703605s
settle: 4m
required: 0
messages: true
small_limits: true
spread_leaders: true
whole_spaces: true
history: 1.028450788s
timing: {}
nodes:
  - {core: core-1, drift: -26.5ppm}
  - {core: core-2, drift: -43.25ppm}
  - {core: core-3, drift: 46.25ppm}
  - {edge: edge-1, drift: -29.25ppm, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 5ppm, compress: true, site: shop}
  - {edge: edge-3, drift: -4.5ppm, join: 56.901304499s, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: 4.25ppm, join: 52.106038119s, compress: true, site: shop}
  - {edge: edge-5, drift: 18ppm, site: shop}
links:
  default: {delay: 37.562372ms, jitter: 33.945338ms, loss: 9.446907156147037%, duplicate: 0.4157722971497835%, reorder: 14.53746960270848%, reorder_gap: 4, corrupt: 0.9605522102541831%}
  between:
    - {nodes: [edge-5], delay: 64.358809ms, jitter: 26.052998ms, loss: 11.076385792169909%, corrupt: 0.01963031375744917%, bandwidth: 198947B/s}
    - {nodes: [edge-5], direction: from, delay: 152.243145ms, jitter: 55.226165ms, loss: 10.677764043684247%, corrupt: 0.01963031375744917%}
workload: {clients: 7, sessions: 2, every: 3.821594522s, batch: 1, until: 1m27.984758579s, roam: 9.900236161849675%, same: 46.92327259084491%, keyed: 19.391524400573446%, core: 49.077070229224207%, mix: {append: 50, edit: 5, redact: 12, patch: 15, add: 6, insert: 4, move: 3, read: 12, changes: 1}}
faults:
  - {at: 3.898626399s, for: 558.479773ms, partition: {nodes: [core-1, core-2, edge-1, edge-2, edge-3, edge-4], from: [edge-2], direction: from}}
  - {at: 6.920356612s, for: 1.682729436s, stop: {nodes: [edge-4]}}
  - {at: 7.518335722s, for: 7.540283723s, lose_synced: {nodes: [core-3], ago: 44.094020453s}}
  - {at: 7.976742658s, for: 22.865381461s, stop: {nodes: [edge-4]}}
  - {at: 8.701158207s, for: 6.045698396s, bit_flip: {nodes: [edge-5], class: any}}
  - {at: 11.341807791s, for: 12.004217841s, bit_flip: {nodes: [edge-5], class: run}}
  - {at: 12.401026234s, for: 13.775270674s, bit_flip: {nodes: [edge-3], class: any}}
  - {at: 15.754007152s, for: 2.206104028s, stop: {nodes: [edge-2]}}
  - {at: 21.628025996s, for: 14.499235158s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4], from: [core-1, core-2, core-3]}}
  - {at: 21.668630596s, for: 617.675058ms, crash: {nodes: [edge-2]}}
  - {at: 22.64801644s, for: 722.216797ms, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-5], direction: to}}
  - {at: 33.85537679s, for: 38.816293033s, degrade: {nodes: [core-1, core-2, core-3, edge-4], direction: to, delay: 673.641972ms, jitter: 483.474099ms, loss: {chance: 42.416782732931746%, correlation: 37.42452298116062%, keep_mean: true}, bandwidth: 96751B/s}}
  - {at: 34.862454572s, for: 6.008293294s, clock_step: {nodes: [edge-3], by: 1h10m6.550644064s}}
  - {at: 35.257946661s, for: 2.767690046s, stop: {nodes: [edge-2]}}
  - {at: 38.31854247s, for: 4.457215908s, crash: {nodes: [core-1]}}
  - {at: 41.863822321s, for: 41.32569016s, bit_flip: {nodes: [edge-1], class: any}}
  - {at: 44.373392985s, for: 1s, restore: {nodes: [edge-2], ago: 27.516333819s, silent: true}}
  - {at: 45.89059291s, for: 12.228936715s, clock_drift: {nodes: [core-1], ppm: 238ppm}}
  - {at: 54.020997315s, for: 616.439606ms, partition: {nodes: [core-3], direction: to}}
  - {at: 57.820651268s, for: 3.119705882s, partition: {nodes: [core-1, edge-1, edge-3, edge-5]}}
  - {at: 59.907496951s, for: 28.43850934s, crash: {nodes: [edge-2]}}
  - {at: 1m6.498396311s, for: 8.681892489s, bit_flip: {nodes: [edge-4], class: any}}
  - {at: 1m17.49970238s, for: 14.615949541s, bit_flip: {nodes: [core-3], class: run}}
  - {at: 1m19.901610213s, for: 27.081903034s, degrade: {nodes: [core-1, core-2], to: [edge-4], delay: 585.344992ms, jitter: 475.140245ms, loss: {chance: 7.781955701547949%, correlation: 49.92892645634047%, keep_mean: true}}}
  - {at: 1m23.949803674s, for: 1.367736086s, stop: {nodes: [edge-2]}}
expect: {converge: true}
