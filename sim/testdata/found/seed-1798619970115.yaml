# An edit is lost with its edge, and the writes after it are shown without it. The checker demanded the edit.
drawn: true
name: ""
shows: ""
length: 44.677420079s
settle: 4m
required: 0
messages: false
window: 3
pack_frames: true
spread_leaders: true
ahead_ops: 1
wide: 3
rollouts: 2
timing: {}
nodes:
  - {core: core-1, drift: -18.25ppm}
  - {core: core-2, drift: 6.5ppm}
  - {core: core-3, drift: -32ppm}
  - {edge: edge-1, drift: -16.5ppm, clock: -613.758937ms, ntp: true, site: kiosk}
  - {edge: edge-2, spaces: ["*"], drift: -10.75ppm, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: 28.5ppm, ntp: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -13.25ppm, clock: 45.494349164s, compress: true, site: kiosk}
  - {edge: edge-5, spaces: ["*"], drift: 20ppm, clock: 1.990195455s, ntp: true, site: shop}
links:
  default: {delay: 8.588221ms, jitter: 8.206046ms, burst: {enter: 0.46943128498169815%, leave: 13.120392290449345%, bad: 90.02129023444152%, good: 0%}}
time: {poll: 3.124731137s, servers: [{name: ntp-2, delay: 1.888738ms, jitter: 954.341µs, conduct: denying, from: 3.598243642s, for: 16.212616011s}, {name: ntp-3, delay: 52.009009ms, jitter: 30.915703ms}, {name: ntp-1, delay: 8.884451ms, jitter: 8.622711ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 24.742577349s}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns, ttl: 24.742577349s}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat, ttl: 24.742577349s}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: default, keyed: true, order: turns, ttl: 24.742577349s}
  - {at: 532.718441ms, client: c4, node: edge-1, insert: s0, space: default, target: 6}
  - {at: 1.20040955s, client: c3, node: edge-4, append: s0, space: default, target: 2, batch: 1}
  - {at: 1.456064568s, client: c3, node: edge-5, redact: s3, space: default, target: 4}
  - {at: 1.50114089s, client: c1, node: edge-1, append: s1, space: default, target: 1, batch: 1}
  - {at: 2.143951282s, client: c4, node: edge-1, remove: s1, space: default, target: 5, keyed: true, retries: [{after: 5.785s, node: edge-5, always: true}]}
  - {at: 4.204177315s, client: c1, node: edge-1, insert: s3, space: default, target: 6}
  - {at: 4.456721468s, client: c1, node: edge-1, append: s1, space: default, target: 3, batch: 3}
  - {at: 6.068357452s, client: c4, node: edge-1, open: s0, space: default, target: 2, order: turns, ttl: 24.742577349s}
  - {at: 9.255940578s, client: c1, node: edge-1, append: s2, space: default, target: 6, batch: 3, large: true}
  - {at: 9.806882869s, client: c4, node: edge-3, append: s2, space: default, target: 1, batch: 1}
  - {at: 10.122046875s, client: c4, node: edge-3, append: o2, space: default, target: 7, batch: 1, keyed: true, retries: [{after: 5.915s}, {after: 9.891s, node: edge-2}]}
  - {at: 10.89237081s, client: c1, node: edge-4, append: s0, space: default, target: 2, batch: 3, keyed: true, retries: [{after: 7.679s}]}
  - {at: 11.416023316s, client: c0, node: edge-3, add: s0, space: default, target: 6}
  - {at: 11.590766166s, client: c0, node: edge-3, read: s0, space: default}
  - {at: 11.767653369s, client: c2, node: edge-3, append: s1, space: default, target: 4, batch: 2}
  - {at: 12.144019151s, client: c0, node: edge-2, append: s0, space: default, target: 3, batch: 2}
  - {at: 14.522998841s, client: c3, node: edge-5, add: o2, space: default, target: 3, keyed: true, retries: [{after: 5.641s, node: edge-4}, {after: 14.023s, node: edge-5, always: true}]}
  - {at: 14.573741669s, client: c0, node: edge-2, edit: s0, space: default, target: 6}
  - {at: 15.55124675s, client: c0, node: edge-2, read: s3, space: default}
  - {at: 15.55666799s, client: c4, node: edge-2, append: s0, space: default, target: 4, batch: 3}
  - {at: 15.786531753s, client: kiosk, node: edge-4, open: kiosk, space: default}
  - {at: 16.115516738s, client: kiosk, node: edge-4, append: kiosk, space: default, bytes: 3352}
  - {at: 17.534331393s, client: c1, node: edge-4, add: s0, space: default, target: 4}
  - {at: 17.756635651s, client: c4, node: edge-4, append: s0, space: default, target: 2, batch: 3}
  - {at: 18.030633268s, client: c0, node: edge-2, insert: s0, space: default, target: 1, keyed: true}
  - {at: 18.155677653s, client: c1, node: edge-3, append: s0, space: default, target: 5, batch: 2}
  - {at: 19.372123401s, client: c0, node: edge-2, append: s0, space: default, target: 4, batch: 2, large: true}
  - {at: 19.534160831s, client: c3, node: edge-5, redact: s0, space: default, target: 6, keyed: true}
  - {at: 20.121231342s, client: c0, node: edge-2, add: s0, space: default, target: 7}
  - {at: 20.845868514s, client: c4, node: edge-4, append: s0, space: default, target: 1, batch: 3}
  - {at: 20.871496994s, client: c1, node: edge-3, append: s0, space: default, target: 4, batch: 2, core: true, keyed: true, retries: [{after: 7.981s}, {after: 8.34s, node: edge-5}]}
  - {at: 22.327714239s, client: c2, node: edge-3, append: s1, space: default, target: 1, batch: 3, keyed: true, retries: [{after: 9.014s}]}
  - {at: 22.729061357s, client: c3, node: edge-2, read: s1, space: default, target: 2, keyed: true}
  - {at: 22.746744901s, client: c4, node: edge-4, append: s0, space: default, target: 5, batch: 1, keyed: true, retries: [{after: 3.056s}, {after: 6.064s, node: edge-4}]}
  - {at: 22.884091491s, client: c3, node: edge-2, append: s0, space: default, target: 7, batch: 3}
  - {at: 23.327902112s, client: c1, node: edge-3, read: o2, space: default, target: 7}
  - {at: 24.755548211s, client: c2, node: edge-3, add: s1, space: default, target: 5, keyed: true, retries: [{after: 4.637s, node: edge-3}]}
  - {at: 24.864306394s, client: c2, node: edge-3, append: s0, space: default, target: 5, batch: 2, core: true, keyed: true, retries: [{after: 1.239s, node: edge-1}]}
  - {at: 25.576507234s, client: c3, node: edge-5, insert: s0, space: default, target: 3}
  - {at: 26.477821382s, client: c1, node: edge-3, append: s0, space: default, target: 6, batch: 1, keyed: true, retries: [{after: 6.779s}, {after: 13.5s, node: edge-4}]}
  - {at: 26.525502442s, client: kiosk, node: edge-1, append: kiosk, space: default, core: true}
  - {at: 26.770856491s, client: c4, node: edge-4, edit: s0, space: default}
  - {at: 27.477241865s, client: c3, node: edge-5, redact: s0, space: default, target: 1}
  - {at: 27.525502442s, client: kiosk, node: edge-1, append: kiosk, space: default, core: true}
  - {at: 27.650675751s, client: c0, node: edge-2, append: o2, space: default, batch: 3}
  - {at: 27.739851609s, client: c4, node: edge-4, edit: s2, space: default, target: 7}
faults:
  - {at: 2.171925146s, for: 13.386554237s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 5.047561065s, for: 21.477941377s, partition: {nodes: [edge-4, edge-1]}}
  - {at: 10.766245368s, for: 13.939662551s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 11.476974983s, for: 2.853275876s, stop: {nodes: [edge-2]}}
  - {at: 23.670846343s, for: 21.24161636s, clone: {nodes: [edge-1], ago: 1.300622521s, silent: true}}
  - {at: 26.174258068s, leave: {nodes: [edge-4]}}
  - {at: 27.894458754s, leave: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
expect: {converge: true}
