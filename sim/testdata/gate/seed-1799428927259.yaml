# Found: the checker took a restored edge's retry, which a wrong clock had made the shown attempt, for that edge's first try.
drawn: true
name: ""
shows: ""
length: 6m30s
settle: 4m
required: 0
messages: false
window: 3
small_limits: true
wide: 1
history: 2.711515057s
mixed: 77
rollouts: 1
timing: {}
nodes:
  - {core: core-1, drift: 46ppm}
  - {core: core-2, drift: -1ppm}
  - {core: core-3, drift: 10.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 27.25ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: -42.25ppm, clock: -46m23.588481878s}
  - {edge: edge-3, spaces: ["*"], drift: -31.75ppm}
  - {edge: edge-4, spaces: ["*"], drift: -23.25ppm, ntp: true, compress: true}
  - {edge: edge-5, drift: -32ppm, clock: -29m28.265514142s}
links:
  default: {delay: 9.052076ms, jitter: 6.275322ms}
time: {poll: 1.004064299s, servers: [{name: ntp-1, delay: 3.228649ms, jitter: 1.685197ms}]}
workload: {clients: 7, sessions: 1, every: 14.28304246s, batch: 2, spaces: [default, store-42], until: 5m, roam: 20%, same: 57.21737341526877%, keyed: 72.39390268446314%, late: 50%, if_match: 5.0147450387910485%, core: 37.029931429127005%, large: 14.010079393089972%, reply: 3.144009237995458%, after: 100%, mix: {open: 3, append: 50, edit: 5, redact: 12, add: 6, remove: 2, read: 12}}
calls:
  - {at: 24.706871389s, client: age, node: edge-2, open: day-24706, space: default}
  - {at: 25.706871389s, client: age, node: edge-2, open: day-25706, space: default}
  - {at: 26.706871389s, client: age, node: edge-2, open: day-26706, space: default}
  - {at: 28.706871389s, client: age, node: edge-2, open: day-28706, space: default}
  - {at: 29.706871389s, client: age, node: edge-2, open: day-29706, space: default}
  - {at: 30.706871389s, client: age, node: edge-2, open: day-30706, space: default}
  - {at: 43.736901593s, client: age, node: edge-2, open: day-43736, space: default}
  - {at: 44.736901593s, client: age, node: edge-2, open: day-44736, space: default}
  - {at: 45.736901593s, client: age, node: edge-2, open: day-45736, space: default}
  - {at: 4m, client: chain-core-1, node: core-1, open: sale-0, space: shop-0}
  - {at: 4m3s, client: chain-edge-2, node: edge-2, open: sale-1, space: shop-1}
  - {at: 4m6s, client: chain-edge-2, node: edge-2, open: sale-2, space: shop-2}
  - {at: 4m9s, client: chain-edge-2, node: edge-2, open: sale-3, space: shop-3}
  - {at: 4m12s, client: chain-core-2, node: core-2, open: sale-4, space: shop-4}
  - {at: 4m15s, client: chain-edge-1, node: edge-1, open: sale-5, space: shop-0}
  - {at: 4m18s, client: chain-edge-1, node: edge-1, open: sale-6, space: shop-1}
  - {at: 4m21s, client: chain-core-1, node: core-1, open: sale-7, space: shop-2}
  - {at: 4m24s, client: chain-core-2, node: core-2, open: sale-8, space: shop-3}
  - {at: 4m27s, client: chain-edge-1, node: edge-1, open: sale-9, space: shop-4}
  - {at: 4m30s, client: chain-edge-2, node: edge-2, open: sale-10, space: shop-0}
  - {at: 4m33s, client: chain-edge-3, node: edge-3, open: sale-11, space: shop-1}
  - {at: 4m36s, client: chain-edge-2, node: edge-2, open: sale-12, space: shop-2}
  - {at: 4m39s, client: chain-core-1, node: core-1, open: sale-13, space: shop-3}
  - {at: 4m42s, client: chain-core-2, node: core-2, open: sale-14, space: shop-4}
  - {at: 4m45s, client: chain-edge-2, node: edge-2, open: sale-15, space: shop-0}
  - {at: 4m48s, client: chain-edge-2, node: edge-2, open: sale-16, space: shop-1}
  - {at: 4m51s, client: chain-core-3, node: core-3, open: sale-17, space: shop-2}
  - {at: 4m54s, client: chain-edge-2, node: edge-2, open: sale-18, space: shop-3}
  - {at: 4m57s, client: chain-core-3, node: core-3, open: sale-19, space: shop-4}
  - {at: 5m, client: chain-core-3, node: core-3, open: sale-20, space: shop-0}
  - {at: 5m3s, client: chain-edge-4, node: edge-4, open: sale-21, space: shop-1}
  - {at: 5m6s, client: chain-core-1, node: core-1, open: sale-22, space: shop-2}
  - {at: 5m9s, client: chain-edge-2, node: edge-2, open: sale-23, space: shop-3}
  - {at: 5m12s, client: chain-edge-4, node: edge-4, open: sale-24, space: shop-4}
  - {at: 5m15s, client: chain-core-3, node: core-3, open: sale-25, space: shop-0}
  - {at: 5m18s, client: chain-edge-2, node: edge-2, open: sale-26, space: shop-1}
  - {at: 5m21s, client: chain-edge-3, node: edge-3, open: sale-27, space: shop-2}
  - {at: 5m24s, client: chain-core-2, node: core-2, open: sale-28, space: shop-3}
  - {at: 5m27s, client: chain-edge-1, node: edge-1, open: sale-29, space: shop-4}
  - {at: 5m30s, client: chain-edge-2, node: edge-2, open: sale-30, space: shop-0}
  - {at: 5m33s, client: chain-core-2, node: core-2, open: sale-31, space: shop-1}
  - {at: 5m36s, client: chain-core-3, node: core-3, open: sale-32, space: shop-2}
  - {at: 5m39s, client: chain-core-3, node: core-3, open: sale-33, space: shop-3}
  - {at: 5m42s, client: chain-edge-4, node: edge-4, open: sale-34, space: shop-4}
  - {at: 5m45s, client: chain-edge-4, node: edge-4, open: sale-35, space: shop-0}
  - {at: 5m48s, client: chain-core-3, node: core-3, open: sale-36, space: shop-1}
  - {at: 5m51s, client: chain-edge-4, node: edge-4, open: sale-37, space: shop-2}
  - {at: 5m54s, client: chain-core-2, node: core-2, open: sale-38, space: shop-3}
  - {at: 5m57s, client: chain-core-2, node: core-2, open: sale-39, space: shop-4}
  - {at: 6m, client: chain-edge-3, node: edge-3, open: sale-40, space: shop-0}
  - {at: 6m3s, client: chain-edge-1, node: edge-1, open: sale-41, space: shop-1}
  - {at: 6m6s, client: chain-core-1, node: core-1, open: sale-42, space: shop-2}
  - {at: 6m9s, client: chain-edge-3, node: edge-3, open: sale-43, space: shop-3}
  - {at: 6m12s, client: chain-edge-1, node: edge-1, open: sale-44, space: shop-4}
  - {at: 6m15s, client: chain-core-3, node: core-3, open: sale-45, space: shop-0}
  - {at: 6m18s, client: chain-core-2, node: core-2, open: sale-46, space: shop-1}
  - {at: 6m21s, client: chain-edge-2, node: edge-2, open: sale-47, space: shop-2}
  - {at: 6m24s, client: chain-edge-3, node: edge-3, open: sale-48, space: shop-3}
  - {at: 6m27s, client: chain-edge-4, node: edge-4, open: sale-49, space: shop-4}
