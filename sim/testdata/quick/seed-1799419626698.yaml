# Found: an edge never gave up its damaged op, because each attachment ended before its list of heads.
drawn: true
name: ""
shows: ""
length: 1m47.717787262s
settle: 4m
required: 0
messages: false
frame_ops: 2
open_batches: 1
small_limits: true
ahead_ops: 1
wide: 1
history: 1.4285757s
mixed: 100
labels: 33
timing: {}
nodes:
  - {core: core-1, drift: -27.75ppm}
  - {core: core-2, drift: -44.75ppm}
  - {core: core-3, drift: 39.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -42ppm}
  - {edge: edge-2, spaces: ["*"], drift: -50ppm, clock: 6412h4m24.160396134s, join: 1m7.564867388s}
  - {edge: edge-3, spaces: ["*"], drift: -2.5ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 45.5ppm, clock: -13h5m56.891850383s, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: -2.25ppm, ntp: true}
links:
  default: {delay: 2.273379ms, jitter: 1.288637ms, loss: 8.756910166739916%, corrupt: 1.0528922386332391%}
time: {poll: 1.305388721s, servers: [{name: ntp-1, delay: 14.228339ms, jitter: 699.985µs, loss: 17.053830163288727%}, {name: ntp-2, delay: 27.747877ms, jitter: 27.747877ms, loss: 24.650241767457148%, conduct: lying, by: 27.713578ms}, {name: ntp-3, delay: 43.664156ms, jitter: 43.664156ms, loss: 20.814645704138623%, conduct: lying, by: -27.928605ms}, {name: ntp-4, delay: 11.687888ms, jitter: 11.687888ms, loss: 11.84936743219076%}, {name: ntp-5, delay: 13.560243ms, jitter: 2.458923ms, loss: 23.270074476504765%}]}
workload: {clients: 5, sessions: 6, every: 7.661743717s, batch: 1, spaces: [default, store-42], roam: 18.869955219067172%, same: 63.07266133687754%, keyed: 89.13920204285027%, core: 33.959396355448007%, large: 11.086771716956209%, after: 100%, mix: {append: 50, edit: 0, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12}, at_cores: true}
calls:
  - {at: 12.226223147s, client: age, node: edge-1, open: day-12226, space: default}
  - {at: 13.226223147s, client: age, node: edge-1, open: day-13226, space: default}
  - {at: 14.226223147s, client: age, node: edge-1, open: day-14226, space: default}
  - {at: 16.226223147s, client: age, node: edge-1, open: day-16226, space: default}
  - {at: 17.226223147s, client: age, node: edge-1, open: day-17226, space: default}
  - {at: 18.226223147s, client: age, node: edge-1, open: day-18226, space: default}
  - {at: 36.763209143s, client: age, node: edge-1, open: day-36763, space: default}
  - {at: 37.763209143s, client: age, node: edge-1, open: day-37763, space: default}
  - {at: 38.763209143s, client: age, node: edge-1, open: day-38763, space: default}
  - {at: 46.362636439s, client: unlucky, node: edge-4, append: s0, space: default, keyed: true}
  - {at: 49.72881729s, client: unlucky, node: edge-4, append: s0, space: default}
  - {at: 53.094998141s, client: unlucky, node: edge-4, append: s0, space: default}
faults:
  - {at: 978.459895ms, for: 17.260998473s, partition: {nodes: [edge-4, edge-5]}}
  - {at: 4.740068579s, for: 6.716310346s, stream_loss: {nodes: [core-2], count: 80, cut: true}}
  - {at: 4.780708911s, for: 53.858893631s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 14.172626557s, for: 2.063347404s, upgrade: {nodes: [edge-2]}}
  - {at: 15.226223147s, for: 1.009858072s, crash: {nodes: [edge-1]}}
  - {at: 17.082473681s, for: 3.713012519s, clog: {nodes: [core-3, edge-1, edge-3], from: [core-1], direction: from}}
  - {at: 25.407523116s, for: 15.551965911s, pause: {nodes: [core-1]}}
  - {at: 30.072383947s, for: 881.232886ms, stop: {nodes: [core-1]}}
  - {at: 34.763209143s, for: 5s, partition: {nodes: [edge-1]}}
  - {at: 35.763209143s, for: 100ms, restore: {nodes: [edge-1], ago: 24.536985996s, silent: true, memory: true, no_rtc: true}}
  - {at: 42.996455588s, for: 26.929446808s, partition: {nodes: [edge-4], from: [core-1, core-2, core-3]}}
  - {at: 49.191787874s, for: 189.232183ms, stop: {nodes: [edge-2]}}
  - {at: 53.559928509s, for: 739.210413ms, wipe: {nodes: [core-2], ago: 1.833837306s}}
  - {at: 56.461178992s, bit_flip: {nodes: [edge-4], class: unsent}}
  - {at: 56.7838838s, for: 510.129673ms, partition: {nodes: [core-1, core-3, edge-1, edge-2, edge-3], from: [edge-1]}}
  - {at: 58.639602542s, for: 26.929446815s, degrade: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], bandwidth: 7264B/s}}
  - {at: 59.827359843s, bit_flip: {nodes: [edge-4], class: unsent}}
  - {at: 1m3.577333782s, for: 102.724758ms, clog: {nodes: [core-3, edge-1, edge-5], direction: to}}
  - {at: 1m6.80496458s, for: 923.052822ms, crash: {nodes: [edge-2]}}
  - {at: 1m13.732392577s, for: 1.548004698s, partition: {nodes: [core-1, core-3, edge-2, edge-3, edge-4, edge-5], from: [edge-2]}}
  - {at: 1m15.537944176s, for: 22.443336381s, lose_synced: {nodes: [edge-4], ago: 15.016362154s}}
  - {at: 1m20.075873148s, for: 1s, restore: {nodes: [core-2], ago: 54.114204269s}}
  - {at: 1m24.079417938s, for: 905.928684ms, stop: {nodes: [edge-2]}}
  - {at: 1m26.042082968s, for: 1.017542238s, crash: {nodes: [edge-5]}}
  - {at: 1m26.759167904s, for: 416.229254ms, crash: {nodes: [edge-1]}}
  - {at: 1m35.701783608s, for: 617.767829ms, stop: {nodes: [edge-1]}}
  - {at: 1m35.975648006s, for: 1.08592941s, crash: {nodes: [edge-1]}}
  - {at: 1m37.984641534s, for: 253.677578ms, stop: {nodes: [edge-4]}}
  - {at: 1m39.861258674s, for: 635.844723ms, crash: {nodes: [edge-5]}}
  - {at: 1m42.440471441s, for: 946.611285ms, stop: {nodes: [edge-5]}}
expect: {converge: true}
