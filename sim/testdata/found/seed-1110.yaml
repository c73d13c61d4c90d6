# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m3.983515421s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-2, drift: 49ppm}
  - {edge: edge-4, drift: -34ppm}
links:
  default: {delay: 31ms, jitter: 0s}
time: {poll: 1.415933509s, servers: [{name: ntp-5, delay: 57.632935ms, jitter: 53.530564ms, conduct: lying, by: 6m55.75123995s, from: 27.937258107s, for: 1m9.899654553s}, {name: ntp-2, delay: 23.910551ms, jitter: 23.490516ms, conduct: slowing, from: 28.485776678s, for: 23.070870183s}, {name: ntp-1, delay: 10.093828ms, jitter: 9.626622ms, loss: 19.920522506806457%}, {name: ntp-4, delay: 3.606236ms, jitter: 1.765201ms}, {name: ntp-3, delay: 3.867401ms, jitter: 345.233µs}]}
calls:
  - {at: 1ms, client: opener, node: edge-4, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: store-42, keyed: true, order: turns}
  - {at: 44.051718596s, client: c3, node: edge-4, append: s0, space: store-42, target: 3, batch: 1}
  - {at: 45.308613675s, client: c3, node: edge-4, append: s3, space: store-42, target: 3, batch: 1}
  - {at: 45.689582541s, client: c5, node: edge-4, append: s3, space: store-42, target: 1}
  - {at: 55.655949773s, client: c3, node: edge-4, append: s0, space: store-42, target: 3, batch: 1}
  - {at: 56.120923178s, client: c3, node: edge-4, redact: s0, space: store-42, target: 7}
faults:
  - {at: 46.907027062s, for: 11.354130254s, partition: {nodes: [edge-4]}}
  - {at: 47.811928157s, for: 37.209756917s, clone: {nodes: [edge-4], ago: 2.139083894s, silent: true}}
expect: {converge: true}
