# An edge did not know after a restart that the core had what it was asked about.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m19.866720828s
settle: 4m
required: 0
messages: false
timing: {}
nodes:
  - {core: core-1, drift: 0.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 7.25ppm, compress: true}
  - {edge: edge-2, drift: -48.25ppm, ntp: true}
links:
  default: {delay: 2ms, jitter: 0s}
time: {poll: 14.716124254s, servers: [{name: ntp-1, delay: 30.753431ms, jitter: 3.378471ms, conduct: denying, from: 22.769271625s, for: 1.730616381s}, {name: ntp-5, delay: 5.846922ms, jitter: 659.165µs, conduct: lying, by: 35.260893ms, from: 25.956007781s, for: 21.281855553s}, {name: ntp-4, delay: 9.12833ms, jitter: 7.47333ms, loss: 26.85530478950054%}, {name: ntp-2, delay: 4.597771ms, jitter: 2.052851ms}, {name: ntp-3, delay: 7.087981ms, jitter: 1.883558ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: core-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 1m3.288257057s, client: c0, node: edge-1, append: s0, space: default, target: 1, batch: 1, if_match: true}
  - {at: 1m7.567048631s, client: c3, node: edge-1, append: s0, space: store-42, target: 4, batch: 1}
  - {at: 1m15.469630149s, client: c3, node: edge-1, append: s0, space: store-42, batch: 1, core: true, keyed: true, retries: [{after: 4.502s}, {after: 10.594s, node: edge-1, always: true}]}
faults:
  - {at: 1m8.133988783s, for: 4.339441897s, lose_synced: {nodes: [edge-1], ago: 30.252307058s, silent: true}}
  - {at: 1m16.179150911s, for: 21.551844829s, crash: {nodes: [edge-1]}}
expect: {converge: true}
