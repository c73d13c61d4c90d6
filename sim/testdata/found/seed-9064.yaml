# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m29.400914724s
settle: 4m
required: 0
messages: false
budget: 1
timing: {}
nodes:
  - {core: core-1, drift: 16.75ppm}
  - {core: core-2, drift: 11ppm}
  - {edge: edge-2, spaces: ["*"], drift: 42.75ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: 4.25ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -26.75ppm, ntp: true, join: 4.096466378s, site: shop}
  - {edge: edge-5, drift: -13.5ppm, site: shop}
links:
  default: {delay: 124.564422ms, jitter: 84.523342ms}
time: {poll: 2.193437992s, servers: [{name: ntp-1, delay: 17.83487ms, jitter: 14.988047ms, conduct: denying, from: 29.267676068s, for: 7.195092334s}, {name: ntp-4, delay: 3.732682ms, jitter: 1.448524ms}, {name: ntp-3, delay: 53.281669ms, jitter: 39.839497ms}, {name: ntp-2, delay: 33.986222ms, jitter: 7.069368ms, loss: 15.138139536322937%}]}
calls:
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 2.73665324s, client: c2, node: edge-3, append: s0, space: default, target: 2, batch: 1, keyed: true, retries: [{after: 1.803s, always: true}]}
  - {at: 5.627310923s, client: c1, node: edge-2, add: o0, space: default, keyed: true}
  - {at: 6.284940477s, client: c1, node: edge-2, append: s1, space: default, target: 7, batch: 4, keyed: true, retries: [{after: 4.072s}, {after: 6.855s, always: true}]}
  - {at: 17.537843964s, client: c2, node: edge-3, append: s1, space: default, target: 2, batch: 5, keyed: true, retries: [{after: 1.883s, node: edge-2}]}
  - {at: 20.409221787s, client: c1, node: edge-2, append: s1, space: default, target: 3, batch: 6, keyed: true, retries: [{after: 6.657s}, {after: 9.373s, node: edge-2}]}
  - {at: 34.968350216s, client: c2, node: edge-3, open: s0, space: default, keyed: true, order: turns}
  - {at: 36.120183477s, client: typist1, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 37.208832178s, client: typist0, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 38.29535731s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 39.386914177s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 40.418612169s, client: c2, node: edge-3, patch: o2, space: default, target: 6, keyed: true}
  - {at: 40.559627219s, client: typist1, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 41.694535919s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 43.09696669s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 43.212465464s, client: c2, node: edge-3, append: s0, space: default, target: 1, keyed: true, if_match: true}
  - {at: 43.982754127s, client: c2, node: edge-3, append: s1, space: default, target: 3, batch: 5, keyed: true, retries: [{after: 3.647s}, {after: 12.03s}]}
  - {at: 45.047665736s, client: typist1, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 46.234468087s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 48.479915325s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 49.592123869s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 49.636782837s, client: c1, node: edge-2, append: s0, space: default, target: 7, keyed: true}
  - {at: 50.264179686s, client: c2, node: edge-3, open: o2, space: default, keyed: true, order: turns}
  - {at: 50.661328079s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 51.991157482s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 53.060218355s, client: typist0, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 3.606s}, {after: 12.705s, always: true}]}
  - {at: 54.529134928s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 55.742750018s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 57.074571019s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 58.164899623s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m9.555921257s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m11.717804495s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m12.765393222s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m13.920872462s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.896s}, {after: 12.464s, always: true}]}
  - {at: 1m15.089889281s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m16.303046806s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m17.376055352s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m18.441452668s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m19.724154489s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m20.839444274s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m21.907289674s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 1m23.11030004s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m24.182052238s, client: typist0, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 556ms, always: true}]}
  - {at: 1m25.222709033s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 1m26.277010056s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 1m27.387393147s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m28.526984135s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
faults:
  - {at: 7.371840898s, for: 41.878371113s, partition: {nodes: [core-1, edge-3, edge-4, edge-5]}}
  - {at: 18.933841009s, for: 184.274211ms, wipe_streams: {nodes: [core-2], ago: 3.038902062s}}
  - {at: 25.022564418s, for: 20.788408917s, partition: {nodes: [core-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 27.829622314s, for: 6.15190695s, partition: {nodes: [edge-3, edge-5]}}
  - {at: 35.062003149s, for: 25.191071154s, partition: {nodes: [core-1, edge-5], from: [edge-2]}}
  - {at: 38.139116133s, for: 20.729003766s, pause: {nodes: [core-1]}}
  - {at: 50.586303421s, for: 4.788770205s, clog: {nodes: [core-2, edge-5], from: [core-2]}}
  - {at: 51.445154872s, for: 5.244254246s, partition: {nodes: [core-1, core-2, edge-3, edge-4, edge-5], direction: to}}
  - {at: 51.981721896s, for: 36.675359283s, partition: {nodes: [edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2]}}
  - {at: 54.695143804s, for: 8.542968923s, slow_disk: {nodes: [core-1], by: 2.566044417s}}
  - {at: 1m25.518128897s, for: 39.237786706s, partition: {nodes: [edge-2]}}
expect: {converge: true}
