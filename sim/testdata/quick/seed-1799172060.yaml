# Found: the simulator judged an attach that the next one replaced at once, after a fork was cut.
drawn: true
name: ""
shows: ""
length: 1m52.472469744s
settle: 4m
required: 0
messages: false
ahead_ops: 1
wide: 1
mixed: 71
timing: {}
nodes:
  - {core: core-1, drift: 12.75ppm}
  - {core: core-2, drift: -21.75ppm}
  - {core: core-3, drift: 40ppm}
  - {edge: edge-1, spaces: ["*"], drift: 24.75ppm, clock: -961.883286ms}
  - {edge: edge-2, drift: 3.75ppm, clock: 12355h38m6.615445582s, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: 47.25ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 29.75ppm, clock: -8m31.501129312s}
  - {edge: edge-5, spaces: ["*"], drift: -38.75ppm, ntp: true}
links:
  default: {delay: 2.12347ms, jitter: 21.905µs, loss: 0.6538427343763087%}
time: {poll: 5.44198088s, servers: [{name: ntp-2, delay: 3.230904ms, jitter: 1.00128ms, conduct: lying, by: 50.332912347s, from: 54.433449558s, for: 1m11.44172009s}, {name: ntp-1, delay: 52.477017ms, jitter: 44.121687ms}, {name: ntp-3, delay: 2.933843ms, jitter: 341.644µs}]}
workload: {clients: 6, sessions: 2, every: 6.111379365s, batch: 1, roam: 2.981931170348596%, same: 70.35878763362468%, keyed: 4.819074085521036%, core: 8.310163562909678%, reply: 29.648706849472667%, after: 100%, mix: {open: 3, append: 50, edit: 5, add: 6, insert: 4, remove: 2, read: 12, changes: 1}, ttl: 5.01386216s, at_cores: true}
calls:
  - {at: 16.450203964s, client: age, node: edge-4, open: day-16450, space: default}
  - {at: 17.450203964s, client: age, node: edge-4, open: day-17450, space: default}
  - {at: 18.450203964s, client: age, node: edge-4, open: day-18450, space: default}
  - {at: 20.450203964s, client: age, node: edge-4, open: day-20450, space: default}
  - {at: 21.450203964s, client: age, node: edge-4, open: day-21450, space: default}
  - {at: 22.450203964s, client: age, node: edge-4, open: day-22450, space: default}
  - {at: 39.424070429s, client: age, node: edge-4, open: day-39424, space: default}
  - {at: 40.424070429s, client: age, node: edge-4, open: day-40424, space: default}
  - {at: 41.424070429s, client: age, node: edge-4, open: day-41424, space: default}
faults:
  - {at: 3.247370374s, for: 928.872259ms, stop: {nodes: [edge-1]}}
  - {at: 5.884605402s, for: 485.046636ms, crash: {nodes: [edge-1]}}
  - {at: 19.450203964s, for: 439.725053ms, crash: {nodes: [edge-4]}}
  - {at: 37.424070429s, for: 5s, partition: {nodes: [edge-4]}}
  - {at: 38.424070429s, for: 100ms, restore: {nodes: [edge-4], ago: 22.973866465s, silent: true, memory: true, no_rtc: true}}
  - {at: 41.224541639s, for: 15.059058718s, partition: {nodes: [edge-1]}}
  - {at: 48.870742243s, for: 26.507503509s, stop: {nodes: [edge-4]}}
  - {at: 55.283600357s, for: 21.987781446s, crash: {nodes: [edge-1]}}
  - {at: 55.283600357s, for: 224.720622ms, crash: {nodes: [edge-4]}}
  - {at: 1m11.803424059s, for: 12.858487933s, stop: {nodes: [edge-3]}}
  - {at: 1m12.9431032s, for: 1.096516988s, crash: {nodes: [edge-1]}}
  - {at: 1m14.545507381s, for: 260.424731ms, stop: {nodes: [edge-2]}}
  - {at: 1m45.847319157s, for: 325.874962ms, crash: {nodes: [edge-1]}}
expect: {converge: true}
