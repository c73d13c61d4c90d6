# The first op of a keyed batch is given up, and a retry makes all ops of the batch again.
# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 5m
settle: 4m
required: 0
messages: true
small_limits: true
ahead_ops: 1
tool_calls: 4
timing: {}
nodes:
  - {core: core-1, drift: 40.5ppm}
  - {core: core-2, drift: 25.5ppm}
  - {core: core-3, drift: 33.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 30.75ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-2, drift: 45.5ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -2ppm, ntp: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: 34ppm, site: shop}
  - {edge: edge-5, drift: -7.5ppm, ntp: true, site: shop}
links:
  default: {delay: 64.34423ms, jitter: 41.689464ms, corrupt: 0.1%}
time: {poll: 15.32438977s, servers: [{name: ntp-2, delay: 2.513295ms, jitter: 698.979µs, loss: 26.6316581945418%, conduct: lying, by: 185.490331ms, from: 11.614933941s, for: 45.147712042s}, {name: ntp-1, delay: 38.62778ms, jitter: 4.752431ms, conduct: slowing, from: 1.824984037s, for: 5.456176965s}, {name: ntp-4, delay: 40.659463ms, jitter: 677.869µs}, {name: ntp-5, delay: 1.518573ms, jitter: 44.675µs, loss: 9.678545947294495%}, {name: ntp-3, delay: 91.39368ms, jitter: 39.210703ms}]}
workload: {clients: 3, sessions: 6, every: 8.74727944s, batch: 3, spaces: [default, store-42], roam: 20%, same: 46.63799269358847%, keyed: 70%, late: 50%, if_match: 5.0325247762425925%, core: 3.511142213296503%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, erase: 1, read: 12}}
calls:
  - {at: 1m19.515036358s, client: unlucky, node: edge-3, append: s0, space: default}
  - {at: 1m28.890036358s, client: unlucky, node: edge-3, append: s0, space: default}
  - {at: 1m38.265036358s, client: unlucky, node: edge-3, append: s0, space: default, keyed: true}
faults:
  - {at: 37.452399695s, for: 1m13.456999485s, bit_flip: {nodes: [core-3], class: run}}
  - {at: 1m3.798421845s, for: 13.119131839s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 1m10.140036358s, for: 1m15s, partition: {nodes: [edge-3], from: [core-1, core-2, core-3]}}
  - {at: 1m11.154851641s, for: 4m49.178456413s, partition: {nodes: [core-2, core-3, edge-1, edge-2, edge-3, edge-5]}}
  - {at: 1m19.219743052s, for: 1.180239131s, stop: {nodes: [edge-4]}}
  - {at: 1m26.012271659s, for: 3m15.832065048s, partition: {nodes: [edge-1, edge-2]}}
  - {at: 1m32.50877817s, for: 1s, restore: {nodes: [edge-4], ago: 12.698915553s, silent: true}}
  - {at: 1m42.39197602s, for: 25.59026073s, slow_disk: {nodes: [edge-5], by: 4.414431666s}}
  - {at: 1m45.782474868s, for: 2.221620185s, stop: {nodes: [edge-4]}}
  - {at: 1m47.163514795s, for: 12.22119278s, flap: {nodes: [core-1, edge-2, edge-4], up: 5.626681682s, down: 1.732594944s}}
  - {at: 1m47.640036358s, bit_flip: {nodes: [edge-3], class: unsent}}
  - {at: 1m57.015036358s, bit_flip: {nodes: [edge-3], class: unsent}}
  - {at: 2m17.429321097s, for: 2.333871086s, stop: {nodes: [edge-4]}}
  - {at: 2m51.582453699s, for: 1m37.431695244s, clone: {nodes: [edge-4], ago: 32.986197059s, silent: true}}
  - {at: 3m22.280624624s, for: 2.531424643s, stop: {nodes: [edge-4]}}
  - {at: 3m22.90282348s, for: 35.12269101s, clock_step: {nodes: [edge-2], by: -10620h49m59.514016801s}}
  - {at: 3m25.76681806s, for: 23.116749547s, partition: {nodes: [core-1, core-3, edge-1, edge-3, edge-4, edge-5], direction: to}}
  - {at: 3m29.127286015s, for: 29.558940115s, slow_disk: {nodes: [edge-3], by: 1.94986665s}}
  - {at: 3m34.70362873s, for: 50.303464945s, bit_flip: {nodes: [edge-1], class: session}}
  - {at: 3m40.234903933s, for: 1.88064585s, stop: {nodes: [edge-4]}}
  - {at: 4m38.402252338s, for: 2.883187662s, stop: {nodes: [edge-4]}}
expect: {converge: true}
