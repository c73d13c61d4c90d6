# A client edits a message at one copy of an edge and tries again at the other, where the same number is another message.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 38.881195426s
settle: 4m
required: 0
messages: false
budget: 1
timing: {}
nodes:
  - {core: core-3, drift: 3ppm}
  - {edge: edge-4, spaces: ["*"], drift: -40ppm, compress: true}
links:
  default: {delay: 2ms, jitter: 0s}
time: {poll: 14.919239712s, servers: [{name: ntp-1, delay: 25.352459ms, jitter: 22.81692ms, conduct: lying, by: -117.326726ms, from: 54.03114658s, for: 21.45504607s}, {name: ntp-3, delay: 1.158518ms, jitter: 885.715µs}, {name: ntp-2, delay: 11.162197ms, jitter: 2.970464ms}, {name: ntp-4, delay: 3.69073ms, jitter: 1.312716ms}]}
calls:
  - {at: 2ms, client: opener, node: edge-4, open: s1, space: default, keyed: true, order: turns}
  - {at: 16.370098931s, client: c2, node: edge-4, append: s1, space: default, target: 3, batch: 1}
  - {at: 17.138532573s, client: c0, node: edge-4, read: s0, space: default, target: 6}
  - {at: 17.143874387s, client: c2, node: edge-4, append: s1, space: default, target: 7, reuse: true}
  - {at: 22.245978245s, client: c2, node: edge-4, edit: s1, space: default, target: 5, core: true, keyed: true, retries: [{after: 8.652s, node: edge-4, always: true}, {after: 14.795s, always: true}]}
faults:
  - {at: 14.988059893s, for: 19.361495084s, partition: {nodes: [edge-4]}}
  - {at: 15.35817118s, for: 52.728456354s, clone: {nodes: [edge-4], ago: 11.027572399s, silent: true}}
expect: {converge: true}
