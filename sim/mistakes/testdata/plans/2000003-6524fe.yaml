# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 2m21.064009529s
settle: 8m
required: 0
messages: true
identities: true
spread_leaders: true
wide: 2
mixed: 88
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: us-1, region: us}
  - {core: us-2, region: us}
  - {core: us-3, region: us}
  - {core: ap-1, region: ap}
  - {edge: edge-1, spaces: ["*"], compress: true, region: eu}
  - {edge: edge-2, spaces: [store-42], region: us}
  - {edge: edge-3, spaces: [store-42], ntp: true, region: ap}
  - {edge: edge-4, region: eu}
  - {edge: edge-5, region: us}
links:
  default: {delay: 1.309917ms, jitter: 434.721µs, duplicate: 9.657064988527331%, reorder: 14.620826106229234%}
time: {poll: 8.154177515s, servers: [{name: ntp-2, delay: 19.589473ms, jitter: 5.797726ms, loss: 4.1084333294973116%, conduct: lying, by: 25097h5m12.560917423s, from: 36.745408667s, for: 27.027384704s}, {name: ntp-3, delay: 41.626388ms, jitter: 22.49668ms, conduct: denying, from: 11.732124821s, for: 1.497892042s}, {name: ntp-1, delay: 27.217042ms, jitter: 7.618096ms}, {name: ntp-4, delay: 8.738557ms, jitter: 8.296602ms}]}
workload: {clients: 7, sessions: 4, every: 4.937240333s, batch: 1, spaces: [default, store-42, patients], roam: 7.388559086520072%, same: 94.18625091522206%, keyed: 37.85632512471885%, core: 15.97718481593477%, remote: 13.761883722787416%, large: 11.021638365390672%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}, at_cores: true}
place:
  - {spaces: "*", in: [us, eu, ap]}
  - {spaces: patients, in: [eu], pin: true}
  - {at: 496.512099ms, spaces: "store-*", in: [ap, us, eu]}
  - {at: 40.266007028s, spaces: vault-7, in: [us], by: us}
  - {at: 40.266007028s, spaces: hr, in: [us], pin: true, by: us}
  - {at: 40.266007028s, spaces: "vault-*", in: [us], by: us}
  - {at: 53.133223562s, remove: us}
  - {at: 53.133223562s, spaces: "vault-*", in: [eu], pin: true}
  - {at: 2m14.915651104s, spaces: "store-*", in: [ap, eu, us]}
faults:
  - {at: 7.744084046s, for: 6.04705569s, crash: {nodes: [edge-3]}}
  - {at: 34.266007028s, for: 24.776941219s, partition: {nodes: [us-1, us-2, us-3], from: [eu-1, ap-1]}}
  - {at: 46.058845758s, for: 7.040152472s, pause: {nodes: [edge-5], suspend: true}}
  - {at: 1m8.984964459s, for: 1m5.540915107s, partition: {nodes: [eu-1], from: [us-1, us-2, us-3], direction: from}}
  - {at: 2m16.740524316s, for: 43.287447245s, clone: {nodes: [edge-4], ago: 19.535026501s, silent: true, memory: true}}
  - {at: 2m20.064009529s, leave: {nodes: [us-1, us-2, us-3]}}
expect: {converge: true}
