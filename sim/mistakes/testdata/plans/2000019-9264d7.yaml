# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 2m52.094197252s
settle: 8m
required: 0
messages: true
identities: true
spread_leaders: true
wide: 2
mixed: 88
labels: 35
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: us-1, region: us}
  - {edge: edge-1, spaces: [patients], region: eu}
  - {edge: edge-2, guests: 7.846291774s, ntp: true, region: us}
  - {edge: edge-3, spaces: ["*"], region: eu}
  - {edge: edge-4, guests: 13.312672316s, ntp: true, region: us}
  - {edge: edge-5, spaces: ["*"], ntp: true, compress: true, region: eu}
links:
  default: {delay: 103.793628ms, jitter: 51.612918ms}
time: {poll: 2.621398169s, servers: [{name: ntp-4, delay: 35.726194ms, jitter: 10.700259ms, loss: 15.63732484443959%, conduct: lying, by: -69.313336ms, from: 1m17.88472855s, for: 9.730181642s}, {name: ntp-5, delay: 98.557604ms, jitter: 98.557604ms, conduct: lying, by: 85.614043ms, from: 19.793406951s, for: 1m21.476591387s}, {name: ntp-3, delay: 69.441068ms, jitter: 27.077648ms}, {name: ntp-2, delay: 79.312575ms, jitter: 14.594052ms}, {name: ntp-1, delay: 29.289129ms, jitter: 26.927575ms}]}
workload: {clients: 3, sessions: 2, every: 2.581412958s, batch: 1, spaces: [default, store-42, patients], roam: 4.7059996911907494%, same: 1.717993025064879%, keyed: 39.84621235852812%, core: 26.025487406984266%, remote: 83.39673000559272%, large: 7.901319522775248%, mix: {append: 50, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}, at_cores: true}
place:
  - {spaces: "*", in: [us, eu]}
  - {spaces: patients, in: [eu], pin: true}
  - {at: 17.568990692s, spaces: depot, in: [us]}
calls:
  - {at: 11.568990692s, client: mover, node: eu-1, open: s0, space: depot}
  - {at: 12.568990692s, client: mover, node: eu-1, append: s0, space: depot, core: true}
faults:
  - {at: 9.568990692s, for: 40s, partition: {nodes: [eu-1]}}
  - {at: 52.439735609s, for: 53.167105168s, partition: {nodes: [eu-1], from: [us-1]}}
  - {at: 1m2.439735609s, for: 53.167105168s, crash: {nodes: [eu-1]}}
  - {at: 1m5.540445576s, for: 48.983776944s, partition: {nodes: [eu-1], from: [edge-2]}}
  - {at: 1m40.123508636s, for: 31.132637133s, move_link: {nodes: [edge-4], to: [eu-1]}}
expect: {converge: true}
