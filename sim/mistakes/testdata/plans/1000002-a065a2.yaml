# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 2m13.976110716s
settle: 8m
required: 0
messages: false
identities: true
pack_frames: true
wide: 2
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: eu-2, region: eu}
  - {core: eu-3, region: eu}
  - {core: us-1, region: us}
  - {edge: edge-1, spaces: [patients], region: eu}
  - {edge: edge-2, spaces: ["*"], region: us}
  - {edge: edge-3, spaces: [store-42], region: eu}
  - {edge: edge-4, spaces: [store-42], region: us}
  - {edge: edge-5, guests: 11.758238966s, region: eu}
links:
  default: {delay: 11.104349ms, jitter: 2.218147ms}
time: {poll: 1.600390024s, servers: [{name: ntp-2, delay: 39.609201ms, jitter: 17.556594ms, loss: 5.166402716037531%, conduct: mute, from: 1.329529974s, for: 4.195213282s}, {name: ntp-1, delay: 13.439261ms, jitter: 781.264µs, loss: 12.832607712963268%}, {name: ntp-3, delay: 10.113823ms, jitter: 9.212223ms}]}
workload: {clients: 3, sessions: 6, every: 2.00964166s, batch: 1, spaces: [default, store-42, patients], roam: 24.863123341591886%, same: 35.885243807657086%, keyed: 26.368524113022573%, core: 43.805540874387744%, remote: 91.6149989150929%, mix: {append: 50, edit: 5, patch: 15, add: 6, insert: 4, remove: 2, move: 3, erase: 1, read: 12, changes: 1}}
place:
  - {spaces: "*", in: [us, eu]}
  - {spaces: patients, in: [eu], pin: true}
  - {spaces: store-42, in: [eu, us]}
  - {at: 10.7954547s, spaces: "store-*", in: [eu, us]}
faults:
  - {at: 21.402045713s, for: 10.895725271s, crash: {nodes: [eu-2]}}
  - {at: 22.948098177s, for: 51.462343318s, partition: {nodes: [edge-1, edge-3, edge-4, edge-5, eu-1, eu-2, eu-3], direction: from}}
  - {at: 25.149088173s, for: 1.048327022s, restore: {nodes: [edge-2], ago: 1.373208797s}}
  - {at: 31.491638643s, for: 24.163227328s, stream_loss: {count: 94, cut: true}}
  - {at: 54.146202421s, for: 1.571398973s, pause: {nodes: [edge-1], suspend: true}}
  - {at: 1m4.05496833s, for: 4.104114254s, crash: {nodes: [us-1]}}
  - {at: 1m7.246863775s, for: 21.366759674s, pause: {nodes: [eu-2]}}
  - {at: 1m7.674863995s, for: 44.407910432s, stop: {nodes: [eu-2]}}
  - {at: 1m10.696958288s, for: 800.207492ms, crash: {nodes: [eu-3]}}
  - {at: 1m12.067562852s, for: 8.921582373s, partition: {nodes: [us-1], from: [edge-4]}}
  - {at: 1m19.853670999s, for: 1m0.432710645s, crash: {nodes: [edge-1]}}
  - {at: 1m21.769164382s, for: 585.985066ms, stop: {nodes: [edge-4]}}
  - {at: 1m38.429682254s, for: 20.706797965s, crash: {nodes: [eu-2]}}
  - {at: 1m49.703170783s, for: 47.740279965s, partition: {nodes: [edge-1, edge-3, eu-2, eu-3], from: [eu-2], direction: to}}
  - {at: 2m2.886941229s, for: 38.023588669s, partition: {nodes: [edge-1, edge-2, edge-4, edge-5, eu-2, eu-3]}}
expect: {converge: true}
