# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 19.284064434s
settle: 4m
required: 0
messages: false
window: 1
wide: 1
history: 12.188813647s
retention: 2.798629666s
mixed: 22
corrections: 4
timing: {}
nodes:
  - {core: core-1, drift: -10.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -47.25ppm, ntp: true, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 26ppm, ntp: true, site: shop}
links:
  default: {delay: 109.908388ms, jitter: 1.87737ms, loss: 1.3554376982113592%, corrupt: 0.11062680434439588%}
time: {poll: 1.079795692s, servers: [{name: ntp-1, delay: 7.832978ms, jitter: 2.169744ms, conduct: mute, from: 2.744656283s, for: 16.94398345s}, {name: ntp-3, delay: 6.711843ms, jitter: 1.506622ms}, {name: ntp-4, delay: 76.352783ms, jitter: 74.052353ms}, {name: ntp-2, delay: 11.388447ms, jitter: 3.808167ms}]}
workload: {clients: 7, sessions: 6, every: 2.434499814s, batch: 2, roam: 28.82847248048005%, same: 4.115076012760599%, keyed: 48.6726193140559%, core: 26.97593503017223%, reply: 24.159023710768032%, after: 50%, mix: {open: 6, append: 50, edit: 5, redact: 1, patch: 15, add: 6, remove: 2, move: 6, read: 12, changes: 1}}
faults:
  - {at: 0s, for: 2.410508054s, partition: {nodes: [edge-1]}}
  - {at: 1.013992471s, for: 959.570623ms, crash: {nodes: [edge-1]}}
  - {at: 1.24112156s, for: 633.448369ms, stop: {nodes: [edge-2]}}
  - {at: 2.410508054s, for: 16.87355638s, degrade: {nodes: [edge-1], delay: 405.565347ms, jitter: 0s, bandwidth: 7392B/s}}
  - {at: 2.410508054s, for: 16.87355638s, flap: {nodes: [edge-1], up: 5.31688059s, down: 38.752103828s}}
  - {at: 3.763417922s, for: 5.235271613s, partition: {nodes: [edge-1, edge-2], from: [core-1]}}
  - {at: 4.328063109s, for: 3.959805667s, partition: {nodes: [edge-1], from: [core-1]}}
  - {at: 5.548699768s, for: 717.240407ms, stop: {nodes: [edge-2]}}
  - {at: 5.887482854s, for: 3.410508054s, partition: {nodes: [edge-2]}}
  - {at: 5.944403132s, for: 1.016041607s, stop: {nodes: [edge-1]}}
  - {at: 7.231286714s, for: 898.571925ms, stop: {nodes: [edge-1]}}
  - {at: 7.513257512s, for: 6.074692078s, partition: {nodes: [edge-1, edge-2], from: [core-1]}}
  - {at: 8.257936308s, for: 128.441556ms, crash: {nodes: [edge-1]}}
  - {at: 8.297990908s, for: 22.944694829s, crash: {nodes: [edge-2]}}
  - {at: 8.297990908s, for: 936.590003ms, stop: {nodes: [edge-1]}}
  - {at: 10.328539812s, for: 328.263899ms, stop: {nodes: [edge-2]}}
  - {at: 10.991371905s, for: 332.360752ms, crash: {nodes: [edge-1]}}
  - {at: 12.315692428s, for: 4.307772287s, degrade: {nodes: [edge-2], direction: to, delay: 509.560677ms, jitter: 682.963108ms, loss: {chance: 46.00373380509585%, correlation: 3.444752569138976%, keep_mean: true}, bandwidth: 55893B/s}}
  - {at: 13.259615548s, for: 8.027246626s, partition: {nodes: [edge-1]}}
  - {at: 15.289102061s, for: 146.691814ms, crash: {nodes: [edge-2]}}
  - {at: 16.818920399s, for: 1.004519725s, stop: {nodes: [edge-2]}}
  - {at: 17.907808219s, for: 7.883475401s, degrade: {nodes: [edge-1], direction: from, delay: 96.21644ms, jitter: 144.009195ms, loss: {chance: 34.391815050033525%, correlation: 46.220315769408593%, keep_mean: true}}}
  - {at: 18.022576883s, for: 2.978947721s, crash: {nodes: [edge-1]}}
expect: {converge: true}
