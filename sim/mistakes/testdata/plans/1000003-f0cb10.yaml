# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 2m29.672700359s
settle: 8m
required: 0
messages: false
identities: true
pack_frames: true
wide: 2
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: us-1, region: us}
  - {core: us-2, region: us}
  - {core: us-3, region: us}
  - {core: ap-1, region: ap}
  - {core: ap-2, region: ap}
  - {core: ap-3, region: ap}
  - {edge: edge-1, spaces: [patients], region: eu}
  - {edge: edge-2, spaces: ["*"], ntp: true, region: us}
  - {edge: edge-3, spaces: ["*"], ntp: true, region: ap}
  - {edge: edge-4, spaces: [store-42], ntp: true, region: eu}
  - {edge: edge-5, spaces: [store-42], ntp: true, compress: true, region: us}
links:
  default: {delay: 122.57394ms, jitter: 6.769237ms, loss: 8.003944330120477%, duplicate: 7.093868935420845%, corrupt: 1.788668725273799%}
time: {poll: 10.224774005s, servers: [{name: ntp-1, delay: 48.149587ms, jitter: 43.676287ms, conduct: lying, by: -31.706268974s, from: 39.718250103s, for: 1m57.898055361s}, {name: ntp-2, delay: 21.013116ms, jitter: 5.055825ms, loss: 20.00996845985694%}, {name: ntp-3, delay: 7.618153ms, jitter: 48.167µs}]}
workload: {clients: 4, sessions: 5, every: 2.993454007s, batch: 4, spaces: [default, store-42, patients], roam: 21.253047142687836%, same: 46.446024369920313%, keyed: 8.348365502597466%, core: 35.241417259649616%, remote: 25.74275312862221%, mix: {append: 50, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}}
place:
  - {spaces: "*", in: [ap, us, eu]}
  - {spaces: patients, in: [eu], pin: true}
  - {at: 41.964299979s, spaces: depot, in: [us]}
calls:
  - {at: 35.964299979s, client: mover, node: eu-1, open: s0, space: depot}
  - {at: 36.964299979s, client: mover, node: eu-1, append: s0, space: depot, core: true}
faults:
  - {at: 6.889784855s, for: 23.976699918s, partition: {nodes: [ap-1, ap-2, ap-3], from: [us-1, us-2, us-3], direction: from}}
  - {at: 8.982472138s, for: 7.529481185s, crash: {nodes: [edge-5]}}
  - {at: 17.586374485s, for: 42.166335894s, stop: {nodes: [edge-3]}}
  - {at: 23.623224071s, for: 1m8.718903972s, stop: {nodes: [edge-1]}}
  - {at: 27.475400695s, for: 3.184683521s, partition: {nodes: [ap-2, edge-1, edge-2, edge-3, edge-4], from: [edge-1]}}
  - {at: 33.964299979s, for: 40s, partition: {nodes: [eu-1]}}
  - {at: 42.894269701s, for: 38.86243972s, clone: {nodes: [edge-4], ago: 6.667966944s, silent: true, memory: true}}
  - {at: 1m22.014041477s, for: 1m35.106798468s, partition: {nodes: [us-1, us-2, us-3], from: [edge-5]}}
  - {at: 1m28.679257312s, for: 1m11.605525936s, partition: {nodes: [ap-1, ap-2, ap-3], from: [us-1, us-2, us-3]}}
  - {at: 1m38.679257312s, for: 1m11.605525936s, crash: {nodes: [ap-1, ap-2, ap-3]}}
  - {at: 1m51.46826859s, for: 19.260628799s, partition: {nodes: [ap-1, ap-2, ap-3, edge-2, edge-4]}}
expect: {converge: true}
