# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m27.622858643s
settle: 4m
required: 0
messages: true
budget: 3
whole_spaces: true
retention: 6.067938289s
tool_calls: 12
timing: {}
nodes:
  - {core: core-1, drift: 20.25ppm}
  - {core: core-2, drift: 4.25ppm}
  - {core: core-3, drift: -5.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 27.75ppm}
  - {edge: edge-2, spaces: ["*"], drift: 19.75ppm, ntp: true, join: 32.147209085s, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 36.5ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 40.75ppm, ntp: true}
  - {edge: edge-5, drift: -24ppm, ntp: true}
links:
  default: {delay: 1.587991ms, jitter: 936.079µs, burst: {enter: 0.080700223734542%, leave: 30.72581886276867%, bad: 67.35262960802006%, good: 0%}}
  between:
    - {nodes: [edge-5], direction: to, delay: 235.971948ms, jitter: 112.054118ms, loss: 9.098828717454521%}
    - {nodes: [edge-2], direction: from, delay: 441.751939ms, jitter: 399.279902ms, loss: 2.318649316156919%, bandwidth: 200354B/s}
time: {poll: 2.036284959s, servers: [{name: ntp-2, delay: 3.610982ms, jitter: 420.76µs, conduct: lying, by: -80.137543ms, from: 7.718327264s, for: 4.720148026s}, {name: ntp-5, delay: 49.711451ms, jitter: 15.665919ms, conduct: slowing, from: 14.867964948s, for: 53.717124956s}, {name: ntp-1, delay: 3.547697ms, jitter: 1.810536ms}, {name: ntp-3, delay: 13.266961ms, jitter: 8.3285ms, loss: 2.6034764389709687%}, {name: ntp-4, delay: 16.382243ms, jitter: 11.383605ms}]}
workload: {clients: 3, sessions: 6, every: 5.081605165s, batch: 3, roam: 0.8382124311609063%, same: 17.398456219037817%, keyed: 73.20927179322617%, core: 48.895274560942864%, mix: {open: 6, append: 50, edit: 5, patch: 15, add: 6, insert: 48, remove: 2, move: 6, read: 12}}
calls:
  - {at: 1.487485ms, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 496.351002ms, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 3.341264967s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 4.021062864s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 5.154618992s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 1.388s}, {after: 5.321s}]}
  - {at: 6.70380199s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.866s}]}
  - {at: 7.538649993s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 8.599525231s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 12.438673411s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 5.834s}, {after: 11.999s}]}
  - {at: 14.238346704s, client: typist0, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 2.702s, always: true}]}
  - {at: 14.355851278s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 14.585627876s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.3s, node: edge-3}, {after: 14.987s}]}
  - {at: 16.640175699s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 17.205786872s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 22.000637136s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 22.306782688s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 23.394942124s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 29.957757961s, client: typist1, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 1.214s, always: true}, {after: 5.472s}]}
  - {at: 34.151377031s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 37.105510221s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 37.606894096s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 39.035752943s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 39.569210353s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 41.802525697s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 799ms, always: true}]}
  - {at: 43.046101934s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 48.594244844s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 49.184488801s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 50.323768929s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 50.714113811s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 51.658105625s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 52.542098518s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.484s, node: edge-1, always: true}]}
  - {at: 53.612554369s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 55.089711256s, client: typist0, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 719ms, node: edge-2}]}
  - {at: 58.01632948s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 1m0.680275054s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 4.764s, always: true}, {after: 10.113s, node: edge-2}]}
  - {at: 1m1.469272134s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m5.703859771s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 8.911s, node: edge-5, always: true}]}
  - {at: 1m8.074512792s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.592s, node: edge-1, always: true}]}
  - {at: 1m12.039652065s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.961s}]}
  - {at: 1m12.111700084s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m13.24602901s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m15.939350097s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 1m17.338130469s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m18.901746254s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 1m21.972209981s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 768ms, node: edge-5}, {after: 5.529s, node: edge-4}]}
  - {at: 1m22.977067715s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m24.696265007s, client: typist1, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 4.411s, node: edge-2, always: true}, {after: 12.207s, node: edge-2}]}
  - {at: 1m25.427372114s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
faults:
  - {at: 18.147972ms, for: 20.292025195s, partition: {nodes: [core-1, core-2, edge-5], direction: from}}
  - {at: 6.113106877s, for: 28.815235477s, crash: {nodes: [edge-4]}}
  - {at: 15.132736077s, for: 12.818792846s, partition: {nodes: [edge-3]}}
  - {at: 16.696560305s, for: 37.685605256s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 31.3456601s, permanent: true, revoke: {nodes: [edge-2]}}
  - {at: 36.474289004s, for: 13.055499431s, crash: {nodes: [edge-3]}}
  - {at: 36.923056698s, for: 441.201691ms, partition: {nodes: [edge-1, edge-3], from: [edge-4]}}
  - {at: 38.52556751s, for: 2.108098007s, crash: {nodes: [edge-5]}}
  - {at: 51.468302744s, for: 32.29037729s, flap: {nodes: [core-1, core-2, edge-1, edge-3, edge-4], from: [edge-4], direction: to, up: 314.186974ms, down: 478.301471ms}}
  - {at: 57.495637842s, for: 22.19798564s, disk_full: {nodes: [core-3]}}
  - {at: 58.968074411s, for: 15.910332592s, crash: {nodes: [edge-4]}}
  - {at: 1m13.752921077s, for: 182.798111ms, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-3, edge-5]}}
expect: {converge: true}
