# A core of one grows while an edge is cut off: the receipt of one store must not free its outbox.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 2m21.370525359s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: 32ppm}
  - {core: core-2, drift: 19.5ppm, join: 1m18.259085968s}
  - {core: core-3, drift: 7.5ppm, join: 1m18.259085968s}
  - {edge: edge-1, spaces: ["*"], drift: 44.25ppm, clock: -9h51m40.590774012s}
links:
  default: {delay: 115ms, jitter: 0s}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1m38.030260303s, client: c2, node: edge-1, append: s0, space: default, target: 1, keyed: true}
faults:
  - {at: 47.818678239s, for: 1m50.02686501s, partition: {nodes: [core-2, core-3, edge-1]}}
  - {at: 1m5.041583462s, for: 4m51.04890253s, partition: {nodes: [core-2, edge-1], direction: from}}
expect: {converge: true}
