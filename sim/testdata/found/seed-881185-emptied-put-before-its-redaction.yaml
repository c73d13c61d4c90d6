# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 38.527875976s
settle: 4m
required: 0
messages: true
budget: 1
pack_frames: true
retention: 2.593125065s
timing: {}
nodes:
  - {core: core-1, drift: -34ppm}
  - {core: core-2, drift: -20.25ppm}
  - {core: core-3, drift: -26.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -25.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: -43.5ppm}
  - {edge: edge-3, spaces: ["*"], drift: 3.25ppm, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: -5.75ppm}
  - {edge: edge-5, spaces: ["*"], drift: -19.25ppm}
links:
  default: {delay: 2.516559ms, jitter: 29.242µs, loss: 8.264700331022644%, burst: {enter: 1.2582780291844429%, leave: 5.1090344722152375%, bad: 88.35404151057284%, good: 0%}, duplicate: 6.457724263711428%, reorder: 0.826442458047425%}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1.736343016s, client: c0, node: core-1, patch: s0, space: default, target: 2, core: true, keyed: true}
  - {at: 1.742289245s, client: c3, node: edge-1, append: s0, space: default, target: 1, batch: 1, keyed: true}
  - {at: 1.869708044s, client: c3, node: edge-1, redact: s0, space: default, target: 1}
  - {at: 2.11550967s, client: c1, node: core-2, append: s0, space: default, target: 2, batch: 1, core: true, keyed: true, retries: [{after: 3.131s}, {after: 6.198s, always: true}]}
  - {at: 2.231669527s, client: c0, node: edge-1, append: s0, space: default, target: 7, batch: 2, core: true, keyed: true, retries: [{after: 6.246s}]}
  - {at: 4.012259428s, client: c2, node: core-3, patch: o0, space: default, target: 2, keyed: true, retries: [{after: 3.945s}, {after: 12.911s}]}
  - {at: 4.110554151s, client: c1, node: core-2, redact: o2, space: default, target: 7, core: true, keyed: true, retries: [{after: 113ms}, {after: 8.101s, node: core-1}]}
  - {at: 4.394968913s, client: c2, node: core-3, append: s0, space: default, target: 5, batch: 1, keyed: true, retries: [{after: 4.12s}]}
  - {at: 4.782653751s, client: c3, node: edge-1, append: s0, space: default, target: 4, batch: 1, large: true, core: true, keyed: true}
  - {at: 5.211500169s, client: c2, node: core-3, append: s0, space: default, batch: 1, large: true, core: true, keyed: true, retries: [{after: 6.461s, node: core-2, always: true}]}
  - {at: 6.297674268s, client: c3, node: edge-1, patch: s0, space: default, target: 7, keyed: true}
  - {at: 6.51193581s, client: c1, node: core-2, read: o2, space: default, target: 2, keyed: true}
  - {at: 6.709584955s, client: c3, node: edge-1, append: s0, space: default, target: 6, batch: 2, core: true, keyed: true}
  - {at: 6.818220049s, client: c0, node: edge-1, read: s0, space: default, target: 7, keyed: true}
  - {at: 7.242145034s, client: c0, node: edge-1, redact: s0, space: default, target: 4}
  - {at: 7.39574476s, client: c2, node: core-3, patch: s0, space: default, target: 4, keyed: true, if_match: true}
  - {at: 7.540436224s, client: c0, node: edge-1, append: o0, space: default, target: 6}
  - {at: 7.613531883s, client: c2, node: core-3, patch: o0, space: default, target: 1, keyed: true, retries: [{after: 1.866s}, {after: 8.693s, node: edge-5, always: true}]}
  - {at: 7.69792731s, client: c2, node: core-3, append: o1, space: default, batch: 2, large: true, core: true, keyed: true, retries: [{after: 7.684s, node: edge-1}, {after: 15.521s}]}
  - {at: 9.287108372s, client: c2, node: core-3, redact: s0, space: default, target: 7}
  - {at: 10.012489867s, client: c2, node: core-3, open: o0, space: default, core: true, keyed: true, order: turns, retries: [{after: 7.904s, node: core-3}]}
  - {at: 10.189030946s, client: c0, node: edge-1, patch: s0, space: default, target: 4, core: true, keyed: true, retries: [{after: 7.989s}]}
  - {at: 13.002916592s, client: c0, node: edge-1, append: s0, space: default, large: true}
  - {at: 13.276366817s, client: c2, node: core-3, append: s0, space: default, target: 4, batch: 2, large: true, core: true, keyed: true, retries: [{after: 560ms, node: edge-5}]}
  - {at: 13.324133389s, client: c1, node: core-2, append: s0, space: default, batch: 2}
  - {at: 13.710571012s, client: c2, node: core-3, redact: s0, space: default, target: 2}
  - {at: 14.140561603s, client: c0, node: edge-1, append: s0, space: default, target: 1, large: true}
  - {at: 18.058142303s, client: c2, node: core-3, redact: s0, space: default, target: 5, keyed: true}
  - {at: 22.191276117s, client: c1, node: core-2, read: s0, space: default, target: 4, keyed: true}
faults:
  - {at: 9.855881402s, for: 730.499898ms, clock_step: {nodes: [edge-4], by: -20h2m38.311425607s}}
  - {at: 9.933076067s, for: 6.93720287s, partition: {nodes: [edge-3]}}
  - {at: 11.591768704s, clock_step: {nodes: [edge-4], by: 20h2m38.311425607s}}
  - {at: 14.689672648s, for: 16.562088731s, stream_away: {}}
  - {at: 33.539875479s, clock_step: {nodes: [edge-3], by: 311.404459ms}}
  - {at: 36.431499386s, leave: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
expect: {converge: true}
