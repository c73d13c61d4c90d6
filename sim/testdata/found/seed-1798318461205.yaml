# Written by the simulator.
drawn: true
name: ""
shows: "An edge cut a feed of its own after a fork and made its ops again, although a neighbour had them. Both came to the core."
length: 1m20.268362123s
settle: 4m
required: 0
messages: false
window: 2
wide: 2
retention: 2.535706661s
timing: {}
nodes:
  - {core: core-3, drift: -30.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -30.25ppm, ntp: true, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 44.25ppm, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: -23.75ppm, ntp: true, site: shop}
links:
  default: {delay: 28ms, jitter: 0s}
  between:
    - {nodes: [edge-5], direction: from, delay: 418.880744ms, jitter: 282.887427ms, loss: 4.550852039382063%}
time: {poll: 1.003295557s, servers: [{name: ntp-1, delay: 25.363376ms, jitter: 25.363376ms}, {name: ntp-2, delay: 31.258594ms, jitter: 21.814891ms, loss: 13.177149563457996%, conduct: mute, from: 45.694149173s, for: 41.175672489s}, {name: ntp-3, delay: 24.011919ms, jitter: 49.524µs}]}
calls:
  - {at: 14.722233167s, client: c2, node: edge-5, open: s0, space: default, target: 1, keyed: true, order: turns}
  - {at: 17.043108498s, client: c2, node: edge-5, move: s0, space: default, target: 7, to: active}
  - {at: 50.504694103s, client: typist2, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 50.533927134s, client: c2, node: edge-5, move: s0, space: default, target: 6, to: ended}
  - {at: 51.69718822s, client: c1, node: edge-5, open: s0, space: store-42, target: 4, order: turns}
  - {at: 58.173484444s, client: c2, node: edge-5, append: o0, space: default, batch: 1}
  - {at: 58.23853173s, client: c3, node: edge-5, append: s0, space: store-42, target: 5, batch: 1, reuse: true}
  - {at: 58.503984659s, client: c2, node: edge-5, append: s0, space: default, target: 2, batch: 1, keyed: true}
  - {at: 58.701590308s, client: c2, node: edge-5, append: s0, space: default, target: 7, batch: 1}
  - {at: 58.900458428s, client: c2, node: edge-5, append: s0, space: default, target: 4, batch: 1, keyed: true, retries: [{after: 3.913s, node: edge-5, always: true}, {after: 7.815s}]}
  - {at: 58.936342017s, client: c3, node: edge-5, append: s0, space: store-42, target: 4, batch: 1}
  - {at: 59.751684245s, client: c3, node: edge-5, append: s1, space: store-42, target: 1, batch: 1}
  - {at: 59.999323379s, client: c1, node: edge-5, read: s0, space: store-42, target: 1}
  - {at: 1m0.081381068s, client: c3, node: edge-5, append: s0, space: store-42, target: 1, batch: 1}
  - {at: 1m0.210253746s, client: c3, node: edge-5, read: s0, space: store-42, target: 7}
  - {at: 1m0.215516193s, client: c0, node: edge-5, append: s0, space: default, target: 3, batch: 1}
  - {at: 1m0.252022878s, client: c3, node: edge-5, move: s0, space: store-42, target: 1, to: active}
  - {at: 1m0.346781794s, client: c1, node: edge-5, open: o0, space: store-42, target: 5, order: chat}
  - {at: 1m0.458773188s, client: c0, node: edge-5, open: o0, space: default, target: 2, order: chat}
  - {at: 1m0.4734003s, client: c1, node: edge-5, read: o2, space: store-42, keyed: true}
  - {at: 1m0.651967607s, client: c1, node: edge-5, append: s0, space: store-42, target: 1, batch: 1}
  - {at: 1m0.810466593s, client: c0, node: edge-5, append: s0, space: default, target: 2, batch: 1}
  - {at: 1m1.073720899s, client: c1, node: edge-5, append: s0, space: store-42, target: 3, batch: 1}
  - {at: 1m1.16404319s, client: c0, node: edge-5, append: s0, space: default, target: 6, batch: 1}
  - {at: 1m1.587609814s, client: c2, node: edge-5, append: s0, space: default, target: 3, batch: 1}
  - {at: 1m1.777954527s, client: c2, node: edge-5, append: s0, space: default, target: 6, batch: 1}
  - {at: 1m1.819070671s, client: c3, node: edge-5, read: s0, space: store-42, target: 3}
  - {at: 1m1.859527984s, client: c0, node: edge-5, insert: s0, space: default}
  - {at: 1m2.538143092s, client: c0, node: edge-5, insert: s0, space: default, target: 7}
  - {at: 1m2.8303756s, client: c3, node: edge-5, read: s0, space: store-42}
  - {at: 1m2.971881385s, client: c1, node: edge-5, move: s0, space: store-42, target: 2, to: paused}
  - {at: 1m3.158135631s, client: c2, node: edge-5, append: o2, space: default, target: 3, batch: 1, reuse: true}
  - {at: 1m3.925025582s, client: c2, node: edge-5, append: s0, space: default, batch: 1}
  - {at: 1m4.269669281s, client: c2, node: edge-5, append: s0, space: default, target: 3, batch: 1}
  - {at: 1m4.285593638s, client: c1, node: edge-5, read: s0, space: store-42, target: 6}
  - {at: 1m4.40263345s, client: c0, node: edge-5, append: s0, space: default, target: 5, batch: 1}
  - {at: 1m4.469569591s, client: c0, node: edge-5, append: s0, space: default, target: 7, batch: 1}
  - {at: 1m5.052783306s, client: c3, node: edge-5, append: s0, space: store-42, target: 3, batch: 1}
  - {at: 1m5.059531688s, client: c0, node: edge-5, append: s0, space: default, target: 3, batch: 1}
  - {at: 1m5.354354663s, client: c0, node: edge-5, append: s0, space: default, target: 5, batch: 1}
  - {at: 1m5.44892993s, client: c2, node: edge-5, append: s2, space: default, target: 6, batch: 1}
  - {at: 1m5.845979299s, client: c2, node: edge-5, edit: s0, space: default, target: 1}
  - {at: 1m6.106215631s, client: c0, node: edge-5, append: s0, space: default, target: 4, batch: 1, reuse: true}
  - {at: 1m6.114813301s, client: c2, node: edge-5, append: s0, space: default, batch: 1, reuse: true}
  - {at: 1m6.156142302s, client: c2, node: edge-5, edit: s0, space: default, target: 6}
  - {at: 1m6.186329839s, client: c3, node: edge-5, append: s0, space: store-42, target: 3, batch: 1}
  - {at: 1m6.442417174s, client: c1, node: edge-5, open: o1, space: store-42, target: 2, keyed: true, order: chat}
  - {at: 1m6.442663816s, client: c1, node: edge-5, append: s0, space: store-42, target: 6, keyed: true}
  - {at: 1m6.446747853s, client: c0, node: edge-5, edit: s0, space: default, target: 3}
  - {at: 1m6.623607487s, client: c2, node: edge-5, append: s0, space: default, target: 6, batch: 1}
  - {at: 1m6.64581417s, client: c3, node: edge-5, open: o0, space: store-42, target: 6, order: turns}
  - {at: 1m6.657691165s, client: c2, node: edge-5, append: s0, space: default, batch: 1, reuse: true}
  - {at: 1m6.719682765s, client: c0, node: edge-5, append: o0, space: default, target: 3, keyed: true}
  - {at: 1m6.734258753s, client: c1, node: edge-5, append: s0, space: store-42, batch: 1}
  - {at: 1m6.915031394s, client: c0, node: edge-5, read: s0, space: default, target: 5}
  - {at: 1m6.990398116s, client: c3, node: edge-5, append: s2, space: store-42, target: 7, batch: 1}
  - {at: 1m7.189495428s, client: c2, node: edge-5, append: o0, space: default, target: 5, batch: 1}
  - {at: 1m7.299686756s, client: c0, node: edge-5, append: s0, space: default, target: 7, batch: 1, keyed: true, retries: [{after: 3.098s, node: edge-5}, {after: 6.018s, node: edge-5}]}
  - {at: 1m7.367859792s, client: c1, node: edge-5, move: s0, space: store-42, to: reopened}
  - {at: 1m7.388960506s, client: c0, node: edge-5, append: s0, space: default, target: 5, keyed: true}
  - {at: 1m7.692240067s, client: c3, node: edge-5, append: s0, space: store-42, target: 1, batch: 1}
  - {at: 1m7.728507362s, client: c0, node: edge-5, edit: s0, space: default, target: 3, keyed: true, retries: [{after: 4.411s, node: edge-5}]}
  - {at: 1m7.850216885s, client: c2, node: edge-5, append: s0, space: default, target: 4, batch: 1}
  - {at: 1m7.852326546s, client: c2, node: edge-5, read: s0, space: default, target: 4}
  - {at: 1m8.286826726s, client: c3, node: edge-5, append: s0, space: store-42, target: 6, keyed: true}
  - {at: 1m8.389660187s, client: c2, node: edge-5, append: s0, space: default, target: 4, batch: 1}
  - {at: 1m8.416897033s, client: c3, node: edge-5, append: s0, space: store-42, target: 7, batch: 1, reuse: true}
  - {at: 1m8.981268322s, client: c3, node: edge-5, read: s0, space: store-42}
  - {at: 1m8.992845236s, client: c1, node: edge-5, insert: s2, space: store-42, target: 5}
  - {at: 1m9.20305898s, client: c0, node: edge-5, append: s0, space: default, target: 4, keyed: true}
  - {at: 1m9.492111956s, client: c1, node: edge-5, read: s1, space: store-42, target: 3}
  - {at: 1m9.619706668s, client: c2, node: edge-5, move: s0, space: default, target: 5, to: paused}
  - {at: 1m9.685199286s, client: c1, node: edge-5, append: s0, space: store-42, target: 2, keyed: true}
  - {at: 1m9.877275434s, client: c3, node: edge-5, append: s0, space: store-42, target: 6, batch: 1, keyed: true, retries: [{after: 563ms, always: true}, {after: 2.548s}]}
  - {at: 1m9.935444146s, client: c1, node: edge-5, append: s0, space: store-42, target: 7, batch: 1}
  - {at: 1m10.374049765s, client: c3, node: edge-5, append: s0, space: store-42, target: 3, batch: 1}
  - {at: 1m10.429981151s, client: c3, node: edge-5, open: s0, space: store-42, target: 4, order: turns}
  - {at: 1m10.628098058s, client: c3, node: edge-5, insert: s0, space: store-42, target: 5, keyed: true}
  - {at: 1m10.68182664s, client: c2, node: edge-5, open: s0, space: default, target: 4, order: turns}
  - {at: 1m10.733358396s, client: c3, node: edge-5, append: s0, space: store-42, target: 6, batch: 1}
  - {at: 1m10.87544756s, client: c0, node: edge-5, read: s0, space: default, target: 1, keyed: true}
  - {at: 1m10.909150761s, client: c3, node: edge-5, move: s0, space: store-42, target: 3, to: active}
  - {at: 1m11.204048044s, client: c0, node: edge-5, edit: s0, space: default, target: 4}
  - {at: 1m11.471305406s, client: c0, node: edge-5, append: s0, space: default, target: 5, batch: 1, reuse: true}
  - {at: 1m11.788072374s, client: c2, node: edge-5, open: o2, space: default, target: 7, order: chat}
  - {at: 1m11.848654835s, client: c1, node: edge-5, append: o0, space: store-42, target: 3, batch: 1}
  - {at: 1m11.922772179s, client: c1, node: edge-5, append: s0, space: store-42, target: 1, keyed: true}
  - {at: 1m11.985275409s, client: c2, node: edge-5, append: s0, space: default, target: 7, keyed: true}
  - {at: 1m12.461267894s, client: c0, node: edge-5, append: s0, space: default, target: 6, batch: 1, keyed: true}
  - {at: 1m12.463312402s, client: c0, node: edge-5, append: o2, space: default, target: 6, batch: 1}
faults:
  - {at: 57.850537503s, for: 31.865175049s, clone: {nodes: [edge-5], ago: 1.029406806s, silent: true}}
  - {at: 57.850537503s, for: 51.865175049s, slow_disk: {nodes: [edge-5], by: 3.849216313s}}
  - {at: 1m1.261738992s, for: 4.900453573s, lose_synced: {nodes: [edge-5], ago: 43.498434371s}}
expect: {converge: true}
