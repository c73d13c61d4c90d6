# A copy of an edge wrote last, and the receipts of its ops got lost: the edge never heard of them.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 20.801626542s
settle: 4m
required: 0
messages: true
budget: 2
spread_leaders: true
timing: {}
nodes:
  - {core: core-1, drift: 48.5ppm}
  - {core: core-2, drift: -13ppm}
  - {core: core-3, drift: -1.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 7ppm, clock: -47.113430795s, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -38.5ppm}
links:
  default: {delay: 146.490573ms, jitter: 141.273763ms, burst: {enter: 1.5546815681864883%, leave: 6.519584339180196%, bad: 39.31443257779796%, good: 0%}, corrupt: 0.861991144507466%}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-2, open: s3, space: default, keyed: true, order: turns}
  - {at: 5.353721939s, client: c2, node: edge-2, append: s3, space: default, target: 3, batch: 3, core: true, keyed: true, retries: [{after: 2.399s}]}
  - {at: 6.47095829s, client: c1, node: edge-1, append: s0, space: store-42, target: 3, keyed: true, if_match: true}
  - {at: 9.530170156s, client: c3, node: edge-2, append: s0, space: store-42, target: 6, keyed: true}
  - {at: 10.505207171s, client: c0, node: edge-1, append: s0, space: default, target: 6, batch: 3, core: true, keyed: true, retries: [{after: 4.243s}]}
  - {at: 19.960264724s, client: c2, node: edge-2, append: s0, space: default, target: 2, batch: 2, core: true}
faults:
  - {at: 2.375606012s, for: 5.548069765s, slow_disk: {nodes: [edge-2], by: 1.119409082s}}
  - {at: 16.795096741s, for: 9.016031634s, clone: {nodes: [edge-2], ago: 194.749231ms, silent: true}}
  - {at: 18.27975976s, for: 5.195834476s, clock_step: {nodes: [edge-2], by: 1.317709554s}}
  - {at: 20.407312029s, for: 763.421399ms, partition: {nodes: [core-1, core-2, edge-1], from: [edge-2], direction: to}}
expect: {converge: true}
