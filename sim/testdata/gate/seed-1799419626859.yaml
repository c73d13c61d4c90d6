# Found: the oracle wanted a restarted node to see through an edge whose system clock and four time servers were all wrong.
drawn: true
name: ""
shows: ""
length: 47.779764575s
settle: 4m
required: 0
messages: true
frame_ops: 2
open_batches: 1
wide: 2
retention: 15.363214349s
mixed: 95
labels: 44
rollouts: 3
timing: {}
nodes:
  - {core: core-1, drift: -8.5ppm}
  - {core: core-2, drift: -48.25ppm}
  - {core: core-3, drift: 14.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -2.5ppm, compress: true, site: kiosk}
  - {edge: edge-2, spaces: ["*"], drift: -24ppm, ntp: true, site: shop}
  - {edge: edge-3, drift: -10.5ppm, clock: -9h36m17.516252444s, ntp: true, compress: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: 45.75ppm, ntp: true, site: kiosk}
  - {edge: edge-5, spaces: ["*"], drift: 9.5ppm, site: shop}
links:
  default: {delay: 6.007756ms, jitter: 2.421677ms, duplicate: 5.028688614183813%, reorder: 2.3219760738788%, reorder_gap: 4}
time: {poll: 5.662773866s, servers: [{name: ntp-1, delay: 39.202976ms, jitter: 25.626243ms, conduct: lying, by: -9h36m17.516252444s, for: 8.653223785s}, {name: ntp-2, delay: 61.550242ms, jitter: 49.581866ms, conduct: lying, by: -9h36m17.516252444s, for: 8.653223785s}, {name: ntp-3, delay: 1.0479ms, jitter: 676.29µs, loss: 1.3672707163640318%, conduct: lying, by: -9h36m17.516252444s, for: 8.653223785s}, {name: ntp-4, delay: 1.343304ms, jitter: 514.291µs, conduct: lying, by: -9h36m17.516252444s, for: 8.653223785s}]}
workload: {clients: 6, sessions: 4, every: 3.092967291s, batch: 1, roam: 3.1629682911831325%, same: 83.05591721382263%, keyed: 58.04956514525055%, core: 87.75598222810632%, large: 23.928678709201376%, reply: 32.221794327679715%, after: 50%, mix: {open: 6, append: 50, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 6, read: 12, changes: 1}, ttl: 33.149400438s}
calls:
  - {at: 16.000652357s, client: kiosk, node: edge-1, open: kiosk, space: default}
  - {at: 16.079632296s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 7162}
  - {at: 16.235466681s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 4010}
  - {at: 16.376370487s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 904}
  - {at: 16.433678332s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 1061}
  - {at: 29.782985539s, client: kiosk, node: edge-4, append: kiosk, space: default, core: true}
faults:
  - {at: 363.263272ms, for: 3.019822646s, crash: {nodes: [core-3]}}
  - {at: 1.313091952s, for: 1.034632286s, stop: {nodes: [edge-3]}}
  - {at: 1.7995568s, for: 18.941523782s, crash: {nodes: [edge-5]}}
  - {at: 2.20043151s, for: 7.401399106s, partition: {nodes: [edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 2.218319176s, for: 27.564666363s, partition: {nodes: [edge-1, edge-4]}}
  - {at: 2.533877382s, for: 45.539523409s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 2.894673993s, for: 23.889882287s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 3s, for: 23.143100715s, clone: {nodes: [edge-3], ago: 3s, silent: true, memory: true}}
  - {at: 3.138752073s, for: 5.805174806s, stream_loss: {nodes: [core-1, core-2, core-3], count: 7}}
  - {at: 3.550693856s, for: 3.926953026s, wipe: {nodes: [core-2], ago: 20.024004151s}}
  - {at: 6.733076008s, for: 2.592123778s, stop: {nodes: [edge-3]}}
  - {at: 7.426592643s, for: 134.502137ms, stop: {nodes: [edge-1]}}
  - {at: 8.653223785s, for: 39.12654079s, partition: {nodes: [edge-3]}}
  - {at: 10.821575071s, for: 20.753405029s, pause: {nodes: [core-2], suspend: true}}
  - {at: 11.882021751s, for: 778.058582ms, stop: {nodes: [edge-1]}}
  - {at: 12.714203786s, for: 1.044367452s, crash: {nodes: [edge-2]}}
  - {at: 13.137690377s, for: 818.392155ms, crash: {nodes: [edge-5]}}
  - {at: 13.51345485s, for: 4.207027138s, clog: {nodes: [core-3, edge-5]}}
  - {at: 14.233511632s, for: 7.3099953s, crash: {nodes: [core-1]}}
  - {at: 17.312028438s, for: 22.43373566s, lose_synced: {nodes: [edge-3], ago: 14.109704619s}}
  - {at: 19.451551338s, for: 1.464409939s, partition: {nodes: [core-2, edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 19.721689365s, for: 2.909017552s, crash: {nodes: [core-3]}}
  - {at: 20.766716426s, for: 980.336917ms, crash: {nodes: [edge-2]}}
  - {at: 20.817130164s, for: 16.59514089s, stream_loss: {nodes: [core-1, core-2, core-3], count: 1}}
  - {at: 21.85312543s, for: 1.132166888s, stop: {nodes: [edge-3]}}
  - {at: 22.827037466s, for: 707.251515ms, stop: {nodes: [edge-3]}}
  - {at: 24.272833939s, for: 1s, restore: {nodes: [edge-3], ago: 22.442425844s, silent: true, memory: true}}
  - {at: 26.398218587s, for: 22.867679616s, crash: {nodes: [core-1]}}
  - {at: 26.78455628s, for: 11.944941143s, degrade: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], bandwidth: 5574B/s}}
  - {at: 28.046455404s, for: 876.12474ms, stop: {nodes: [edge-5]}}
  - {at: 29.623742045s, leave: {nodes: [edge-1]}}
  - {at: 29.782985539s, for: 17.996779036s, degrade: {nodes: [edge-4], delay: 102.456568ms, jitter: 0s, bandwidth: 14393B/s}}
  - {at: 30.505192042s, leave: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 32.400460599s, for: 425.891181ms, crash: {nodes: [edge-5]}}
  - {at: 33.623796709s, for: 610.943103ms, crash: {nodes: [edge-5]}}
  - {at: 33.842033887s, for: 1s, restore: {nodes: [core-2], ago: 24.300602519s}}
  - {at: 34.504934729s, for: 1.089861488s, crash: {nodes: [edge-2]}}
  - {at: 37.275653939s, for: 842.772889ms, crash: {nodes: [edge-5]}}
  - {at: 45.882585196s, for: 26.931111901s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 46.281113481s, for: 1.945801441s, stop: {nodes: [edge-3]}}
  - {at: 46.935280295s, for: 1.094608399s, crash: {nodes: [core-3]}}
expect: {converge: true}
