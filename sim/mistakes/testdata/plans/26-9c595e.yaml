# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 19.343293687s
settle: 4m
required: 0
messages: true
budget: 3
ahead_ops: 1
wide: 1
timing: {}
nodes:
  - {core: core-1, drift: -5.75ppm}
  - {core: core-2, drift: -1.5ppm}
  - {core: core-3, drift: 8.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -21.75ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: -35.75ppm, join: 13.229197988s, site: shop}
links:
  default: {delay: 71.231283ms, jitter: 33.151547ms}
time: {poll: 1.484633341s, servers: [{name: ntp-1, delay: 10.390514ms, jitter: 10.390514ms, conduct: denying, from: 3.96680728s, for: 2.808685103s}, {name: ntp-3, delay: 42.967727ms, jitter: 48.250696ms}, {name: ntp-2, delay: 47.103697ms, jitter: 47.103697ms, conduct: mute, from: 6.63150772s, for: 17.889750797s}]}
workload: {clients: 2, sessions: 5, every: 4s, batch: 2, spaces: [default, store-42], roam: 1.5406358959304488%, same: 4.208211359752645%, keyed: 42.17628574600185%, core: 20.155472665007096%, reply: 37.285674379236045%, after: 100%, mix: {open: 3, append: 50, edit: 5, redact: 1, patch: 15, insert: 4, remove: 0, read: 12}, ttl: 2.541770654s}
calls:
  - {at: 106.853701ms, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 482.485956ms, client: typist3, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.541452202s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.996741947s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 2.219473626s, client: typist2, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 2.581842394s, client: typist2, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 2.82352313s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.059899936s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 3.732679561s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 4.012962684s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 4.226928033s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 5.10562574s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 5.466038391s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.404s, node: edge-2}]}
  - {at: 5.922076682s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.943s, node: edge-1}, {after: 8.045s}]}
  - {at: 6.510845531s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 6.804080116s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 7.547509633s, client: typist2, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.938s}, {after: 12.74s}]}
  - {at: 8.14786072s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 5.522s, node: edge-1}]}
  - {at: 8.633386181s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 9.728786831s, client: typist2, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 7.403s}]}
  - {at: 10.145983034s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 10.433790829s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 10.65159762s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 7.431s, always: true}, {after: 13.967s}]}
  - {at: 11.191245548s, client: typist2, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.67s, always: true}, {after: 3.568s}]}
  - {at: 11.742495256s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 12.217536221s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 12.565645236s, client: typist3, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 8.795s}]}
  - {at: 13.018667012s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 13.801074921s, client: typist3, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 6.463s}, {after: 11.049s}]}
  - {at: 14.138522811s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 15.344148154s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 15.984039295s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 16.373393524s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 4.786s, always: true}]}
  - {at: 16.657762745s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 16.938489636s, client: typist2, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 17.207466946s, client: typist0, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 4.132s}, {after: 11.819s}]}
  - {at: 17.451390249s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 18.715608706s, client: typist0, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 8.671s}, {after: 9.126s, always: true}]}
  - {at: 19.03856245s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 9.064s}, {after: 17.13s, node: edge-1}]}
faults:
  - {at: 0s, for: 19.343293687s, slow_disk: {nodes: [edge-1, edge-2], by: 1.060995709s}}
  - {at: 530.645141ms, for: 1.692921662s, crash: {nodes: [core-3]}}
  - {at: 1.713652028s, for: 321.316109ms, crash: {nodes: [edge-2]}}
  - {at: 1.751785637s, for: 141.819299ms, partition: {nodes: [core-1], from: [core-1]}}
  - {at: 3.19880582s, for: 714.246382ms, stop: {nodes: [edge-2]}}
  - {at: 3.708068012s, for: 141.328115ms, stop: {nodes: [edge-2]}}
  - {at: 5.264754683s, for: 606.196941ms, stop: {nodes: [edge-1]}}
  - {at: 5.415576369s, for: 783.054442ms, crash: {nodes: [edge-2]}}
  - {at: 6.170156827s, for: 5.466974469s, partition: {nodes: [edge-1, edge-2], from: [core-1, core-2, core-3]}}
  - {at: 9.116808971s, for: 1.019099546s, crash: {nodes: [core-1]}}
  - {at: 10.131686138s, for: 437.504119ms, stop: {nodes: [edge-1]}}
  - {at: 11.035217257s, for: 7.498999607s, partition: {nodes: [edge-1]}}
  - {at: 11.150776561s, for: 6.641343263s, crash: {nodes: [edge-1]}}
  - {at: 11.68043243s, for: 2.848662601s, stop: {nodes: [edge-2]}}
  - {at: 12.948422231s, for: 1.089992965s, stop: {nodes: [edge-1]}}
  - {at: 12.960477645s, permanent: true, revoke: {nodes: [edge-1], from: [core-2]}}
  - {at: 13.115094313s, for: 2.186977165s, wipe_streams: {nodes: [core-3], ago: 43.753492969s}}
  - {at: 13.291235237s, for: 3.227966346s, partition: {nodes: [edge-1, edge-2], from: [core-1, core-2, core-3]}}
  - {at: 13.422734723s, for: 595.69701ms, stop: {nodes: [edge-1]}}
  - {at: 14.122513248s, for: 2.598963849s, stop: {nodes: [edge-2]}}
  - {at: 15.180383389s, for: 192.421128ms, crash: {nodes: [edge-2]}}
  - {at: 16.304839084s, for: 565.327636ms, stop: {nodes: [edge-1]}}
  - {at: 16.839615558s, for: 3.36123094s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 16.976372942s, for: 2.881575795s, stop: {nodes: [edge-2]}}
  - {at: 17.197975934s, for: 393.583576ms, crash: {nodes: [core-3]}}
  - {at: 18.71187558s, for: 1.008575809s, crash: {nodes: [edge-1]}}
  - {at: 19.046500879s, for: 2.351448848s, clock_drift: {nodes: [edge-1], ppm: -445ppm}}
expect: {converge: true}
