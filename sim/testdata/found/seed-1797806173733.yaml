# A client writes to an edge that is out of the cluster for good, after the faults.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m16.049840791s
settle: 15m
required: 0
messages: true
spread_leaders: true
timing: {}
nodes:
  - {core: core-3, drift: 45.25ppm}
  - {edge: edge-1, guests: 5.727850087s, drift: -46.25ppm, ntp: true, site: shop}
  - {edge: edge-3, guests: 13.471219864s, drift: -25ppm, clock: 56m19.870091399s, compress: true, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 11.25ppm, ntp: true, compress: true, site: shop}
links:
  default: {delay: 15.070089ms, jitter: 10.589ms, corrupt: 1.0737606906119327%}
time: {poll: 1.029867249s, servers: [{name: ntp-1, delay: 14.333562ms, jitter: 31.994635ms, conduct: mute, from: 22.907993835s, for: 26.878899865s}, {name: ntp-2, delay: 49.546135ms, jitter: 347.128µs}, {name: ntp-3, delay: 18.980676ms, jitter: 1.116058ms, conduct: lying, by: 15.442213ms}, {name: ntp-4, delay: 72.616741ms, jitter: 3.461031ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: store-42, keyed: true, order: chat}
  - {at: 1.837850527s, client: c2, node: edge-1, patch: s1, space: default, target: 2, keyed: true, retries: [{after: 7.233s, node: edge-3, always: true}]}
  - {at: 2.537711748s, client: c0, node: edge-3, read: o0, space: default}
  - {at: 4.899957896s, client: c6, node: edge-3, append: s0, space: default, batch: 1, keyed: true, retries: [{after: 4.203s}]}
  - {at: 7.817445262s, client: c0, node: edge-3, open: o1, space: default, target: 4, keyed: true, order: chat, retries: [{after: 1.448s, always: true}]}
  - {at: 10.185946304s, client: c5, node: edge-1, append: s0, space: store-42, target: 5, batch: 1, keyed: true, retries: [{after: 3.366s}, {after: 7.631s}]}
  - {at: 17.874196456s, client: c0, node: edge-5, patch: s2, space: default, target: 5, core: true, keyed: true}
  - {at: 18.512305814s, client: c0, node: edge-5, edit: s0, space: default, target: 6, keyed: true}
  - {at: 1m0.860275924s, client: c5, node: edge-3, read: s0, space: store-42, target: 3, keyed: true}
  - {at: 1m1.176085775s, client: c4, node: edge-1, append: s0, space: default, target: 1, batch: 1, core: true, keyed: true}
  - {at: 1m1.813309366s, client: c6, node: edge-5, append: s1, space: default, target: 6, batch: 1, core: true, keyed: true, retries: [{after: 5.807s, always: true}, {after: 14.722s}]}
  - {at: 1m4.355362342s, client: c2, node: edge-3, append: s0, space: default, target: 2, batch: 1, keyed: true, retries: [{after: 2.652s, node: edge-3, always: true}]}
  - {at: 1m5.832578419s, client: c5, node: edge-3, edit: s0, space: store-42, target: 1, keyed: true, retries: [{after: 4.775s}]}
  - {at: 1m6.053471965s, client: c1, node: edge-1, patch: s0, space: store-42, keyed: true, retries: [{after: 4.719s, always: true}, {after: 6.559s}]}
  - {at: 1m6.559651293s, client: c1, node: edge-1, append: s0, space: store-42, target: 2, batch: 1, core: true}
  - {at: 1m7.636457882s, client: c4, node: edge-1, append: s2, space: default, target: 5, batch: 1, keyed: true, retries: [{after: 9.02s, node: edge-5}]}
  - {at: 1m8.24972771s, client: c4, node: edge-1, changes: o0, space: default, target: 6, core: true, keyed: true}
  - {at: 1m12.126954099s, client: c1, node: edge-1, append: s1, space: store-42, target: 3, batch: 1}
  - {at: 1m13.994418864s, client: c5, node: edge-3, read: s1, space: store-42, keyed: true}
faults:
  - {at: 17.390472427s, permanent: true, revoke: {nodes: [edge-5]}}
  - {at: 1m7.265042099s, for: 21.816923919s, crash: {nodes: [edge-1]}}
expect: {converge: true}
