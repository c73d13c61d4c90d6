# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 15.054726399s
settle: 4m
required: 0
messages: true
frame_ops: 1
open_batches: 1
ahead_ops: 1
wide: 1
mixed: 28
timing: {}
nodes:
  - {core: core-1, drift: -12.75ppm}
  - {core: core-2, drift: 18.75ppm}
  - {core: core-3, drift: -19ppm}
  - {edge: edge-1, spaces: ["*"], drift: 13.75ppm, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 48ppm, ntp: true}
links:
  default: {delay: 15.444654ms, jitter: 553.218µs, loss: 4.583217440932729%, burst: {enter: 1.0091914033142184%, leave: 25.572776114591117%, bad: 48.43761042540379%, good: 0%}, duplicate: 3.410414952305412%, reorder: 16.27410672165962%, corrupt: 1.1310206493729767%}
time: {poll: 1.196146663s, servers: [{name: ntp-1, delay: 13.079384ms, jitter: 13.079384ms}]}
workload: {clients: 4, sessions: 6, every: 1.776825939s, batch: 2, spaces: [default, store-42], roam: 9.419924043990771%, same: 80.6155825417231%, keyed: 95.70445402898149%, core: 39.299261912886085%, reply: 31.28740107325865%, after: 100%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 24, move: 3, read: 12}, ttl: 38.813027171s, nodes: [edge-2, edge-2]}
calls:
  - {at: 484.006776ms, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.33892984s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1.38148891s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 1.555143694s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 3.332046555s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 4.204860072s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 3.768s}]}
  - {at: 5.053327903s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 6.05049878s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 7.184382189s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 8.404450441s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 9.310548367s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.192s, node: edge-2}, {after: 4.558s}]}
  - {at: 11.303119565s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 11.504003659s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 11.858694079s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 12.547709688s, client: typist0, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 673ms}, {after: 5.243s, node: edge-1}]}
  - {at: 13.916117722s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 14.526378664s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
faults:
  - {at: 90.973607ms, for: 10.044675744s, crash: {nodes: [core-3]}}
  - {at: 203.935863ms, for: 226.577312ms, stop: {nodes: [edge-2]}}
  - {at: 949.821281ms, for: 5.755770821s, clone: {nodes: [edge-2], ago: 1.841443499s}}
  - {at: 2.189463768s, for: 2.881840799s, partition: {nodes: [edge-2]}}
  - {at: 3.596087736s, for: 7.527363199s, partition: {nodes: [edge-1, edge-2]}}
  - {at: 4.071304567s, for: 23.578717571s, crash: {nodes: [edge-2]}}
  - {at: 4.071304567s, for: 855.709336ms, crash: {nodes: [edge-2]}}
  - {at: 4.977115295s, for: 945.539843ms, crash: {nodes: [edge-2]}}
  - {at: 5.309035253s, for: 161.816755ms, partition: {nodes: [core-1], from: [core-2], direction: to}}
  - {at: 7.112314564s, for: 345.938144ms, partition: {nodes: [core-1], direction: from}}
  - {at: 9.42166577s, for: 274.443968ms, crash: {nodes: [edge-2]}}
  - {at: 9.488468023s, for: 218.563107ms, upgrade: {nodes: [core-3]}}
  - {at: 9.707307221s, for: 1s, restore: {nodes: [core-3], ago: 7.23097133s}}
  - {at: 9.793640703s, for: 207.432924ms, stream_loss: {nodes: [core-1, core-2, core-3], count: 49}}
  - {at: 9.996353167s, for: 760.399099ms, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 10.043079452s, for: 585.659591ms, crash: {nodes: [edge-2]}}
  - {at: 11.123450935s, for: 3.763681599s, degrade: {nodes: [edge-1, edge-2], bandwidth: 9917B/s}}
  - {at: 11.863708489s, for: 1.244178116s, clog: {nodes: [core-2, core-3, edge-1], from: [core-2], direction: from}}
  - {at: 11.935672031s, for: 684.577167ms, stop: {nodes: [edge-2]}}
  - {at: 13.67959498s, for: 3.470503718s, clog: {nodes: [core-2, core-3]}}
  - {at: 13.755933284s, for: 423.806441ms, crash: {nodes: [edge-2]}}
  - {at: 14.407555852s, for: 4.637060356s, crash: {nodes: [core-1]}}
  - {at: 14.671703509s, for: 2.537606508s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 14.82940985s, for: 571.134882ms, crash: {nodes: [edge-2]}}
expect: {converge: true}
