# An op is damaged on its way into the stream, and then at its author. The stream's acknowledgement must not keep the
# author from giving the op up, or the feed stands still for ever.
drawn: true
name: ""
shows: ""
length: 1m37.203596738s
settle: 4m
required: 0
messages: true
ahead_ops: 1
files: 5
tool_calls: 18
timing: {}
nodes:
  - {core: core-1, drift: -17.75ppm}
  - {core: core-2, drift: -11.75ppm}
  - {core: core-3, drift: 7ppm}
  - {edge: edge-1, guests: 57.646911282s, drift: -18.75ppm, ntp: true, site: shop}
  - {edge: edge-2, guests: 15.218960989s, drift: -17.75ppm, clock: 1843h39m34.33839379s, site: shop}
  - {edge: edge-3, guests: 6.469094017s, drift: -31ppm, compress: true, site: shop}
  - {edge: edge-4, guests: 19.993193259s, drift: 5.5ppm, ntp: true, site: shop}
  - {edge: edge-5, guests: 46.50896334s, drift: -20.25ppm, clock: -19712h20m26.452408482s, site: shop}
links:
  default: {delay: 30.26228ms, jitter: 8.370946ms, reorder: 10.606900060874552%, corrupt: 1.3459689932216879%}
time: {poll: 12.678030325s, servers: [{name: ntp-1, delay: 19.004108ms, jitter: 8.948596ms}, {name: ntp-2, delay: 94.687733ms, jitter: 33.056457ms, loss: 0.26236022360017317%}, {name: ntp-3, delay: 38.508761ms, jitter: 26.129564ms}, {name: ntp-4, delay: 1.839673ms, jitter: 1.098375ms, loss: 24.697665428824866%}, {name: ntp-5, delay: 65.1221ms, jitter: 15.276006ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 291.357523ms, client: c0, node: edge-4, open: o2, space: default, target: 6, keyed: true, order: chat}
  - {at: 587.100458ms, client: c2, node: edge-4, append: s0, space: default, target: 2, batch: 1, keyed: true}
  - {at: 665.89739ms, client: c4, node: edge-5, append: o0, space: default, target: 3, batch: 1}
  - {at: 1.022992597s, client: c4, node: edge-5, open: s0, space: default, target: 3, order: turns}
  - {at: 2.31534327s, client: c3, node: edge-4, patch: s0, space: store-42, target: 1}
  - {at: 2.33216918s, client: c0, node: edge-3, append: o0, space: default}
  - {at: 2.839436696s, client: c5, node: edge-1, append: s0, space: store-42, target: 1, keyed: true}
  - {at: 5.631521751s, client: c2, node: edge-4, open: s0, space: default, target: 5, keyed: true, order: turns, retries: [{after: 6.598s, always: true}]}
  - {at: 8.375621052s, client: c4, node: edge-5, append: s0, space: default, target: 2, batch: 1}
  - {at: 8.668644649s, client: c2, node: edge-1, append: s0, space: default, batch: 1, keyed: true}
  - {at: 11.227129705s, client: c5, node: edge-1, open: o1, space: store-42, target: 1, order: turns}
  - {at: 11.341893756s, client: c1, node: edge-1, patch: s0, space: store-42, target: 5}
  - {at: 11.572927413s, client: c0, node: edge-3, append: o0, space: default, target: 4, batch: 1}
  - {at: 14.181542272s, client: c5, node: edge-1, append: s0, space: store-42, target: 3, batch: 1}
  - {at: 14.826880237s, client: c3, node: edge-5, patch: s0, space: store-42, target: 1, keyed: true}
faults:
  - {at: 12.49072838s, for: 691.668409ms, partition: {nodes: [core-3, edge-2, edge-4], direction: to}}
  - {at: 29.171613656s, for: 46.113660672s, partition: {nodes: [core-1, edge-2]}}
  - {at: 32.123871266s, bit_flip: {nodes: [edge-5], class: unsent}}
expect: {converge: true}
