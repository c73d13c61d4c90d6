# Found: the oracle missed a tool result in a branch that a compaction removes, because the result is listed before its parent.
drawn: true
name: ""
shows: ""
length: 1m50.294877872s
settle: 4m
required: 0
messages: false
frame_ops: 1
small_limits: true
whole_spaces: true
wide: 2
history: 5.756692951s
retention: 3.300344247s
mixed: 40
tool_calls: 1
rollouts: 4
timing: {}
nodes:
  - {core: core-1, drift: -45.25ppm}
  - {core: core-2, drift: 30.75ppm}
  - {core: core-3, drift: -21.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -3.5ppm, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 43.75ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-3, drift: 12ppm, ntp: true, compress: true, site: shop}
links:
  default: {delay: 96.064904ms, jitter: 77.825849ms, loss: 5.2691511619722214%, reorder: 10.963539071821782%, corrupt: 1.7517433394631944%}
time: {poll: 2.725074606s, servers: [{name: ntp-1, delay: 131.91474ms, jitter: 4.137735ms}]}
workload: {clients: 6, sessions: 6, every: 689.227892ms, batch: 4, until: 20.294877872s, roam: 8.162433920934564%, same: 45.289749357761055%, keyed: 57.03650134256973%, reuse: 5.263225540263119%, core: 18.771382051609975%, reply: 20.152678229073806%, after: 100%, mix: {open: 6, append: 50, edit: 60, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 6, read: 12, changes: 1}, ttl: 5.202134362s, at_cores: true, nodes: [edge-1]}
calls:
  - {at: 0s, client: chain-edge-1, node: edge-1, open: sale-0, space: shop-0}
  - {at: 3s, client: chain-core-1, node: core-1, open: sale-1, space: shop-1}
  - {at: 4.230747613s, client: unlucky, node: edge-2, append: s0, space: default, keyed: true}
  - {at: 4.864962546s, client: unlucky, node: edge-2, append: s0, space: default}
  - {at: 5.499177479s, client: unlucky, node: edge-2, append: s0, space: default, keyed: true}
  - {at: 6s, client: chain-core-3, node: core-3, open: sale-2, space: shop-2}
  - {at: 9s, client: chain-core-3, node: core-3, open: sale-3, space: shop-3}
  - {at: 12s, client: chain-edge-2, node: edge-2, open: sale-4, space: shop-4}
  - {at: 15s, client: chain-core-3, node: core-3, open: sale-5, space: shop-0}
  - {at: 18s, client: chain-core-2, node: core-2, open: sale-6, space: shop-1}
  - {at: 21s, client: chain-core-3, node: core-3, open: sale-7, space: shop-2}
  - {at: 24s, client: chain-edge-1, node: edge-1, open: sale-8, space: shop-3}
  - {at: 27s, client: chain-core-1, node: core-1, open: sale-9, space: shop-4}
  - {at: 30s, client: chain-core-3, node: core-3, open: sale-10, space: shop-0}
  - {at: 33s, client: chain-core-1, node: core-1, open: sale-11, space: shop-1}
  - {at: 36s, client: chain-core-3, node: core-3, open: sale-12, space: shop-2}
  - {at: 39s, client: chain-core-2, node: core-2, open: sale-13, space: shop-3}
  - {at: 42s, client: chain-edge-1, node: edge-1, open: sale-14, space: shop-4}
  - {at: 45s, client: chain-edge-1, node: edge-1, open: sale-15, space: shop-0}
  - {at: 48s, client: chain-core-3, node: core-3, open: sale-16, space: shop-1}
  - {at: 51s, client: chain-core-2, node: core-2, open: sale-17, space: shop-2}
  - {at: 54s, client: chain-core-2, node: core-2, open: sale-18, space: shop-3}
  - {at: 57s, client: chain-edge-1, node: edge-1, open: sale-19, space: shop-4}
  - {at: 1m, client: chain-edge-1, node: edge-1, open: sale-20, space: shop-0}
  - {at: 1m3s, client: chain-core-2, node: core-2, open: sale-21, space: shop-1}
  - {at: 1m6s, client: chain-core-2, node: core-2, open: sale-22, space: shop-2}
  - {at: 1m9s, client: chain-edge-2, node: edge-2, open: sale-23, space: shop-3}
  - {at: 1m12s, client: chain-edge-2, node: edge-2, open: sale-24, space: shop-4}
  - {at: 1m15s, client: chain-edge-2, node: edge-2, open: sale-25, space: shop-0}
  - {at: 1m18s, client: chain-edge-1, node: edge-1, open: sale-26, space: shop-1}
  - {at: 1m21s, client: chain-core-3, node: core-3, open: sale-27, space: shop-2}
  - {at: 1m24s, client: chain-core-2, node: core-2, open: sale-28, space: shop-3}
  - {at: 1m27s, client: chain-edge-2, node: edge-2, open: sale-29, space: shop-4}
  - {at: 1m30s, client: chain-core-3, node: core-3, open: sale-30, space: shop-0}
  - {at: 1m33s, client: chain-core-3, node: core-3, open: sale-31, space: shop-1}
  - {at: 1m36s, client: chain-core-3, node: core-3, open: sale-32, space: shop-2}
  - {at: 1m39s, client: chain-edge-2, node: edge-2, open: sale-33, space: shop-3}
  - {at: 1m42s, client: chain-core-1, node: core-1, open: sale-34, space: shop-4}
  - {at: 1m45s, client: chain-core-1, node: core-1, open: sale-35, space: shop-0}
  - {at: 1m48s, client: chain-edge-1, node: edge-1, open: sale-36, space: shop-1}
