# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: "An edge with neighbours restarts before it has purged an erased session of a space that it has released."
length: 1m52.859603672s
settle: 4m
required: 0
messages: false
window: 2
retention: 3.555255554s
timing: {}
nodes:
  - {core: core-1, drift: 10.75ppm}
  - {core: core-2, drift: -35ppm}
  - {core: core-3, drift: 17.5ppm}
  - {edge: edge-1, guests: 53.169860559s, drift: -25.75ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-2, drift: -32.5ppm, ntp: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: 48.75ppm, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -17.75ppm, clock: 24.897208362s, site: shop}
  - {edge: edge-5, guests: 37.088998957s, drift: 32.25ppm, clock: -9470h33m44.811845724s, ntp: true, site: shop}
links:
  default: {delay: 14.4987ms, jitter: 10.975826ms, burst: {enter: 0.22333984036307175%, leave: 24.370120436101989%, bad: 96.39942307927845%, good: 0%}, duplicate: 7.029845949821914%}
time: {poll: 1.014249495s, servers: [{name: ntp-1, delay: 94.71998ms, jitter: 56.537901ms, loss: 8.280386918104123%}, {name: ntp-2, delay: 4.762968ms, jitter: 3.424363ms, loss: 3.420571813503247%}, {name: ntp-3, delay: 6.926093ms, jitter: 6.780459ms}, {name: ntp-4, delay: 15.124833ms, jitter: 7.09454ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 2.011413865s}
  - {at: 1ms, client: opener, node: core-1, open: s0, space: store-42, keyed: true, order: turns, ttl: 2.011413865s}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns, ttl: 2.011413865s}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: store-42, keyed: true, order: turns, ttl: 2.011413865s}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: default, keyed: true, order: chat, ttl: 2.011413865s}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: store-42, keyed: true, order: chat, ttl: 2.011413865s}
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: default, keyed: true, order: turns, ttl: 2.011413865s}
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: store-42, keyed: true, order: turns, ttl: 2.011413865s}
  - {at: 5ms, client: opener, node: edge-2, open: s4, space: default, keyed: true, order: turns, ttl: 2.011413865s}
  - {at: 5ms, client: opener, node: edge-3, open: s4, space: store-42, keyed: true, order: turns, ttl: 2.011413865s}
  - {at: 6ms, client: opener, node: edge-3, open: s5, space: default, keyed: true, order: chat, ttl: 2.011413865s}
  - {at: 6ms, client: opener, node: edge-4, open: s5, space: store-42, keyed: true, order: chat, ttl: 2.011413865s}
  - {at: 7ms, client: opener, node: edge-4, open: s6, space: default, keyed: true, order: turns, ttl: 2.011413865s}
  - {at: 7ms, client: opener, node: edge-5, open: s6, space: store-42, keyed: true, order: turns, ttl: 2.011413865s}
  - {at: 8ms, client: opener, node: edge-5, open: s7, space: default, keyed: true, order: turns, ttl: 2.011413865s}
  - {at: 8ms, client: opener, node: core-1, open: s7, space: store-42, keyed: true, order: turns, ttl: 2.011413865s}
  - {at: 9ms, client: opener, node: core-1, open: s8, space: default, keyed: true, order: chat, ttl: 2.011413865s}
  - {at: 9ms, client: opener, node: core-2, open: s8, space: store-42, keyed: true, order: chat, ttl: 2.011413865s}
  - {at: 18.688047114s, client: c1, node: edge-4, append: s3, space: store-42, target: 5, keyed: true}
  - {at: 23.824509296s, client: c0, node: core-1, open: s3, space: default, target: 4, order: turns, ttl: 2.011413865s}
faults:
  - {at: 0s, for: 1m52.859603672s, slow_disk: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], by: 1.027473874s}}
  - {at: 34.052443202s, for: 11.505458041s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 39.250652672s, for: 20.854959467s, partition: {nodes: [core-1, core-2, edge-1, edge-3, edge-4, edge-5], direction: from}}
  - {at: 1m43.053129497s, for: 666.290149ms, lose_synced: {nodes: [edge-1], ago: 40.040137461s}}
expect: {converge: true}
