# A write long after the faults was the first to meet a damaged record, and was refused, though the record could be repaired at once.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m6.827376541s
settle: 15m
required: 0
messages: false
timing: {}
nodes:
  - {core: core-1, drift: 15.25ppm}
  - {core: core-2, drift: 21ppm}
  - {core: core-3, drift: 23ppm}
  - {edge: edge-1, spaces: ["*"], drift: 5.5ppm, clock: 1h46m3.390769175s, join: 35.882454345s, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: -24.5ppm, join: 21.311688475s, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -40.25ppm, clock: 20302h36m7.581277891s, compress: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -26.25ppm, compress: true, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: -49ppm, site: shop}
links:
  default: {delay: 46.717626ms, jitter: 18.949165ms}
time: {poll: 1.496160887s, servers: [{name: ntp-3, delay: 19.751192ms, jitter: 11.838117ms, conduct: denying, from: 25.346885592s, for: 18.966230257s}, {name: ntp-4, delay: 67.467716ms, jitter: 3.453308ms, conduct: denying, from: 232.146413ms, for: 1.024036395s}, {name: ntp-5, delay: 1.936973ms, jitter: 1.098446ms}, {name: ntp-1, delay: 5.807767ms, jitter: 1.073533ms, loss: 1.2099406458335748%}, {name: ntp-2, delay: 2.907348ms, jitter: 1.648114ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: core-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 127.987399ms, client: c0, node: core-1, append: s0, space: default, keyed: true}
  - {at: 9.694530831s, client: c1, node: core-1, append: s0, space: store-42, target: 5, keyed: true}
  - {at: 17.40962006s, client: c0, node: core-1, append: s0, space: default, target: 5, batch: 4}
  - {at: 19.325035581s, client: c2, node: core-2, append: s0, space: default, target: 5, batch: 4, core: true, keyed: true, retries: [{after: 889ms, always: true}, {after: 4.839s}]}
  - {at: 19.87205155s, client: c3, node: core-3, append: s0, space: store-42, target: 3, batch: 3}
  - {at: 19.962949037s, client: c3, node: core-3, append: s0, space: store-42, target: 1, batch: 3}
  - {at: 20.07919213s, client: c3, node: core-3, append: s0, space: store-42, target: 4, batch: 3}
  - {at: 35.884988312s, client: c1, node: edge-2, append: s0, space: store-42, target: 6, batch: 3}
  - {at: 37.031717799s, client: c0, node: edge-1, append: s0, space: default, target: 7, keyed: true}
  - {at: 37.62467541s, client: c1, node: edge-1, patch: s0, space: store-42, target: 1}
  - {at: 37.726782253s, client: c1, node: edge-1, insert: s0, space: store-42, target: 6, keyed: true}
  - {at: 39.399774143s, client: c0, node: edge-5, patch: s0, space: default, keyed: true}
  - {at: 39.787687114s, client: c0, node: edge-5, append: s0, space: default, target: 3}
  - {at: 40.850972583s, client: c1, node: edge-1, patch: s0, space: store-42, target: 2}
  - {at: 40.85560365s, client: c1, node: edge-1, patch: s0, space: store-42, target: 6, keyed: true, retries: [{after: 2.766s, always: true}, {after: 7.613s, node: edge-2}]}
  - {at: 43.514846052s, client: c1, node: edge-1, patch: s0, space: store-42, keyed: true, if_match: true}
  - {at: 43.59739499s, client: c1, node: edge-1, append: s0, space: store-42, target: 5, batch: 1}
  - {at: 1m0.713110147s, client: c3, node: core-3, patch: s0, space: store-42, target: 4, core: true, keyed: true, retries: [{after: 7.229s}, {after: 15.786s, node: edge-5, always: true}]}
faults:
  - {at: 0s, for: 15.658714444s, crash: {nodes: [core-2]}}
  - {at: 1.719673628s, for: 1.691995148s, wipe: {nodes: [edge-4], ago: 16.550949903s}}
  - {at: 12.538394649s, for: 24.911879871s, crash: {nodes: [edge-3]}}
  - {at: 15.359171632s, for: 12.458556298s, stream_loss: {count: 7, cut: true}}
  - {at: 17.564734755s, for: 31.965365811s, crash: {nodes: [core-1]}}
  - {at: 19.246305986s, for: 17.557952726s, crash: {nodes: [edge-3]}}
  - {at: 28.099821064s, for: 20.030023551s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 29.327791363s, for: 23.927601296s, bit_flip: {nodes: [edge-5], class: any}}
  - {at: 43.664292595s, for: 28.622450242s, bit_flip: {nodes: [edge-5], class: session}}
expect: {converge: true}
