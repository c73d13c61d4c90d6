# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 3m
settle: 8m
required: 0
messages: true
small_limits: true
identities: true
spread_leaders: true
wide: 2
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: us-1, region: us}
  - {core: ap-1, region: ap}
  - {edge: edge-1, spaces: [patients], ntp: true, compress: true, region: eu}
  - {edge: edge-2, spaces: [store-42], ntp: true, region: us}
  - {edge: edge-3, ntp: true, compress: true, region: ap}
  - {edge: edge-4, ntp: true, compress: true, region: eu}
  - {edge: edge-5, spaces: ["*"], ntp: true, region: us}
links:
  default: {delay: 5.903604ms, jitter: 3.491604ms}
time: {poll: 1.153166423s, servers: [{name: ntp-1, delay: 44.730098ms, jitter: 27.572628ms, loss: 17.409534380977948%}, {name: ntp-2, delay: 2.820191ms, jitter: 2.449651ms}, {name: ntp-3, delay: 80.928187ms, jitter: 68.037431ms}]}
workload: {clients: 5, sessions: 5, every: 2.087437965s, batch: 1, spaces: [default, store-42, patients], until: 1m30s, roam: 27.37645999801068%, same: 55.00178534911877%, keyed: 80.41255182358852%, core: 31.565451390159294%, remote: 48.1769650791962%, large: 7.400951913460703%, reply: 0.8787448910467522%, after: 100%, mix: {append: 50, edit: 5, patch: 15, add: 6, insert: 4, remove: 2, read: 12, changes: 1}}
place:
  - {spaces: "*", in: [us, ap, eu]}
  - {spaces: patients, in: [eu], pin: true}
  - {spaces: store-42, in: [us]}
  - {at: 17.047022496s, spaces: vault-7, in: [ap], by: ap}
  - {at: 17.047022496s, spaces: store-42, in: [ap], by: ap}
  - {at: 17.047022496s, spaces: "vault-*", in: [ap], by: ap}
  - {at: 29.277811375s, remove: ap}
  - {at: 29.277811375s, spaces: "vault-*", in: [eu], pin: true}
  - {at: 30.837110071s, spaces: "store-*", in: [us, ap, eu]}
  - {at: 54.421153437s, spaces: store-42, in: [ap, us, eu]}
calls:
  - {at: 30s, client: chain-eu-1, node: eu-1, open: sale-0, space: shop-0}
  - {at: 33s, client: chain-eu-1, node: eu-1, open: sale-1, space: shop-1}
  - {at: 36s, client: chain-eu-1, node: eu-1, open: sale-2, space: shop-2}
  - {at: 39s, client: chain-eu-1, node: eu-1, open: sale-3, space: shop-3}
  - {at: 42s, client: chain-eu-1, node: eu-1, open: sale-4, space: shop-4}
  - {at: 45s, client: chain-eu-1, node: eu-1, open: sale-5, space: shop-0}
  - {at: 48s, client: chain-eu-1, node: eu-1, open: sale-6, space: shop-1}
  - {at: 51s, client: chain-eu-1, node: eu-1, open: sale-7, space: shop-2}
  - {at: 54s, client: chain-eu-1, node: eu-1, open: sale-8, space: shop-3}
  - {at: 57s, client: chain-eu-1, node: eu-1, open: sale-9, space: shop-4}
  - {at: 1m, client: chain-eu-1, node: eu-1, open: sale-10, space: shop-0}
  - {at: 1m3s, client: chain-eu-1, node: eu-1, open: sale-11, space: shop-1}
  - {at: 1m6s, client: chain-eu-1, node: eu-1, open: sale-12, space: shop-2}
  - {at: 1m9s, client: chain-eu-1, node: eu-1, open: sale-13, space: shop-3}
  - {at: 1m12s, client: chain-eu-1, node: eu-1, open: sale-14, space: shop-4}
  - {at: 1m15s, client: chain-eu-1, node: eu-1, open: sale-15, space: shop-0}
  - {at: 1m18s, client: chain-eu-1, node: eu-1, open: sale-16, space: shop-1}
  - {at: 1m21s, client: chain-eu-1, node: eu-1, open: sale-17, space: shop-2}
  - {at: 1m24s, client: chain-eu-1, node: eu-1, open: sale-18, space: shop-3}
  - {at: 1m27s, client: chain-eu-1, node: eu-1, open: sale-19, space: shop-4}
  - {at: 1m30s, client: chain-eu-1, node: eu-1, open: sale-20, space: shop-0}
  - {at: 1m33s, client: chain-eu-1, node: eu-1, open: sale-21, space: shop-1}
  - {at: 1m36s, client: chain-eu-1, node: eu-1, open: sale-22, space: shop-2}
  - {at: 1m39s, client: chain-eu-1, node: eu-1, open: sale-23, space: shop-3}
  - {at: 1m42s, client: chain-eu-1, node: eu-1, open: sale-24, space: shop-4}
  - {at: 1m45s, client: chain-eu-1, node: eu-1, open: sale-25, space: shop-0}
  - {at: 1m48s, client: chain-eu-1, node: eu-1, open: sale-26, space: shop-1}
  - {at: 1m51s, client: chain-eu-1, node: eu-1, open: sale-27, space: shop-2}
  - {at: 1m54s, client: chain-eu-1, node: eu-1, open: sale-28, space: shop-3}
  - {at: 1m57s, client: chain-eu-1, node: eu-1, open: sale-29, space: shop-4}
  - {at: 2m, client: chain-eu-1, node: eu-1, open: sale-30, space: shop-0}
  - {at: 2m3s, client: chain-eu-1, node: eu-1, open: sale-31, space: shop-1}
  - {at: 2m6s, client: chain-eu-1, node: eu-1, open: sale-32, space: shop-2}
  - {at: 2m9s, client: chain-eu-1, node: eu-1, open: sale-33, space: shop-3}
  - {at: 2m12s, client: chain-eu-1, node: eu-1, open: sale-34, space: shop-4}
  - {at: 2m15s, client: chain-eu-1, node: eu-1, open: sale-35, space: shop-0}
  - {at: 2m18s, client: chain-eu-1, node: eu-1, open: sale-36, space: shop-1}
  - {at: 2m21s, client: chain-eu-1, node: eu-1, open: sale-37, space: shop-2}
  - {at: 2m24s, client: chain-eu-1, node: eu-1, open: sale-38, space: shop-3}
  - {at: 2m27s, client: chain-eu-1, node: eu-1, open: sale-39, space: shop-4}
  - {at: 2m30s, client: chain-eu-1, node: eu-1, open: sale-40, space: shop-0}
  - {at: 2m33s, client: chain-eu-1, node: eu-1, open: sale-41, space: shop-1}
  - {at: 2m36s, client: chain-eu-1, node: eu-1, open: sale-42, space: shop-2}
  - {at: 2m39s, client: chain-eu-1, node: eu-1, open: sale-43, space: shop-3}
  - {at: 2m42s, client: chain-eu-1, node: eu-1, open: sale-44, space: shop-4}
  - {at: 2m45s, client: chain-eu-1, node: eu-1, open: sale-45, space: shop-0}
  - {at: 2m48s, client: chain-eu-1, node: eu-1, open: sale-46, space: shop-1}
  - {at: 2m51s, client: chain-eu-1, node: eu-1, open: sale-47, space: shop-2}
  - {at: 2m54s, client: chain-eu-1, node: eu-1, open: sale-48, space: shop-3}
  - {at: 2m57s, client: chain-eu-1, node: eu-1, open: sale-49, space: shop-4}
