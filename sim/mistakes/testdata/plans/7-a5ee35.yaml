# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 21.525067441s
settle: 4m
required: 0
messages: false
window: 3
pack_frames: true
whole_spaces: true
wide: 1
mixed: 32
files: 4
rollouts: 3
timing: {}
nodes:
  - {core: core-1, drift: 25.25ppm}
  - {core: core-2, drift: -46.75ppm}
  - {core: core-3, drift: -6.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -6ppm, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 30ppm, ntp: true, compress: true}
links:
  default: {delay: 102.832465ms, jitter: 61.354739ms, loss: 2.8649302678191893%}
time: {poll: 1.554011994s, servers: [{name: ntp-1, delay: 89.110228ms, jitter: 70.448825ms, loss: 0.11101079425996363%, conduct: mute, from: 92.288907ms, for: 3.530913975s}, {name: ntp-4, delay: 54.027951ms, jitter: 30.420205ms, conduct: lying, by: 817.451055ms, from: 2.314551836s, for: 8.048925984s}, {name: ntp-3, delay: 22.223767ms, jitter: 8.136235ms, loss: 22.700079170136733%}, {name: ntp-2, delay: 6.086483ms, jitter: 4.429057ms}]}
workload: {clients: 3, sessions: 3, every: 500.876773ms, batch: 3, roam: 14.62331668627355%, same: 90%, keyed: 59.4064685157453%, reuse: 14.425869461349808%, if_match: 19.861193739862337%, core: 50%, large: 14.06108654293554%, reply: 18.152257256363044%, after: 100%, mix: {open: 3, append: 50, edit: 5, redact: 12, patch: 15, add: 6, insert: 4, remove: 2, move: 3, erase: 1, read: 12, changes: 1}, nodes: [edge-1]}
calls:
  - {at: 282.043218ms, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 897.736663ms, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.184072131s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.243s}]}
  - {at: 3.471917726s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 3.632032211s, client: typist3, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 1.896s}, {after: 9.941s}]}
  - {at: 3.729871951s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.803910569s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.946046448s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 4.645381661s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 5.411681589s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 5.666186785s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 5.708368883s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 6.89071208s, client: typist3, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 9.618745602s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 11.468567117s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 12.017655816s, client: typist3, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 557ms}]}
faults:
  - {at: 6.764707373s, retire: {nodes: [edge-1]}}
  - {at: 7.805048482s, for: 21.525067441s, clone: {nodes: [edge-1], ago: 2.151408361s, silent: true}}
  - {at: 7.805048482s, for: 10.016578201s, partition: {nodes: [edge-1]}}
  - {at: 9.805048482s, for: 1s, stream_away: {}}
  - {at: 10.805048482s, for: 1s, crash: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
