# An edge took stamps behind those of a write that was lost afterwards.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m22.205581768s
settle: 15m
required: 0
messages: false
window: 3
timing: {}
nodes:
  - {core: core-1, drift: -34.5ppm}
  - {core: core-3, drift: 19.75ppm}
  - {edge: edge-1, drift: -2.25ppm, ntp: true, site: shop}
  - {edge: edge-2, guests: 49.427054559s, drift: 49.25ppm, clock: 11h25m58.353059641s, ntp: true, site: shop}
links:
  default: {delay: 51ms, jitter: 0s}
  between:
    - {nodes: [edge-2], delay: 135.011344ms, jitter: 104.692588ms, loss: 5.497507521172232%, reorder: 3.7527116678060746%, corrupt: 1.771448720507282%}
time: {poll: 4.489102132s, servers: [{name: ntp-1, delay: 87.257847ms, jitter: 52.505286ms}, {name: ntp-2, delay: 32.58876ms, jitter: 7.428943ms, loss: 18.747691959910667%}, {name: ntp-3, delay: 31.535072ms, jitter: 13.225416ms, loss: 5.233420206153953%}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 22.727296826s}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns, ttl: 22.727296826s}
  - {at: 35.63027452s, client: c0, node: edge-2, move: s1, space: default, target: 5, keyed: true, to: active}
  - {at: 35.896514893s, client: c0, node: edge-2, append: s0, space: default, target: 5, keyed: true}
  - {at: 36.74984779s, client: c0, node: edge-2, append: s1, space: default, target: 4, keyed: true}
  - {at: 37.093374439s, client: c2, node: edge-1, append: s1, space: default, target: 7, keyed: true}
  - {at: 37.383737464s, client: c0, node: edge-2, append: s0, space: default, target: 7, keyed: true}
  - {at: 38.306944199s, client: c2, node: edge-1, append: s1, space: default, target: 2, keyed: true}
  - {at: 38.383896145s, client: c2, node: edge-1, append: s1, space: default, target: 4, keyed: true}
  - {at: 39.10852769s, client: c2, node: edge-1, append: s0, space: default, target: 1}
  - {at: 39.597552133s, client: c2, node: edge-1, move: s0, space: default, target: 4, keyed: true, to: active}
  - {at: 40.317177867s, client: c2, node: edge-1, patch: s1, space: default, target: 1, keyed: true}
  - {at: 40.610944515s, client: c2, node: edge-1, edit: s1, space: default, target: 4, if_match: true}
faults:
  - {at: 557.69114ms, for: 8.890900029s, crash: {nodes: [core-1]}}
  - {at: 1.946312142s, for: 12.049752329s, crash: {nodes: [edge-1]}}
  - {at: 2.215388436s, for: 59.894271324s, partition: {nodes: [edge-1, edge-2], from: [core-1, core-3]}}
  - {at: 7.137660946s, for: 1.169236084s, restore: {nodes: [edge-2], ago: 17.471615414s}}
  - {at: 7.881248698s, for: 28.630629693s, clone: {nodes: [edge-1], ago: 143.048226ms}}
  - {at: 7.929255438s, for: 20.815730069s, partition: {nodes: [core-1, edge-1]}}
  - {at: 40.39843967s, for: 9.419951091s, degrade: {nodes: [core-3, edge-1], delay: 1.459630904s, jitter: 335.245773ms, loss: {chance: 44.836599720629566%, correlation: 6.723942829694746%, keep_mean: true}}}
  - {at: 50.686994229s, for: 974.365926ms, permanent: true, leave: {nodes: [edge-1]}}
  - {at: 1m12.134790882s, for: 3.064104355s, restore: {nodes: [edge-2], ago: 51.578460098s}}
expect: {converge: true}
