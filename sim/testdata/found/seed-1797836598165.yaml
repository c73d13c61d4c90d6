# Two copies of an edge parted before a damaged record, and what the one that ended had written alone counted as held by the other.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 13.157972259s
settle: 4m
required: 0
messages: false
spread_leaders: true
timing: {}
nodes:
  - {core: core-1, drift: -30ppm}
  - {core: core-2, drift: -19.25ppm}
  - {core: core-3, drift: -38ppm}
  - {edge: edge-1, guests: 12.044269357s, drift: 33.75ppm, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 37.5ppm, clock: -316.937359ms, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 14.5ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], guests: 3.84666364s, drift: -37ppm}
  - {edge: edge-5, guests: 3.152874943s, drift: 37.5ppm, ntp: true}
links:
  default: {delay: 13.567336ms, jitter: 5.521793ms}
time: {poll: 1.172564952s, servers: [{name: ntp-1, delay: 6.644969ms, jitter: 1.560528ms}, {name: ntp-2, delay: 77.185929ms, jitter: 38.217514ms}, {name: ntp-3, delay: 1.076718ms, jitter: 452.563µs}, {name: ntp-4, delay: 48.199992ms, jitter: 31.186266ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-4, open: s1, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-4, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-1, open: s2, space: default, keyed: true, order: chat}
  - {at: 3ms, client: opener, node: edge-1, open: s2, space: store-42, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: default, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: store-42, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-1, open: s4, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-1, open: s4, space: store-42, keyed: true, order: turns}
  - {at: 6ms, client: opener, node: edge-4, open: s5, space: default, keyed: true, order: chat}
  - {at: 6ms, client: opener, node: edge-4, open: s5, space: store-42, keyed: true, order: chat}
  - {at: 198.482967ms, client: c3, node: edge-4, append: s0, space: store-42, target: 6, batch: 3}
  - {at: 682.868349ms, client: c3, node: edge-4, append: s0, space: store-42, target: 1, batch: 1, keyed: true, retries: [{after: 3.633s}, {after: 11.612s}]}
  - {at: 719.900212ms, client: c0, node: edge-1, append: s0, space: default, target: 5, batch: 4}
  - {at: 1.414671053s, client: c1, node: edge-1, append: s0, space: store-42, target: 2, batch: 1}
  - {at: 1.439905634s, client: c2, node: edge-4, edit: s0, space: default, target: 3}
  - {at: 2.550628301s, client: c1, node: edge-1, patch: s0, space: store-42, target: 7, keyed: true, retries: [{after: 1.818s}]}
  - {at: 2.702666498s, client: c3, node: edge-4, changes: s0, space: store-42}
  - {at: 2.851927462s, client: c2, node: edge-4, append: s0, space: default, target: 2, batch: 2}
  - {at: 3.461624475s, client: c1, node: edge-1, read: s0, space: store-42, target: 4, core: true}
  - {at: 3.565344831s, client: c1, node: edge-1, append: s0, space: store-42, target: 7, batch: 4}
  - {at: 3.674458623s, client: c3, node: edge-4, append: s0, space: store-42, target: 1, batch: 2}
  - {at: 4.021929483s, client: c0, node: edge-1, patch: s0, space: default, target: 5, keyed: true, retries: [{after: 6.208s, node: edge-1, always: true}, {after: 11.35s}]}
  - {at: 4.299908558s, client: c2, node: edge-4, patch: s0, space: default, target: 4}
  - {at: 4.333040632s, client: c0, node: edge-1, patch: s0, space: default, target: 7, keyed: true, retries: [{after: 412ms}, {after: 6.842s, node: edge-1}]}
  - {at: 5.300582427s, client: c3, node: edge-4, patch: s0, space: store-42, target: 2}
  - {at: 5.760201727s, client: c0, node: edge-1, append: s0, space: default, target: 4, batch: 1, keyed: true, retries: [{after: 1.878s}, {after: 6.181s}]}
  - {at: 5.91574555s, client: c2, node: edge-4, patch: s0, space: default, target: 7}
  - {at: 6.101984096s, client: c1, node: edge-1, patch: s0, space: store-42, target: 1, keyed: true, retries: [{after: 1.066s}]}
  - {at: 6.176699609s, client: c3, node: edge-4, move: s0, space: store-42, target: 7, keyed: true, to: active}
  - {at: 6.336573032s, client: c0, node: edge-1, append: s0, space: default, target: 1, batch: 2, keyed: true}
  - {at: 6.380165921s, client: c1, node: edge-1, append: s0, space: store-42, target: 1, batch: 4, keyed: true, retries: [{after: 4.063s}]}
  - {at: 6.627411036s, client: c2, node: edge-4, append: s0, space: default, target: 5, batch: 2, keyed: true, retries: [{after: 4.151s}, {after: 9.73s, node: edge-1}]}
  - {at: 8.208658192s, client: c1, node: edge-1, append: s0, space: store-42, target: 5, batch: 1}
  - {at: 8.88737397s, client: c3, node: edge-4, read: s0, space: store-42, target: 7}
  - {at: 9.009090786s, client: c0, node: edge-1, add: s0, space: default, target: 5, keyed: true, retries: [{after: 4.111s, node: edge-1, always: true}]}
  - {at: 9.04823182s, client: c1, node: edge-1, add: s0, space: store-42, target: 4, keyed: true, retries: [{after: 4.478s, node: edge-1}]}
  - {at: 9.557395341s, client: c2, node: edge-4, read: s0, space: default, target: 6, keyed: true}
  - {at: 10.62418298s, client: c3, node: edge-4, patch: s0, space: store-42, target: 6}
  - {at: 10.756269175s, client: c1, node: edge-1, append: s0, space: store-42, target: 2, batch: 4, keyed: true, retries: [{after: 7.717s, always: true}, {after: 15.819s}]}
  - {at: 10.772697796s, client: c2, node: edge-4, edit: s0, space: default, target: 6, keyed: true, retries: [{after: 1.686s}]}
  - {at: 11.210554205s, client: c0, node: edge-1, patch: s0, space: default, target: 2}
  - {at: 11.219498224s, client: c2, node: edge-4, append: s2, space: default, target: 6, batch: 4}
  - {at: 11.358350312s, client: c1, node: edge-1, append: s1, space: store-42, target: 7, batch: 3}
  - {at: 12.180861843s, client: c3, node: edge-4, read: s0, space: store-42, target: 2}
  - {at: 12.316591719s, client: c0, node: edge-1, patch: s0, space: default, target: 1}
  - {at: 12.322787123s, client: c2, node: edge-4, append: s0, space: default, target: 6, batch: 4, core: true}
faults:
  - {at: 2.171122344s, for: 8.670913822s, crash: {nodes: [edge-3]}}
  - {at: 9.638390709s, for: 6.874061829s, partition: {nodes: [edge-4]}}
  - {at: 9.801613783s, for: 7.61911948s, clone: {nodes: [edge-4], ago: 5.287604162s, silent: true}}
  - {at: 9.858821976s, for: 219.322547ms, bit_flip: {nodes: [edge-4], class: op}}
expect: {converge: true}
