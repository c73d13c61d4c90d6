# Found: a follower got the retry of a removed claim as a new change.
drawn: true
name: ""
shows: ""
length: 59.570096431s
settle: 4m
required: 0
messages: true
commit_ops: 6
spread_leaders: true
wide: 3
mixed: 115
files: 2
rollouts: 4
timing: {}
nodes:
  - {core: core-1, drift: -19.5ppm}
  - {core: core-2, drift: 2.75ppm}
  - {core: core-3, drift: -7.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -32ppm, clock: -2m33.845428372s}
  - {edge: edge-2, spaces: ["*"], drift: -19.75ppm, site: kiosk}
  - {edge: edge-3, spaces: ["*"], drift: -0.75ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 11ppm, ntp: true, site: kiosk}
  - {edge: edge-5, spaces: ["*"], drift: -39ppm, ntp: true}
links:
  default: {delay: 5.333651ms, jitter: 4.839232ms, loss: 2.5574233359669008%, duplicate: 5.861781716140782%, corrupt: 0.10654053161222143%}
time: {poll: 1.031478991s, servers: [{name: ntp-3, delay: 10.032757ms, jitter: 10.032757ms, conduct: lying, by: -18.935503ms, from: 15.332444323s, for: 36.95242665s}, {name: ntp-2, delay: 86.131591ms, jitter: 2.64083ms}, {name: ntp-1, delay: 23.443639ms, jitter: 23.443639ms, loss: 18.760152627474097%, conduct: mute, from: 1.365165358s, for: 11.693957589s}]}
workload: {clients: 3, sessions: 4, every: 5.902999708s, batch: 2, roam: 16.054388558869495%, same: 90.3120850199053%, keyed: 29.27657758252675%, reuse: 10.360935712449541%, core: 2.504513471913833%, large: 55.98280550872347%, mix: {open: 3, append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}, at_cores: true}
calls:
  - {at: 18.972436089s, client: kiosk, node: edge-2, open: kiosk, space: default}
  - {at: 19.392524728s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 4274}
  - {at: 19.811262798s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 3966}
  - {at: 19.998751565s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 4966}
faults:
  - {at: 2.346595486s, for: 20.902794236s, partition: {nodes: [core-1, core-3, edge-1, edge-2, edge-5]}}
  - {at: 2.879107371s, for: 32.186657436s, partition: {nodes: [edge-2, edge-4]}}
  - {at: 7.867810507s, for: 2.939593744s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-5], from: [edge-1], direction: to}}
  - {at: 24.95110486s, for: 5.434615439s, partition: {nodes: [core-1, edge-1, edge-2, edge-4]}}
  - {at: 32.460079545s, leave: {nodes: [edge-2]}}
  - {at: 35.065764807s, for: 24.504331624s, degrade: {nodes: [edge-4], delay: 420.92982ms, jitter: 0s, bandwidth: 9787B/s}}
  - {at: 35.065764807s, retire: {nodes: [edge-4]}}
  - {at: 51.951280311s, for: 3.52120414s, upgrade: {nodes: [edge-3]}}
  - {at: 54.070751688s, for: 2.911565714s, restore: {nodes: [core-3], ago: 36.658411715s}}
expect: {converge: true}
