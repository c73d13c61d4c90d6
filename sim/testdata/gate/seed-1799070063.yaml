# Found: the oracle could not tell which record was mended at a start.
drawn: true
name: ""
shows: ""
length: 1m45.682347723s
settle: 4m
required: 0
messages: false
frame_ops: 1
open_batches: 1
small_limits: true
whole_spaces: true
wide: 3
history: 1.208887821s
erase_within: 12.190935229s
labels: 37
tool_calls: 19
timing: {}
nodes:
  - {core: core-1, drift: -4.25ppm}
  - {core: core-2, drift: 3.25ppm}
  - {core: core-3, drift: 31.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -36.5ppm, clock: 467.806492ms, ntp: true, site: kiosk}
  - {edge: edge-2, spaces: ["*"], drift: 49ppm, ntp: true, site: kiosk}
links:
  default: {delay: 50.90275ms, jitter: 35.057478ms, burst: {enter: 0.6727440118923898%, leave: 10.233698788275974%, bad: 81.32411448502914%, good: 0%}}
time: {poll: 5.250723705s, servers: [{name: ntp-2, delay: 15.085333ms, jitter: 2.268229ms, conduct: lying, by: -13977h42m3.055916412s, from: 3.465872069s, for: 10.38434857s}, {name: ntp-3, delay: 7.754132ms, jitter: 6.451021ms}, {name: ntp-1, delay: 8.772599ms, jitter: 7.210224ms}]}
workload: {clients: 2, sessions: 4, every: 1.680050456s, batch: 2, until: 15.682347723s, roam: 6.357827316661253%, same: 90.34441441740182%, keyed: 13.350702633490297%, core: 41.78992840463064%, reply: 11.103789265103976%, after: 50%, mix: {open: 3, append: 50, redact: 1, add: 6, insert: 4, remove: 2, read: 12, changes: 1}}
calls:
  - {at: 0s, client: chain-core-1, node: core-1, open: sale-0, space: shop-0}
  - {at: 3s, client: chain-core-2, node: core-2, open: sale-1, space: shop-1}
  - {at: 4.07166815s, client: kiosk, node: edge-1, open: kiosk, space: default}
  - {at: 4.157567377s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 1218}
  - {at: 6s, client: chain-core-3, node: core-3, open: sale-2, space: shop-2}
  - {at: 9s, client: chain-edge-2, node: edge-2, open: sale-3, space: shop-3}
  - {at: 12s, client: chain-edge-2, node: edge-2, open: sale-4, space: shop-4}
  - {at: 15s, client: chain-edge-2, node: edge-2, open: sale-5, space: shop-0}
  - {at: 18s, client: chain-core-3, node: core-3, open: sale-6, space: shop-1}
  - {at: 21s, client: chain-edge-1, node: edge-1, open: sale-7, space: shop-2}
  - {at: 24s, client: chain-core-2, node: core-2, open: sale-8, space: shop-3}
  - {at: 27s, client: chain-edge-2, node: edge-2, open: sale-9, space: shop-4}
  - {at: 30s, client: chain-core-2, node: core-2, open: sale-10, space: shop-0}
  - {at: 33s, client: chain-edge-1, node: edge-1, open: sale-11, space: shop-1}
  - {at: 36s, client: chain-core-1, node: core-1, open: sale-12, space: shop-2}
  - {at: 39s, client: chain-edge-2, node: edge-2, open: sale-13, space: shop-3}
  - {at: 42s, client: chain-edge-2, node: edge-2, open: sale-14, space: shop-4}
  - {at: 45s, client: chain-core-1, node: core-1, open: sale-15, space: shop-0}
  - {at: 48s, client: chain-core-2, node: core-2, open: sale-16, space: shop-1}
  - {at: 51s, client: chain-core-1, node: core-1, open: sale-17, space: shop-2}
  - {at: 54s, client: chain-edge-1, node: edge-1, open: sale-18, space: shop-3}
  - {at: 57s, client: chain-core-3, node: core-3, open: sale-19, space: shop-4}
  - {at: 1m, client: chain-core-2, node: core-2, open: sale-20, space: shop-0}
  - {at: 1m3s, client: chain-core-3, node: core-3, open: sale-21, space: shop-1}
  - {at: 1m6s, client: chain-core-2, node: core-2, open: sale-22, space: shop-2}
  - {at: 1m9s, client: chain-core-3, node: core-3, open: sale-23, space: shop-3}
  - {at: 1m12s, client: chain-core-3, node: core-3, open: sale-24, space: shop-4}
  - {at: 1m15s, client: chain-core-1, node: core-1, open: sale-25, space: shop-0}
  - {at: 1m18s, client: chain-core-2, node: core-2, open: sale-26, space: shop-1}
  - {at: 1m21s, client: chain-core-2, node: core-2, open: sale-27, space: shop-2}
  - {at: 1m24s, client: chain-core-1, node: core-1, open: sale-28, space: shop-3}
  - {at: 1m27s, client: chain-core-1, node: core-1, open: sale-29, space: shop-4}
  - {at: 1m30s, client: chain-edge-1, node: edge-1, open: sale-30, space: shop-0}
  - {at: 1m33s, client: chain-edge-1, node: edge-1, open: sale-31, space: shop-1}
  - {at: 1m36s, client: chain-edge-2, node: edge-2, open: sale-32, space: shop-2}
  - {at: 1m39s, client: chain-core-2, node: core-2, open: sale-33, space: shop-3}
  - {at: 1m42s, client: chain-edge-2, node: edge-2, open: sale-34, space: shop-4}
  - {at: 1m45s, client: chain-core-2, node: core-2, open: sale-35, space: shop-0}
