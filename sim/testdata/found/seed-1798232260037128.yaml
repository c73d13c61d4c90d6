# Written by the simulator.
drawn: true
name: ""
shows: "An edge whose feed head is damaged is restored from a backup, and the only other copy of one of its ops is damaged: the simulator left that op without any sound copy."
length: 30.643364458s
settle: 4m
required: 0
messages: true
commit_ops: 5
whole_spaces: true
retention: 3.240466887s
files: 1
rollouts: 4
timing: {}
nodes:
  - {core: core-1, drift: 42.75ppm}
  - {core: core-2, drift: -6.25ppm}
  - {core: core-3, drift: -38.25ppm}
  - {edge: edge-1, guests: 58.739992306s, drift: 36.25ppm, clock: -10946h55m12.432047682s, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: -43.5ppm, site: shop}
  - {edge: edge-3, drift: -41.75ppm, site: shop}
links:
  default: {delay: 10.574877ms, jitter: 1.393158ms, burst: {enter: 1.9119513627573005%, leave: 29.082296732873936%, bad: 46.85348626697481%, good: 0%}, reorder: 6.695861201997391%, reorder_gap: 4, corrupt: 1.7100988745659094%}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 3ms, client: opener, node: edge-1, open: s2, space: store-42, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: default, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-2, open: s3, space: store-42, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-2, open: s4, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-1, open: s4, space: store-42, keyed: true, order: turns}
  - {at: 6ms, client: opener, node: edge-3, open: s5, space: default, keyed: true, order: chat}
  - {at: 6ms, client: opener, node: edge-2, open: s5, space: store-42, keyed: true, order: chat}
  - {at: 692.446499ms, client: c4, node: edge-1, append: s0, space: default, target: 1, batch: 1}
  - {at: 751.812436ms, client: c4, node: edge-1, open: o2, space: default, target: 3, order: chat}
  - {at: 2.297278771s, client: c3, node: edge-2, open: s0, space: store-42, target: 2, keyed: true, order: turns}
  - {at: 2.754014589s, client: c1, node: edge-1, add: s2, space: store-42, target: 3, keyed: true, retries: [{after: 6.011s, node: edge-1}, {after: 13.409s, node: edge-2, always: true}]}
  - {at: 3.900738392s, client: c0, node: edge-1, add: s0, space: default, target: 4}
  - {at: 4.233283059s, client: c1, node: edge-1, add: s0, space: store-42}
  - {at: 4.349350251s, client: c3, node: edge-2, move: s0, space: store-42, target: 6, keyed: true, to: active}
  - {at: 4.408035369s, client: c2, node: edge-2, add: s1, space: default, target: 5}
  - {at: 5.243608713s, client: c1, node: edge-1, append: s0, space: store-42, target: 4, batch: 1}
  - {at: 5.813017757s, client: c3, node: edge-2, add: s4, space: store-42, target: 7}
  - {at: 6.125036261s, client: c2, node: edge-2, add: s0, space: default, target: 7, keyed: true, retries: [{after: 5.411s, always: true}]}
  - {at: 6.379688421s, client: c3, node: edge-1, append: s2, space: store-42, batch: 1}
  - {at: 6.589594056s, client: c1, node: edge-1, add: s0, space: store-42, target: 6}
  - {at: 6.917479786s, client: c2, node: edge-2, add: o2, space: default, target: 5}
  - {at: 7.689707354s, client: c5, node: edge-2, append: o1, space: store-42, target: 6, batch: 1}
  - {at: 8.039517064s, client: c1, node: edge-1, add: s0, space: store-42, target: 3, keyed: true}
  - {at: 8.588842349s, client: c3, node: edge-1, add: s0, space: store-42, target: 7}
  - {at: 8.784766819s, client: c2, node: edge-1, patch: s0, space: default, target: 5}
  - {at: 9.916521265s, client: c3, node: edge-2, append: s0, space: store-42, target: 7, batch: 1, keyed: true, retries: [{after: 2.842s, node: edge-2}, {after: 3.637s}]}
  - {at: 10.140281078s, client: c1, node: edge-1, edit: s0, space: store-42, target: 7, keyed: true, retries: [{after: 8.883s, always: true}, {after: 10.751s}]}
  - {at: 10.448844406s, client: c4, node: edge-1, add: s0, space: default, target: 2, keyed: true}
  - {at: 10.658943185s, client: c1, node: edge-1, append: s0, space: store-42, target: 2, batch: 1}
  - {at: 11.017129618s, client: c5, node: edge-1, add: s0, space: store-42, target: 2}
  - {at: 11.313252207s, client: c5, node: edge-1, append: s0, space: store-42, target: 2, batch: 1}
  - {at: 11.355361744s, client: c0, node: edge-2, add: s0, space: default}
  - {at: 12.235820863s, client: c0, node: edge-2, add: s0, space: default, target: 4, keyed: true, retries: [{after: 8.872s, always: true}]}
  - {at: 13.3706918s, client: c2, node: edge-1, edit: s0, space: default}
  - {at: 13.79550713s, client: c3, node: edge-1, edit: s0, space: store-42, keyed: true}
  - {at: 14.809562621s, client: c5, node: edge-1, add: s0, space: store-42, target: 2, keyed: true, retries: [{after: 1.118s, node: edge-2, always: true}]}
  - {at: 15.067939377s, client: c4, node: edge-1, append: s0, space: default, batch: 1}
  - {at: 16.264119604s, client: c0, node: edge-2, add: s0, space: default, target: 2, keyed: true}
  - {at: 16.355848402s, client: c5, node: edge-1, add: s0, space: store-42, target: 4}
  - {at: 16.561013478s, client: c3, node: edge-1, append: s0, space: store-42, target: 4, batch: 1, keyed: true}
  - {at: 16.994007419s, client: c5, node: edge-1, add: s0, space: store-42, target: 5}
  - {at: 17.656805101s, client: c1, node: edge-1, add: s0, space: store-42, target: 4}
  - {at: 18.449434035s, client: c1, node: edge-1, add: s3, space: store-42, target: 5}
  - {at: 18.729167039s, client: c5, node: edge-2, add: s0, space: store-42}
  - {at: 18.833708481s, client: c0, node: edge-2, add: o1, space: default, target: 2}
  - {at: 18.92573652s, client: c2, node: edge-1, edit: s0, space: default, target: 2}
  - {at: 19.053870227s, client: c5, node: edge-2, add: s0, space: store-42, target: 5}
  - {at: 19.601598196s, client: c1, node: edge-1, append: s1, space: store-42, target: 6, batch: 1}
  - {at: 19.97563082s, client: c1, node: edge-1, add: s0, space: store-42, target: 6, keyed: true}
  - {at: 20.290586813s, client: c5, node: edge-2, append: s3, space: store-42, target: 2, batch: 1}
  - {at: 20.298250697s, client: c4, node: edge-1, append: s0, space: default, target: 1, batch: 1}
  - {at: 20.970795537s, client: c2, node: edge-3, add: s0, space: default, target: 7}
