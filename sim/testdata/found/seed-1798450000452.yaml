# A clone has ops that wait since before it was copied. The judge did not know since when, and took a change that was overdue for one that came too
# early.
drawn: true
name: ""
shows: ""
length: 47.987992532s
settle: 4m
required: 0
messages: false
ahead_ops: 1
wide: 1
files: 14
timing: {}
nodes:
  - {core: core-3, drift: -6.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 49.75ppm, site: shop}
  - {edge: edge-2, drift: 29.75ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: 13.75ppm, site: yard}
  - {edge: edge-5, drift: -33.25ppm, clock: 3215h26m29.017394518s, compress: true, site: yard}
links:
  default: {delay: 36ms, jitter: 0s}
  between:
    - {nodes: [edge-5], direction: to, delay: 265.823665ms, jitter: 67.26813ms, loss: 2.0367586187053113%, reorder: 3.8096481672830446%, reorder_gap: 2, corrupt: 1.069096093583771%}
    - {nodes: [edge-5], delay: 310.030543ms, jitter: 119.99398ms, loss: 2.0801106555502692%, reorder: 3.8096481672830446%, reorder_gap: 2, corrupt: 1.069096093583771%, bandwidth: 76KB/s}
time: {poll: 5.226130502s, servers: [{name: ntp-1, delay: 75.518691ms, jitter: 67.466111ms}, {name: ntp-2, delay: 1.040776ms, jitter: 601.726µs}, {name: ntp-3, delay: 74.80759ms, jitter: 3.071974ms}, {name: ntp-4, delay: 50.250231ms, jitter: 10.125088ms}]}
calls:
  - {at: 13.563719687s, client: c2, node: edge-4, open: s0, space: default, target: 5, keyed: true, order: turns}
  - {at: 24.907136375s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 25.488606001s, client: typist3, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 44.726907397s, client: c4, node: edge-4, patch: s0, space: default, target: 4, keyed: true}
faults:
  - {at: 8.937468633s, for: 1m37.237049482s, partition: {nodes: [edge-1, edge-4], from: [core-3]}}
  - {at: 25.765930479s, for: 16.348711602s, partition: {nodes: [edge-1, edge-5], from: [core-3]}}
  - {at: 42.36410287s, for: 32.839183862s, clone: {nodes: [edge-5], ago: 4.693809498s, silent: true, memory: true, no_rtc: true}}
expect: {converge: true}
