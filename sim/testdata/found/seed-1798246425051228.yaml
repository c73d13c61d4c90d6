# Written by the simulator.
drawn: true
name: ""
shows: "A resend failed often and then was not needed. The next write waited for the end of its pause, 17 s."
length: 53.720804745s
settle: 4m
required: 0
messages: true
budget: 2
ahead_ops: 1
timing: {}
nodes:
  - {core: core-1, drift: 15.25ppm}
  - {core: core-2, drift: -36.75ppm}
  - {core: core-3, drift: 49ppm}
  - {edge: edge-1, spaces: ["*"], drift: 12.25ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: 30.25ppm, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 28.5ppm}
links:
  default: {delay: 72.61463ms, jitter: 45.21922ms, duplicate: 0.3257900821192128%, reorder: 2.107923563508787%, reorder_gap: 5}
  between:
    - {nodes: [edge-1], direction: to, delay: 417.841358ms, jitter: 104.871165ms, loss: 2.2767324458339566%, bandwidth: 160752B/s}
    - {nodes: [edge-3], direction: to, delay: 536.506221ms, jitter: 142.278351ms, loss: 0.34224227615019757%}
time: {poll: 6.40323075s, servers: [{name: ntp-1, delay: 8.159316ms, jitter: 5.731126ms}, {name: ntp-2, delay: 6.08653ms, jitter: 623.121µs, loss: 12.94302162507061%}, {name: ntp-3, delay: 70.70766ms, jitter: 13.268811ms, loss: 27.28686693893074%}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-2, open: s4, space: default, keyed: true, order: turns}
  - {at: 76.178574ms, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.597s}, {after: 16.981s, node: edge-1}]}
  - {at: 887.437212ms, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 6.948s, node: edge-1}, {after: 13.162s}]}
  - {at: 1.807270973s, client: c1, node: edge-2, append: s0, space: default, target: 2, batch: 1, core: true, keyed: true, retries: [{after: 7.633s}, {after: 7.913s, always: true}]}
  - {at: 2.014748438s, client: c3, node: edge-2, append: s0, space: default, target: 3, batch: 4, core: true}
  - {at: 2.086967926s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.57186257s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 4.942758327s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 5.383691965s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 7.049920774s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 8.832s}, {after: 15.96s}]}
  - {at: 7.386741758s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 7.896182065s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 8.470457714s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 9.737999322s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 10.116690865s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 11.892669312s, client: c2, node: edge-3, append: s0, space: default, target: 5, batch: 1, core: true, keyed: true, retries: [{after: 3.774s, node: edge-2, always: true}]}
  - {at: 11.94582636s, client: c0, node: edge-1, open: o1, space: default, target: 6, core: true, keyed: true, order: turns, retries: [{after: 8.796s, always: true}]}
  - {at: 12.122403218s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.563s}, {after: 7.719s, node: edge-1}]}
  - {at: 12.475263815s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 12.938690668s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 13.334840846s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 13.359218081s, client: c2, node: edge-1, append: s0, space: default, target: 7, batch: 4, core: true, keyed: true, retries: [{after: 2.146s}]}
  - {at: 13.697815325s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 14.043480921s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 15.214864618s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 15.558319398s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 15.940652383s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 16.57770117s, client: typist1, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 16.90478493s, client: c2, node: edge-1, append: o1, space: default, target: 1, batch: 1}
  - {at: 16.999377791s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 17.002858209s, client: c0, node: edge-1, append: s0, space: default, target: 2, batch: 4}
  - {at: 17.504910815s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 17.94077001s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 18.311770993s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 18.660621968s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 19.087180111s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 19.497234254s, client: typist1, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 19.846886594s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 20.314933985s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 20.960750229s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 21.345106512s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 21.741175486s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 22.352930064s, client: c1, node: edge-2, append: s0, space: default, target: 5, batch: 3, core: true, keyed: true, reuse: true}
  - {at: 22.574429396s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 22.960868379s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.18s}, {after: 9.449s, node: edge-3}]}
  - {at: 23.164044374s, client: c1, node: edge-2, add: o1, space: default, target: 4}
  - {at: 23.496077155s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 23.783710507s, client: c0, node: edge-1, patch: s0, space: default, target: 3, keyed: true, retries: [{after: 8.741s}, {after: 13.921s, node: edge-2}]}
  - {at: 23.997693928s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 6.699s}, {after: 14.701s}]}
  - {at: 24.347920112s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 24.349347388s, client: c1, node: edge-2, append: s0, space: default, target: 6, batch: 4, core: true}
  - {at: 24.954652089s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 27.152629233s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 27.583195731s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 27.640710838s, client: c3, node: edge-2, append: s0, space: default, batch: 4, core: true, reuse: true, if_match: true}
  - {at: 27.923332912s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 28.876606445s, client: c2, node: edge-1, patch: s0, space: default, target: 1, keyed: true, retries: [{after: 558ms}]}
  - {at: 29.045324863s, client: c0, node: edge-1, add: s0, space: default, target: 3, keyed: true, retries: [{after: 2.49s, node: edge-3}, {after: 3.687s}]}
  - {at: 29.109249648s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.49s, node: edge-2}, {after: 9.675s, node: edge-1}]}
  - {at: 29.326613515s, client: c2, node: edge-1, append: s0, space: default, target: 4, batch: 3, keyed: true, retries: [{after: 596ms}, {after: 1.281s}]}
  - {at: 29.546484239s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 29.912064878s, client: c2, node: edge-1, add: s0, space: default, core: true}
  - {at: 34.560731344s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 34.987214642s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 35.364878523s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 35.853886358s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 36.198300852s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 36.729487592s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 37.097055538s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 37.763558299s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 38.245381709s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 38.74828753s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 41.563164626s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 41.933002597s, client: typist0, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 3.026s}, {after: 4.428s, node: edge-3}]}
faults:
  - {at: 0s, for: 1.261902123s, crash: {nodes: [core-2]}}
  - {at: 523.572289ms, for: 8.966981099s, disk_full: {nodes: [core-1]}}
  - {at: 6.083389706s, for: 9.244166176s, lose_synced: {nodes: [core-2], ago: 1.008288993s}}
  - {at: 8.467617886s, for: 11.817004706s, fsync_error: {nodes: [edge-2]}}
  - {at: 19.743689162s, for: 20.936883675s, fsync_error: {nodes: [core-3]}}
  - {at: 20.527289562s, for: 18.769822094s, slow_disk: {nodes: [edge-2], by: 55.726358ms}}
  - {at: 23.856610273s, for: 214.668956ms, slow_disk: {nodes: [edge-2], by: 1.635700921s}}
  - {at: 25.180294788s, for: 14.326918224s, fsync_error: {nodes: [edge-3]}}
  - {at: 26.990108903s, for: 18.600416784s, stream_away: {}}
  - {at: 29.345301286s, for: 4.550854038s, crash: {nodes: [edge-2]}}
  - {at: 29.432356129s, for: 11.409331395s, lose_synced: {nodes: [edge-2], ago: 3.796157801s}}
  - {at: 37.450262074s, for: 22.901378067s, disk_reserve: {nodes: [edge-1]}}
  - {at: 39.183121441s, for: 8.996492361s, disk_full: {nodes: [core-3]}}
  - {at: 40.739283264s, for: 25.660362137s, disk_full: {nodes: [core-1]}}
expect: {converge: true}
