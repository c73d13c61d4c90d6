# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 22.261272082s
settle: 4m
required: 0
messages: true
budget: 3
timing: {}
nodes:
  - {core: core-1, drift: 39ppm}
  - {core: core-2, drift: -30.5ppm}
  - {core: core-3, drift: 15.5ppm}
  - {edge: edge-3, drift: -38.5ppm, clock: 28m44.704240104s, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 36.25ppm}
  - {edge: edge-5, spaces: ["*"], drift: -28.25ppm, compress: true}
links:
  default: {delay: 116.412244ms, jitter: 20.637867ms, burst: {enter: 1.2231050128886463%, leave: 32.86758674241093%, bad: 51.13619633070392%, good: 0%}}
time: {poll: 2.838677325s, servers: [{name: ntp-1, delay: 44.830589ms, jitter: 52.84565ms, conduct: mute, from: 24.824031716s, for: 31.05700845s}, {name: ntp-2, delay: 111.890436ms, jitter: 111.890436ms, loss: 11.052751963741253%}, {name: ntp-3, delay: 11.99888ms, jitter: 12.469288ms, conduct: lying, by: -9.539931ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-5, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-5, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-5, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-5, open: s2, space: default, keyed: true, order: chat}
  - {at: 3ms, client: opener, node: edge-5, open: s2, space: store-42, keyed: true, order: chat}
  - {at: 3.99860379s, client: c2, node: edge-5, append: s0, space: default, target: 2, keyed: true, if_match: true}
  - {at: 10.321612041s, client: c2, node: edge-5, read: s1, space: default, target: 5, keyed: true}
  - {at: 10.613943269s, client: c2, node: edge-5, add: s0, space: default, target: 4, core: true, keyed: true, retries: [{after: 743ms, node: edge-5}]}
  - {at: 10.694033853s, client: c2, node: edge-5, append: s0, space: default, target: 3, batch: 1, core: true, keyed: true, retries: [{after: 435ms}]}
  - {at: 10.724702868s, client: c2, node: edge-5, read: s0, space: default, target: 7, keyed: true}
  - {at: 10.843029521s, client: c0, node: edge-5, read: s1, space: default, target: 7, keyed: true}
  - {at: 10.978707714s, client: c1, node: edge-5, append: s0, space: store-42, target: 3, batch: 1, core: true, keyed: true, retries: [{after: 1.621s, node: edge-5, always: true}, {after: 10.312s, node: edge-5}]}
  - {at: 11.237549171s, client: c1, node: edge-5, read: s0, space: store-42, target: 6, keyed: true}
  - {at: 13.072941324s, client: c0, node: edge-5, append: s0, space: default, target: 7, batch: 1, core: true, keyed: true, retries: [{after: 1.614s, always: true}]}
  - {at: 13.095730831s, client: c0, node: edge-5, append: s0, space: default, target: 2, keyed: true}
  - {at: 13.276201441s, client: c2, node: edge-5, read: s0, space: default, target: 1, keyed: true}
  - {at: 13.498934575s, client: c3, node: edge-5, add: s0, space: store-42, target: 4, core: true, keyed: true, retries: [{after: 346ms, node: edge-5}, {after: 2.871s}]}
  - {at: 13.790167475s, client: c0, node: edge-5, append: s0, space: default, keyed: true}
  - {at: 13.863087528s, client: c0, node: edge-5, append: s0, space: default, if_match: true}
  - {at: 13.875141832s, client: c1, node: edge-5, append: s0, space: store-42, target: 5, batch: 1, core: true, keyed: true, retries: [{after: 153ms}, {after: 6.519s, node: edge-5}]}
  - {at: 14.44365782s, client: c2, node: edge-5, read: s0, space: default, target: 3, keyed: true}
  - {at: 14.649788211s, client: c1, node: edge-5, append: s0, space: store-42, target: 7, keyed: true}
  - {at: 14.991844394s, client: c1, node: edge-5, append: s0, space: store-42, target: 2}
  - {at: 15.264602166s, client: c3, node: edge-5, append: s0, space: store-42, target: 7, keyed: true}
  - {at: 16.173368165s, client: c1, node: edge-5, append: s2, space: store-42, target: 5, keyed: true}
  - {at: 16.188721412s, client: c2, node: edge-5, append: s2, space: default, target: 7, batch: 1, core: true, keyed: true, retries: [{after: 3.133s, node: edge-5}]}
  - {at: 17.580279172s, client: c0, node: edge-5, append: s0, space: default, target: 5}
  - {at: 17.615623325s, client: c0, node: edge-5, append: s0, space: default, keyed: true}
  - {at: 17.914516526s, client: c3, node: edge-5, append: s0, space: store-42, keyed: true}
  - {at: 18.021335447s, client: c3, node: edge-5, append: s0, space: store-42, target: 7, keyed: true}
  - {at: 18.231568404s, client: c1, node: edge-5, append: s0, space: store-42, target: 2, batch: 1, core: true, keyed: true, retries: [{after: 305ms}, {after: 3.04s, node: edge-5, always: true}]}
  - {at: 18.367343831s, client: c0, node: edge-5, append: s0, space: default, target: 2, batch: 1, core: true, keyed: true, retries: [{after: 264ms}, {after: 8.888s}]}
  - {at: 18.466331332s, client: c3, node: edge-5, read: s0, space: store-42, target: 5}
  - {at: 18.501538104s, client: c3, node: edge-5, append: s0, space: store-42, target: 1, batch: 1}
  - {at: 18.574951936s, client: c2, node: edge-5, append: s0, space: default, target: 2, batch: 1, keyed: true, retries: [{after: 5.03s}, {after: 5.434s, always: true}]}
  - {at: 19.033305487s, client: c0, node: edge-5, append: s0, space: default, target: 5, batch: 1, core: true, keyed: true, retries: [{after: 2.755s}]}
  - {at: 19.276776423s, client: c0, node: edge-5, append: s0, space: default, target: 6, keyed: true}
  - {at: 19.35736684s, client: c2, node: edge-5, read: s0, space: default, target: 1, keyed: true}
  - {at: 19.709068462s, client: c2, node: edge-5, append: s0, space: default, target: 2, keyed: true}
  - {at: 19.859238203s, client: c3, node: edge-5, append: s0, space: store-42, target: 2, keyed: true}
  - {at: 20.300632511s, client: c0, node: edge-5, read: s1, space: default, target: 2}
  - {at: 20.507413422s, client: c3, node: edge-5, append: s2, space: store-42, target: 1, keyed: true}
  - {at: 20.949825401s, client: c3, node: edge-5, insert: s0, space: store-42, target: 4}
  - {at: 21.060122651s, client: c1, node: edge-5, append: s0, space: store-42, keyed: true, if_match: true}
  - {at: 21.07750074s, client: c1, node: edge-5, erase: s0, space: store-42, target: 1, keyed: true}
  - {at: 21.488368925s, client: c3, node: edge-5, append: s0, space: store-42, target: 7, batch: 1}
  - {at: 21.660447486s, client: c3, node: edge-5, append: s2, space: store-42, target: 4, keyed: true}
  - {at: 21.713905885s, client: c3, node: edge-5, append: s0, space: store-42, target: 3, batch: 1, if_match: true}
  - {at: 21.854288543s, client: c1, node: edge-5, append: s0, space: store-42, target: 2, batch: 1, core: true, keyed: true, retries: [{after: 1.125s, node: edge-5}, {after: 2.146s}]}
  - {at: 21.988902889s, client: c2, node: edge-5, read: s0, space: default, target: 1, keyed: true}
faults:
  - {at: 9.87172354s, for: 33.229653956s, clone: {nodes: [edge-5], ago: 2.856514521s, silent: true}}
  - {at: 9.87172354s, for: 9.909058422s, partition: {nodes: [edge-5]}}
  - {at: 12.87172354s, for: 1s, crash: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
