# What one core node had wanted went up again over a thin link long after all had it.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m52.5s
settle: 4m
required: 0
messages: true
budget: 2
timing: {}
nodes:
  - {core: core-1, drift: -11.25ppm}
  - {core: core-2, drift: -28.5ppm}
  - {core: core-3, drift: -35.25ppm}
  - {edge: edge-1, drift: 46ppm, clock: -15.336400651s, ntp: true, compress: true, site: shop}
  - {edge: edge-2, guests: 7.835224022s, drift: 2ppm, ntp: true, compress: true, site: shop}
links:
  default: {delay: 132.069866ms, jitter: 98.594255ms, reorder: 10.77866984290552%, corrupt: 0.9198819515148577%}
  between:
    - {nodes: [edge-1], direction: to, delay: 594.480389ms, jitter: 65.553008ms, loss: 8.954086866245786%, bandwidth: 74324B/s}
time: {poll: 3.991181278s, servers: [{name: ntp-2, delay: 55.603083ms, jitter: 24.354458ms}, {name: ntp-1, delay: 55.680027ms, jitter: 28.687621ms, loss: 12.13170996401956%}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 2.739890089s, client: c2, node: edge-2, append: s0, space: default, target: 1, keyed: true}
  - {at: 6.720505005s, client: c6, node: edge-2, append: s0, space: default, target: 6, batch: 1}
  - {at: 10.400112178s, client: c4, node: edge-2, add: s0, space: default, target: 1, keyed: true}
  - {at: 11.880879378s, client: c0, node: edge-1, append: s1, space: default, target: 4}
  - {at: 14.214108043s, client: c0, node: edge-1, append: s1, space: default, target: 6, keyed: true}
  - {at: 15.844405095s, client: c2, node: edge-1, edit: s1, space: default, keyed: true}
  - {at: 20.239969945s, client: c4, node: edge-2, append: s0, space: default, target: 6}
  - {at: 20.340415163s, client: c0, node: edge-1, append: s0, space: default, target: 4}
  - {at: 20.589096182s, client: c4, node: edge-1, edit: s1, space: default, target: 5, keyed: true}
  - {at: 26.330765862s, client: c0, node: edge-1, append: s0, space: default, target: 2, batch: 3, core: true}
  - {at: 31.097547091s, client: c5, node: edge-2, edit: s1, space: store-42, target: 5}
  - {at: 38.679449684s, client: c0, node: edge-1, append: s0, space: default, target: 4, keyed: true}
  - {at: 39.060922257s, client: c2, node: edge-1, append: s1, space: default, batch: 2, core: true, keyed: true, retries: [{after: 8.59s}]}
  - {at: 40.224981403s, client: c6, node: edge-2, append: s0, space: default, target: 3, batch: 3}
  - {at: 45.867326493s, client: c4, node: edge-1, append: s0, space: default, target: 2, batch: 3, keyed: true, retries: [{after: 8.739s}, {after: 9.016s, always: true}, {after: 3m32.661093534s, node: edge-2}]}
  - {at: 49.02905142s, client: c2, node: edge-1, append: s0, space: default, target: 4, batch: 3, keyed: true, retries: [{after: 2.188s}, {after: 2m12.734550018s, always: true}]}
  - {at: 56.259714705s, client: c0, node: edge-1, append: s0, space: default, target: 6, batch: 1}
  - {at: 56.977386549s, client: c4, node: edge-1, append: s1, space: default, batch: 2, core: true, keyed: true, retries: [{after: 8.92s}, {after: 17.28s}]}
  - {at: 59.006740346s, client: c4, node: edge-1, append: s1, space: default, target: 4, keyed: true}
  - {at: 1m0.250208251s, client: c6, node: edge-1, append: s0, space: default, target: 5, batch: 3, core: true, keyed: true, retries: [{after: 3m25.345204676s, node: edge-1}]}
  - {at: 1m0.71286308s, client: c6, node: edge-1, append: s0, space: default, batch: 2, keyed: true, retries: [{after: 5.066s}, {after: 2m44.979956967s, always: true}]}
  - {at: 1m2.046312568s, client: c4, node: edge-1, append: s0, space: default, target: 6, batch: 2}
  - {at: 1m3.470869013s, client: c1, node: edge-2, append: s0, space: store-42, target: 4, keyed: true}
  - {at: 1m6.779480091s, client: c6, node: edge-1, append: s1, space: default, target: 1, batch: 3, keyed: true, retries: [{after: 5.363s}]}
  - {at: 1m10.828859956s, client: c4, node: edge-1, append: s0, space: default, target: 6, batch: 2, keyed: true, retries: [{after: 9.086s, always: true}, {after: 11.789s}, {after: 3m27.084522226s, node: edge-1, always: true}]}
  - {at: 1m12.510790636s, client: c4, node: edge-1, append: s0, space: default, target: 3, batch: 2, keyed: true, retries: [{after: 4.934s}]}
  - {at: 1m15.754305996s, client: c0, node: edge-1, append: s0, space: default, target: 4, batch: 3, keyed: true, retries: [{after: 2.366s, always: true}, {after: 3m44.786083443s, node: edge-2, always: true}]}
  - {at: 1m17.300916132s, client: c6, node: edge-1, add: s1, space: default, target: 6, core: true, keyed: true, retries: [{after: 702ms}, {after: 2.923s}]}
  - {at: 1m18.896259643s, client: c3, node: edge-2, append: s1, space: store-42, keyed: true}
  - {at: 1m24.180671941s, client: c2, node: edge-2, append: s0, space: default, target: 5, keyed: true}
  - {at: 1m27.263900625s, client: c0, node: edge-2, insert: s0, space: default, target: 2}
  - {at: 1m28.062765437s, client: c4, node: edge-1, append: s0, space: default, target: 5, batch: 2, core: true, keyed: true, retries: [{after: 7.028s, always: true}, {after: 10.3s}, {after: 4m8.691785731s}]}
  - {at: 1m28.337397864s, client: c6, node: edge-1, append: s1, space: default, batch: 2}
  - {at: 1m28.817413533s, client: c4, node: edge-1, edit: s0, space: default, target: 3, core: true, keyed: true, retries: [{after: 8.886s, node: edge-1, always: true}, {after: 3m5.766635461s, always: true}]}
  - {at: 1m29.327186015s, client: c0, node: edge-2, append: s0, space: default, target: 7, keyed: true}
  - {at: 1m29.684948663s, client: c4, node: edge-1, append: s0, space: default, target: 2, batch: 2, core: true}
  - {at: 1m31.204302079s, client: c3, node: edge-2, append: s0, space: store-42, target: 4, keyed: true}
  - {at: 1m34.584851898s, client: c4, node: edge-1, insert: s0, space: default, target: 5}
  - {at: 1m34.9027304s, client: c6, node: edge-1, edit: s0, space: default, target: 7, keyed: true}
  - {at: 1m38.795865925s, client: c2, node: edge-2, append: s0, space: default, target: 6, keyed: true}
  - {at: 1m41.561309021s, client: c2, node: edge-2, append: s0, space: default, target: 2, batch: 2, core: true, keyed: true, retries: [{after: 8.303s}]}
  - {at: 1m42.006368641s, client: c2, node: edge-2, append: s1, space: default, target: 2, batch: 2}
  - {at: 1m43.737556041s, client: c6, node: edge-1, edit: s0, space: default, target: 6}
  - {at: 1m44.884782947s, client: c0, node: edge-2, edit: s0, space: default, target: 5}
  - {at: 1m46.424269476s, client: c0, node: edge-2, append: s0, space: default, target: 1, batch: 2, keyed: true, retries: [{after: 7.221s}, {after: 10.51s, node: edge-2}, {after: 3m27.625087906s, always: true}]}
  - {at: 1m46.463913256s, client: c3, node: edge-2, edit: s1, space: store-42, target: 3, core: true, keyed: true, retries: [{after: 7.605s, always: true}, {after: 16.329s}]}
  - {at: 1m51.923191667s, client: c1, node: edge-2, append: s0, space: store-42, target: 4}
faults:
  - {at: 0s, for: 11.245754625s, partition: {nodes: [edge-2]}}
  - {at: 4.59856156s, for: 4.146133798s, partition: {nodes: [edge-1, edge-2], from: [core-1, core-2, core-3]}}
  - {at: 6.694587941s, for: 25.081745721s, revoke: {nodes: [edge-2]}}
  - {at: 7.669220167s, for: 48.609922025s, crash: {nodes: [core-2]}}
  - {at: 18.797971896s, for: 1m13.26463161s, partition: {nodes: [core-2, edge-1, edge-2], direction: from}}
  - {at: 25.301110652s, for: 9.614929162s, partition: {nodes: [edge-1, edge-2], from: [core-1, core-2, core-3]}}
  - {at: 37.276713048s, for: 1m25.842914674s, partition: {nodes: [edge-1, edge-2], from: [core-1, core-2, core-3]}}
  - {at: 54.998575877s, for: 1m34.747831876s, partition: {nodes: [core-1, core-3, edge-2], from: [core-3]}}
  - {at: 55.981750615s, for: 53.066049736s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 1m12.210780187s, for: 17.573340309s, disk_full: {nodes: [core-3]}}
  - {at: 1m22.827880114s, for: 1.65179931s, crash: {nodes: [core-3]}}
expect: {converge: true}
