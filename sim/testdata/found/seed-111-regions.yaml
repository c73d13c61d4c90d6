# Found: core nodes refill a deleted space.
drawn: true
name: ""
shows: ""
length: 2m44.934927128s
settle: 8m
required: 0
messages: false
small_limits: true
identities: true
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: eu-2, region: eu}
  - {core: eu-3, region: eu}
  - {core: us-1, region: us}
  - {core: us-2, region: us}
  - {core: us-3, region: us}
  - {edge: edge-1, spaces: ["*"], ntp: true, region: eu}
  - {edge: edge-2, spaces: ["*"], region: us}
  - {edge: edge-3, spaces: [store-42], compress: true, region: eu}
  - {edge: edge-4, spaces: [store-42], region: us}
  - {edge: edge-5, spaces: ["*"], compress: true, region: eu}
links:
  default: {delay: 4.571063ms, jitter: 2.521572ms, duplicate: 5.440593759840631%}
time: {poll: 1.846848107s, servers: [{name: ntp-1, delay: 61.244491ms, jitter: 39.251685ms, loss: 13.527236100064602%}, {name: ntp-2, delay: 15.989327ms, jitter: 6.171508ms}, {name: ntp-3, delay: 4.067405ms, jitter: 2.05424ms}, {name: ntp-4, delay: 4.411237ms, jitter: 3.068159ms}, {name: ntp-5, delay: 14.004339ms, jitter: 7.870932ms}]}
workload: {clients: 4, sessions: 6, every: 3.298698542s, batch: 1, spaces: [default, store-42, patients], roam: 28.086612665558297%, same: 52.30847580243732%, keyed: 51.904615396283%, core: 24.797519194570472%, remote: 89.09175897929209%, mix: {append: 50, edit: 5, patch: 15, insert: 4, read: 12}, at_cores: true}
place:
  - {spaces: "*", in: [us, eu]}
  - {spaces: patients, in: [eu], pin: true}
  - {spaces: "store-*", in: [eu, us]}
  - {at: 35.924439394s, spaces: store-42, in: [us]}
  - {at: 2m32.738250336s, spaces: store-42, in: [eu]}
faults:
  - {at: 19.848722582s, for: 1m4.874558175s, crash: {nodes: [edge-1]}}
  - {at: 35.222797187s, for: 1.263649088s, clog: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5, eu-2, eu-3]}}
  - {at: 56.632518156s, for: 9.313022125s, pause: {nodes: [edge-2]}}
  - {at: 1m5.844565833s, for: 13.374089849s, move_link: {nodes: [edge-4], to: [eu-1]}}
  - {at: 1m18.605735664s, for: 48.019851449s, wipe: {nodes: [edge-1], ago: 4.058541726s}}
  - {at: 1m22.020340571s, for: 14.706592644s, crash: {nodes: [edge-3]}}
  - {at: 1m29.027947463s, for: 5.668298806s, partition: {nodes: [edge-5, eu-1], direction: from}}
  - {at: 1m49.883477356s, for: 51.083181452s, clone: {nodes: [edge-5], ago: 9.590679704s, silent: true, memory: true}}
  - {at: 1m54.873687688s, for: 2.75852025s, partition: {nodes: [edge-2, edge-5, eu-3]}}
  - {at: 1m55.242729323s, for: 2.2821502s, partition: {nodes: [edge-3, edge-5], from: [eu-2]}}
  - {at: 1m57.967777083s, for: 42.620710739s, crash: {nodes: [eu-3]}}
  - {at: 2m28.686711806s, for: 1.382853152s, pause: {nodes: [eu-1]}}
  - {at: 2m29.669227451s, for: 2.705077871s, crash: {nodes: [eu-3]}}
expect: {converge: true}
