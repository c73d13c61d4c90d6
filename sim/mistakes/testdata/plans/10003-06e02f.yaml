# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 38.38305838s
settle: 4m
required: 0
messages: true
spread_leaders: true
ahead_ops: 1
mixed: 118
labels: 41
tool_calls: 9
timing: {}
nodes:
  - {core: core-1, drift: -46ppm}
  - {core: core-2, drift: 37.25ppm}
  - {core: core-3, drift: -19.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 47ppm, site: yard}
  - {edge: edge-2, drift: -6.25ppm, site: yard}
  - {edge: edge-3, spaces: ["*"], drift: 40.75ppm, site: yard}
  - {edge: edge-4, spaces: ["*"], drift: 39.5ppm, site: yard}
  - {edge: edge-5, spaces: ["*"], drift: 43.75ppm, site: shop}
links:
  default: {delay: 10.371413ms, jitter: 3.374135ms, loss: 8.849639441471516%, duplicate: 8.484764655759508%, reorder: 10.652779372245086%, reorder_gap: 3}
workload: {clients: 2, sessions: 4, every: 6.027068657s, batch: 3, spaces: [default, store-42], roam: 11.87981148980839%, same: 69.5649195885905%, keyed: 62.79882799241107%, if_match: 23.711424809889836%, core: 11.39567673934182%, mix: {append: 50, edit: 5, redact: 1, add: 6, insert: 4, remove: 2, move: 3, read: 12}, at_cores: true}
faults:
  - {at: 0s, for: 38.38305838s, slow_disk: {nodes: [core-1, core-2, core-3], by: 2.832388532s}}
  - {at: 1.739555307s, for: 1.998708739s, stop: {nodes: [edge-5]}}
  - {at: 1.930594043s, for: 145.954248ms, partition: {nodes: [core-3, edge-1, edge-4], from: [edge-4], direction: from}}
  - {at: 8.357851989s, for: 1.062421286s, stop: {nodes: [edge-5]}}
  - {at: 8.564301631s, for: 2.057481839s, stop: {nodes: [edge-5]}}
  - {at: 15.684216048s, for: 1.544675489s, stop: {nodes: [edge-5]}}
  - {at: 15.957494653s, for: 24.752157687s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 20.929299044s, for: 151.882742ms, restore: {nodes: [core-3], ago: 3.179451635s}}
  - {at: 21.870455211s, for: 3.746139065s, degrade: {nodes: [core-1, core-2, edge-1, edge-3, edge-4, edge-5], direction: from, delay: 270.179324ms, jitter: 19.187439ms, loss: {chance: 43.892829245424053%, correlation: 39.02337418736352%, keep_mean: true}}}
  - {at: 26.690293543s, for: 12.349480468s, clone: {nodes: [edge-5], ago: 17.801230911s, silent: true}}
  - {at: 29.246524807s, for: 1.97180859s, stop: {nodes: [edge-5]}}
  - {at: 31.09495548s, for: 1.14140266s, stop: {nodes: [edge-5]}}
expect: {converge: true}
