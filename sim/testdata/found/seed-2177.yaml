# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 48.618396171s
settle: 4m
required: 0
messages: false
timing: {}
nodes:
  - {core: core-2, drift: 36.75ppm}
  - {core: core-3, drift: -18.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 5.75ppm}
  - {edge: edge-2, spaces: ["*"], drift: -2.75ppm}
  - {edge: edge-3, spaces: ["*"], drift: -10ppm}
  - {edge: edge-4, spaces: ["*"], drift: 40ppm}
  - {edge: edge-5, spaces: ["*"], drift: -1.25ppm}
links:
  default: {delay: 53ms, jitter: 0s}
time: {poll: 1.677931699s, servers: [{name: ntp-1, delay: 1.055546ms, jitter: 806.741µs}, {name: ntp-2, delay: 44.164344ms, jitter: 14.455699ms}, {name: ntp-3, delay: 17.23214ms, jitter: 12.184123ms}, {name: ntp-4, delay: 2.901999ms, jitter: 2.782377ms}]}
calls:
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: default, keyed: true, order: turns}
  - {at: 8.853144571s, client: c2, node: core-3, patch: s0, space: default, target: 6}
  - {at: 20.737155597s, client: c0, node: edge-4, append: s1, space: default, target: 5, batch: 1, if_match: true}
faults:
  - {at: 849.452246ms, for: 19.363319726s, crash: {nodes: [core-2]}}
  - {at: 10.084065927s, for: 8.418913062s, bit_flip: {nodes: [edge-4], class: any}}
  - {at: 24.135436344s, for: 6.666163246s, stop: {nodes: [core-2, core-3]}}
  - {at: 46.167185046s, for: 20.634688074s, wipe: {nodes: [edge-4], ago: 52.693499604s, silent: true}}
expect: {converge: true}
