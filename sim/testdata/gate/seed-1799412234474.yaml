# Found: the checker did not see that a stamp was borrowed from a lost write, because another session had the same stamp.
drawn: true
name: ""
shows: ""
length: 1m0.678564275s
settle: 4m
required: 0
messages: true
frame_ops: 1
open_batches: 1
pack_frames: true
spread_leaders: true
ahead_ops: 1
labels: 46
rollouts: 1
timing: {}
nodes:
  - {core: core-1, drift: 18.5ppm, no_batches: true}
  - {core: core-2, drift: -18.25ppm}
  - {core: core-3, drift: -9ppm}
  - {edge: edge-1, drift: -13.25ppm, clock: 58m6.582908032s, site: kiosk}
  - {edge: edge-2, spaces: ["*"], drift: 43.75ppm, site: kiosk}
  - {edge: edge-3, spaces: ["*"], drift: 42.75ppm, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -48.5ppm, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: -47.25ppm, site: shop}
links:
  default: {delay: 27.112313ms, jitter: 19.121295ms, burst: {enter: 0.6863493828317238%, leave: 25.346330001951817%, bad: 93.94311997903164%, good: 0%}, duplicate: 0.031405615192655614%, reorder: 5.327906659501842%, reorder_gap: 3, corrupt: 1.3660837672881012%}
  between:
    - {nodes: [edge-2], direction: from, delay: 475.299396ms, jitter: 229.766113ms, loss: 5.289949684913181%}
workload: {clients: 3, sessions: 8, every: 1.321736653s, batch: 4, roam: 19.006235665299484%, same: 8.457960914352802%, keyed: 50%, reuse: 3.280026286788738%, core: 41.725145415408266%, large: 17.146422289622132%, reply: 2.9781455450145836%, after: 100%, mix: {append: 50, edit: 8, redact: 8, patch: 15, insert: 4, erase: 5, read: 12, changes: 1}}
calls:
  - {at: 20.576538342s, client: kiosk, node: edge-1, open: kiosk, space: default}
  - {at: 21.02856985s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 6253}
  - {at: 21.280924258s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 1879}
  - {at: 21.45276142s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 1914}
  - {at: 21.864136202s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 4009}
  - {at: 22.120090388s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 843}
  - {at: 22.220312095s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 1136}
  - {at: 22.380879123s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 85}
  - {at: 22.552929852s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 7244}
  - {at: 36.086806345s, client: kiosk, node: edge-2, append: kiosk, space: default, core: true}
  - {at: 37.086806345s, client: kiosk, node: edge-2, append: kiosk, space: default, core: true}
  - {at: 38.086806345s, client: kiosk, node: edge-2, append: kiosk, space: default, core: true}
  - {at: 39.086806345s, client: kiosk, node: edge-2, append: kiosk, space: default, core: true}
  - {at: 40.086806345s, client: kiosk, node: edge-2, append: kiosk, space: default, core: true}
  - {at: 41.086806345s, client: kiosk, node: edge-2, append: kiosk, space: default, core: true}
  - {at: 42.086806345s, client: kiosk, node: edge-2, append: kiosk, space: default, core: true}
  - {at: 43.086806345s, client: kiosk, node: edge-2, append: kiosk, space: default, core: true}
  - {at: 44.086806345s, client: kiosk, node: edge-2, append: kiosk, space: default, core: true}
  - {at: 45.086806345s, client: kiosk, node: edge-2, append: kiosk, space: default, core: true}
  - {at: 46.086806345s, client: kiosk, node: edge-2, append: kiosk, space: default, core: true}
  - {at: 47.086806345s, client: kiosk, node: edge-2, append: kiosk, space: default, core: true}
faults:
  - {at: 1.202804043s, for: 30.339282137s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 1.911961698s, for: 1.693481688s, stop: {nodes: [edge-1]}}
  - {at: 2.035162643s, for: 633.169921ms, stop: {nodes: [core-2]}}
  - {at: 3.81020936s, for: 3.837544289s, partition: {nodes: [edge-4], from: [core-1, core-2, core-3]}}
  - {at: 5.06627034s, for: 31.020536005s, partition: {nodes: [edge-1, edge-2]}}
  - {at: 5.955695782s, for: 20.554403838s, partition: {nodes: [edge-1, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 12.951370759s, for: 21.359512496s, stop: {nodes: [core-2]}}
  - {at: 19.271711211s, for: 24.964240728s, crash: {nodes: [edge-5]}}
  - {at: 22.800925171s, for: 106.393891ms, partition: {nodes: [edge-1, edge-2, edge-5]}}
  - {at: 29.103552532s, for: 1.965637356s, stop: {nodes: [edge-1]}}
  - {at: 29.80695734s, trespass: {nodes: [edge-2]}}
  - {at: 31.044817392s, for: 1.710302476s, stop: {nodes: [edge-1]}}
  - {at: 31.54208618s, for: 15.169641068s, degrade: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], bandwidth: 5078B/s}}
  - {at: 32.399112575s, leave: {nodes: [edge-1]}}
  - {at: 33.871491372s, for: 6.286042289s, wipe: {nodes: [edge-4], ago: 10.303827922s}}
  - {at: 36.086806345s, for: 24.59175793s, degrade: {nodes: [edge-2], delay: 434.141405ms, jitter: 0s, bandwidth: 35303B/s}}
  - {at: 36.103870853s, for: 1s, restore: {nodes: [edge-1], ago: 4.203902223s, silent: true, memory: true}}
  - {at: 37.097417097s, for: 16.304452289s, clone: {nodes: [edge-1], ago: 7.011045887s, silent: true, memory: true}}
  - {at: 38.100167842s, for: 2.753658698s, stop: {nodes: [edge-1]}}
  - {at: 38.225144994s, for: 5.668640603s, partition: {nodes: [edge-2, edge-3, edge-4], from: [core-1, core-2, core-3]}}
  - {at: 45.307450456s, for: 7.189249683s, partition: {nodes: [core-1, edge-5], from: [core-2], direction: to}}
  - {at: 46.622578229s, for: 2.309330045s, fsync_error: {nodes: [edge-5]}}
  - {at: 46.997756016s, for: 1.062155639s, stop: {nodes: [edge-1]}}
  - {at: 47.668657632s, leave: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
expect: {converge: true}
