# Found: a cursor of a deleted space.
drawn: true
name: ""
shows: ""
length: 2m34.48789527s
settle: 8m
required: 0
messages: true
identities: true
spread_leaders: true
wide: 2
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: eu-2, region: eu}
  - {core: eu-3, region: eu}
  - {core: us-1, region: us}
  - {core: us-2, region: us}
  - {core: us-3, region: us}
  - {core: ap-1, region: ap}
  - {core: ap-2, region: ap}
  - {core: ap-3, region: ap}
  - {edge: edge-1, spaces: [patients], ntp: true, region: eu}
  - {edge: edge-2, spaces: [store-42], region: us}
  - {edge: edge-3, spaces: ["*"], ntp: true, region: ap}
  - {edge: edge-4, guests: 5.958060033s, ntp: true, region: eu}
  - {edge: edge-5, spaces: ["*"], region: us}
links:
  default: {delay: 7.647861ms, jitter: 1.255156ms, loss: 4.14951034930584%, duplicate: 8.86330840197091%, reorder: 10.631233353415184%, corrupt: 0.4118229602250311%}
time: {poll: 5.746496349s, servers: [{name: ntp-1, delay: 7.883524ms, jitter: 1.265ms, loss: 24.244862056286437%, conduct: lying, by: 12h56m26.069470026s, from: 41.287619557s, for: 1m52.286602712s}, {name: ntp-3, delay: 39.228589ms, jitter: 24.96748ms}, {name: ntp-2, delay: 6.004999ms, jitter: 1.563883ms}]}
workload: {clients: 6, sessions: 4, every: 4.634636858s, batch: 4, spaces: [default, store-42, patients], roam: 29.387650705308377%, same: 55.50498915925625%, keyed: 34.677824530066836%, core: 44.01191573737529%, remote: 96.26095042503272%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12}, ttl: 13.341421716s}
place:
  - {spaces: "*", in: [ap, us, eu]}
  - {spaces: patients, in: [eu], pin: true}
  - {at: 1m2.089385801s, spaces: "store-*", in: [us, eu]}
faults:
  - {at: 32.319348736s, for: 174.135251ms, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, us-1, us-3], from: [us-2]}}
  - {at: 45.076578642s, for: 8.652397561s, partition: {nodes: [edge-3, edge-5, us-1, us-3], from: [edge-2], direction: from}}
  - {at: 46.028486626s, for: 1.761555361s, partition: {nodes: [edge-1, edge-4, us-1], direction: from}}
  - {at: 1m39.678357286s, for: 17.89565277s, wipe: {nodes: [us-3], ago: 10.772394159s}}
  - {at: 2m6.304799898s, for: 57.001352319s, slow_disk: {nodes: [us-2], by: 1.053927291s}}
expect: {converge: true}