faults:
  - {at: 70.928085ms, for: 971.429586ms, stop: {nodes: [ap-1]}}
  - {at: 1.091199922s, for: 18.004057572s, clock_drift: {nodes: [ap-1], ppm: 580ppm}}
  - {at: 2.088887572s, for: 11.113236423s, crash: {nodes: [edge-4]}}
  - {at: 7.915170499s, for: 877.464341ms, crash: {nodes: [edge-1]}}
  - {at: 11.047022496s, for: 24.720694639s, partition: {nodes: [ap-1], from: [eu-1, us-1]}}
  - {at: 12.591602664s, for: 29.567350402s, crash: {nodes: [ap-1]}}
  - {at: 14.763849487s, for: 752.542353ms, stop: {nodes: [ap-1]}}
  - {at: 19.761603143s, for: 5.105129642s, slow_disk: {nodes: [edge-4], by: 22.366846ms}}
  - {at: 19.816608669s, for: 700.87373ms, fsync_error: {nodes: [edge-1]}}
  - {at: 22.118632993s, for: 989.028834ms, crash: {nodes: [edge-3]}}
  - {at: 23.132080566s, for: 469.764746ms, degrade: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], to: [edge-5], direction: to, delay: 944.313748ms, jitter: 758.75875ms, loss: {chance: 16.07629531642934%, correlation: 34.394137942741576%, keep_mean: true}, bandwidth: 64317B/s}}
  - {at: 24.932129334s, for: 809.052346ms, stop: {nodes: [edge-5]}}
  - {at: 28.521466606s, for: 3.155331182s, slow_disk: {nodes: [edge-2], by: 137.907075ms}}
  - {at: 28.687211222s, for: 30.141581892s, move_link: {nodes: [edge-1], to: [ap-1]}}
  - {at: 30.450388638s, for: 3.735284131s, degrade: {nodes: [edge-5], delay: 1.659057412s, jitter: 735.934192ms, loss: {chance: 45.74883592770654%, correlation: 0.9448266066597766%, keep_mean: true}}}
  - {at: 32.307404209s, for: 695.394528ms, stop: {nodes: [edge-4]}}
  - {at: 40.747260091s, for: 912.610764ms, stop: {nodes: [edge-5]}}
  - {at: 42.599897523s, for: 383.829963ms, restore: {nodes: [edge-4], ago: 13.469641524s, silent: true, memory: true}}
  - {at: 51.412286092s, for: 3.186992666s, crash: {nodes: [edge-4]}}
  - {at: 55.818323841s, for: 897.158353ms, crash: {nodes: [edge-4]}}
  - {at: 1m5.407165608s, for: 1.01518947s, crash: {nodes: [edge-5]}}
  - {at: 1m8.833965242s, for: 1.265243858s, move_link: {nodes: [edge-2], to: [ap-1]}}
  - {at: 1m12.971442202s, for: 6.502358819s, clock_step: {nodes: [edge-2], by: -3h18m52.61211972s}}
  - {at: 1m29s, leave: {nodes: [ap-1]}}
  - {at: 1m31s, for: 2s, stop: {nodes: [ap-1]}}
  - {at: 1m31s, for: 2s, stop: {nodes: [edge-4]}}
expect: {converge: true}
