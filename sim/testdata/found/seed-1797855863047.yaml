# Ops that were made again stood behind later ones: one before them had its stamp from an op of a clock that was ahead.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 23.497537486s
settle: 4m
required: 0
messages: true
budget: 3
timing: {}
nodes:
  - {core: core-1, drift: -21ppm}
  - {core: core-2, drift: -10ppm}
  - {core: core-3, drift: 42.75ppm}
  - {edge: edge-2, spaces: ["*"], drift: 13.5ppm, clock: 31m43.238097036s}
  - {edge: edge-3, spaces: ["*"], drift: 19.25ppm, compress: true}
links:
  default: {delay: 51.803726ms, jitter: 19.639702ms}
time: {poll: 2.337627558s, servers: [{name: ntp-1, delay: 70.663789ms, jitter: 5.717478ms, conduct: mute, from: 3.598924426s, for: 11.285733989s}, {name: ntp-2, delay: 32.345645ms, jitter: 8.607765ms}, {name: ntp-3, delay: 77.737099ms, jitter: 77.737099ms, conduct: lying, by: 120.765435ms}, {name: ntp-4, delay: 27.866266ms, jitter: 27.866266ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-3, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-3, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-3, open: s1, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-3, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: store-42, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-3, open: s3, space: default, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-3, open: s3, space: store-42, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-3, open: s4, space: default, keyed: true, order: turns}
  - {at: 850.211388ms, client: c0, node: edge-3, edit: s2, space: default, target: 2}
  - {at: 945.917415ms, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 164ms}]}
  - {at: 1.081427803s, client: c2, node: edge-3, append: s4, space: default, target: 5, batch: 1}
  - {at: 6.193052853s, client: c4, node: edge-3, append: s3, space: default, target: 5, batch: 1}
  - {at: 6.544685565s, client: c3, node: edge-3, append: o1, space: store-42, target: 1, batch: 1}
  - {at: 6.599571768s, client: c3, node: edge-3, append: s2, space: store-42, target: 7, batch: 1, core: true}
  - {at: 7.239255953s, client: c0, node: edge-3, patch: s0, space: default, target: 5, core: true}
  - {at: 7.271018233s, client: c2, node: edge-3, read: s0, space: default, target: 7, core: true}
  - {at: 7.496460635s, client: c4, node: edge-3, append: s0, space: default, target: 1, batch: 1}
  - {at: 9.980409417s, client: c2, node: edge-3, patch: s4, space: default, target: 6}
  - {at: 10.174163415s, client: c3, node: edge-3, read: s0, space: store-42, target: 3, core: true}
  - {at: 10.220045654s, client: c3, node: edge-3, patch: o0, space: store-42, target: 1, core: true}
  - {at: 20.322690272s, client: c1, node: edge-3, append: s0, space: store-42, target: 5, batch: 1, core: true}
  - {at: 20.406230582s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 20.483569186s, client: c4, node: edge-3, read: s0, space: default}
  - {at: 20.554001068s, client: c1, node: edge-3, append: o0, space: store-42, target: 1, batch: 1, core: true}
  - {at: 20.733312368s, client: c1, node: edge-3, append: s2, space: store-42, target: 7, batch: 1}
  - {at: 20.763440303s, client: c4, node: edge-3, append: s2, space: default, target: 2, batch: 1, core: true}
  - {at: 20.776350453s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.571s, always: true}, {after: 16.678s, always: true}]}
  - {at: 20.794817601s, client: c3, node: edge-3, patch: s0, space: store-42}
  - {at: 20.829320085s, client: c5, node: edge-3, append: s2, space: store-42, target: 5, batch: 1}
  - {at: 20.90219281s, client: c4, node: edge-3, append: s1, space: default, target: 7, batch: 1}
  - {at: 20.987256186s, client: c4, node: edge-3, insert: s4, space: default, target: 1, core: true}
  - {at: 20.994068254s, client: c0, node: edge-3, append: s0, space: default, target: 2, batch: 1}
  - {at: 21.117261702s, client: c6, node: edge-3, edit: s3, space: default, target: 4}
  - {at: 21.310989138s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 21.348219665s, client: c0, node: edge-3, append: s2, space: default, target: 4, batch: 1}
  - {at: 21.564919856s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 914ms, always: true}]}
  - {at: 21.708986566s, client: c1, node: edge-3, edit: s0, space: store-42, target: 4, core: true}
  - {at: 21.728022271s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
faults:
  - {at: 8.680226357s, for: 195.681768ms, restore: {nodes: [edge-3], ago: 1.378654851s, silent: true}}
  - {at: 8.680226357s, for: 8.664289021s, partition: {nodes: [edge-3]}}
  - {at: 10.680226357s, for: 1s, stream_away: {}}
  - {at: 11.680226357s, for: 1s, crash: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
