# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 3m49.6875s
settle: 4m
required: 0
messages: true
ahead_ops: 1
retention: 1m34.946223594s
mixed: 50
files: 4
timing: {}
nodes:
  - {core: core-1, drift: -15.75ppm}
  - {core: core-2, drift: -28.75ppm}
  - {edge: edge-4, spaces: ["*"], drift: -36.5ppm, ntp: true, compress: true, site: yard}
  - {edge: edge-5, spaces: ["*"], drift: -47.5ppm, ntp: true, site: shop}
links:
  default: {delay: 35ms, jitter: 0s}
time: {poll: 4.753294582s, servers: [{name: ntp-1, delay: 1.349091ms, jitter: 1.10986ms}, {name: ntp-2, delay: 3.854181ms, jitter: 3.512447ms}, {name: ntp-3, delay: 21.347396ms, jitter: 8.626026ms, loss: 14.739720091479538%}, {name: ntp-4, delay: 28.231596ms, jitter: 1.756585ms, loss: 13.511560519881566%}, {name: ntp-5, delay: 11.548437ms, jitter: 11.259106ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 21.417793879s}
  - {at: 14.6797275s, client: c0, node: core-1, append: s0, space: default, target: 2, keyed: true}
  - {at: 16.820035769s, client: c2, node: edge-4, patch: s0, space: default, target: 1, core: true, keyed: true, retries: [{after: 3m43.155616106s, always: true}]}
  - {at: 37.391348125s, client: c0, node: core-1, edit: s0, space: default, target: 7, keyed: true}
  - {at: 1m49.405120802s, client: c0, node: core-1, patch: s0, space: default, target: 1}
  - {at: 1m56.549629838s, client: c2, node: edge-4, open: s0, space: default, target: 7, keyed: true, order: turns, ttl: 21.417793879s}
  - {at: 2m24.289518946s, client: c4, node: core-1, append: s0, space: default, keyed: true}
  - {at: 2m29.617767261s, client: c2, node: edge-5, edit: s0, space: default, target: 6, keyed: true}
  - {at: 2m50.2428319s, client: c4, node: core-1, append: s0, space: default, keyed: true}
  - {at: 2m58.03765545s, client: c4, node: core-1, redact: s0, space: default, target: 3}
  - {at: 3m19.922954019s, client: c4, node: edge-5, append: s0, space: default, target: 4, batch: 1, keyed: true, reuse: true}
  - {at: 3m40.166151021s, client: c4, node: core-1, append: s0, space: default, target: 7, keyed: true}
faults:
  - {at: 6.763985271s, for: 1m49.007373165s, partition: {nodes: [edge-4, edge-5], from: [core-1, core-2]}}
expect: {converge: true}
