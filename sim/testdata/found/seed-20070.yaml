# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 49.541973597s
settle: 4m
required: 0
messages: false
timing: {}
nodes:
  - {core: core-3, drift: 41.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 40ppm, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: -1.25ppm, clock: 11h41m25.815275766s, ntp: true, site: shop}
links:
  default: {delay: 135ms, jitter: 0s}
time: {poll: 1.832360956s, servers: [{name: ntp-5, delay: 33.330451ms, jitter: 32.139266ms, conduct: mute, from: 53.716486ms, for: 6.467170631s}, {name: ntp-1, delay: 27.716425ms, jitter: 5.382675ms, conduct: mute, from: 49.110971049s, for: 28.511629166s}, {name: ntp-4, delay: 54.941403ms, jitter: 39.65363ms}, {name: ntp-2, delay: 33.498416ms, jitter: 23.519053ms}, {name: ntp-3, delay: 4.775333ms, jitter: 4.654129ms}]}
calls:
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: default, keyed: true, order: turns}
  - {at: 17.647232222s, client: c1, node: edge-1, insert: s3, space: default, target: 5, keyed: true}
  - {at: 34.600033389s, client: c3, node: edge-1, append: s3, space: default, target: 2}
faults:
  - {at: 9.94096136s, for: 39.199017564s, partition: {nodes: [edge-1, edge-2]}}
  - {at: 21.218930026s, for: 10.491011961s, stop: {nodes: [edge-1]}}
  - {at: 44.485048112s, for: 186.994952ms, restore: {nodes: [edge-1], ago: 13.475535381s}}
expect: {converge: true}