faults:
  - {at: 0s, for: 3.669332868s, crash: {nodes: [core-2]}}
  - {at: 1.58150069s, for: 132.896275ms, crash: {nodes: [edge-1]}}
  - {at: 1.962374591s, for: 14.062093034s, partition: {nodes: [edge-1]}}
  - {at: 3s, for: 1.089496556s, restore: {nodes: [edge-1], ago: 13.421014478s, silent: true, memory: true}}
  - {at: 3.082622104s, for: 1.698390373s, stream_loss: {nodes: [core-1, core-2, core-3], count: 23}}
  - {at: 3.095565276s, for: 5.972373854s, disk_reserve: {nodes: [edge-2]}}
  - {at: 3.59653268s, for: 5.073719464s, partition: {nodes: [edge-2], from: [core-1, core-2, core-3]}}
  - {at: 3.708151322s, for: 424.890936ms, stop: {nodes: [edge-1]}}
  - {at: 5.614429238s, for: 3.536859734s, partition: {nodes: [edge-1]}}
  - {at: 6.133392412s, bit_flip: {nodes: [edge-2], class: unsent}}
  - {at: 6.729145235s, for: 171.845112ms, crash: {nodes: [core-3]}}
  - {at: 6.767607345s, bit_flip: {nodes: [edge-2], class: unsent}}
  - {at: 6.976007342s, for: 875.491789ms, stop: {nodes: [core-2]}}
  - {at: 8.151288972s, for: 12.1435889s, crash: {nodes: [edge-1]}}
  - {at: 8.151288972s, for: 1.013512457s, stop: {nodes: [edge-1]}}
  - {at: 9.099329466s, for: 2.933814301s, fsync_error: {nodes: [core-2]}}
  - {at: 9.419308655s, for: 5.901517256s, partition: {nodes: [edge-1, edge-2], from: [core-1, core-2, core-3]}}
  - {at: 9.848066856s, for: 7.743278247s, pause: {nodes: [edge-2]}}
  - {at: 10.688997191s, for: 2.054870648s, stop: {nodes: [edge-2]}}
  - {at: 12.002318589s, for: 263.618026ms, stop: {nodes: [edge-1]}}
  - {at: 12.482006402s, for: 1.080758171s, crash: {nodes: [edge-1]}}
  - {at: 16.380317144s, for: 3.914560728s, partition: {nodes: [edge-1]}}
  - {at: 17.614147485s, for: 2.680730387s, restore: {nodes: [edge-1], ago: 5.279033858s, silent: true, memory: true}}
  - {at: 18.560097048s, for: 1.734780824s, stop: {nodes: [edge-2]}}
  - {at: 19.523654939s, for: 771.222933ms, stop: {nodes: [edge-2]}}
  - {at: 19.665162687s, for: 629.715185ms, crash: {nodes: [edge-1]}}
  - {at: 21.294877872s, for: 2s, stop: {nodes: [core-2]}}
  - {at: 21.294877872s, for: 2s, stop: {nodes: [edge-2]}}
expect: {converge: true}
