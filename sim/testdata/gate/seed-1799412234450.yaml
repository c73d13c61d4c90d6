# Found: the oracle forgot that a follower had got the first try of a write as erased.
drawn: true
name: ""
shows: ""
length: 1m9.872910956s
settle: 4m
required: 0
messages: true
frame_ops: 3
small_limits: true
spread_leaders: true
ahead_ops: 1
retention: 7.154187768s
mixed: 46
timing: {}
nodes:
  - {core: core-1, drift: 17.75ppm}
  - {core: core-2, drift: 5.25ppm, no_batches: true}
  - {core: core-3, drift: -43.5ppm, no_batches: true}
  - {edge: edge-1, spaces: ["*"], drift: -24.5ppm, ntp: true, join: 18.173676626s, compress: true, site: yard}
  - {edge: edge-2, spaces: ["*"], drift: 36.5ppm, clock: 36m18.527029913s, ntp: true, site: shop}
  - {edge: edge-3, drift: 32.25ppm, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -25ppm, ntp: true, join: 29.439757374s, compress: true, site: yard}
  - {edge: edge-5, spaces: ["*"], drift: -24.75ppm, ntp: true, site: yard}
links:
  default: {delay: 67.36999ms, jitter: 60.263687ms, burst: {enter: 1.828641816123378%, leave: 14.915901511835628%, bad: 58.00572776001043%, good: 0%}, corrupt: 0.1%}
  between:
    - {nodes: [edge-5], delay: 73.234047ms, jitter: 36.368485ms, loss: 0.3755390986340779%, corrupt: 0%}
    - {nodes: [edge-5], direction: to, delay: 106.156761ms, jitter: 99.929914ms, loss: 4.81053513696318%, corrupt: 0%}
time: {poll: 12.539056636s, servers: [{name: ntp-1, delay: 47.038255ms, jitter: 32.561602ms}, {name: ntp-2, delay: 60.514746ms, jitter: 28.160267ms}, {name: ntp-3, delay: 62.649717ms, jitter: 25.338471ms}, {name: ntp-4, delay: 2.356869ms, jitter: 980ns, loss: 19.081595135869686%}, {name: ntp-5, delay: 2.192192ms, jitter: 1.228574ms}]}
workload: {clients: 6, sessions: 1, every: 1.210175712s, batch: 5, roam: 1.0151476170733531%, same: 72.45155688431862%, keyed: 15.000258911552689%, reuse: 21.682704820631188%, core: 49.26272250580777%, after: 100%, mix: {open: 6, append: 50, redact: 0, patch: 15, add: 6, insert: 4, move: 6, erase: 3, read: 12, changes: 1}, at_cores: true}
faults:
  - {at: 2.025062135s, for: 10.088960257s, bit_flip: {nodes: [edge-1], class: session}}
  - {at: 2.652833183s, for: 20.324452401s, partition: {nodes: [core-1, edge-1, edge-5]}}
  - {at: 7.689871189s, for: 22.004524594s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 8.251791769s, for: 24.448581019s, crash: {nodes: [edge-1]}}
  - {at: 8.263332141s, for: 17.532831834s, partition: {nodes: [core-2, core-3, edge-1, edge-4, edge-5], direction: from}}
  - {at: 8.813000354s, for: 1.453073444s, stop: {nodes: [edge-5]}}
  - {at: 9.479410955s, for: 136.021127ms, upgrade: {nodes: [edge-4]}}
  - {at: 9.884524788s, for: 22.334161903s, bit_flip: {nodes: [edge-2], class: any}}
  - {at: 10.746751999s, for: 24.718580507s, clone: {nodes: [edge-5], ago: 1.207214923s, silent: true}}
  - {at: 13.7886824s, for: 7.655656968s, slow_disk: {nodes: [edge-3], by: 998.431094ms}}
  - {at: 15.814282587s, for: 4.341986339s, partition: {nodes: [core-2, edge-5]}}
  - {at: 16.713203981s, for: 2.410588117s, bit_flip: {nodes: [edge-5], class: session}}
  - {at: 17.66838111s, for: 11.841673176s, crash: {nodes: [edge-3]}}
  - {at: 24.549917769s, for: 27.552108101s, crash: {nodes: [core-2]}}
  - {at: 24.86576643s, for: 49.303467691s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 26.513047624s, for: 7.466225731s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 27.272736431s, for: 6.487624112s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 30.541203225s, for: 2.27425766s, bit_flip: {nodes: [core-3], class: run}}
  - {at: 32.053829816s, for: 1.566559103s, crash: {nodes: [edge-1]}}
  - {at: 32.485608618s, for: 3.444163849s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 34.355352571s, for: 5.550486741s, crash: {nodes: [core-3]}}
  - {at: 34.578764699s, for: 17.984672758s, partition: {nodes: [edge-4]}}
  - {at: 40.048518857s, for: 3.880367067s, crash: {nodes: [edge-1]}}
  - {at: 43.331561154s, for: 1.843289413s, slow_disk: {nodes: [core-2], by: 3.318113495s}}
  - {at: 44.043005687s, for: 22.180717647s, crash: {nodes: [core-2]}}
  - {at: 47.427423644s, for: 14.587671346s, bit_flip: {nodes: [edge-2], class: session}}
  - {at: 47.528568361s, for: 24.860457156s, bit_flip: {nodes: [edge-3], class: session}}
  - {at: 51.199971589s, for: 9.847242237s, partition: {nodes: [edge-5], direction: to}}
  - {at: 51.238025824s, for: 528.241129ms, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 59.266332907s, for: 3.793737781s, restore: {nodes: [edge-2], ago: 41.726544555s}}
  - {at: 1m0.813746459s, for: 4.703209652s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 1m1.252706431s, leave: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 1m4.174796611s, for: 23.415373499s, bit_flip: {nodes: [edge-1], class: session}}
  - {at: 1m5.394780749s, for: 20.831544404s, crash: {nodes: [core-2]}}
  - {at: 1m6.654964249s, for: 12.364357605s, crash: {nodes: [edge-5]}}
  - {at: 1m7.480470658s, for: 2.078391541s, stop: {nodes: [edge-5]}}
expect: {converge: true}
