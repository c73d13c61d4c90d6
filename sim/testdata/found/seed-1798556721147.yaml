# Two ops of an edge are damaged in a row. The core has forgotten the first and lacks the second; each repair waited for the other.
drawn: true
name: ""
shows: ""
length: 1m14.710781552s
settle: 4m
required: 0
messages: false
window: 2
pack_frames: true
whole_spaces: true
wide: 3
retention: 11.000277575s
files: 15
timing: {}
nodes:
  - {core: core-1, drift: 7.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: 42.25ppm, ntp: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -25.75ppm, ntp: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -13.5ppm, join: 1m20.552530273s, compress: true, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 33ppm, compress: true, site: shop}
links:
  default: {delay: 1.535895ms, jitter: 1.002318ms, loss: 2.5533396546949885%, corrupt: 1.9844686252020703%}
time: {poll: 1.490239668s, servers: [{name: ntp-2, delay: 2.779074ms, jitter: 974.249µs, conduct: lying, by: 34.159830496s, from: 35.387788766s, for: 44.262518819s}, {name: ntp-3, delay: 22.549367ms, jitter: 10.697273ms}, {name: ntp-1, delay: 24.808583ms, jitter: 7.814815ms, loss: 12.84750932376402%}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 3.939425031s}
  - {at: 1ms, client: opener, node: core-1, open: s0, space: store-42, keyed: true, order: turns, ttl: 3.939425031s}
  - {at: 5ms, client: opener, node: edge-2, open: s4, space: default, keyed: true, order: turns, ttl: 3.939425031s}
  - {at: 551.84905ms, client: c4, node: edge-2, open: o0, space: default, target: 7, keyed: true, order: chat, ttl: 3.939425031s}
  - {at: 3.99478443s, client: c1, node: core-1, patch: s0, space: store-42, target: 5}
  - {at: 4.678070367s, client: c0, node: core-1, append: s0, space: default, target: 4, keyed: true}
  - {at: 10.955266762s, client: c0, node: core-1, append: s0, space: default, target: 5, keyed: true, if_match: true}
  - {at: 12.461471292s, client: c4, node: edge-2, open: s0, space: default, target: 2, order: turns, ttl: 3.939425031s}
  - {at: 14.586883293s, client: c0, node: core-1, append: s0, space: default, target: 3}
  - {at: 17.630949523s, client: c0, node: core-1, append: s0, space: default, target: 7, batch: 1}
  - {at: 20.901329205s, client: c4, node: edge-2, patch: s0, space: default, target: 1, keyed: true, if_match: true}
  - {at: 21.036582873s, client: c0, node: core-1, move: s0, space: default, target: 1, keyed: true, to: paused}
  - {at: 22.030099712s, client: c0, node: core-1, append: s0, space: default, target: 6, keyed: true}
  - {at: 26.831743802s, client: c4, node: edge-2, patch: o1, space: default, target: 5, keyed: true, if_match: true, retries: [{after: 2.508s, always: true}, {after: 3.015s}]}
  - {at: 30.178179189s, client: c4, node: edge-2, append: s0, space: default, target: 1, keyed: true}
  - {at: 30.482257651s, client: c3, node: edge-5, append: s0, space: store-42, target: 5, batch: 1}
  - {at: 31.277043608s, client: c3, node: edge-5, insert: s0, space: store-42, target: 1, keyed: true}
  - {at: 57.198222943s, client: c0, node: core-1, patch: s0, space: default, target: 4, keyed: true}
  - {at: 1m5.926950317s, client: c4, node: edge-2, patch: s0, space: default}
  - {at: 1m8.013216733s, client: c4, node: edge-2, append: s0, space: default, target: 7}
faults:
  - {at: 0s, for: 1m51.521633106s, slow_disk: {nodes: [edge-2, edge-3, edge-4, edge-5], by: 584.173067ms}}
  - {at: 18.184826408s, for: 460.984018ms, crash: {nodes: [edge-2]}}
  - {at: 27.52920775s, for: 32.254041529s, partition: {nodes: [edge-2, edge-3, edge-4, edge-5], from: [core-1]}}
  - {at: 52.034908564s, for: 23.578044592s, partition: {nodes: [core-1, edge-3, edge-5], from: [edge-5]}}
  - {at: 55.254761553s, for: 10.193684436s, wipe: {nodes: [edge-5], ago: 6.360815957s, silent: true}}
  - {at: 59.206379345s, for: 13.52128336s, partition: {nodes: [edge-2], from: [core-1]}}
  - {at: 1m6.566024656s, bit_flip: {nodes: [edge-2], class: unsent}}
  - {at: 1m10.05107569s, bit_flip: {nodes: [edge-2], class: unsent}}
expect: {converge: true}
