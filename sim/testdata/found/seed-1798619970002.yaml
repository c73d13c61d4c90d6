# Written by the simulator.
drawn: true
name: ""
shows: "A restored edge must heal its fork, and has a damaged op of another node. The core has folded that op and later ones."
length: 1m35.111277066s
settle: 4m
required: 0
messages: true
whole_spaces: true
retention: 2.096245527s
timing: {}
nodes:
  - {core: core-3, drift: 42ppm}
  - {edge: edge-1, spaces: ["*"], drift: -33ppm, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 29ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -38.5ppm, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: 19.75ppm, ntp: true, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 1.5ppm, site: shop}
links:
  default: {delay: 11.870822ms, jitter: 10.601538ms}
time: {poll: 2.617968401s, servers: [{name: ntp-4, delay: 2.68456ms, jitter: 1.32796ms, loss: 6.110878018562192%, conduct: slowing, from: 7.021345854s, for: 1.316574907s}, {name: ntp-1, delay: 4.233984ms, jitter: 271.113µs, conduct: slowing, from: 51.064913855s, for: 47.706618891s}, {name: ntp-2, delay: 1.477741ms, jitter: 767.565µs}, {name: ntp-3, delay: 27.340716ms, jitter: 15.177092ms, loss: 20.73076806410494%}]}
calls:
  - {at: 25.503136703s, client: c3, node: edge-4, append: s0, space: default, target: 2, batch: 4, core: true, keyed: true, retries: [{after: 2.915s}, {after: 9.128s}]}
  - {at: 26.075648207s, client: c5, node: edge-1, append: s0, space: default, target: 4, batch: 1, keyed: true}
  - {at: 26.873890776s, client: c0, node: edge-4, append: s0, space: default, target: 1, batch: 6, keyed: true}
  - {at: 27.032943531s, client: c3, node: edge-2, move: s0, space: default, target: 4, keyed: true, to: ended, retries: [{after: 950ms}, {after: 2.621s}]}
  - {at: 29.181448254s, client: c4, node: edge-4, move: s0, space: default, target: 3, keyed: true, to: active}
  - {at: 32.083751136s, client: c4, node: edge-4, read: s0, space: default, target: 7, keyed: true}
  - {at: 33.797203644s, client: c5, node: edge-1, open: s0, space: default, target: 3, keyed: true, order: turns, ttl: 20.285200824s, retries: [{after: 3.243s}, {after: 11.108s, node: edge-1}]}
  - {at: 34.096975438s, client: c4, node: edge-1, append: s0, space: default, target: 3, batch: 1, keyed: true, retries: [{after: 1.242s, node: edge-1}]}
  - {at: 34.181217444s, client: c2, node: edge-4, append: s0, space: default, batch: 6, core: true, keyed: true}
  - {at: 34.562630322s, client: c1, node: edge-1, append: s0, space: default, target: 4, batch: 5, keyed: true, retries: [{after: 7.149s, node: edge-4}, {after: 11.744s, always: true}]}
  - {at: 37.920248219s, client: c3, node: edge-2, append: s0, space: default, target: 3, batch: 5, keyed: true, retries: [{after: 2.437s}, {after: 2.857s, always: true}]}
  - {at: 38.93318066s, client: c1, node: edge-1, move: s0, space: default, target: 7, keyed: true, to: paused, retries: [{after: 4.703s, node: edge-1}]}
  - {at: 39.189466271s, client: c3, node: edge-5, append: s0, space: default, batch: 3, keyed: true}
  - {at: 40.176519568s, client: c3, node: edge-5, add: s0, space: default, target: 6, keyed: true, retries: [{after: 8.472s, node: edge-3}, {after: 16.842s}]}
  - {at: 41.469983944s, client: c4, node: edge-1, changes: s0, space: default, target: 2, keyed: true}
  - {at: 46.817797463s, client: c0, node: edge-2, append: s0, space: default, target: 4, batch: 6, keyed: true}
  - {at: 47.337998032s, client: c3, node: edge-5, open: o0, space: default, target: 6, keyed: true, order: turns, ttl: 20.285200824s, retries: [{after: 3.182s, node: edge-5}]}
  - {at: 47.657749741s, client: c2, node: edge-4, append: o2, space: default, target: 2, batch: 4, keyed: true}
  - {at: 47.883280594s, client: c0, node: edge-2, read: o1, space: default, target: 2, keyed: true}
  - {at: 50.03360464s, client: c0, node: edge-3, read: s0, space: default, target: 6, keyed: true}
  - {at: 50.828682441s, client: c3, node: edge-5, read: s0, space: default, target: 2, keyed: true}
  - {at: 50.873874282s, client: c5, node: edge-4, append: s0, space: default, target: 1, batch: 3, core: true, keyed: true}
  - {at: 51.278462473s, client: c4, node: edge-1, read: s0, space: default, target: 3, keyed: true}
  - {at: 52.753644706s, client: c4, node: edge-1, append: s0, space: default, target: 4, batch: 3, keyed: true, retries: [{after: 1.687s, always: true}]}
  - {at: 53.203630562s, client: c3, node: edge-5, read: s0, space: default, keyed: true}
faults:
  - {at: 19.423076291s, for: 21.16762384s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-3]}}
  - {at: 49.884692201s, for: 40.742432857s, restore: {nodes: [edge-2], ago: 10.513475105s}}
  - {at: 1m25.056873112s, for: 11.496430894s, bit_flip: {nodes: [edge-2], class: op}}
expect: {converge: true}
