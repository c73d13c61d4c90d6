# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 48.854542232s
settle: 4m
required: 0
messages: true
budget: 3
timing: {}
nodes:
  - {core: core-1, drift: -45.75ppm}
  - {core: core-2, drift: -41.75ppm}
  - {core: core-3, drift: 13ppm}
  - {edge: edge-1, spaces: ["*"], drift: -22ppm, clock: -2m53.191951708s, ntp: true, join: 19.115189181s}
  - {edge: edge-2, drift: 42.75ppm, clock: -23h35m11.945018619s, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 39.25ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 23.75ppm, ntp: true, compress: true}
  - {edge: edge-5, spaces: ["*"], drift: -1.25ppm}
links:
  default: {delay: 45.548898ms, jitter: 9.352445ms, corrupt: 0.23968568430867577%}
time: {poll: 1.056596316s, servers: [{name: ntp-1, delay: 16.190504ms, jitter: 907.565µs}]}
calls:
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-5, open: s4, space: default, keyed: true, order: turns}
  - {at: 1.245490568s, client: c2, node: edge-4, move: s3, space: default, target: 3, core: true, keyed: true, to: ended, retries: [{after: 3.834s, node: edge-3}, {after: 8.937s}]}
  - {at: 1.695289443s, client: c0, node: edge-4, append: s1, space: default, target: 5, batch: 1, keyed: true, retries: [{after: 1.056s, always: true}]}
  - {at: 2.417255889s, client: c4, node: edge-5, append: s1, space: default, target: 6, batch: 1, keyed: true, retries: [{after: 7.294s}]}
  - {at: 3.993096938s, client: c0, node: edge-4, append: s5, space: default, target: 5, batch: 1, core: true, keyed: true, retries: [{after: 6.252s}, {after: 8.926s, node: edge-4}]}
  - {at: 5.795805526s, client: c4, node: edge-5, append: s0, space: default, target: 4, batch: 1, keyed: true, retries: [{after: 1.309s, node: edge-2, always: true}]}
  - {at: 6.315501801s, client: c1, node: edge-3, append: s5, space: default, target: 5, batch: 1, core: true, keyed: true, retries: [{after: 2.739s, node: edge-4}]}
  - {at: 6.631260679s, client: c1, node: edge-3, append: s3, space: default, target: 7, batch: 1, core: true, keyed: true, retries: [{after: 6.994s, node: edge-3, always: true}]}
  - {at: 8.191927231s, client: c0, node: edge-2, append: s2, space: default, target: 1, batch: 1, core: true, keyed: true, retries: [{after: 489ms, always: true}]}
  - {at: 8.255575774s, client: c1, node: edge-3, append: s0, space: default, target: 1, batch: 1, core: true, keyed: true}
  - {at: 8.902149752s, client: c0, node: edge-2, append: s4, space: default, batch: 1, core: true, keyed: true, retries: [{after: 1.152s}]}
  - {at: 9.625660081s, client: c0, node: edge-2, append: s2, space: default, target: 2, batch: 1, core: true, keyed: true}
  - {at: 9.750118849s, client: c4, node: edge-5, append: s4, space: default, target: 1, batch: 1, keyed: true, retries: [{after: 1.178s, always: true}, {after: 5.924s}]}
  - {at: 10.104746592s, client: c1, node: edge-1, insert: s5, space: default, target: 6, core: true, keyed: true, retries: [{after: 7.867s, node: edge-5}]}
  - {at: 10.339648474s, client: c3, node: edge-4, append: s2, space: default, target: 4, batch: 1, core: true, keyed: true, retries: [{after: 2.844s}, {after: 7.08s}]}
  - {at: 11.597356469s, client: c2, node: edge-4, append: s0, space: default, target: 1, batch: 1, core: true, keyed: true, retries: [{after: 8.032s}, {after: 16.657s}]}
  - {at: 14.998035277s, client: c4, node: edge-5, append: s0, space: default, target: 4, batch: 1, keyed: true}
  - {at: 15.790965571s, client: c0, node: edge-2, append: s4, space: default, target: 2, batch: 1, keyed: true, retries: [{after: 3.214s}, {after: 11.256s}]}
  - {at: 16.983134887s, client: c4, node: edge-5, append: s1, space: default, target: 6, batch: 1, keyed: true, retries: [{after: 4.013s}]}
  - {at: 17.104498724s, client: c1, node: edge-1, append: s1, space: default, target: 6, batch: 1, core: true, keyed: true, retries: [{after: 3.09s}]}
  - {at: 18.005091715s, client: c1, node: edge-1, read: s1, space: default, target: 6, keyed: true}
  - {at: 19.590993312s, client: c1, node: edge-1, read: s4, space: default, target: 2, keyed: true}
  - {at: 19.681454183s, client: c2, node: edge-4, append: s5, space: default, target: 3, batch: 1, core: true, keyed: true, retries: [{after: 8.378s}]}
  - {at: 20.115470582s, client: c4, node: edge-5, edit: s0, space: default, target: 7, core: true, keyed: true, retries: [{after: 433ms}, {after: 6.547s}]}
  - {at: 20.661525632s, client: c3, node: edge-2, append: s0, space: default, target: 3, batch: 1, keyed: true, retries: [{after: 7.988s, node: edge-1}, {after: 9.654s, node: edge-1}]}
  - {at: 20.722612017s, client: c1, node: edge-1, edit: s4, space: default, target: 2, keyed: true, retries: [{after: 5.92s, node: edge-4, always: true}, {after: 8.636s}]}
  - {at: 20.893849722s, client: c1, node: edge-1, append: s0, space: default, target: 4, batch: 1, keyed: true}
  - {at: 25.509197143s, client: c2, node: edge-4, move: s4, space: default, target: 6, core: true, keyed: true, to: active, retries: [{after: 8.316s}]}
  - {at: 25.612780706s, client: c3, node: edge-4, read: s4, space: default, target: 4, core: true, keyed: true}
  - {at: 25.73520215s, client: c2, node: edge-4, append: s1, space: default, target: 1, batch: 1}
  - {at: 26.945330647s, client: c3, node: edge-4, append: s0, space: default, batch: 1, core: true, keyed: true, retries: [{after: 3.153s}, {after: 5.527s, node: edge-2}]}
  - {at: 27.103025395s, client: c4, node: edge-1, append: s0, space: default, batch: 1, core: true, keyed: true, retries: [{after: 4.956s, node: edge-1}, {after: 5.519s}]}
  - {at: 28.545679546s, client: c0, node: edge-4, append: s2, space: default, target: 3, batch: 1, keyed: true}
  - {at: 30.198981836s, client: c1, node: edge-1, append: s0, space: default, target: 6, batch: 1, keyed: true}
  - {at: 31.904914773s, client: c0, node: edge-4, append: s2, space: default, target: 1, batch: 1, core: true, keyed: true, retries: [{after: 3.864s, always: true}, {after: 12.381s, node: edge-1}]}
  - {at: 32.542094551s, client: c0, node: edge-4, append: s2, space: default, target: 5, batch: 1, keyed: true}
  - {at: 32.700861965s, client: c3, node: edge-4, append: s1, space: default, target: 2, batch: 1, keyed: true, retries: [{after: 2.555s, node: edge-4}, {after: 3.123s, always: true}]}
  - {at: 32.70863479s, client: c4, node: edge-2, append: s1, space: default, target: 7, batch: 1, core: true, keyed: true, retries: [{after: 577ms, node: edge-4}]}
  - {at: 33.302139041s, client: c1, node: edge-3, read: s1, space: default, target: 4, keyed: true}
  - {at: 34.343340074s, client: c4, node: edge-2, read: s3, space: default, target: 5, keyed: true}
  - {at: 35.169578893s, client: c1, node: edge-3, append: s1, space: default, target: 5, batch: 1, keyed: true}
  - {at: 35.363642941s, client: c3, node: edge-3, append: s5, space: default, target: 6, batch: 1, core: true, keyed: true, retries: [{after: 7.745s, node: edge-2, always: true}, {after: 7.922s, node: edge-4, always: true}]}
  - {at: 35.911042101s, client: c4, node: edge-2, edit: s4, space: default, target: 2, keyed: true}
  - {at: 37.897064905s, client: c3, node: edge-3, append: s2, space: default, batch: 1}
  - {at: 38.511459171s, client: c1, node: edge-3, append: s1, space: default, target: 4, batch: 1, core: true, keyed: true, retries: [{after: 4.374s}, {after: 13.166s, node: edge-2}]}
  - {at: 39.474793112s, client: c4, node: edge-2, read: s5, space: default, target: 4, keyed: true}
  - {at: 40.18907166s, client: c4, node: edge-2, append: s4, space: default, target: 1, batch: 1, core: true, keyed: true}
  - {at: 41.003340025s, client: c3, node: edge-3, append: s4, space: default, target: 3, batch: 1, keyed: true, retries: [{after: 3.304s, node: edge-4}]}
  - {at: 41.18779243s, client: c2, node: edge-4, changes: s4, space: default, target: 7, keyed: true}
  - {at: 41.748489225s, client: c4, node: edge-2, append: s2, space: default, target: 7, batch: 1, core: true, keyed: true, retries: [{after: 676ms, always: true}]}
  - {at: 42.062327861s, client: c3, node: edge-5, append: s1, space: default, target: 1, batch: 1, core: true, keyed: true}
  - {at: 42.559223885s, client: c4, node: edge-3, append: s1, space: default, batch: 1, keyed: true}
  - {at: 44.091385328s, client: c1, node: edge-3, read: s3, space: default, target: 2, core: true, keyed: true}
  - {at: 44.594765964s, client: c4, node: edge-1, append: s3, space: default, batch: 1, core: true, keyed: true, retries: [{after: 1.256s}]}
  - {at: 45.018685693s, client: c2, node: edge-4, append: s2, space: default, target: 1, batch: 1, keyed: true, retries: [{after: 8.74s}]}
  - {at: 46.490815828s, client: c2, node: edge-4, append: s5, space: default, batch: 1, core: true, keyed: true, retries: [{after: 1.386s, node: edge-1}]}
  - {at: 46.700898341s, client: c1, node: edge-3, append: s0, space: default, target: 3, batch: 1, keyed: true, retries: [{after: 8.576s}]}
faults:
  - {at: 3.78234802s, for: 1.554552799s, bit_flip: {nodes: [edge-5], class: any}}
  - {at: 4.649666361s, for: 9.56976149s, bit_flip: {nodes: [edge-5], class: op}}
  - {at: 7.02379332s, for: 22.974711385s, crash: {nodes: [core-1]}}
  - {at: 12.31839418s, for: 9.68311137s, crash: {nodes: [core-1]}}
  - {at: 17.649808929s, for: 144.338267ms, bit_flip: {nodes: [edge-3], class: any}}
  - {at: 19.830776484s, for: 10.693560294s, crash: {nodes: [edge-5]}}
  - {at: 19.864358214s, for: 1.854013094s, bit_flip: {nodes: [core-1], class: op}}
  - {at: 23.847700654s, for: 2.540163198s, partition: {nodes: [core-1, core-2, core-3, edge-2, edge-4, edge-5], direction: from}}
  - {at: 39.539719234s, for: 992.603298ms, fsync_error: {nodes: [edge-5]}}
  - {at: 48.815936405s, for: 1.35037437s, bit_flip: {nodes: [edge-1], class: op}}
expect: {converge: true}
