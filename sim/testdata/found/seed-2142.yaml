# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 57.887456774s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: 29.25ppm}
  - {core: core-2, drift: 35.5ppm}
  - {core: core-3, drift: 27.25ppm}
  - {edge: edge-1, drift: -43.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: 10ppm}
  - {edge: edge-3, spaces: ["*"], drift: -27.25ppm}
  - {edge: edge-4, spaces: ["*"], drift: -48ppm}
  - {edge: edge-5, drift: 42.25ppm}
links:
  default: {delay: 35.018431ms, jitter: 9.661434ms, loss: 2.6616803016087067%, duplicate: 7.193686769535551%}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 95.555788ms, client: c1, node: edge-2, append: s0, space: default, target: 6, batch: 3}
  - {at: 1.353271989s, client: c0, node: edge-1, append: s0, space: default, target: 5, batch: 4, keyed: true}
  - {at: 1.692662654s, client: c2, node: edge-1, append: s0, space: default, batch: 1, keyed: true, retries: [{after: 6.063s}, {after: 7.036s, always: true}]}
  - {at: 1.802701171s, client: c3, node: edge-4, read: s0, space: default, target: 3}
  - {at: 2.409497589s, client: c6, node: edge-2, append: s0, space: default, batch: 5}
  - {at: 2.976585536s, client: c3, node: edge-4, append: s0, space: default, target: 1, batch: 2, keyed: true, retries: [{after: 1.38s}, {after: 1.953s}]}
  - {at: 3.759294667s, client: c0, node: edge-1, append: s0, space: default, target: 6, batch: 4, core: true, keyed: true, retries: [{after: 4.492s, node: edge-1, always: true}, {after: 6.974s}]}
  - {at: 5.326560072s, client: c1, node: edge-2, append: s0, space: default, target: 6, batch: 2, keyed: true, retries: [{after: 300ms}]}
  - {at: 5.432046103s, client: c4, node: edge-5, read: s0, space: default, target: 4, keyed: true}
  - {at: 5.940545883s, client: c5, node: edge-1, insert: s0, space: default, target: 3, keyed: true, retries: [{after: 5.149s}]}
  - {at: 6.285732384s, client: c4, node: edge-5, patch: s0, space: default, target: 7, core: true}
  - {at: 6.581926032s, client: c2, node: edge-1, patch: s0, space: default, core: true, keyed: true, retries: [{after: 605ms, always: true}]}
  - {at: 6.842521215s, client: c5, node: edge-1, append: s0, space: default, target: 5, batch: 1, keyed: true, retries: [{after: 5.911s, node: edge-4}, {after: 7.67s}]}
  - {at: 7.367278823s, client: c2, node: edge-1, append: s0, space: default, target: 4, batch: 5, keyed: true, retries: [{after: 729ms, node: edge-1}, {after: 7.414s}]}
  - {at: 7.551116238s, client: c6, node: edge-5, append: s0, space: default, target: 2, batch: 5}
  - {at: 9.198375679s, client: c1, node: edge-5, patch: s0, space: default, target: 1, keyed: true, retries: [{after: 4.182s, always: true}]}
  - {at: 9.435454304s, client: c3, node: edge-4, append: s0, space: default, target: 6, batch: 4, keyed: true}
  - {at: 10.906207966s, client: c3, node: edge-4, patch: s0, space: default, target: 7, keyed: true, retries: [{after: 2.509s, node: edge-3}]}
  - {at: 11.053135825s, client: c0, node: edge-1, read: s0, space: default, target: 6, keyed: true}
  - {at: 11.067307235s, client: c4, node: edge-5, patch: s0, space: default, target: 4, keyed: true}
  - {at: 11.253882567s, client: c2, node: edge-4, insert: s0, space: default, target: 7, keyed: true, retries: [{after: 4.913s, node: edge-4}]}
  - {at: 11.320442195s, client: c3, node: edge-1, patch: s0, space: default, target: 4, keyed: true, retries: [{after: 866ms, node: edge-3}, {after: 5.859s, node: edge-3}]}
  - {at: 12.926653392s, client: c1, node: edge-5, append: s0, space: default, target: 4, batch: 1, keyed: true, retries: [{after: 444ms, node: edge-2}]}
  - {at: 13.352969223s, client: c1, node: edge-5, erase: s0, space: default, target: 7, keyed: true, retries: [{after: 8.721s}]}
  - {at: 13.941390306s, client: c0, node: edge-1, patch: s0, space: default, target: 5, core: true, keyed: true}
  - {at: 17.988977576s, client: c3, node: edge-1, insert: s0, space: default, target: 2, keyed: true, retries: [{after: 8.487s}, {after: 14.4s}]}
  - {at: 18.432707876s, client: c5, node: edge-1, erase: s0, space: default, target: 4, keyed: true, retries: [{after: 343ms}, {after: 913ms, node: edge-4}]}
  - {at: 19.051976062s, client: c1, node: edge-4, read: s0, space: default, target: 3, keyed: true}
  - {at: 20.505506507s, client: c6, node: edge-5, patch: s0, space: default, target: 4, keyed: true, retries: [{after: 5.489s, node: edge-4}, {after: 6.837s}]}
  - {at: 21.414423458s, client: c0, node: edge-1, append: s0, space: default, target: 4, batch: 3, keyed: true, retries: [{after: 1.284s}, {after: 9.624s, node: edge-5}]}
  - {at: 21.474533144s, client: c5, node: edge-1, append: s0, space: default, target: 6, batch: 5, keyed: true, retries: [{after: 1.034s}, {after: 6.318s}]}
  - {at: 21.559351374s, client: c5, node: edge-1, append: s0, space: default, batch: 1, keyed: true}
  - {at: 21.963706394s, client: c5, node: edge-1, edit: s0, space: default, target: 5, keyed: true}
  - {at: 24.738218403s, client: c0, node: edge-1, patch: s0, space: default, target: 4}
  - {at: 25.449179419s, client: c1, node: edge-4, patch: s0, space: default, target: 7, keyed: true, if_match: true, retries: [{after: 2.017s}, {after: 8.536s, always: true}]}
  - {at: 28.734640742s, client: c5, node: edge-2, edit: s0, space: default, target: 7, keyed: true, retries: [{after: 1.781s}, {after: 3.759s}]}
  - {at: 28.88279775s, client: c1, node: edge-4, insert: s0, space: default, target: 4, keyed: true, retries: [{after: 1.123s}, {after: 1.77s}]}
  - {at: 28.951970261s, client: c0, node: edge-1, append: s0, space: default, target: 4, batch: 3, keyed: true, retries: [{after: 8.476s}, {after: 12.967s}]}
  - {at: 29.558657272s, client: c6, node: edge-5, patch: s0, space: default, target: 2, core: true, keyed: true}
  - {at: 29.864716066s, client: c0, node: edge-5, append: s0, space: default, target: 4, batch: 5, keyed: true, retries: [{after: 2.024s}, {after: 4.758s}]}
  - {at: 31.152264143s, client: c6, node: edge-5, append: s0, space: default, target: 5, batch: 4, keyed: true}
  - {at: 31.526343125s, client: c2, node: edge-4, edit: s0, space: default, target: 6, core: true, keyed: true}
  - {at: 31.710413225s, client: c0, node: edge-5, patch: s0, space: default, target: 2, keyed: true}
  - {at: 32.106097414s, client: c2, node: edge-4, append: s0, space: default, target: 7, batch: 3, keyed: true}
  - {at: 32.379569176s, client: c2, node: edge-4, append: s0, space: default, batch: 3, keyed: true, retries: [{after: 5.878s, node: edge-1}]}
  - {at: 32.617120707s, client: c1, node: edge-4, append: s0, space: default, batch: 2, core: true, keyed: true}
  - {at: 33.287838957s, client: c1, node: edge-4, edit: s0, space: default, target: 6, keyed: true}
  - {at: 34.03538165s, client: c0, node: edge-5, append: s0, space: default, target: 7, batch: 3, core: true, keyed: true}
  - {at: 34.139084744s, client: c4, node: edge-5, read: s0, space: default, target: 6, keyed: true}
  - {at: 34.285738178s, client: c5, node: edge-2, patch: s0, space: default, target: 7, keyed: true, retries: [{after: 1.607s}, {after: 4.858s}]}
  - {at: 34.805902038s, client: c0, node: edge-5, append: s0, space: default, target: 5, batch: 2, keyed: true, retries: [{after: 5.561s, node: edge-2, always: true}]}
  - {at: 35.575197975s, client: c1, node: edge-4, append: s0, space: default, target: 3, batch: 2}
  - {at: 36.487647542s, client: c5, node: edge-4, append: s0, space: default, target: 6, batch: 1, keyed: true}
  - {at: 37.286805877s, client: c6, node: edge-5, append: s0, space: default, target: 4, batch: 1, core: true, keyed: true, retries: [{after: 5.43s, node: edge-4, always: true}, {after: 5.899s}]}
  - {at: 40.316188895s, client: c3, node: edge-1, append: s0, space: default, target: 2, batch: 1, keyed: true, retries: [{after: 7.794s}]}
  - {at: 40.77390952s, client: c0, node: edge-5, changes: s0, space: default, target: 1, core: true, keyed: true}
  - {at: 41.370914016s, client: c1, node: edge-4, append: s0, space: default, batch: 1, keyed: true}
  - {at: 41.406276552s, client: c5, node: edge-4, append: s0, space: default, target: 6, batch: 2, keyed: true, retries: [{after: 5.876s}]}
  - {at: 41.819504657s, client: c5, node: edge-4, insert: s0, space: default, target: 1, core: true, keyed: true, retries: [{after: 5.345s, node: edge-5}]}
  - {at: 42.610221894s, client: c5, node: edge-4, append: s0, space: default, target: 7, batch: 5, keyed: true, retries: [{after: 1.247s}, {after: 1.877s}]}
  - {at: 43.719774346s, client: c4, node: edge-5, erase: s0, space: default, keyed: true}
faults:
  - {at: 43.436824634s, for: 9.729949049s, bit_flip: {nodes: [core-1], class: op}}
  - {at: 43.727823122s, for: 5.921949927s, bit_flip: {nodes: [core-1], class: any}}
  - {at: 55.437815892s, for: 10.300433637s, bit_flip: {nodes: [core-1], class: session}}
expect: {converge: true}
