# A clone with memory kept its origin at a site with neighbours. An edge showed a message without a write that came before it.
drawn: true
name: ""
shows: ""
length: 34.947936051s
settle: 4m
required: 0
messages: false
tool_calls: 9
timing: {}
nodes:
  - {core: core-1, drift: 25.25ppm}
  - {core: core-2, drift: -26.25ppm}
  - {core: core-3, drift: -2.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 23.75ppm, ntp: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -4.25ppm, ntp: true, site: shop}
  - {edge: edge-4, drift: 21.75ppm, ntp: true, site: shop}
  - {edge: edge-5, drift: 12.75ppm, site: shop}
links:
  default: {delay: 28ms, jitter: 0s}
time: {poll: 1.054261431s, servers: [{name: ntp-4, delay: 11.943796ms, jitter: 11.943796ms, conduct: lying, by: 23.65734ms, from: 10.344642871s, for: 31.24182298s}, {name: ntp-1, delay: 122.778814ms, jitter: 122.778814ms, conduct: lying, by: 204.802595ms, from: 9.539646808s, for: 1.645466778s}, {name: ntp-5, delay: 71.771592ms, jitter: 71.631512ms, loss: 12.827027241121178%}, {name: ntp-3, delay: 37.119168ms, jitter: 37.119168ms, loss: 2.6027356260695356%}, {name: ntp-2, delay: 13.687253ms, jitter: 13.687253ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 18.79813628s, client: c0, node: edge-1, patch: s0, space: default, target: 5, keyed: true}
  - {at: 24.250164254s, client: c0, node: edge-1, append: s0, space: default, keyed: true}
  - {at: 26.962497254s, client: c0, node: edge-1, read: s0, space: default, target: 6, keyed: true}
  - {at: 27.007516153s, client: c0, node: edge-1, append: s0, space: default, target: 7, keyed: true}
  - {at: 27.234570571s, client: c0, node: edge-1, append: s0, space: default, keyed: true}
  - {at: 27.334015774s, client: c0, node: edge-1, append: s0, space: default, target: 2, batch: 1, keyed: true}
  - {at: 27.453220279s, client: c0, node: edge-1, append: s0, space: default, target: 3, batch: 1, core: true, keyed: true, retries: [{after: 222ms}]}
  - {at: 32.040049262s, client: c2, node: edge-4, edit: s0, space: default, target: 7, keyed: true}
faults:
  - {at: 12.337767954s, for: 1.232828969s, stop: {nodes: [edge-1]}}
  - {at: 15.527116476s, for: 12.087312323s, partition: {nodes: [edge-1]}}
  - {at: 17.345521017s, for: 15.332494234s, clone: {nodes: [edge-1], ago: 1.789655735s, silent: true, memory: true}}
  - {at: 19.594266511s, for: 1.712685527s, stop: {nodes: [edge-1]}}
expect: {converge: true}
