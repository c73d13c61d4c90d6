# The copies that could mend an op of an edge were lost after its record was damaged.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 33.651093396s
settle: 15m
required: 0
messages: true
window: 1
timing: {}
nodes:
  - {core: core-1, drift: -10.5ppm}
  - {core: core-2, drift: -47.25ppm}
  - {core: core-3, drift: 16.5ppm}
  - {edge: edge-1, drift: 35.5ppm, compress: true, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 21.5ppm, ntp: true, site: shop}
links:
  default: {delay: 4ms, jitter: 0s}
time: {poll: 2.324418473s, servers: [{name: ntp-2, delay: 2.939928ms, jitter: 327.064µs, conduct: mute, from: 17.737791992s, for: 1.979919688s}, {name: ntp-1, delay: 99.26083ms, jitter: 59.567566ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 109.207931ms, client: c2, node: edge-2, add: s1, space: default, keyed: true}
  - {at: 258.269285ms, client: c0, node: edge-1, edit: s0, space: default, target: 7, keyed: true, retries: [{after: 7.886s}]}
  - {at: 1.734499914s, client: c2, node: edge-2, remove: s0, space: default, target: 4}
  - {at: 2.230221063s, client: c2, node: edge-2, read: s0, space: default, target: 1, keyed: true}
  - {at: 2.690318352s, client: c2, node: edge-2, read: s0, space: default, target: 1, keyed: true}
  - {at: 2.771102671s, client: c1, node: edge-2, remove: s0, space: default, target: 5, keyed: true}
  - {at: 3.367178337s, client: c0, node: edge-1, append: s0, space: default, target: 3, keyed: true}
  - {at: 3.756142154s, client: c2, node: edge-2, remove: s0, space: default, target: 7, keyed: true}
  - {at: 4.125898223s, client: c1, node: edge-2, patch: s0, space: default, target: 2, keyed: true}
  - {at: 4.638948209s, client: c2, node: edge-2, add: s0, space: default, target: 5, keyed: true}
  - {at: 5.206484989s, client: c1, node: edge-2, append: s0, space: default, target: 5, batch: 1, keyed: true}
  - {at: 5.382384886s, client: c1, node: edge-2, append: s0, space: default, target: 5, keyed: true}
  - {at: 6.607694642s, client: c0, node: edge-1, append: s0, space: default, target: 2, keyed: true}
  - {at: 6.650175276s, client: c0, node: edge-1, append: s0, space: default, target: 2, batch: 1, keyed: true}
  - {at: 8.608740092s, client: c0, node: edge-1, add: s0, space: default, target: 7, keyed: true}
  - {at: 9.827735407s, client: c1, node: edge-2, patch: s0, space: default, target: 3, keyed: true}
  - {at: 10.294604612s, client: c2, node: edge-2, append: s0, space: default, target: 4, keyed: true}
  - {at: 11.098826361s, client: c0, node: edge-1, append: s1, space: default, target: 7, keyed: true}
  - {at: 11.323193317s, client: c1, node: edge-2, patch: s0, space: default, target: 6, keyed: true, if_match: true}
  - {at: 11.72622944s, client: c0, node: edge-1, patch: s0, space: default, target: 1, keyed: true}
  - {at: 32.821651679s, client: c2, node: edge-2, patch: s0, space: default, target: 5, keyed: true, retries: [{after: 4.545s, always: true}]}
faults:
  - {at: 1.608088801s, for: 15.2115434s, clone: {nodes: [edge-2], ago: 3.405705435s, silent: true}}
  - {at: 4.547188657s, for: 24.970415024s, partition: {nodes: [edge-1, edge-2], from: [core-1, core-2, core-3]}}
  - {at: 11.932756198s, for: 781.087802ms, bit_flip: {nodes: [edge-2], class: any}}
  - {at: 32.705296227s, for: 818.641137ms, crash: {nodes: [edge-2]}}
  - {at: 32.963642221s, for: 3.930282523s, wipe: {nodes: [edge-1], ago: 26.302706866s}}
expect: {converge: true}