faults:
  - {at: 0s, for: 15.682347723s, slow_disk: {nodes: [core-1, core-2, core-3], by: 4.684534495s}}
  - {at: 251.267369ms, for: 7.640801563s, partition: {nodes: [edge-1, edge-2]}}
  - {at: 1.016559157s, for: 4.358668028s, partition: {nodes: [edge-1, edge-2], from: [core-1, core-2, core-3]}}
  - {at: 1.703304997s, for: 2.248992417s, bit_flip: {nodes: [core-3], class: run}}
  - {at: 1.80101032s, for: 7.841173861s, partition: {nodes: [edge-1, edge-2]}}
  - {at: 1.992982204s, for: 13.689365519s, partition: {nodes: [edge-1]}}
  - {at: 2.731745698s, for: 2.007282078s, stop: {nodes: [edge-2]}}
  - {at: 4.135160196s, for: 727.47767ms, bit_flip: {nodes: [edge-2], class: any}}
  - {at: 5.719873561s, permanent: true, revoke: {nodes: [edge-1], from: [core-2]}}
  - {at: 6.690838977s, for: 2.236511948s, stop: {nodes: [edge-2]}}
  - {at: 7.148880692s, leave: {nodes: [edge-1]}}
  - {at: 7.854420294s, for: 1s, restore: {nodes: [edge-2], ago: 4.119033557s, silent: true, memory: true}}
  - {at: 7.892068932s, for: 7.790278791s, degrade: {nodes: [edge-2], delay: 309.015891ms, jitter: 0s, bandwidth: 9378B/s}}
  - {at: 7.892068932s, retire: {nodes: [edge-2]}}
  - {at: 9.391043294s, for: 1.30417552s, stop: {nodes: [edge-2]}}
  - {at: 9.642184181s, for: 3.92058693s, degrade: {nodes: [edge-1, edge-2], bandwidth: 9893B/s}}
  - {at: 10.931913938s, for: 4.750433785s, fsync_error: {nodes: [core-1]}}
  - {at: 11.683785153s, for: 2.65990337s, stop: {nodes: [edge-2]}}
  - {at: 12.852083401s, for: 1.346643685s, lose_synced: {nodes: [core-3], ago: 17.831835078s}}
  - {at: 13.086690007s, for: 2.595657716s, crash: {nodes: [edge-2]}}
  - {at: 15.18510605s, for: 497.241673ms, partition: {nodes: [edge-2], from: [core-1, core-2, core-3]}}
  - {at: 15.372274028s, for: 2.378742017s, bit_flip: {nodes: [core-3], class: run}}
  - {at: 15.679207259s, for: 3.140464ms, stop: {nodes: [edge-2]}}
  - {at: 16.682347723s, for: 2s, stop: {nodes: [core-1]}}
  - {at: 16.682347723s, for: 2s, stop: {nodes: [edge-1]}}
expect: {converge: true}
