# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 11.370189295s
settle: 4m
required: 0
messages: false
window: 3
timing: {}
nodes:
  - {core: core-3, drift: -23.75ppm}
  - {edge: edge-2, spaces: ["*"], drift: 15.5ppm, ntp: true, compress: true}
links:
  default: {delay: 145ms, jitter: 0s}
  between:
    - {nodes: [edge-2], direction: from, delay: 505.506709ms, jitter: 283.389091ms, loss: 8.247223460176899%, duplicate: 5.705503516522448%, reorder: 3.0767921374434827%, corrupt: 1.585061872234031%, bandwidth: 151083B/s}
time: {poll: 1.358227051s, servers: [{name: ntp-1, delay: 79.819954ms, jitter: 76.495639ms, loss: 29.93938054675644%}, {name: ntp-2, delay: 2.735047ms, jitter: 1.348516ms, loss: 20.24232539398671%}]}
calls:
  - {at: 1ms, client: opener, node: edge-2, open: s0, space: default, keyed: true, order: turns}
  - {at: 420.88467ms, client: c0, node: edge-2, append: s0, space: default, target: 1, keyed: true}
  - {at: 603.297384ms, client: c0, node: edge-2, append: s0, space: default, target: 5}
  - {at: 1.461940634s, client: c0, node: edge-2, append: s0, space: default, keyed: true}
  - {at: 2.057631266s, client: c2, node: edge-2, append: s0, space: default, target: 4, batch: 1}
  - {at: 2.919403179s, client: c2, node: edge-2, read: s3, space: default, target: 5}
  - {at: 2.940117366s, client: c0, node: edge-2, read: s0, space: default, target: 7}
  - {at: 2.969906635s, client: c3, node: edge-2, append: s0, space: store-42, target: 7, batch: 1}
  - {at: 3.015021321s, client: c2, node: edge-2, edit: s0, space: default, target: 7, core: true}
  - {at: 3.117732678s, client: c2, node: edge-2, append: s0, space: default, target: 1, keyed: true}
  - {at: 3.17165363s, client: c2, node: edge-2, read: s0, space: default, target: 4, keyed: true}
  - {at: 3.596583986s, client: c3, node: edge-2, append: s0, space: store-42, target: 2, batch: 1}
  - {at: 3.680823653s, client: c2, node: edge-2, append: s0, space: default, target: 7, keyed: true}
  - {at: 3.700521s, client: c3, node: edge-2, move: s0, space: store-42, target: 4, to: active}
  - {at: 3.706548356s, client: c0, node: edge-2, append: s0, space: default, target: 4, batch: 1}
  - {at: 3.721595746s, client: c1, node: edge-2, append: s0, space: store-42, target: 1, keyed: true}
  - {at: 3.82232456s, client: c2, node: edge-2, append: s0, space: default, target: 3, batch: 1}
faults:
  - {at: 1.303347454s, for: 6.40781091s, partition: {nodes: [edge-2]}}
  - {at: 2.774614102s, for: 19.344559799s, clone: {nodes: [edge-2], ago: 2.473208998s, silent: true}}
expect: {converge: true}
