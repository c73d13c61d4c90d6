# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m55.7043866s
settle: 4m
required: 0
messages: false
window: 1
whole_spaces: true
history: 12.188813647s
retention: 8.595359282s
timing: {}
nodes:
  - {core: core-1, drift: -10.5ppm}
  - {core: core-2, drift: -47.25ppm}
  - {core: core-3, drift: -15ppm}
  - {edge: edge-1, spaces: ["*"], drift: -17.5ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-2, drift: -36ppm, ntp: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -48.5ppm, ntp: true, join: 30.679810432s, site: shop}
  - {edge: edge-4, drift: 28ppm, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: -1.5ppm, ntp: true, site: shop}
links:
  default: {delay: 10.037943ms, jitter: 9.593045ms}
time: {poll: 1.569310747s, servers: [{name: ntp-1, delay: 132.082139ms, jitter: 2.169744ms, conduct: lying, by: 180.636104ms}, {name: ntp-2, delay: 10.176009ms, jitter: 10.176009ms}, {name: ntp-3, delay: 10.005046ms, jitter: 1.506622ms}, {name: ntp-4, delay: 17.340417ms, jitter: 17.340417ms}]}
workload: {clients: 6, sessions: 5, every: 1.067441805s, batch: 2, spaces: [default, store-42], roam: 27.761245582810967%, same: 96.4795773802921%, keyed: 41.5029353184187%, core: 15.070208529272588%, mix: {open: 6, append: 50, edit: 5, redact: 1, add: 6, remove: 2, move: 6, read: 12, changes: 1}}
faults:
  - {at: 9.699037661s, for: 366.803761ms, crash: {nodes: [edge-5]}}
  - {at: 15.669807464s, for: 250.362776ms, crash: {nodes: [edge-1]}}
  - {at: 22.580507531s, for: 18.470641069s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 25.968378653s, for: 9.642955109s, partition: {nodes: [edge-4], from: [core-1, core-2, core-3]}}
  - {at: 42.929840957s, for: 4.483874325s, lose_synced: {nodes: [edge-2], ago: 4.270827277s}}
  - {at: 45.079545069s, for: 24.280392621s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 51.022434248s, for: 289.645188ms, degrade: {nodes: [core-1, core-2, edge-1, edge-3, edge-4], to: [core-2], direction: to, delay: 1.153408687s, jitter: 530.124747ms, loss: {chance: 35.99392586074522%, correlation: 12.354322977400595%, keep_mean: true}, bandwidth: 31144B/s}}
  - {at: 1m3.444338558s, for: 2.079774091s, bit_flip: {nodes: [core-1], class: any}}
  - {at: 1m6.895517553s, for: 123.701772ms, crash: {nodes: [core-3]}}
  - {at: 1m19.315372491s, for: 29.928545967s, crash: {nodes: [core-1]}}
  - {at: 1m19.557693284s, for: 24.653876013s, partition: {nodes: [edge-2]}}
  - {at: 1m23.517897158s, for: 19.258243209s, degrade: {nodes: [core-1, edge-1, edge-2, edge-3, edge-5], to: [edge-5], direction: to, delay: 1.411559935s, jitter: 760.56233ms, loss: {chance: 21.96038956914363%, correlation: 13.491045062461865%, keep_mean: true}, bandwidth: 25594B/s}}
  - {at: 1m27.346394697s, for: 8.464934637s, upgrade: {nodes: [edge-4]}}
  - {at: 1m30.023415244s, for: 35.101501503s, clone: {nodes: [edge-2], ago: 3.151422462s, silent: true, memory: true}}
  - {at: 1m33.652677435s, for: 1.931736605s, flap: {nodes: [edge-1, edge-3], up: 5.504990616s, down: 8.532357935s}}
  - {at: 1m40.476328772s, for: 7.219109102s, crash: {nodes: [edge-5]}}
expect: {converge: true}
