# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m0.842466726s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: 5ppm}
  - {core: core-2, drift: 27.5ppm}
  - {core: core-3, drift: -11.5ppm}
  - {edge: edge-1, drift: 15ppm, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 20ppm}
  - {edge: edge-3, spaces: ["*"], drift: -14.5ppm}
  - {edge: edge-4, spaces: ["*"], drift: 10.25ppm, join: 43.723302598s}
  - {edge: edge-5, drift: 7.25ppm}
links:
  default: {delay: 122.423608ms, jitter: 3.949878ms, loss: 8.719817175041444%, duplicate: 3.370143660914008%, reorder: 17.79023098600678%, corrupt: 0.6455656691316492%}
time: {poll: 11.064630626s, servers: [{name: ntp-1, delay: 80.414243ms, jitter: 75.928202ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2.313220154s, client: c0, node: core-1, append: s0, space: default, target: 6, keyed: true}
  - {at: 3.229061204s, client: c0, node: edge-1, append: s0, space: default, target: 6, keyed: true}
  - {at: 3.344914291s, client: c1, node: core-3, append: s0, space: default, target: 1, keyed: true}
  - {at: 3.685984811s, client: c0, node: edge-1, move: s0, space: default, target: 1, keyed: true, to: reopened}
  - {at: 3.773009485s, client: c0, node: edge-1, move: s0, space: default, keyed: true, to: active}
  - {at: 3.81569168s, client: c1, node: edge-1, append: s0, space: default}
  - {at: 4.035082912s, client: c1, node: edge-1, append: s0, space: default, target: 7, keyed: true}
  - {at: 5.016960757s, client: c0, node: edge-1, append: s0, space: default, target: 1, batch: 4, keyed: true, retries: [{after: 914ms, node: core-1, always: true}]}
  - {at: 5.347885758s, client: c0, node: edge-1, move: s0, space: default, target: 4, keyed: true, to: active}
  - {at: 5.737670551s, client: c1, node: edge-1, patch: s0, space: default, target: 7, keyed: true}
  - {at: 6.812007117s, client: c1, node: edge-1, append: s0, space: default, target: 1, batch: 4, keyed: true, retries: [{after: 4.343s, node: edge-1, always: true}]}
  - {at: 6.845932524s, client: c0, node: edge-1, append: o1, space: default, target: 5, batch: 4, keyed: true, retries: [{after: 1.721s}, {after: 7.103s, always: true}]}
  - {at: 7.930038671s, client: c1, node: edge-1, append: s0, space: default, target: 6}
  - {at: 8.169216132s, client: c0, node: edge-1, append: s0, space: default, keyed: true}
  - {at: 8.264553585s, client: c1, node: edge-1, append: o1, space: default, target: 4, keyed: true}
  - {at: 9.119390537s, client: c1, node: edge-2, patch: s0, space: default, target: 7, core: true, keyed: true, retries: [{after: 7.705s}, {after: 14.741s}]}
  - {at: 9.527247592s, client: c0, node: edge-1, erase: o2, space: default, target: 1, keyed: true}
  - {at: 10.210034317s, client: c1, node: edge-2, append: s0, space: default, target: 4, keyed: true}
  - {at: 11.365675479s, client: c1, node: edge-5, append: s0, space: default, target: 7, batch: 1, keyed: true}
  - {at: 11.466726696s, client: c1, node: edge-5, append: s0, space: default, target: 7}
  - {at: 11.554436555s, client: c1, node: edge-1, open: s0, space: default, target: 2, keyed: true, order: turns}
  - {at: 11.775146945s, client: c1, node: edge-1, append: o2, space: default, target: 4, keyed: true}
  - {at: 12.869430998s, client: c0, node: core-3, append: s0, space: default, target: 1, keyed: true}
  - {at: 13.383909734s, client: c1, node: edge-1, patch: s0, space: default, target: 1, keyed: true}
  - {at: 13.431058154s, client: c0, node: core-1, append: s0, space: default, target: 6, keyed: true}
  - {at: 13.605544637s, client: c1, node: edge-1, append: s0, space: default, target: 4, batch: 3, keyed: true, retries: [{after: 8.625s, node: edge-3, always: true}, {after: 9.138s}]}
  - {at: 14.227564837s, client: c0, node: core-1, append: s0, space: default, target: 3, keyed: true}
  - {at: 14.291654963s, client: c1, node: edge-1, append: o1, space: default, keyed: true}
  - {at: 17.152047779s, client: c0, node: core-1, move: s0, space: default, target: 7, keyed: true, to: paused}
  - {at: 22.420070445s, client: c0, node: core-3, append: o2, space: default, batch: 3, keyed: true, retries: [{after: 4.113s, always: true}, {after: 6.897s, node: core-3}]}
  - {at: 23.861069165s, client: c0, node: edge-5, append: o1, space: default, target: 1, keyed: true}
  - {at: 23.940227679s, client: c0, node: edge-5, append: o1, space: default, target: 7}
  - {at: 24.306239045s, client: c0, node: edge-5, append: s0, space: default, keyed: true}
  - {at: 24.726533686s, client: c0, node: edge-5, append: s0, space: default, target: 2, batch: 2, keyed: true, retries: [{after: 220ms, always: true}, {after: 4.038s}]}
  - {at: 25.235883814s, client: c1, node: edge-3, append: s0, space: default, target: 6, keyed: true}
  - {at: 26.015076717s, client: c0, node: edge-5, append: s0, space: default, target: 1, keyed: true}
  - {at: 27.752841024s, client: c1, node: edge-3, patch: s0, space: default, target: 7, keyed: true}
  - {at: 27.782252251s, client: c1, node: edge-5, insert: s0, space: default, target: 2}
  - {at: 27.93645272s, client: c1, node: edge-5, insert: s0, space: default, target: 4, keyed: true, retries: [{after: 6.103s}, {after: 8.831s, always: true}]}
  - {at: 28.936315509s, client: c1, node: edge-5, append: s0, space: default, target: 2, keyed: true}
  - {at: 30.991048076s, client: c0, node: edge-5, append: s0, space: default, target: 7, batch: 3, core: true, keyed: true, retries: [{after: 7.078s, always: true}]}
  - {at: 31.591733429s, client: c1, node: edge-5, open: o0, space: default, target: 7, order: turns}
  - {at: 31.839835164s, client: c1, node: edge-5, append: s0, space: default, target: 4, keyed: true}
  - {at: 32.150712391s, client: c0, node: edge-5, append: s0, space: default, batch: 2, keyed: true, retries: [{after: 4.735s, node: core-3}, {after: 7.193s, always: true}]}
  - {at: 32.276847424s, client: c1, node: edge-5, append: s0, space: default, target: 7, keyed: true}
  - {at: 33.072446331s, client: c0, node: edge-5, append: s0, space: default, target: 7, keyed: true}
  - {at: 34.787434131s, client: c1, node: edge-5, append: o2, space: default, target: 6, keyed: true}
  - {at: 35.64518266s, client: c1, node: edge-3, insert: s0, space: default, target: 4, keyed: true}
  - {at: 35.689906089s, client: c1, node: edge-3, append: s0, space: default, target: 5, keyed: true}
  - {at: 35.924289328s, client: c0, node: edge-5, append: s0, space: default, target: 5, keyed: true}
  - {at: 36.81557023s, client: c1, node: edge-3, append: s0, space: default, target: 3, keyed: true}
  - {at: 37.488239779s, client: c1, node: edge-3, append: s0, space: default, target: 2}
  - {at: 39.092237219s, client: c0, node: core-2, append: s0, space: default, target: 6, keyed: true}
  - {at: 39.383966464s, client: c0, node: core-2, patch: s0, space: default, target: 4, keyed: true}
  - {at: 39.387911183s, client: c1, node: core-2, append: s0, space: default, target: 3, keyed: true}
  - {at: 39.462521486s, client: c0, node: core-2, append: s0, space: default, target: 4, keyed: true}
  - {at: 40.554344799s, client: c1, node: core-2, append: s0, space: default, target: 4, keyed: true}
  - {at: 40.694772136s, client: c1, node: core-2, append: o1, space: default, target: 6, keyed: true}
  - {at: 40.865623718s, client: c1, node: core-2, append: o2, space: default, target: 4, keyed: true}
  - {at: 41.228385092s, client: c0, node: core-2, append: s0, space: default, target: 7, keyed: true}
  - {at: 41.240116093s, client: c0, node: core-2, append: s0, space: default, target: 1, keyed: true}
  - {at: 41.396244821s, client: c1, node: core-2, patch: o0, space: default, target: 7, keyed: true}
  - {at: 41.872468098s, client: c0, node: edge-2, append: s0, space: default, target: 2, batch: 1, keyed: true, retries: [{after: 1.816s}, {after: 4.496s}]}
  - {at: 43.591765452s, client: c1, node: edge-3, append: o1, space: default, target: 7, keyed: true}
  - {at: 43.995866752s, client: c1, node: edge-3, remove: s0, space: default, target: 5, keyed: true}
  - {at: 44.33387062s, client: c0, node: core-3, append: o0, space: default, target: 5, batch: 1, keyed: true}
  - {at: 45.745442732s, client: c1, node: edge-3, append: s0, space: default, target: 1}
  - {at: 46.067922177s, client: c1, node: edge-3, append: s0, space: default, target: 5, keyed: true}
  - {at: 47.356636242s, client: c0, node: core-3, append: s0, space: default, target: 4, keyed: true}
  - {at: 48.509362818s, client: c0, node: core-3, erase: s0, space: default, target: 5, keyed: true}
  - {at: 59.436437346s, client: c0, node: edge-5, read: s0, space: default, target: 5, keyed: true}
  - {at: 1m0.223978211s, client: c0, node: edge-5, changes: o0, space: default}
faults:
  - {at: 7.251095438s, for: 1.976841688s, stop: {nodes: [edge-2]}}
  - {at: 11.868107079s, for: 13.284879644s, pause: {nodes: [edge-3], suspend: true}}
  - {at: 18.800063907s, for: 25.692937898s, stop: {nodes: [edge-2]}}
  - {at: 43.48752679s, for: 3.756731266s, crash: {nodes: [core-3]}}
expect: {converge: true}
