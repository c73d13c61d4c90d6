# Found: the oracle took an op that was stored again after a fork for a retry of every cleared write without a key.
drawn: true
name: ""
shows: ""
length: 1m
settle: 4m
required: 0
messages: false
ahead_ops: 1
retention: 6.77579838s
mixed: 47
files: 2
labels: 32
timing: {}
nodes:
  - {core: core-1, drift: -41.5ppm}
  - {core: core-2, drift: 30.75ppm}
  - {core: core-3, drift: 48ppm}
  - {edge: edge-1, spaces: ["*"], drift: -18.75ppm, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 47.75ppm, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 11.5ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 19.75ppm, clock: -52.03989992s, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: 22.75ppm}
links:
  default: {delay: 97.374097ms, jitter: 24.961547ms, corrupt: 1.578177376120486%}
time: {poll: 11.531597677s, servers: [{name: ntp-1, delay: 59.340034ms, jitter: 37.475526ms}, {name: ntp-2, delay: 3.553635ms, jitter: 1.78µs}, {name: ntp-3, delay: 2.764101ms, jitter: 1.071303ms, loss: 24.75832038094219%}, {name: ntp-4, delay: 31.612794ms, jitter: 26.352415ms}, {name: ntp-5, delay: 1.22771ms, jitter: 801.581µs}]}
workload: {clients: 6, sessions: 6, every: 684.505026ms, batch: 4, spaces: [default, store-42], roam: 1.1040340719221954%, same: 78.56119570729445%, keyed: 48.89201046590447%, core: 33.37271733554081%, reply: 17.640819364073362%, after: 100%, mix: {open: 6, append: 50, patch: 15, add: 6, remove: 0, move: 6, read: 12}, ttl: 5.001643788s, at_cores: true, nodes: [edge-4]}
calls:
  - {at: 11s, client: pile, node: edge-1, open: pile, space: default, keyed: true}
  - {at: 11.125s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 11.25s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 11.375s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 11.5s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 11.625s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 11.75s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 11.875s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 12s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 12.125s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 12.25s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 12.375s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 12.5s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 12.625s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 12.75s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 12.875s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 13s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 13.125s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 13.25s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 13.375s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 13.5s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 13.625s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 13.75s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 13.875s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 14s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 14.125s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 14.25s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 14.375s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 14.5s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 14.625s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 14.75s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 14.875s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 15s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 15.125s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 15.25s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 15.375s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 15.5s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 15.625s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 15.75s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 15.875s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 16s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 16.125s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 16.25s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 16.375s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 16.5s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 16.625s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 16.75s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 16.875s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 17s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 17.125s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 17.25s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 17.375s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 17.5s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 17.625s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 17.75s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 17.875s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 18s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 18.125s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 18.25s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 18.375s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 18.5s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 18.625s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 18.75s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 18.875s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 19s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 19.125s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 19.25s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 19.375s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 19.5s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 19.625s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 19.75s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 19.875s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 20s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 20.125s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 20.25s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 20.375s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 20.5s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 20.625s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 20.75s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
  - {at: 20.875s, client: pile, node: edge-1, append: pile, space: default, keyed: true}
faults:
  - {at: 5.334605493s, for: 8.779644839s, permanent: true, leave: {nodes: [edge-2]}}
  - {at: 8.653608163s, for: 22.116836081s, clone: {nodes: [edge-4], ago: 2.70978154s}}
  - {at: 8.653608163s, for: 42.116836081s, slow_disk: {nodes: [edge-4], by: 1.167462785s}}
  - {at: 9.36341774s, for: 4.463344329s, crash: {nodes: [core-1]}}
  - {at: 10s, for: 20s, partition: {nodes: [edge-1]}}
  - {at: 11.0625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 11.1875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 11.3125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 11.4375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 11.5625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 11.6875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 11.8125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 11.9375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 12.0625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 12.1875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 12.3125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 12.4375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 12.5625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 12.6875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 12.8125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 12.9375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 13.0625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 13.1875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 13.3125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 13.4375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 13.5625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 13.6875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 13.752222732s, for: 29.126069698s, stream_loss: {nodes: [core-1, core-2, core-3], count: 42}}
  - {at: 13.8125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 13.9375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 14.0625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 14.1875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 14.3125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 14.4375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 14.5625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 14.6875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 14.8125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 14.9375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 15.0625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 15.1875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 15.3125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 15.4375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 15.5625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 15.6875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 15.8125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 15.9375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 16.0625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 16.1875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 16.3125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 16.4375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 16.5625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 16.6875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 16.8125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 16.9375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 17.0625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 17.1875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 17.3125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 17.4375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 17.5625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 17.6875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 17.8125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 17.9375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 18.0625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 18.1875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 18.3125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 18.4375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 18.5625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 18.6875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 18.8125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 18.9375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 19.0625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 19.1875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 19.229829368s, for: 7.35681174s, degrade: {nodes: [core-1, core-2, edge-1, edge-2, edge-3, edge-4, edge-5], direction: from, delay: 751.055055ms, jitter: 240.416483ms, loss: {chance: 1.755701485790162%, correlation: 14.393747723750516%, keep_mean: true}, bandwidth: 90781B/s}}
  - {at: 19.3125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 19.4375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 19.5625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 19.6875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 19.8125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 19.9375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 20s, for: 30s, stop: {nodes: [core-2, edge-2]}}
  - {at: 20.0625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 20.1875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 20.3125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 20.4375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 20.5625s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 20.6875s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 20.8125s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 20.9375s, for: 31.25ms, stop: {nodes: [edge-1]}}
  - {at: 26.645867771s, for: 13.470275902s, degrade: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-4, edge-5], direction: to, delay: 767.595253ms, jitter: 244.912709ms, loss: {chance: 17.241568401518187%, correlation: 12.173296267296735%, keep_mean: true}, bandwidth: 19819B/s}}
  - {at: 32.843892796s, for: 6.510068965s, partition: {nodes: [core-1, core-2, core-3]}}
  - {at: 37.220019171s, for: 19.656289314s, clone: {nodes: [edge-4], ago: 1.999005726s, silent: true, memory: true, no_rtc: true}}
  - {at: 37.220019171s, for: 39.656289314s, slow_disk: {nodes: [edge-4], by: 1.811850173s}}
  - {at: 46.01426732s, for: 24.918772792s, flap: {nodes: [core-1, core-2, edge-1, edge-2, edge-3, edge-4], from: [edge-3], up: 1.183051558s, down: 8.575134484s}}
  - {at: 49.11477542s, for: 10.492338709s, stream_loss: {nodes: [core-1, core-2, core-3], count: 73}}
  - {at: 51.975202852s, for: 16.960772079s, partition: {nodes: [edge-1]}}
  - {at: 59.516663915s, leave: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
expect: {converge: true}
