# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m33.853950017s
settle: 8m
required: 0
messages: false
identities: true
spread_leaders: true
wide: 2
retention: 2.015735439s
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: eu-2, region: eu}
  - {core: eu-3, region: eu}
  - {core: us-1, region: us}
  - {core: us-2, region: us}
  - {core: us-3, region: us}
  - {edge: edge-1, spaces: [patients], region: eu}
  - {edge: edge-2, spaces: [store-42], compress: true, region: us}
  - {edge: edge-3, guests: 9.296595038s, compress: true, region: eu}
  - {edge: edge-4, guests: 27.707991178s, ntp: true, region: us}
  - {edge: edge-5, guests: 14.478989074s, compress: true, region: eu}
links:
  default: {delay: 10.810498ms, jitter: 485.472µs, loss: 7.983288823109116%, reorder: 1.1764909387422029%}
time: {poll: 1.077363083s, servers: [{name: ntp-1, delay: 2.718178ms, jitter: 1.023204ms, loss: 29.53584404750007%}]}
workload: {clients: 4, sessions: 5, every: 1.877079s, batch: 1, spaces: [default, store-42, patients], roam: 22.926145987995744%, same: 84.18930269428012%, keyed: 7.651281372822172%, core: 16.090450295744585%, remote: 69.76489375781251%, mix: {open: 6, append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 6, read: 12, changes: 1}, ttl: 15.665496711s, at_cores: true}
place:
  - {spaces: "*", in: [us, eu]}
  - {spaces: patients, in: [eu], pin: true}
faults:
  - {at: 3.689330945s, for: 1.830607036s, crash: {nodes: [edge-2]}}
  - {at: 16.536710277s, for: 1.488549996s, fsync_error: {nodes: [eu-1]}}
  - {at: 30.827664011s, for: 55.862711647s, partition: {nodes: [eu-1, eu-2, eu-3], from: [us-1, us-2, us-3]}}
  - {at: 31.082884001s, for: 31.813175147s, clone: {nodes: [edge-1], ago: 13.11918094s}}
  - {at: 42.463362586s, for: 29.011674402s, partition: {nodes: [us-1, us-2, us-3], from: [edge-4]}}
  - {at: 45.13096515s, for: 43.119424885s, disk_full: {nodes: [edge-1]}}
  - {at: 46.691556502s, for: 18.998941925s, crash: {nodes: [edge-1]}}
  - {at: 59.642610491s, for: 5.586363743s, partition: {nodes: [edge-5]}}
  - {at: 1m6.120197336s, for: 10.592843875s, stream_away: {}}
expect: {converge: true}
