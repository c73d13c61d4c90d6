# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: "An op that a copied edge wrote is at one core node only, which gives way to the others when the copy is gone."
length: 16.094457288s
settle: 4m
required: 0
messages: false
budget: 2
spread_leaders: true
timing: {}
nodes:
  - {core: core-1, drift: 21ppm}
  - {core: core-2, drift: 23.25ppm}
  - {core: core-3, drift: -12.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -7ppm, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -4.25ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: 22.25ppm, clock: -804.801663ms, compress: true}
links:
  default: {delay: 1.022636ms, jitter: 809.519µs, loss: 2.493416851966772%}
  between:
    - {nodes: [edge-3], delay: 179.837557ms, jitter: 178.091013ms, loss: 4.9298703467215294%, bandwidth: 33020B/s}
time: {poll: 15.272235657s, servers: [{name: ntp-1, delay: 5.358343ms, jitter: 4.356567ms}, {name: ntp-2, delay: 40.097012ms, jitter: 33.350997ms}, {name: ntp-3, delay: 1.136546ms, jitter: 757.491µs, loss: 23.860204976867594%}, {name: ntp-4, delay: 42.545639ms, jitter: 42.088751ms}, {name: ntp-5, delay: 52.206839ms, jitter: 26.535039ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 27.045391077s}
  - {at: 1ms, client: opener, node: core-1, open: s0, space: store-42, keyed: true, order: turns, ttl: 27.045391077s}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns, ttl: 27.045391077s}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: store-42, keyed: true, order: turns, ttl: 27.045391077s}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: default, keyed: true, order: chat, ttl: 27.045391077s}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: store-42, keyed: true, order: chat, ttl: 27.045391077s}
  - {at: 4ms, client: opener, node: edge-2, open: s3, space: default, keyed: true, order: turns, ttl: 27.045391077s}
  - {at: 4ms, client: opener, node: edge-2, open: s3, space: store-42, keyed: true, order: turns, ttl: 27.045391077s}
  - {at: 951.753911ms, client: c3, node: core-2, patch: s0, space: store-42, target: 3, keyed: true}
  - {at: 966.178465ms, client: c2, node: core-1, append: s0, space: default, target: 3, batch: 1}
  - {at: 1.775199866s, client: c2, node: core-1, redact: s0, space: default, target: 4, keyed: true}
  - {at: 1.81775067s, client: c3, node: core-3, move: s4, space: store-42, target: 1, if_match: true, to: active}
  - {at: 2.068384086s, client: c0, node: core-1, patch: s0, space: default, target: 7}
  - {at: 2.647032296s, client: c1, node: core-1, move: s0, space: store-42, target: 3, to: paused}
  - {at: 3.454331513s, client: c3, node: edge-2, insert: s0, space: store-42, target: 5}
  - {at: 3.499090238s, client: c1, node: core-1, append: s0, space: store-42, target: 5, batch: 1}
  - {at: 3.613154969s, client: c2, node: core-1, append: s0, space: default, target: 7, batch: 1}
  - {at: 3.622661774s, client: c1, node: core-1, append: s0, space: store-42, target: 3, batch: 1, if_match: true}
  - {at: 3.805573462s, client: c0, node: core-1, append: s3, space: default, target: 3, batch: 1}
  - {at: 4.021668171s, client: c1, node: core-1, append: s0, space: store-42, target: 7}
  - {at: 4.071784662s, client: c0, node: core-1, patch: s0, space: default, target: 4, keyed: true}
  - {at: 8.736499463s, client: c1, node: edge-2, append: s0, space: store-42, target: 2, batch: 1}
  - {at: 8.851722096s, client: c1, node: edge-2, patch: s1, space: store-42, target: 6}
  - {at: 10.213343363s, client: c0, node: edge-2, append: s0, space: default, target: 1, keyed: true}
  - {at: 11.011061669s, client: c1, node: edge-2, append: s0, space: store-42, target: 4, batch: 1}
  - {at: 12.236776809s, client: c1, node: edge-2, append: s0, space: store-42, target: 6, batch: 1}
  - {at: 12.421497974s, client: c1, node: edge-2, append: s3, space: store-42, target: 3, keyed: true}
  - {at: 12.525380262s, client: c0, node: edge-2, append: s0, space: default, target: 4, batch: 1}
  - {at: 14.026774387s, client: c0, node: edge-2, append: s1, space: default, target: 6, batch: 1, if_match: true}
faults:
  - {at: 3.463788241s, for: 10.626905688s, crash: {nodes: [edge-2]}}
  - {at: 4.177710196s, for: 5.307818656s, crash: {nodes: [core-1]}}
  - {at: 4.992753379s, for: 9.231764146s, clone: {nodes: [edge-2], ago: 1.245070024s, silent: true}}
  - {at: 6.033137547s, for: 9.333290276s, fsync_error: {nodes: [edge-3]}}
  - {at: 7.311296924s, for: 6.193832592s, crash: {nodes: [core-3]}}
  - {at: 13.030442743s, for: 11.185917717s, stream_loss: {nodes: [core-1, core-2, core-3], count: 89}}
  - {at: 13.458014566s, for: 10.158523745s, clone: {nodes: [edge-2], ago: 1.315264945s, silent: true}}
  - {at: 13.769018896s, for: 10.770137988s, partition: {nodes: [core-2]}}
expect: {converge: true}
