# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m6.917092153s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-3, drift: -26.75ppm}
  - {edge: edge-1, drift: -34ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: -28.5ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -31.75ppm, clock: -6h45m47.541235811s, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 44ppm, compress: true}
  - {edge: edge-5, spaces: ["*"], drift: -26.5ppm, join: 16.248107931s}
links:
  default: {delay: 142.08762ms, jitter: 22.284309ms, loss: 0.7061031143851915%, burst: {enter: 0.379576648136813%, leave: 18.19559411019862%, bad: 51.03840193781495%, good: 0%}, reorder: 13.696480406605452%}
time: {poll: 2.685729109s, servers: [{name: ntp-1, delay: 3.001002ms, jitter: 2.708028ms}]}
calls:
  - {at: 3ms, client: opener, node: core-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-3, open: s3, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-4, open: s4, space: default, keyed: true, order: turns}
  - {at: 5.379460916s, client: c2, node: core-3, open: o2, space: default, target: 7, order: turns}
  - {at: 7.676067986s, client: c2, node: core-3, append: s2, space: default, target: 7}
  - {at: 11.093070681s, client: c2, node: core-3, patch: o2, space: default, keyed: true}
  - {at: 11.750848054s, client: c1, node: edge-4, append: s0, space: default, target: 2, batch: 1}
  - {at: 11.772694858s, client: c1, node: edge-4, patch: s0, space: default, target: 2}
  - {at: 16.896082102s, client: c1, node: edge-4, append: o2, space: default, target: 4}
  - {at: 16.961634001s, client: c0, node: edge-4, append: s0, space: default, target: 7, keyed: true}
  - {at: 18.043214551s, client: c1, node: edge-4, append: o0, space: default, target: 7, batch: 3, core: true, keyed: true, retries: [{after: 4.106s, node: edge-3, always: true}]}
  - {at: 18.189988816s, client: c0, node: edge-4, append: s0, space: default, target: 5}
  - {at: 18.190571418s, client: c0, node: edge-4, edit: o2, space: default, target: 1}
  - {at: 19.560852556s, client: c1, node: edge-4, append: o2, space: default, target: 6}
  - {at: 19.80934196s, client: c0, node: edge-4, append: s0, space: default}
  - {at: 19.834166706s, client: c2, node: core-3, patch: s0, space: default, target: 6}
  - {at: 19.881928638s, client: c2, node: core-3, patch: s0, space: default, target: 6, core: true, keyed: true, if_match: true, retries: [{after: 3.654s, always: true}]}
  - {at: 20.760207824s, client: c0, node: edge-4, move: s0, space: default, target: 1, to: reopened}
  - {at: 20.826888021s, client: c1, node: edge-4, patch: s0, space: default, target: 5}
  - {at: 20.907168864s, client: c1, node: edge-4, append: o0, space: default, target: 7, batch: 1}
  - {at: 21.030909517s, client: c2, node: core-3, append: o0, space: default, target: 5, if_match: true}
  - {at: 21.170001084s, client: c1, node: edge-4, move: o2, space: default, target: 2, to: active}
  - {at: 21.326869457s, client: c2, node: core-3, append: s0, space: default, target: 5}
  - {at: 37.728784913s, client: c0, node: edge-4, append: s0, space: default, target: 3}
  - {at: 37.882978921s, client: c0, node: edge-4, edit: o2, space: default, target: 1}
  - {at: 37.953032729s, client: c1, node: edge-3, remove: s0, space: default, target: 3}
  - {at: 38.417613475s, client: c1, node: edge-3, append: o2, space: default, target: 1}
  - {at: 38.473768268s, client: c1, node: edge-3, edit: s0, space: default, target: 5}
  - {at: 39.723396973s, client: c1, node: edge-3, edit: s0, space: default, target: 7}
  - {at: 39.738046681s, client: c1, node: edge-3, move: s0, space: default, target: 6, keyed: true, to: reopened}
  - {at: 39.7453048s, client: c1, node: edge-3, edit: s0, space: default}
  - {at: 39.987339879s, client: c0, node: edge-4, append: s0, space: default, target: 6}
  - {at: 40.449889527s, client: c1, node: edge-3, add: s0, space: default, target: 6, keyed: true, retries: [{after: 6.116s}, {after: 8.957s, always: true}]}
  - {at: 40.536115037s, client: c1, node: edge-3, edit: o2, space: default, target: 4, if_match: true}
  - {at: 40.671308795s, client: c0, node: edge-4, open: s0, space: default, target: 3, order: turns}
  - {at: 40.784584064s, client: c1, node: edge-3, append: s0, space: default, target: 2}
  - {at: 41.148810729s, client: c1, node: edge-3, patch: o1, space: default, target: 4, keyed: true}
  - {at: 41.162264102s, client: c1, node: edge-3, edit: s0, space: default}
  - {at: 41.423828137s, client: c2, node: edge-3, edit: s0, space: default, target: 4, keyed: true, retries: [{after: 5.307s, always: true}]}
  - {at: 41.687487419s, client: c0, node: edge-4, append: s0, space: default, target: 6}
  - {at: 41.857556081s, client: c1, node: edge-3, read: s0, space: default, target: 1}
  - {at: 42.029358978s, client: c0, node: edge-4, edit: s0, space: default, target: 3, keyed: true, if_match: true}
  - {at: 42.0888754s, client: c2, node: edge-3, open: o2, space: default, target: 1, order: chat}
  - {at: 42.141947978s, client: c1, node: edge-3, edit: s0, space: default, keyed: true}
  - {at: 42.352840063s, client: c2, node: edge-3, read: o2, space: default, target: 6}
  - {at: 45.123770268s, client: c0, node: edge-4, append: s0, space: default}
  - {at: 45.184584447s, client: c1, node: edge-3, edit: s0, space: default, target: 3}
  - {at: 45.237586168s, client: c0, node: edge-4, edit: s0, space: default, target: 3}
  - {at: 45.276144044s, client: c2, node: edge-3, append: s0, space: default, target: 1}
  - {at: 45.298457796s, client: c0, node: edge-4, append: s0, space: default, target: 7, keyed: true}
  - {at: 45.349940763s, client: c1, node: edge-3, append: s0, space: default, target: 7}
  - {at: 45.906538456s, client: c1, node: edge-3, patch: s0, space: default, target: 1}
  - {at: 45.907578176s, client: c0, node: edge-4, edit: s0, space: default, target: 3}
  - {at: 45.943724388s, client: c2, node: edge-3, read: s0, space: default, target: 1}
  - {at: 45.98640997s, client: c2, node: edge-3, add: s0, space: default, target: 6}
  - {at: 46.021012605s, client: c2, node: edge-3, edit: s0, space: default, target: 6}
  - {at: 46.075893167s, client: c2, node: edge-3, append: s0, space: default, target: 1}
  - {at: 46.228563867s, client: c0, node: edge-4, append: s0, space: default, target: 2}
  - {at: 46.285630556s, client: c1, node: edge-3, edit: s0, space: default}
  - {at: 46.442688751s, client: c0, node: edge-4, insert: s4, space: default, target: 2}
  - {at: 46.730165384s, client: c0, node: edge-4, edit: s0, space: default, target: 7, keyed: true}
  - {at: 46.780039125s, client: c1, node: edge-4, append: s2, space: default, target: 6}
  - {at: 50.2865407s, client: c0, node: edge-4, edit: o2, space: default, target: 3}
  - {at: 53.357264034s, client: c0, node: edge-4, edit: s0, space: default, target: 5, keyed: true}
  - {at: 57.508137933s, client: c2, node: core-3, append: s0, space: default, target: 7, keyed: true}
  - {at: 58.173238909s, client: c1, node: edge-4, edit: s0, space: default, target: 3}
  - {at: 58.194417911s, client: c1, node: edge-4, edit: s0, space: default, target: 1}
  - {at: 59.944510336s, client: c2, node: core-3, edit: s0, space: default, target: 1, keyed: true}
  - {at: 1m2.339326876s, client: c2, node: core-3, edit: s0, space: default}
  - {at: 1m2.519250568s, client: c2, node: core-3, edit: s0, space: default}
  - {at: 1m2.634883674s, client: c2, node: core-3, edit: s0, space: default, target: 5}
  - {at: 1m5.751542879s, client: c2, node: core-3, read: s0, space: default, target: 5}
  - {at: 1m5.752958639s, client: c1, node: edge-4, erase: s0, space: default, target: 7}
faults:
  - {at: 10.939384752s, for: 24.796541936s, clock_drift: {nodes: [core-3], ppm: 447ppm}}
  - {at: 34.452174646s, for: 5.404104845s, partition: {nodes: [edge-3]}}
  - {at: 35.229657347s, for: 30.035612223s, clone: {nodes: [edge-3], ago: 1.826843254s, silent: true}}
  - {at: 42.872892447s, for: 29.86563185s, clone: {nodes: [edge-1], ago: 11.551770868s, silent: true}}
expect: {converge: true}
