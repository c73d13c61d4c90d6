# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m33.650987887s
settle: 4m
required: 0
messages: true
window: 2
timing: {}
nodes:
  - {core: core-1, drift: 7ppm}
  - {core: core-2, drift: -26.75ppm}
  - {core: core-3, drift: 33ppm}
  - {edge: edge-1, spaces: ["*"], drift: 39.75ppm, ntp: true}
  - {edge: edge-2, drift: -33ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: 18.75ppm, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: -17.25ppm, ntp: true}
  - {edge: edge-5, drift: -1.75ppm}
links:
  default: {delay: 26.362843ms, jitter: 14.143325ms, loss: 3.47590881649172%, reorder: 18.259793939337993%, reorder_gap: 5}
time: {poll: 13.820800099s, servers: [{name: ntp-2, delay: 96.520928ms, jitter: 1.050227ms, conduct: mute, from: 7.061637379s, for: 1m15.827802947s}, {name: ntp-3, delay: 6.487251ms, jitter: 5.408193ms}, {name: ntp-1, delay: 20.507486ms, jitter: 16.666102ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 1.413499229s, client: c1, node: core-2, append: s0, space: default, target: 6, batch: 6}
  - {at: 2.341522468s, client: c4, node: edge-2, append: s0, space: default, target: 6}
  - {at: 11.336042534s, client: c2, node: core-3, append: s0, space: default, keyed: true}
  - {at: 12.41533763s, client: c4, node: edge-2, patch: s0, space: default}
  - {at: 12.649963772s, client: c0, node: core-1, patch: s0, space: default, target: 7}
  - {at: 13.235654562s, client: c0, node: core-1, patch: s0, space: default, target: 5}
  - {at: 14.806533169s, client: c0, node: core-1, append: s0, space: default, target: 1}
  - {at: 17.144792658s, client: c1, node: core-2, append: s0, space: default, target: 1}
  - {at: 18.630694173s, client: c0, node: core-1, patch: s0, space: default, target: 4}
  - {at: 20.183346577s, client: c1, node: core-2, append: s1, space: default, target: 5, batch: 1}
  - {at: 20.876083839s, client: c4, node: edge-2, append: s0, space: default, target: 5}
  - {at: 25.480375877s, client: c0, node: core-1, append: s0, space: default, target: 7, batch: 4, core: true}
  - {at: 28.8490314s, client: c4, node: edge-2, append: s1, space: default, target: 5}
  - {at: 34.126470052s, client: c3, node: edge-1, patch: s0, space: default, target: 7, keyed: true}
  - {at: 38.855480383s, client: c2, node: core-3, append: s1, space: default, target: 7, batch: 6, core: true}
  - {at: 40.146028113s, client: c0, node: core-1, add: s1, space: default, target: 2}
  - {at: 41.494194434s, client: c1, node: edge-5, append: s1, space: default}
  - {at: 44.698495458s, client: c1, node: edge-5, append: s1, space: default, target: 2}
  - {at: 49.001260295s, client: c0, node: core-1, append: s0, space: default, target: 1}
  - {at: 49.890986654s, client: c3, node: edge-1, append: s0, space: default, target: 2}
  - {at: 52.445581471s, client: c2, node: core-3, append: s1, space: default, target: 4, keyed: true}
  - {at: 52.705754685s, client: c4, node: edge-2, patch: s1, space: default, target: 4}
  - {at: 56.200686405s, client: c3, node: edge-1, append: s0, space: default, target: 6, keyed: true}
  - {at: 56.698336615s, client: c0, node: core-1, patch: s1, space: default, target: 3, if_match: true}
  - {at: 56.856645305s, client: c4, node: edge-2, add: s0, space: default, target: 4}
  - {at: 57.262376985s, client: c2, node: core-3, append: s0, space: default, keyed: true}
  - {at: 58.753733899s, client: c1, node: edge-5, append: s0, space: default, target: 3}
  - {at: 1m25.848748737s, client: c2, node: core-3, append: s1, space: default, target: 3}
faults:
  - {at: 205.364035ms, for: 12.6608647s, pause: {nodes: [core-2]}}
  - {at: 2.75666959s, for: 227.044517ms, bit_flip: {nodes: [edge-1], class: any}}
  - {at: 4.202635161s, for: 3.559930198s, pause: {nodes: [edge-1]}}
  - {at: 14.079425057s, for: 435.015134ms, partition: {nodes: [edge-2, edge-3], direction: from}}
  - {at: 16.909814979s, for: 14.000078821s, degrade: {nodes: [core-1, edge-1, edge-2, edge-3, edge-4, edge-5], delay: 1.319398342s, jitter: 905.958623ms, loss: {chance: 21.736908066462818%, correlation: 48.18893831232673%, keep_mean: true}}}
  - {at: 28.978844587s, for: 45.929047291s, partition: {nodes: [core-3, edge-1]}}
  - {at: 48.40785122s, for: 2.431875264s, bit_flip: {nodes: [core-3], class: session}}
  - {at: 54.97747543s, for: 38.671502796s, partition: {nodes: [core-1, edge-1, edge-2]}}
  - {at: 59.217340263s, for: 287.145552ms, bit_flip: {nodes: [core-3], class: op}}
expect: {converge: true}