faults:
  - {at: 7.3168846s, for: 31.08293996s, clog: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-3], direction: to}}
  - {at: 7.64097136s, for: 32.233801245s, upgrade: {nodes: [core-3]}}
  - {at: 18.951314512s, for: 538.058985ms, stop: {nodes: [edge-1]}}
  - {at: 27.706871389s, for: 609.995406ms, stop: {nodes: [edge-2]}}
  - {at: 31.470851498s, for: 390.158585ms, stop: {nodes: [core-1]}}
  - {at: 41.736901593s, for: 5s, partition: {nodes: [edge-2]}}
  - {at: 42.736901593s, for: 100ms, restore: {nodes: [edge-2], ago: 19.030030204s, silent: true}}
  - {at: 47.246897202s, for: 3m31.443668034s, partition: {nodes: [core-2, core-3, edge-5]}}
  - {at: 49.729667341s, for: 3m11.872223399s, partition: {nodes: [core-1, edge-3, edge-4], direction: to}}
  - {at: 1m15.05779266s, for: 1m28.373427035s, degrade: {nodes: [core-1, edge-1, edge-4], delay: 1.610666989s, jitter: 619.446766ms, loss: {chance: 16.900441776975716%, correlation: 13.533039316069528%, keep_mean: true}}}
  - {at: 2m9.717000123s, for: 797.79865ms, crash: {nodes: [edge-3]}}
  - {at: 2m27.380903705s, for: 397.29004ms, crash: {nodes: [edge-5]}}
  - {at: 2m29.277938115s, for: 1m28.785480625s, degrade: {nodes: [core-1, core-2, core-3, edge-2, edge-5], direction: to, delay: 395.461889ms, jitter: 517.602038ms, loss: {chance: 23.71917509906339%, correlation: 46.33626128684911%, keep_mean: true}}}
  - {at: 3m3.051913771s, for: 1s, restore: {nodes: [core-1], ago: 2m21.198755915s}}
  - {at: 3m35.434232606s, for: 1m24.565767394s, partition: {nodes: [edge-5]}}
  - {at: 3m36.37356687s, for: 673.797225ms, stop: {nodes: [edge-5]}}
  - {at: 3m40.501564682s, for: 950.32444ms, crash: {nodes: [edge-5]}}
  - {at: 3m49.103233444s, for: 936.510437ms, stop: {nodes: [core-1]}}
  - {at: 4m0.127294958s, for: 170.211786ms, crash: {nodes: [edge-3]}}
  - {at: 4m13.973559415s, for: 6.517894755s, clog: {nodes: [core-2], direction: from}}
  - {at: 4m14.976832647s, for: 1.099755839s, stop: {nodes: [edge-1]}}
  - {at: 4m30.276311856s, for: 849.032067ms, crash: {nodes: [edge-3]}}
  - {at: 4m40.773754728s, for: 564.428946ms, crash: {nodes: [edge-3]}}
  - {at: 4m57.736797039s, for: 760.311936ms, stop: {nodes: [edge-3]}}
  - {at: 4m58.533750184s, leave: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 5m1s, for: 2s, stop: {nodes: [core-2]}}
  - {at: 5m1s, for: 2s, stop: {nodes: [edge-1]}}
expect: {converge: true}
