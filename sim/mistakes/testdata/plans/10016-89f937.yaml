# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m47.254987544s
settle: 4m
required: 0
messages: true
pack_frames: true
spread_leaders: true
whole_spaces: true
retention: 32.600408621s
mixed: 49
timing: {}
nodes:
  - {core: core-1, drift: -33.5ppm}
  - {core: core-2, drift: -1ppm}
  - {core: core-3, drift: -1.75ppm}
  - {edge: edge-1, guests: 5.933962903s, drift: 33.25ppm, ntp: true}
  - {edge: edge-2, guests: 19.765929201s, drift: -31ppm, compress: true, site: kiosk}
  - {edge: edge-3, guests: 2.249576756s, drift: 36.25ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 35.5ppm, ntp: true, join: 49.834949264s, compress: true, site: kiosk}
  - {edge: edge-5, guests: 42.482750911s, drift: 44ppm, compress: true}
links:
  default: {delay: 10.239039ms, jitter: 5.507073ms, duplicate: 7.363415211449863%, reorder: 7.061710437231727%, reorder_gap: 6}
time: {poll: 3.756901202s, servers: [{name: ntp-1, delay: 7.617939ms, jitter: 2.009118ms}, {name: ntp-2, delay: 52.211348ms, jitter: 6.046135ms}, {name: ntp-3, delay: 32.606151ms, jitter: 13.593785ms}]}
workload: {clients: 7, sessions: 3, every: 2.982265517s, batch: 2, spaces: [default, store-42], roam: 26.72449612487613%, same: 37.47024350130773%, keyed: 95.75726875830967%, core: 47.833907263029896%, mix: {open: 6, append: 50, edit: 5, patch: 15, add: 6, insert: 4, remove: 2, move: 6, read: 12}, ttl: 5.00864852s, at_cores: true}
calls:
  - {at: 31.663308797s, client: kiosk, node: edge-2, open: kiosk, space: default}
  - {at: 31.797159401s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 5188}
  - {at: 32.060393435s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 4011}
  - {at: 32.490805703s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 4471}
  - {at: 32.515386204s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 7299}
  - {at: 1m0.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m1.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m2.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m3.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m4.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m5.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m6.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m7.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m8.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m9.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m10.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m11.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m12.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m13.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m14.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m15.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m16.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m17.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m18.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
  - {at: 1m19.345356267s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
faults:
  - {at: 2.981261327s, for: 57.36409494s, partition: {nodes: [edge-2, edge-4]}}
  - {at: 5.247841693s, for: 313.405919ms, crash: {nodes: [edge-2]}}
  - {at: 50.898053372s, for: 3.315975452s, clog: {nodes: [core-3, edge-4, edge-5], from: [edge-5], direction: to}}
  - {at: 55.286669002s, leave: {nodes: [edge-2]}}
  - {at: 55.456559414s, for: 31.345900868s, pause: {nodes: [core-1], suspend: true}}
  - {at: 1m0.345356267s, for: 46.909631277s, degrade: {nodes: [edge-4], delay: 377.835504ms, jitter: 0s, bandwidth: 27248B/s}}
  - {at: 1m28.856887068s, leave: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 1m47.122973368s, trespass: {nodes: [edge-5]}}
expect: {converge: true}
