# Found: an erasure by label missed a session whose opening was given up after the request.
drawn: true
name: ""
shows: ""
length: 45.948372548s
settle: 4m
required: 0
messages: true
window: 1
budget: 1
ahead_ops: 1
wide: 3
erase_within: 15.126618124s
labels: 44
corrections: 2
tool_calls: 13
rollouts: 3
timing: {}
nodes:
  - {core: core-1, drift: 23.25ppm}
  - {core: core-2, drift: 6.5ppm}
  - {core: core-3, drift: -24.25ppm}
  - {edge: edge-1, drift: 48.25ppm}
  - {edge: edge-2, spaces: ["*"], drift: -17ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -34ppm, join: 5.159498044s}
  - {edge: edge-4, spaces: ["*"], drift: -46.5ppm, clock: 21590h7m44.952891057s}
  - {edge: edge-5, spaces: ["*"], drift: 18.75ppm, ntp: true}
links:
  default: {delay: 51.778839ms, jitter: 15.974182ms}
time: {poll: 1.381714457s, servers: [{name: ntp-3, delay: 98.265862ms, jitter: 17.852973ms, conduct: lying, by: 39.241864ms}, {name: ntp-2, delay: 56.552704ms, jitter: 56.552704ms, conduct: mute, from: 3.76663935s, for: 13.25978934s}, {name: ntp-1, delay: 49.768678ms, jitter: 49.768678ms}]}
workload: {clients: 5, sessions: 6, every: 4.71012084s, batch: 2, roam: 30%, same: 92.25933576136153%, keyed: 33.16678689270639%, core: 8.699558379023248%, large: 16.24449687173558%, reply: 8.047676741749471%, after: 50%, mix: {open: 0, append: 50, edit: 5, redact: 1, remove: 2, move: 3, erase: 1, read: 12, changes: 1}, at_cores: true}
calls:
  - {at: 2.462043872s, client: unlucky, node: edge-5, append: s0, space: default, keyed: true}
  - {at: 3.897930514s, client: unlucky, node: edge-5, append: s0, space: default, keyed: true}
  - {at: 5.333817156s, client: unlucky, node: edge-5, append: s0, space: default, keyed: true}
faults:
  - {at: 0s, for: 5.743546568s, partition: {nodes: [edge-1]}}
  - {at: 0s, for: 45.948372548s, slow_disk: {nodes: [core-1, core-2, core-3], by: 3.78847277s}}
  - {at: 48.015391ms, for: 4.572488881s, restore: {nodes: [core-1], ago: 16.332036341s}}
  - {at: 1.02615723s, for: 11.487093136s, partition: {nodes: [edge-5], from: [core-1, core-2, core-3]}}
  - {at: 1.910020655s, for: 633.921233ms, lose_synced: {nodes: [core-1], ago: 1.723202994s}}
  - {at: 5.743546568s, for: 40.20482598s, degrade: {nodes: [edge-1], delay: 217.634362ms, jitter: 0s, bandwidth: 8215B/s}}
  - {at: 5.743546568s, for: 40.20482598s, flap: {nodes: [edge-1], up: 9.182371503s, down: 15.536080612s}}
  - {at: 6.769703798s, bit_flip: {nodes: [edge-5], class: unsent}}
  - {at: 8.20559044s, bit_flip: {nodes: [edge-5], class: unsent}}
  - {at: 9.004904264s, for: 9.890748325s, partition: {nodes: [edge-3]}}
  - {at: 15.156822828s, for: 10.596719364s, partition: {nodes: [edge-2]}}
  - {at: 15.93440604s, for: 4.223826279s, move_link: {nodes: [edge-2], to: [core-1]}}
  - {at: 23.036990562s, for: 1.856247931s, clog: {nodes: [edge-3]}}
  - {at: 23.222075905s, for: 5.362249562s, pause: {nodes: [edge-5]}}
  - {at: 28.018257307s, for: 1.964242584s, crash: {nodes: [edge-3]}}
  - {at: 31.039112795s, for: 18.409230187s, partition: {nodes: [core-1, core-2, edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 33.903805665s, for: 1.765308809s, crash: {nodes: [edge-2]}}
  - {at: 38.027954684s, for: 19.654750084s, pause: {nodes: [edge-2]}}
  - {at: 38.707522819s, for: 14.058375856s, partition: {nodes: [core-1, core-2, edge-1, edge-3, edge-4, edge-5]}}
  - {at: 44.430717277s, retire: {nodes: [edge-2]}}
expect: {converge: true}
