# A message with a key is redacted, and then copied to the next session under another id.
# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 57.169375998s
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
  - {core: core-3, drift: 45.25ppm}
  - {edge: edge-3, guests: 27.222734216s, drift: -21.75ppm, join: 5.28670047s, compress: true, site: yard}
links:
  default: {delay: 44ms, jitter: 0s}
time: {poll: 9.58301095s, servers: [{name: ntp-1, delay: 10.038797ms, jitter: 7.862342ms}, {name: ntp-2, delay: 12.259812ms, jitter: 880.896µs}, {name: ntp-3, delay: 90.533972ms, jitter: 55.054596ms, loss: 9.374036001078671%}, {name: ntp-4, delay: 14.317865ms, jitter: 9.474387ms}, {name: ntp-5, delay: 20.213578ms, jitter: 14.848834ms}]}
calls:
  - {at: 16.536668672s, client: c4, node: edge-3, open: s0, space: default, target: 6, keyed: true, order: turns, ttl: 6.741427393s}
  - {at: 50.932335089s, client: c2, node: edge-3, redact: s0, space: default, target: 5, keyed: true, retries: [{after: 3.486s}, {after: 9.709s, always: true}]}
  - {at: 54.788606332s, client: c2, node: edge-3, open: s0, space: default, target: 1, order: turns, ttl: 6.741427393s}
  - {at: 55.034530535s, client: c0, node: edge-3, append: s0, space: default, target: 3, keyed: true}
faults:
  - {at: 36.793579081s, for: 40.190447261s, partition: {nodes: [edge-3]}}
expect: {converge: true}
