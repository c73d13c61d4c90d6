# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 8.149944299s
settle: 4m
required: 0
messages: false
budget: 2
timing: {}
nodes:
  - {core: core-3, drift: -7ppm}
  - {edge: edge-3, spaces: ["*"], drift: 5ppm}
links:
  default: {delay: 66ms, jitter: 0s}
calls:
  - {at: 1ms, client: opener, node: edge-3, open: s0, space: default, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 3.86187601s, client: c2, node: edge-3, patch: s0, space: default, target: 5, keyed: true, retries: [{after: 2.249s, always: true}, {after: 4.196s, always: true}]}
  - {at: 7.128881629s, client: c5, node: edge-3, patch: s0, space: default, target: 3, keyed: true}
faults:
  - {at: 4.770258827s, for: 1.079673483s, restore: {nodes: [edge-3], ago: 7.379287337s, silent: true}}
  - {at: 7.911670892s, for: 135.202879ms, restore: {nodes: [edge-3], ago: 4.376022912s, silent: true}}
expect: {converge: true}
