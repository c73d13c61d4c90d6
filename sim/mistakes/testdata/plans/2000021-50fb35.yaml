# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m30.714399606s
settle: 8m
required: 0
messages: false
identities: true
labels: 21
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: eu-2, region: eu}
  - {core: eu-3, region: eu}
  - {core: us-1, region: us}
  - {edge: edge-1, guests: 5.893655374s, region: eu}
  - {edge: edge-2, region: us}
  - {edge: edge-3, spaces: [store-42], ntp: true, region: eu}
  - {edge: edge-4, spaces: [store-42], compress: true, region: us}
  - {edge: edge-5, guests: 5.316691253s, ntp: true, compress: true, region: eu}
links:
  default: {delay: 94.487374ms, jitter: 12.283891ms, corrupt: 1.89818210088418%}
time: {poll: 4.761574424s, servers: [{name: ntp-1, delay: 14.331615ms, jitter: 77.007µs}, {name: ntp-2, delay: 80.357259ms, jitter: 67.73163ms}, {name: ntp-3, delay: 19.231964ms, jitter: 1.551791ms}]}
workload: {clients: 7, sessions: 6, every: 6.840205081s, batch: 1, spaces: [default, store-42, patients], roam: 26.3537050535641%, same: 20.291791489151156%, keyed: 9.685478990013052%, core: 27.10027880154461%, remote: 5.646152698668505%, large: 14.223404240772505%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, erase: 1, read: 12, changes: 1}, ttl: 44.982123291s, at_cores: true}
place:
  - {spaces: "*", in: [us, eu]}
  - {spaces: patients, in: [eu], pin: true}
  - {spaces: "store-*", in: [us, eu]}
  - {at: 10.634548498s, spaces: "vault-*", in: [us], by: us}
  - {at: 10.634548498s, spaces: hr, in: [us], pin: true, by: us}
  - {at: 10.634548498s, spaces: store-42, in: [us], by: us}
  - {at: 10.634548498s, spaces: archive, in: [us], by: us}
  - {at: 10.634548498s, spaces: vault-7, in: [us], by: us}
  - {at: 16.52755513s, remove: us}
  - {at: 16.52755513s, spaces: "vault-*", in: [eu], pin: true}
  - {at: 44.41852716s, spaces: store-42, in: [us, eu]}
faults:
  - {at: 4.634548498s, for: 21.26298891s, partition: {nodes: [us-1], from: [eu-1, eu-2, eu-3]}}
  - {at: 13.899756339s, for: 19.21641346s, partition: {nodes: [eu-1, eu-2, eu-3], from: [us-1], direction: from}}
  - {at: 14.167112622s, for: 1m5.662468306s, partition: {nodes: [eu-1, eu-2, eu-3], from: [edge-5]}}
  - {at: 17.637110801s, for: 3.598392811s, crash: {nodes: [eu-1]}}
  - {at: 20.484297909s, for: 14.449004815s, stream_loss: {count: 44}}
  - {at: 28.503241647s, for: 1m28.351573473s, partition: {nodes: [eu-1, eu-2, eu-3], from: [us-1]}}
  - {at: 38.503241647s, for: 1m28.351573473s, crash: {nodes: [eu-1, eu-2, eu-3]}}
  - {at: 57.357809359s, retire: {nodes: [edge-2]}}
  - {at: 1m29.714399606s, leave: {nodes: [us-1]}}
expect: {converge: true}
