# The judge took a version that a copy of an edge had named, and that was lost with it, for that of another op under the same number.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 21.710914109s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: 46.75ppm}
  - {edge: edge-3, spaces: ["*"], drift: 48.25ppm, ntp: true}
links:
  default: {delay: 82.169858ms, jitter: 35.451129ms, loss: 8.05562950908929%, burst: {enter: 1.638689680074771%, leave: 26.968176172262265%, bad: 83.24766281570799%, good: 0%}, reorder: 5.8314847598081344%, reorder_gap: 3}
time: {poll: 3.37449353s, servers: [{name: ntp-1, delay: 43.843914ms, jitter: 23.916291ms}, {name: ntp-2, delay: 20.943596ms, jitter: 2.570004ms, loss: 25.589264940107376%}, {name: ntp-3, delay: 15.25721ms, jitter: 2.978431ms, loss: 26.98502168093083%}, {name: ntp-4, delay: 17.906384ms, jitter: 1.821561ms}, {name: ntp-5, delay: 76.472932ms, jitter: 18.651573ms}]}
calls:
  - {at: 6.794067303s, client: c2, node: edge-3, erase: s0, space: default, target: 3}
  - {at: 6.999282534s, client: c3, node: edge-3, append: s0, space: store-42, target: 1, batch: 1, core: true}
  - {at: 7.019916025s, client: c3, node: edge-3, append: s0, space: store-42, target: 6, batch: 1, core: true}
  - {at: 7.93494618s, client: c2, node: edge-3, erase: s0, space: default, target: 6, if_match: true}
  - {at: 8.093711718s, client: c2, node: edge-3, read: s0, space: default, target: 5, core: true, keyed: true}
  - {at: 8.693882544s, client: c3, node: edge-3, append: s0, space: store-42, target: 3, batch: 1}
  - {at: 8.698215331s, client: c3, node: edge-3, add: s0, space: store-42, target: 6, core: true}
  - {at: 8.825975442s, client: c3, node: edge-3, append: s0, space: store-42, batch: 1, core: true}
  - {at: 9.02878413s, client: c3, node: edge-3, changes: s0, space: store-42, target: 1}
  - {at: 9.15655668s, client: c2, node: edge-3, append: s0, space: default, target: 6, batch: 1, core: true}
  - {at: 9.421232952s, client: c3, node: edge-3, append: s0, space: store-42, target: 2, batch: 1, core: true, if_match: true}
  - {at: 9.44537527s, client: c2, node: edge-3, open: s0, space: default, target: 3, order: turns}
  - {at: 16.459226531s, client: c2, node: edge-3, append: s0, space: default, target: 4, batch: 1, core: true, keyed: true, if_match: true}
  - {at: 17.094288791s, client: c3, node: edge-3, read: s0, space: store-42, target: 2, core: true}
  - {at: 17.775450818s, client: c2, node: edge-3, open: s0, space: default, target: 1, order: turns}
  - {at: 19.22714445s, client: c3, node: edge-3, open: s0, space: store-42, target: 4, order: turns}
  - {at: 19.370157495s, client: c2, node: edge-3, append: s0, space: default, target: 4, batch: 1, if_match: true}
faults:
  - {at: 1.002638164s, for: 6.043266904s, crash: {nodes: [core-1]}}
  - {at: 3.087768043s, for: 13.018710881s, partition: {nodes: [edge-3]}}
  - {at: 4.767385331s, for: 6.322413302s, clone: {nodes: [edge-3], ago: 2.465423126s, silent: true}}
expect: {converge: true}
