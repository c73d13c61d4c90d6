# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 2m52.37863092s
settle: 8m
required: 0
messages: false
identities: true
pack_frames: true
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: eu-2, region: eu}
  - {core: eu-3, region: eu}
  - {core: us-1, region: us}
  - {core: ap-1, region: ap}
  - {core: ap-2, region: ap}
  - {core: ap-3, region: ap}
  - {edge: edge-1, spaces: [patients], region: eu}
  - {edge: edge-2, spaces: [store-42], ntp: true, region: us}
  - {edge: edge-3, guests: 5.3295146s, ntp: true, region: ap}
  - {edge: edge-4, spaces: [store-42], ntp: true, region: eu}
  - {edge: edge-5, guests: 52.175084206s, compress: true, region: us}
links:
  default: {delay: 36.54125ms, jitter: 2.995869ms, corrupt: 1.2885072607000055%}
time: {poll: 1.052055462s, servers: [{name: ntp-1, delay: 121.795819ms, jitter: 73.407104ms}]}
workload: {clients: 3, sessions: 2, every: 2.585679463s, batch: 4, spaces: [default, store-42, patients], roam: 20.915232671880932%, same: 30.39034081945673%, keyed: 42.189262006515027%, core: 47.891820305654054%, remote: 72.66920447491929%, mix: {append: 50, redact: 1, patch: 15, add: 6, insert: 4, move: 3, read: 12, changes: 1}}
place:
  - {spaces: "*", in: [us, eu, ap]}
  - {spaces: patients, in: [eu], pin: true}
  - {spaces: store-42, in: [us, eu]}
  - {at: 52.360703075s, spaces: "store-*", in: [ap, us]}
  - {at: 2m16.745278026s, spaces: store-42, in: [eu, us]}
faults:
  - {at: 5.431120876s, for: 45.112348239s, partition: {nodes: [edge-3, edge-4, edge-5], direction: to}}
  - {at: 15.332686574s, for: 1m50.966957714s, partition: {nodes: [us-1], from: [eu-1, eu-2, eu-3], direction: to}}
  - {at: 26.749013033s, for: 46.737513821s, pause: {nodes: [us-1], suspend: true}}
  - {at: 30.513684272s, for: 56.898521374s, stop: {nodes: [edge-3]}}
  - {at: 36.025194095s, for: 5.553075527s, crash: {nodes: [edge-3]}}
  - {at: 39.502342279s, for: 1m0.849870027s, bit_flip: {nodes: [edge-2], class: op}}
  - {at: 46.908679392s, for: 8.871169887s, stop: {nodes: [edge-5]}}
  - {at: 58.464197784s, for: 16.664310763s, partition: {nodes: [us-1], from: [eu-1, eu-2, eu-3]}}
  - {at: 1m3.840390451s, for: 23.612328963s, partition: {nodes: [edge-5]}}
  - {at: 1m8.464197784s, for: 16.664310763s, crash: {nodes: [us-1]}}
  - {at: 1m15.220092408s, for: 54.702250909s, crash: {nodes: [edge-3]}}
  - {at: 1m24.328569626s, for: 34.185899305s, bit_flip: {nodes: [edge-3], class: op}}
  - {at: 1m29.40084716s, for: 12.917777895s, partition: {nodes: [edge-2], from: [us-1], direction: from}}
  - {at: 1m30.403632087s, for: 567.057568ms, crash: {nodes: [edge-4]}}
  - {at: 1m43.665085187s, for: 20.81904517s, partition: {nodes: [us-1], from: [edge-2]}}
  - {at: 1m54.428110272s, for: 7.683473453s, crash: {nodes: [edge-3]}}
  - {at: 2m1.447644088s, for: 1.013447087s, restore: {nodes: [edge-3], ago: 7.274441563s}}
  - {at: 2m9.602054563s, for: 26.71014804s, partition: {nodes: [edge-1, edge-2, edge-4], direction: from}}
  - {at: 2m34.751317101s, for: 43.257122002s, crash: {nodes: [edge-3]}}
expect: {converge: true}
