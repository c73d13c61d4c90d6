# Found: the simulator did not count forged answers to a repair as faults, and wanted the core ready.
drawn: true
name: ""
shows: ""
length: 3m17.451520826s
settle: 4m
required: 0
messages: true
budget: 3
small_limits: true
ahead_ops: 1
erase_within: 24.255986807s
files: 18
timing: {}
nodes:
  - {core: core-1, drift: 17.5ppm}
  - {core: core-2, drift: 48ppm}
  - {core: core-3, drift: -24.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 11.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: 37.25ppm, clock: -38m8.701998559s}
  - {edge: edge-3, drift: 45.25ppm}
  - {edge: edge-4, spaces: ["*"], drift: 32.5ppm}
  - {edge: edge-5, spaces: ["*"], drift: 22.25ppm, clock: -51.005870026s}
links:
  default: {delay: 1.175157ms, jitter: 842.872µs, corrupt: 0.1%}
time: {poll: 6.786479587s, servers: [{name: ntp-1, delay: 45.764751ms, jitter: 9.648864ms}, {name: ntp-2, delay: 33.509846ms, jitter: 32.46396ms, loss: 22.907081428640114%}]}
workload: {clients: 4, sessions: 3, every: 3.096832547s, batch: 4, spaces: [default, store-42], until: 1m47.451520826s, roam: 21.638175969548532%, same: 69.7657763261376%, keyed: 3.1239251212649588%, core: 14.594787100503698%, large: 12.619531868895328%, reply: 29.42422607702648%, after: 50%, mix: {open: 0, append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, read: 12, changes: 1}}
calls:
  - {at: 47.451520826s, client: chain-edge-5, node: edge-5, open: sale-0, space: shop-0}
  - {at: 50.451520826s, client: chain-edge-1, node: edge-1, open: sale-1, space: shop-1}
  - {at: 53.451520826s, client: chain-core-3, node: core-3, open: sale-2, space: shop-2}
  - {at: 56.451520826s, client: chain-core-1, node: core-1, open: sale-3, space: shop-3}
  - {at: 59.451520826s, client: chain-core-3, node: core-3, open: sale-4, space: shop-4}
  - {at: 1m2.451520826s, client: chain-core-1, node: core-1, open: sale-5, space: shop-0}
  - {at: 1m5.451520826s, client: chain-core-3, node: core-3, open: sale-6, space: shop-1}
  - {at: 1m8.451520826s, client: chain-core-3, node: core-3, open: sale-7, space: shop-2}
  - {at: 1m11.451520826s, client: chain-core-2, node: core-2, open: sale-8, space: shop-3}
  - {at: 1m14.451520826s, client: chain-core-1, node: core-1, open: sale-9, space: shop-4}
  - {at: 1m17.451520826s, client: chain-core-3, node: core-3, open: sale-10, space: shop-0}
  - {at: 1m20.451520826s, client: chain-edge-5, node: edge-5, open: sale-11, space: shop-1}
  - {at: 1m23.451520826s, client: chain-edge-4, node: edge-4, open: sale-12, space: shop-2}
  - {at: 1m26.451520826s, client: chain-edge-2, node: edge-2, open: sale-13, space: shop-3}
  - {at: 1m29.451520826s, client: chain-core-3, node: core-3, open: sale-14, space: shop-4}
  - {at: 1m32.451520826s, client: chain-edge-2, node: edge-2, open: sale-15, space: shop-0}
  - {at: 1m35.451520826s, client: chain-edge-1, node: edge-1, open: sale-16, space: shop-1}
  - {at: 1m38.451520826s, client: chain-edge-1, node: edge-1, open: sale-17, space: shop-2}
  - {at: 1m41.451520826s, client: chain-edge-5, node: edge-5, open: sale-18, space: shop-3}
  - {at: 1m44.451520826s, client: chain-core-2, node: core-2, open: sale-19, space: shop-4}
  - {at: 1m47.451520826s, client: chain-edge-4, node: edge-4, open: sale-20, space: shop-0}
  - {at: 1m50.451520826s, client: chain-edge-1, node: edge-1, open: sale-21, space: shop-1}
  - {at: 1m53.451520826s, client: chain-core-1, node: core-1, open: sale-22, space: shop-2}
  - {at: 1m56.451520826s, client: chain-core-2, node: core-2, open: sale-23, space: shop-3}
  - {at: 1m59.451520826s, client: chain-edge-2, node: edge-2, open: sale-24, space: shop-4}
  - {at: 2m2.451520826s, client: chain-core-2, node: core-2, open: sale-25, space: shop-0}
  - {at: 2m5.451520826s, client: chain-edge-2, node: edge-2, open: sale-26, space: shop-1}
  - {at: 2m8.451520826s, client: chain-edge-4, node: edge-4, open: sale-27, space: shop-2}
  - {at: 2m11.451520826s, client: chain-edge-1, node: edge-1, open: sale-28, space: shop-3}
  - {at: 2m14.451520826s, client: chain-edge-5, node: edge-5, open: sale-29, space: shop-4}
  - {at: 2m17.451520826s, client: chain-core-3, node: core-3, open: sale-30, space: shop-0}
  - {at: 2m20.451520826s, client: chain-edge-5, node: edge-5, open: sale-31, space: shop-1}
  - {at: 2m23.451520826s, client: chain-edge-4, node: edge-4, open: sale-32, space: shop-2}
  - {at: 2m26.451520826s, client: chain-edge-5, node: edge-5, open: sale-33, space: shop-3}
  - {at: 2m29.451520826s, client: chain-core-1, node: core-1, open: sale-34, space: shop-4}
  - {at: 2m32.451520826s, client: chain-core-2, node: core-2, open: sale-35, space: shop-0}
  - {at: 2m35.451520826s, client: chain-edge-5, node: edge-5, open: sale-36, space: shop-1}
  - {at: 2m38.451520826s, client: chain-core-3, node: core-3, open: sale-37, space: shop-2}
  - {at: 2m41.451520826s, client: chain-edge-2, node: edge-2, open: sale-38, space: shop-3}
  - {at: 2m44.451520826s, client: chain-core-1, node: core-1, open: sale-39, space: shop-4}
  - {at: 2m47.451520826s, client: chain-core-2, node: core-2, open: sale-40, space: shop-0}
  - {at: 2m50.451520826s, client: chain-edge-5, node: edge-5, open: sale-41, space: shop-1}
  - {at: 2m53.451520826s, client: chain-edge-2, node: edge-2, open: sale-42, space: shop-2}
  - {at: 2m56.451520826s, client: chain-edge-5, node: edge-5, open: sale-43, space: shop-3}
  - {at: 2m59.451520826s, client: chain-edge-5, node: edge-5, open: sale-44, space: shop-4}
  - {at: 3m2.451520826s, client: chain-core-2, node: core-2, open: sale-45, space: shop-0}
  - {at: 3m5.451520826s, client: chain-edge-5, node: edge-5, open: sale-46, space: shop-1}
  - {at: 3m8.451520826s, client: chain-core-3, node: core-3, open: sale-47, space: shop-2}
  - {at: 3m11.451520826s, client: chain-core-3, node: core-3, open: sale-48, space: shop-3}
  - {at: 3m14.451520826s, client: chain-edge-4, node: edge-4, open: sale-49, space: shop-4}
