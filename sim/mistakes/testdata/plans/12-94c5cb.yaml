# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 13.860688749s
settle: 4m
required: 0
messages: true
ahead_ops: 1
wide: 2
erase_within: 10.261140728s
mixed: 43
timing: {}
nodes:
  - {core: core-1, drift: 10ppm}
  - {core: core-2, drift: 30.25ppm}
  - {core: core-3, drift: -12.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 49.75ppm, join: 7.0862237s}
  - {edge: edge-2, spaces: ["*"], drift: 37ppm}
  - {edge: edge-3, spaces: ["*"], drift: -7ppm}
links:
  default: {delay: 6.446231ms, jitter: 3.99595ms, loss: 3.554493447099521%, duplicate: 0.5808465760259818%, corrupt: 1.2577948422887801%}
workload: {clients: 5, sessions: 1, every: 3.722615568s, batch: 5, roam: 12.82502168304583%, same: 12.52909755750483%, keyed: 31.785252464074387%, core: 35.92093727418786%, reply: 38.514099816061265%, after: 100%, mix: {append: 50, patch: 15, add: 6, insert: 4, remove: 24, read: 12, changes: 1}}
calls:
  - {at: 3.891670204s, client: unlucky, node: edge-3, append: s0, space: default}
  - {at: 4.324816727s, client: unlucky, node: edge-3, append: s0, space: default, keyed: true}
  - {at: 4.75796325s, client: unlucky, node: edge-3, append: s0, space: default}
faults:
  - {at: 544.015462ms, for: 4.943632177s, pause: {nodes: [core-1], suspend: true}}
  - {at: 554.093818ms, for: 1.650305454s, stop: {nodes: [core-3]}}
  - {at: 663.558626ms, for: 191.084835ms, bit_flip: {nodes: [edge-2], class: session}}
  - {at: 686.55335ms, for: 1.702558726s, partition: {nodes: [core-2, core-3, edge-1, edge-2, edge-3], direction: to}}
  - {at: 1.896219436s, for: 739.016739ms, stop: {nodes: [edge-3]}}
  - {at: 2.093718687s, for: 397.068257ms, crash: {nodes: [edge-3]}}
  - {at: 3.018638183s, for: 5.984846103s, partition: {nodes: [core-2, core-3, edge-1, edge-2, edge-3], direction: from}}
  - {at: 3.07075298s, for: 304.232548ms, bit_flip: {nodes: [core-2], class: session}}
  - {at: 3.40032334s, for: 841.776694ms, stop: {nodes: [edge-2]}}
  - {at: 3.458523681s, for: 3.465172184s, partition: {nodes: [edge-3], from: [core-1, core-2, core-3]}}
  - {at: 3.642917634s, for: 5.829790289s, disk_reserve: {nodes: [edge-1]}}
  - {at: 3.781400907s, for: 2.101945367s, move_link: {nodes: [edge-1], to: [core-1]}}
  - {at: 4.18033587s, for: 2.732586093s, partition: {nodes: [edge-2]}}
  - {at: 4.242119182s, for: 861.871063ms, crash: {nodes: [core-2]}}
  - {at: 4.585029362s, for: 2.659701107s, clog: {nodes: [core-1, core-3, edge-2, edge-3]}}
  - {at: 4.588878083s, for: 4.580341667s, bit_flip: {nodes: [edge-2], class: any}}
  - {at: 5.049695752s, for: 703.60372ms, crash: {nodes: [core-2]}}
  - {at: 5.191109773s, bit_flip: {nodes: [edge-3], class: unsent}}
  - {at: 5.773377695s, for: 319.942835ms, stop: {nodes: [edge-3]}}
  - {at: 5.912921963s, for: 16.404549877s, crash: {nodes: [edge-2]}}
  - {at: 5.912921963s, for: 849.380557ms, stop: {nodes: [edge-2]}}
  - {at: 6.159010468s, for: 621.850283ms, crash: {nodes: [edge-2]}}
  - {at: 6.167968547s, for: 482.304198ms, crash: {nodes: [edge-3]}}
  - {at: 6.411856513s, for: 199.693883ms, stop: {nodes: [core-1]}}
  - {at: 6.84356264s, for: 466.088059ms, bit_flip: {nodes: [core-2], class: session}}
  - {at: 7.177805576s, for: 922.438778ms, stop: {nodes: [edge-3]}}
  - {at: 7.22289294s, for: 1.781552384s, crash: {nodes: [edge-3]}}
  - {at: 7.308593935s, for: 607.718329ms, bit_flip: {nodes: [core-2], class: op}}
  - {at: 7.838945305s, for: 649.448635ms, stop: {nodes: [edge-1]}}
  - {at: 8.099860462s, for: 1.413609914s, move_link: {nodes: [edge-2], to: [core-1]}}
  - {at: 8.156466485s, for: 566.181575ms, stop: {nodes: [edge-3]}}
  - {at: 8.577710623s, for: 414.113013ms, partition: {nodes: [core-2]}}
  - {at: 8.7613704s, for: 126.011058ms, pause: {nodes: [core-1]}}
  - {at: 9.353015792s, for: 1.267580922s, partition: {nodes: [core-1, core-3, edge-2]}}
  - {at: 10.087475201s, for: 254.138261ms, clog: {nodes: [edge-2, edge-3], from: [core-2]}}
  - {at: 10.752231798s, for: 3.049503789s, partition: {nodes: [edge-1], from: [edge-3]}}
  - {at: 11.526458425s, for: 711.625544ms, stop: {nodes: [core-2]}}
  - {at: 11.590531145s, for: 3.44657306s, bit_flip: {nodes: [edge-3], class: op}}
  - {at: 11.698598685s, for: 590.207079ms, bit_flip: {nodes: [edge-3], class: session}}
  - {at: 12.691033363s, for: 101.372449ms, partition: {nodes: [edge-3], from: [edge-1]}}
  - {at: 13.325510584s, for: 1.578416585s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2]}}
expect: {converge: true}
