# Found: a guest space during a failover.
drawn: true
name: ""
shows: ""
length: 2m39.085447337s
settle: 8m
required: 0
messages: true
identities: true
pack_frames: true
tool_calls: 3
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: eu-2, region: eu}
  - {core: eu-3, region: eu}
  - {core: us-1, region: us}
  - {core: ap-1, region: ap}
  - {core: ap-2, region: ap}
  - {core: ap-3, region: ap}
  - {edge: edge-1, ntp: true, compress: true, region: eu}
  - {edge: edge-2, region: us}
  - {edge: edge-3, spaces: ["*"], ntp: true, compress: true, region: ap}
  - {edge: edge-4, guests: 11.178672794s, compress: true, region: eu}
  - {edge: edge-5, spaces: ["*"], compress: true, region: us}
links:
  default: {delay: 2.148384ms, jitter: 234.121µs, reorder: 6.775983698077166%, corrupt: 0.28622689588503492%}
time: {poll: 1.470503884s, servers: [{name: ntp-1, delay: 17.179409ms, jitter: 5.477768ms}, {name: ntp-2, delay: 47.032808ms, jitter: 10.945336ms, loss: 20.865237605462827%}, {name: ntp-3, delay: 18.186394ms, jitter: 5.691611ms, conduct: mute, from: 1m6.851574996s, for: 19.477705002s}, {name: ntp-4, delay: 107.540241ms, jitter: 26.949355ms, loss: 11.494380345578778%, conduct: lying, by: 159.096216ms}, {name: ntp-5, delay: 43.182846ms, jitter: 1.966495ms, loss: 1.0731080444096342%}]}
workload: {clients: 6, sessions: 2, every: 4.77256342s, batch: 3, spaces: [default, store-42, patients], roam: 25.40894068833747%, same: 34.014171852035124%, keyed: 18.16372848925284%, core: 6.566311861830226%, remote: 59.49379277275411%, mix: {append: 50, edit: 5, patch: 15, add: 6, remove: 2, move: 3, read: 12, changes: 1}, at_cores: true}
place:
  - {spaces: "*", in: [us, ap, eu]}
  - {spaces: patients, in: [eu], pin: true}
  - {at: 54.911935272s, spaces: store-42, in: [eu]}
  - {at: 1m44.020596619s, spaces: "store-*", in: [eu, us]}
faults:
  - {at: 3.412674806s, for: 1m22.202971289s, partition: {nodes: [eu-1, eu-2, eu-3], from: [us-1]}}
  - {at: 4.205851265s, for: 12.30164083s, disk_reserve: {nodes: [edge-4]}}
  - {at: 13.412674806s, for: 1m22.202971289s, crash: {nodes: [eu-1, eu-2, eu-3]}}
  - {at: 25.303955852s, for: 1.530168031s, stop: {nodes: [ap-1]}}
  - {at: 26.630451202s, for: 1m40.043205116s, crash: {nodes: [ap-1, ap-2, ap-3]}}
  - {at: 35.412428196s, for: 17.33132226s, crash: {nodes: [edge-2]}}
  - {at: 1m10.030959447s, for: 1m25.657653301s, partition: {nodes: [ap-1, ap-2, ap-3], from: [edge-3]}}
  - {at: 1m12.552403139s, for: 57.198739656s, flap: {nodes: [ap-1, ap-2, edge-1, edge-2, edge-5], up: 746.833414ms, down: 2.636218905s}}
  - {at: 1m13.329836064s, for: 3.196002525s, partition: {nodes: [ap-1, ap-2, ap-3, edge-2, edge-3, edge-5], from: [edge-5]}}
  - {at: 1m13.937611624s, for: 4.33963152s, crash: {nodes: [edge-2]}}
  - {at: 1m15.823529432s, for: 5.624953983s, clog: {nodes: [ap-2, ap-3, edge-2, edge-3, edge-5]}}
  - {at: 1m16.642895669s, for: 1m9.61809701s, partition: {nodes: [edge-3, edge-4, edge-5], direction: from}}
  - {at: 1m55.058767337s, for: 8.620599851s, crash: {nodes: [edge-1]}}
  - {at: 1m57.642189681s, for: 210.327632ms, crash: {nodes: [ap-1]}}
  - {at: 2m10.836126587s, for: 21.515827168s, clog: {nodes: [edge-3, edge-5]}}
expect: {converge: true}