faults:
  - {at: 2.90186367s, for: 50.814002565s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 10.061710965s, for: 1.316438218s, crash: {nodes: [core-1]}}
  - {at: 14.310760975s, for: 33.143041429s, pause: {nodes: [core-2], suspend: true}}
  - {at: 24.50579704s, for: 13.946647849s, crash: {nodes: [edge-5]}}
  - {at: 29.164751288s, for: 42.846949822s, fsync_error: {nodes: [edge-3]}}
  - {at: 33.174179885s, for: 1.19331222s, disk_full: {nodes: [edge-2]}}
  - {at: 35.129370203s, for: 17.131333475s, bit_flip: {nodes: [core-1], class: run}}
  - {at: 36.537384153s, for: 10.573169765s, slow_disk: {nodes: [core-3], by: 4.525380855s}}
  - {at: 46.550881224s, for: 21.954032291s, disk_reserve: {nodes: [edge-2]}}
  - {at: 48.067440117s, for: 25.830656402s, lose_synced: {nodes: [edge-3], ago: 45.002343398s, silent: true}}
  - {at: 48.219589731s, for: 2.417591336s, fsync_error: {nodes: [core-1]}}
  - {at: 51.115973465s, for: 364.656334ms, pause: {nodes: [edge-4]}}
  - {at: 53.129148571s, for: 18.057929424s, partition: {nodes: [core-2, edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-2]}}
  - {at: 56.438689427s, for: 18.220494246s, partition: {nodes: [core-1, core-2, core-3, edge-3], from: [core-2], direction: to}}
  - {at: 1m0.991713368s, for: 24.557428838s, slow_disk: {nodes: [core-1], by: 4.25512545s}}
  - {at: 1m8.418762086s, for: 12.107843065s, clock_drift: {nodes: [core-2], ppm: -607ppm}}
  - {at: 1m13.544775723s, for: 726.60435ms, fsync_error: {nodes: [core-3]}}
  - {at: 1m15.27055446s, for: 8.954908451s, disk_full: {nodes: [edge-1]}}
  - {at: 1m24.143117146s, for: 23.30840368s, clone: {nodes: [edge-1], ago: 10.177974685s}}
  - {at: 1m25.756067763s, for: 6.669939466s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 1m26.258739077s, for: 644.97705ms, partition: {nodes: [core-1, core-2, edge-2, edge-5]}}
  - {at: 1m31.085142836s, for: 16.36637799s, degrade: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-3, edge-4], delay: 1.987981722s, jitter: 324.056912ms, loss: {chance: 42.160427977322595%, correlation: 2.123937230447126%, keep_mean: true}, bandwidth: 90395B/s}}
  - {at: 1m34.102721514s, for: 13.348799312s, slow_disk: {nodes: [edge-1], by: 2.657796798s}}
  - {at: 1m48.451520826s, for: 2s, stop: {nodes: [core-2]}}
  - {at: 1m48.451520826s, for: 2s, stop: {nodes: [edge-5]}}
expect: {converge: true}
