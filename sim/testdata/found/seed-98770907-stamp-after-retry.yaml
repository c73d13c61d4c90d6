# A client sees one try of a write, which is lost, and the retry gets a later stamp. The next write need not follow that stamp.
drawn: true
name: ""
shows: ""
length: 1m11.418358031s
settle: 4m
required: 0
messages: false
budget: 2
small_limits: true
ahead_ops: 1
wide: 2
labels: 28
rollouts: 2
timing: {}
nodes:
  - {core: core-3, drift: -7.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 8.5ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: -8.5ppm, clock: 14m58.837937796s}
  - {edge: edge-4, spaces: ["*"], drift: 40.5ppm, ntp: true, site: kiosk}
  - {edge: edge-5, spaces: ["*"], drift: 45.5ppm, clock: -586.007799ms, join: 21.613709041s, compress: true, site: kiosk}
links:
  default: {delay: 97ms, jitter: 0s}
time: {poll: 2.61379541s, servers: [{name: ntp-1, delay: 22.536407ms, jitter: 1.269431ms, loss: 13.679472098693213%}, {name: ntp-2, delay: 45.251564ms, jitter: 36.722571ms}, {name: ntp-3, delay: 78.772977ms, jitter: 73.002809ms, loss: 14.51020059571502%}, {name: ntp-4, delay: 5.206602ms, jitter: 1.644472ms, loss: 14.48726813913551%}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 5.992783551s, client: c1, node: edge-2, append: s0, space: default, keyed: true}
  - {at: 23.257911704s, client: c1, node: edge-2, append: s0, space: default, target: 1, batch: 4, keyed: true, retries: [{after: 5.809s, node: edge-4, always: true}, {after: 10.111s, node: edge-5}]}
  - {at: 25.540743963s, client: kiosk, node: edge-4, open: kiosk, space: default}
  - {at: 36.804475047s, client: c0, node: edge-5, edit: s0, space: default, target: 5, keyed: true}
  - {at: 42.785876008s, client: c0, node: edge-5, insert: s0, space: default, target: 5, keyed: true}
faults:
  - {at: 3.44824085s, for: 44.185006226s, partition: {nodes: [edge-4, edge-5]}}
  - {at: 47.347581553s, leave: {nodes: [edge-4]}}
  - {at: 47.633247076s, for: 45.647873618s, degrade: {nodes: [edge-5], delay: 475.864097ms, jitter: 0s, bandwidth: 16258B/s}}
  - {at: 1m4.934136538s, leave: {nodes: [edge-1, edge-2, edge-4, edge-5]}}
expect: {converge: true}
