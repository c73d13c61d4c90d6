# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 44.831739925s
settle: 4m
required: 0
messages: false
budget: 3
timing: {}
nodes:
  - {core: core-1, drift: -42.5ppm}
  - {core: core-2, drift: 38.25ppm}
  - {core: core-3, drift: -47ppm}
  - {edge: edge-1, spaces: ["*"], drift: 12.75ppm, ntp: true, join: 44.883930413s, compress: true, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 36.25ppm, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -6ppm, ntp: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -35ppm, ntp: true, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 16ppm, ntp: true, site: shop}
links:
  default: {delay: 139.835702ms, jitter: 83.813442ms, burst: {enter: 0.917275147991106%, leave: 17.175565855728195%, bad: 50.88044022222233%, good: 0%}}
time: {poll: 1.542939234s, servers: [{name: ntp-2, delay: 33.428225ms, jitter: 42.152079ms, conduct: lying, by: -52.832155ms}, {name: ntp-5, delay: 10.673221ms, jitter: 3.738103ms, conduct: lying, by: 7.012725ms}, {name: ntp-4, delay: 102.976291ms, jitter: 102.976291ms}, {name: ntp-1, delay: 39.477699ms, jitter: 1.180456ms, conduct: mute, from: 15.437471273s, for: 25.09456022s}, {name: ntp-3, delay: 47.352526ms, jitter: 727.776µs, loss: 26.861145112232343%}]}
calls:
  - {at: 1ms, client: opener, node: edge-2, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-2, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 962.279843ms, client: c5, node: edge-5, move: s0, space: store-42, target: 2, keyed: true, to: active}
  - {at: 6.604527257s, client: c4, node: edge-2, remove: s0, space: default, keyed: true, retries: [{after: 5.271s, node: edge-2, always: true}, {after: 11.644s}]}
  - {at: 21.649542858s, client: c1, node: edge-2, append: s0, space: store-42, target: 1, keyed: true}
  - {at: 27.139801618s, client: c5, node: edge-5, append: s0, space: store-42, target: 2, keyed: true}
  - {at: 28.580887375s, client: c5, node: edge-5, append: s0, space: store-42, target: 7, keyed: true}
  - {at: 30.124481738s, client: c0, node: edge-2, append: s0, space: default, target: 3}
  - {at: 32.405881485s, client: c4, node: edge-2, append: o1, space: default, target: 5, keyed: true}
  - {at: 32.440314132s, client: c1, node: edge-5, edit: s0, space: store-42, keyed: true}
  - {at: 34.748271214s, client: c3, node: edge-5, append: s0, space: store-42, target: 3}
  - {at: 35.704526025s, client: c0, node: edge-2, append: s0, space: default, target: 5}
  - {at: 37.631694629s, client: c4, node: edge-2, erase: s0, space: default, target: 3}
faults:
  - {at: 4.786985859s, for: 8.6661287s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 6.970307199s, for: 128.260339ms, crash: {nodes: [edge-4]}}
  - {at: 16.376219743s, for: 4.239793421s, partition: {nodes: [edge-2]}}
  - {at: 17.118869232s, for: 25.046326486s, clone: {nodes: [edge-2], ago: 1.477950001s, silent: true}}
  - {at: 26.725876948s, for: 12.5764645s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 27.156668878s, for: 16.24188175s, crash: {nodes: [core-1]}}
  - {at: 40.84699391s, for: 2.516454651s, crash: {nodes: [core-2]}}
expect: {converge: true}
