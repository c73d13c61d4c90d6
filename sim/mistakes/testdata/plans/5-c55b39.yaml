# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 8.524500684s
settle: 4m
required: 0
messages: false
window: 3
frame_ops: 2
open_batches: 1
ahead_ops: 1
mixed: 43
timing: {}
nodes:
  - {core: core-1, drift: 7.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -8.75ppm}
  - {edge: edge-2, spaces: ["*"], drift: 33ppm, clock: -109.371336ms}
  - {edge: edge-3, drift: 39.5ppm, ntp: true}
links:
  default: {delay: 42.877736ms, jitter: 35.242519ms}
  between:
    - {nodes: [edge-2], delay: 391.987374ms, jitter: 150.485351ms, loss: 1.8532392866232816%, bandwidth: 184603B/s}
    - {nodes: [edge-2], delay: 446.36649ms, jitter: 45.064692ms, loss: 4.6459678746591064%}
time: {poll: 4.283170398s, servers: [{name: ntp-1, delay: 84.597424ms, jitter: 30.945866ms}, {name: ntp-2, delay: 25.53927ms, jitter: 8.521008ms}, {name: ntp-3, delay: 32.756177ms, jitter: 22.657924ms}, {name: ntp-4, delay: 94.352506ms, jitter: 2.207919ms}, {name: ntp-5, delay: 55.071595ms, jitter: 24.791879ms}]}
workload: {clients: 6, sessions: 4, every: 1.18817329s, batch: 2, roam: 16.788270257217605%, same: 69.09626096367034%, keyed: 73.8276599148933%, core: 12.703205090732445%, large: 44.67738420869492%, after: 50%, mix: {append: 50, redact: 1, patch: 15, add: 6, remove: 2, move: 3, erase: 1, read: 12}, ttl: 17.03540046s}
faults:
  - {at: 39.206021ms, for: 750.171064ms, crash: {nodes: [edge-1]}}
  - {at: 103.425014ms, for: 1.590426892s, restore: {nodes: [edge-2], ago: 24.538118948s}}
  - {at: 627.361803ms, for: 4.262250342s, partition: {nodes: [edge-1, edge-2, edge-3]}}
  - {at: 2.272248105s, for: 714.270483ms, crash: {nodes: [edge-3]}}
  - {at: 2.646849387s, for: 1.253760859s, pause: {nodes: [edge-3]}}
  - {at: 2.791132642s, for: 121.91602ms, clock_step: {nodes: [edge-2], by: 994.326033ms}}
  - {at: 3.043049148s, for: 143.519528ms, crash: {nodes: [edge-1]}}
  - {at: 3.444724486s, for: 238.934356ms, crash: {nodes: [edge-2]}}
  - {at: 4.889612145s, for: 2.131125171s, degrade: {nodes: [edge-1, edge-2, edge-3], bandwidth: 4044B/s}}
  - {at: 4.898761621s, clock_step: {nodes: [edge-2], by: -994.326033ms}}
  - {at: 6.634291615s, for: 2.016288052s, pause: {nodes: [edge-3], suspend: true}}
  - {at: 6.666019283s, for: 236.788893ms, wipe: {nodes: [edge-3], ago: 29.844142568s}}
  - {at: 7.363508836s, for: 1.923264375s, clock_step: {nodes: [edge-2], by: -22.797383395s}}
  - {at: 8.519717484s, for: 1.217928568s, crash: {nodes: [edge-1]}}
expect: {converge: true}
