# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 19.933737084s
settle: 4m
required: 0
messages: true
window: 1
timing: {}
nodes:
  - {core: core-1, drift: -33ppm}
  - {core: core-2, drift: 68ppm}
  - {core: core-3, drift: 24.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -6.5ppm, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: 81ppm, clock: -28.247463475s, compress: true}
  - {edge: edge-5, spaces: ["*"], drift: 47ppm}
links:
  default: {delay: 3.72826ms, jitter: 3.663875ms, loss: 0.5542060406271088%, reorder: 15.95496923555452%, reorder_gap: 4, corrupt: 1.8922764028954268%}
calls:
  - {at: 2.743993227s, client: c2, node: edge-1, append: o1, space: default, target: 1}
  - {at: 3.011827782s, client: c1, node: edge-1, patch: s0, space: default, target: 3}
  - {at: 3.094383585s, client: c3, node: edge-1, patch: o0, space: default, target: 4}
  - {at: 3.157710851s, client: c2, node: edge-1, append: s0, space: default, target: 2}
  - {at: 3.246209594s, client: c5, node: edge-1, patch: s0, space: default, target: 6, keyed: true}
  - {at: 3.325832373s, client: c3, node: edge-1, append: s0, space: default, target: 4}
  - {at: 3.468387672s, client: c4, node: edge-1, append: o2, space: default, target: 1, keyed: true}
  - {at: 3.485779229s, client: c4, node: edge-1, insert: s0, space: default, target: 7}
  - {at: 3.509762676s, client: c2, node: edge-1, append: s0, space: default, target: 2, keyed: true}
  - {at: 3.550059284s, client: c5, node: edge-1, append: o2, space: default, target: 6, batch: 1}
  - {at: 3.627822016s, client: c0, node: edge-1, append: s0, space: default, target: 2}
  - {at: 3.707847143s, client: c1, node: edge-1, append: s0, space: default, target: 6}
  - {at: 4.19968855s, client: c4, node: edge-1, append: s0, space: default, target: 7, batch: 1}
  - {at: 4.26222129s, client: c4, node: edge-1, patch: s0, space: default, target: 5}
  - {at: 4.27438562s, client: c3, node: edge-1, patch: s0, space: default, target: 5}
  - {at: 4.320703906s, client: c1, node: edge-1, append: s0, space: default, target: 4, batch: 1}
  - {at: 4.345580329s, client: c1, node: edge-1, add: s0, space: default, target: 5}
  - {at: 4.355442451s, client: c2, node: edge-1, append: s1, space: default, target: 2}
  - {at: 4.379163254s, client: c2, node: edge-1, append: s0, space: default, target: 7}
  - {at: 4.385098961s, client: c4, node: edge-1, append: s0, space: default, target: 7, keyed: true}
  - {at: 4.609842621s, client: c4, node: edge-1, append: s0, space: default, target: 5}
  - {at: 4.630500122s, client: c0, node: edge-1, append: s0, space: default, target: 5, batch: 1}
  - {at: 4.635786028s, client: c4, node: edge-1, append: s0, space: default, target: 3, batch: 1}
  - {at: 4.654858352s, client: c5, node: edge-1, append: s0, space: default, target: 3}
  - {at: 4.670649471s, client: c4, node: edge-1, append: s0, space: default, target: 6}
  - {at: 10.4291892s, client: c4, node: edge-1, append: s0, space: default, target: 7, batch: 1, keyed: true}
  - {at: 10.521406663s, client: c1, node: edge-1, append: s0, space: default, target: 5}
  - {at: 10.535322162s, client: c3, node: edge-1, append: s0, space: default, target: 5, keyed: true}
  - {at: 10.564035986s, client: c1, node: edge-1, patch: s0, space: default, target: 1}
  - {at: 10.574643568s, client: c4, node: edge-1, append: s0, space: default, target: 3, keyed: true}
  - {at: 10.650049789s, client: c0, node: edge-1, patch: s0, space: default, target: 1, keyed: true}
  - {at: 10.662436121s, client: c5, node: edge-1, append: s0, space: default, target: 5, batch: 1, keyed: true}
  - {at: 10.667367123s, client: c1, node: edge-1, append: s0, space: default, target: 5}
  - {at: 10.755386224s, client: c3, node: edge-1, append: s0, space: default, target: 6, batch: 1}
  - {at: 10.800596484s, client: c2, node: edge-1, add: s0, space: default, target: 3}
  - {at: 12.562520776s, client: c5, node: edge-1, open: o0, space: default, target: 4, order: chat}
  - {at: 12.623407925s, client: c3, node: edge-1, append: s0, space: default, target: 4, keyed: true}
  - {at: 12.809875085s, client: c0, node: edge-1, insert: s0, space: default, target: 7}
  - {at: 12.886716983s, client: c3, node: edge-1, append: s0, space: default, target: 7, keyed: true}
  - {at: 12.962977961s, client: c3, node: edge-1, append: s0, space: default, target: 6}
  - {at: 13.05581714s, client: c4, node: edge-1, append: s0, space: default, target: 6, batch: 1}
  - {at: 13.465776463s, client: c3, node: edge-1, patch: s0, space: default, target: 3}
  - {at: 13.530776257s, client: c3, node: edge-1, append: s0, space: default, target: 5, batch: 1}
  - {at: 13.560651068s, client: c5, node: edge-1, insert: s0, space: default, target: 6}
  - {at: 13.710211566s, client: c0, node: edge-1, append: s0, space: default, target: 1}
  - {at: 13.728477172s, client: c5, node: edge-1, append: s0, space: default, target: 5, batch: 1, keyed: true}
  - {at: 13.761609877s, client: c3, node: edge-1, append: s0, space: default, target: 5}
  - {at: 13.821882876s, client: c1, node: edge-1, append: o1, space: default, target: 5, batch: 1}
  - {at: 14.019409183s, client: c2, node: edge-1, patch: s0, space: default, target: 5}
  - {at: 14.219122195s, client: c5, node: edge-1, open: s0, space: default, target: 5, order: turns}
  - {at: 14.22124016s, client: c1, node: edge-1, append: s0, space: default, target: 4}
  - {at: 14.302997889s, client: c4, node: edge-1, patch: s0, space: default, target: 3}
  - {at: 14.331223677s, client: c1, node: edge-1, add: s0, space: default, target: 1}
  - {at: 14.426454124s, client: c2, node: edge-1, patch: s0, space: default, target: 1}
  - {at: 14.52436532s, client: c4, node: edge-1, remove: s0, space: default, target: 3}
  - {at: 14.607494149s, client: c4, node: edge-1, append: s0, space: default, target: 2}
  - {at: 14.647050523s, client: c1, node: edge-1, append: s0, space: default, target: 2}
  - {at: 14.692545051s, client: c1, node: edge-1, patch: s0, space: default, target: 1, if_match: true}
  - {at: 14.844071941s, client: c5, node: edge-1, append: s0, space: default, target: 1}
  - {at: 15.346354202s, client: c1, node: edge-1, append: s0, space: default, target: 2}
  - {at: 15.41161826s, client: c1, node: edge-1, append: s0, space: default, target: 6, keyed: true}
  - {at: 15.436992518s, client: c1, node: edge-1, add: s0, space: default, target: 3}
  - {at: 16.288666686s, client: c3, node: edge-1, append: s0, space: default, target: 1}
faults:
  - {at: 14.849371534s, for: 15.368886477s, lose_synced: {nodes: [core-2], ago: 31.828233803s}}
  - {at: 18.286403265s, for: 457.638606ms, restore: {nodes: [edge-1], ago: 19.159369588s, silent: true}}
expect: {converge: true}
