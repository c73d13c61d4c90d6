# Found: the simulator did not recognise the copy of a redacted message that has a key.
drawn: true
name: ""
shows: ""
length: 1m5.336429713s
settle: 4m
required: 0
messages: false
window: 2
ahead_ops: 1
wide: 2
retention: 16.618881361s
mixed: 33
files: 6
timing: {}
nodes:
  - {core: core-1, drift: 6.25ppm}
  - {core: core-2, drift: -17.5ppm}
  - {core: core-3, drift: 45.25ppm}
  - {edge: edge-1, guests: 32.716629651s, drift: -44.75ppm, ntp: true, site: yard}
  - {edge: edge-2, guests: 2.053709288s, drift: 25ppm, ntp: true, site: yard}
  - {edge: edge-3, guests: 27.222734216s, drift: -21.75ppm, join: 5.28670047s, compress: true, site: yard}
  - {edge: edge-4, guests: 2.00039544s, drift: 17.5ppm, ntp: true, join: 23.044975323s, site: shop}
  - {edge: edge-5, guests: 35.399910122s, drift: -28.75ppm, clock: 444.626485ms, site: shop}
links:
  default: {delay: 43.584238ms, jitter: 8.151833ms}
time: {poll: 9.58301095s, servers: [{name: ntp-1, delay: 10.038797ms, jitter: 7.862342ms}, {name: ntp-2, delay: 12.259812ms, jitter: 880.896µs}, {name: ntp-3, delay: 90.533972ms, jitter: 55.054596ms, loss: 9.374036001078671%}, {name: ntp-4, delay: 14.317865ms, jitter: 9.474387ms}, {name: ntp-5, delay: 20.213578ms, jitter: 14.848834ms}]}
workload: {clients: 5, sessions: 6, every: 1.771757101s, batch: 1, spaces: [default, store-42], roam: 10.279060182188715%, same: 66.1471167352899%, keyed: 26.884643933444663%, reuse: 24.559515472228124%, core: 42.583754765537263%, large: 5.1134833108767215%, mix: {open: 6, append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 6, erase: 1, read: 12, changes: 1}, ttl: 6.741427393s, nodes: [edge-3]}
calls:
  - {at: 2.492246788s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 4.397860152s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 5.238060591s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 7.975545748s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 11.951290052s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 12.331694253s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.979s}, {after: 9.633s, node: edge-4}]}
  - {at: 14.670418405s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 15.661839524s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 4.491s, node: edge-5}]}
  - {at: 15.875429957s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 16.850805141s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 2.604s, node: edge-2}, {after: 9.992s}]}
  - {at: 18.186543443s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 19.469169445s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.537s}, {after: 7.018s}]}
  - {at: 20.085885379s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 21.012027939s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 8.406s}, {after: 14.505s}]}
  - {at: 22.411963073s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 22.874873453s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 23.033506917s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.804s, node: edge-1, always: true}]}
  - {at: 23.491520836s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 23.948532912s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 24.183104802s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 25.725294874s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 25.725938859s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 27.601861164s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 27.924178327s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 28.517054238s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 29.357650085s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 30.045152004s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 31.045797272s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 38.537865184s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 9.036s}, {after: 17.41s, node: edge-4}]}
  - {at: 40.560697273s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 44.55345298s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 7.208s}, {after: 12.786s}]}
  - {at: 44.764924507s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 46.007347752s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 46.0869099s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 47.570816087s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.708s, always: true}]}
  - {at: 48.047106152s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 49.872087684s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 54.192372331s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 54.60631719s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 55.371002299s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 55.594018868s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 4.209s, node: edge-2, always: true}]}
  - {at: 56.441443897s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 56.604192805s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 59.828824434s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m2.097112749s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m3.49200464s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
faults:
  - {at: 8.768139773s, for: 8.859604252s, crash: {nodes: [edge-3]}}
  - {at: 9.578945092s, for: 30.685666258s, clone: {nodes: [edge-3], ago: 17.580386526s, silent: true}}
  - {at: 10.770134928s, for: 8.97979401s, crash: {nodes: [edge-5]}}
  - {at: 15.317153223s, for: 159.701899ms, crash: {nodes: [core-1]}}
  - {at: 29.790311405s, for: 7.299829098s, partition: {nodes: [edge-3]}}
  - {at: 31.576407486s, for: 21.591410363s, clone: {nodes: [edge-3], ago: 16.667465235s, silent: true}}
  - {at: 33.350985329s, for: 6.753261037s, crash: {nodes: [core-1]}}
  - {at: 35.777376101s, for: 4.024666189s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 36.793579081s, for: 40.190447261s, partition: {nodes: [edge-3]}}
  - {at: 41.566501364s, for: 532.729842ms, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 45.973879727s, for: 2.164863453s, fsync_error: {nodes: [edge-1]}}
  - {at: 52.010821547s, retire: {nodes: [edge-1]}}
  - {at: 52.032086884s, for: 881.439172ms, wipe_streams: {nodes: [core-1], ago: 5.29508241s}}
expect: {converge: true}