faults:
  - {at: 902.633261ms, for: 2.723045407s, pause: {nodes: [core-1], suspend: true}}
  - {at: 2.136385389s, for: 10.580103704s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 5.159567942s, for: 851.388275ms, bit_flip: {nodes: [edge-1], class: op}}
  - {at: 6.371364301s, for: 6.843817489s, partition: {nodes: [core-2, core-3, edge-1], direction: from}}
  - {at: 9.064286243s, for: 1.554540272s, crash: {nodes: [edge-2]}}
  - {at: 11.171131336s, for: 10.403130229s, bit_flip: {nodes: [edge-3], class: session}}
  - {at: 15.519907332s, for: 29.025066983s, partition: {nodes: [edge-1, edge-2, edge-3], from: [core-1, core-2, core-3]}}
  - {at: 15.97591333s, for: 3.941100053s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2], from: [edge-3], direction: to}}
  - {at: 16.86799349s, for: 1.998738491s, bit_flip: {nodes: [edge-2], class: op}}
  - {at: 18.579168041s, for: 634.040097ms, crash: {nodes: [core-3]}}
  - {at: 20.17877267s, for: 10.604232668s, crash: {nodes: [core-1]}}
  - {at: 20.460945386s, for: 13.301097747s, crash: {nodes: [edge-1]}}
  - {at: 21.533865485s, for: 13.315179513s, bit_flip: {nodes: [edge-1], class: any}}
  - {at: 28.717746563s, for: 221.846935ms, restore: {nodes: [edge-1], ago: 41.137384581s}}
expect: {converge: true}
