# Found: the oracle wanted a late write kept that an opening at its own edge had cleared.
drawn: true
name: ""
shows: ""
length: 58.202932342s
settle: 4m
required: 0
messages: true
budget: 3
whole_spaces: true
history: 13.211089774s
retention: 2.218526246s
timing: {}
nodes:
  - {core: core-1, drift: 25.25ppm}
  - {core: core-2, drift: 9.5ppm}
  - {core: core-3, drift: -36.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 12ppm, site: kiosk}
  - {edge: edge-2, spaces: ["*"], drift: 40ppm, ntp: true}
  - {edge: edge-3, drift: -17.5ppm, ntp: true, site: kiosk}
  - {edge: edge-4, spaces: ["*"], ntp: true, join: 47.453176592s, compress: true}
  - {edge: edge-5, drift: 16.75ppm, clock: -20.424759003s, ntp: true, compress: true}
links:
  default: {delay: 53.575827ms, jitter: 28.590689ms, loss: 1.7624103484655883%, duplicate: 8.953456831197562%, corrupt: 0.6615781032086834%}
time: {poll: 9.549537736s, servers: [{name: ntp-1, delay: 84.843385ms, jitter: 28.183348ms, conduct: slowing, from: 6.73704822s, for: 1.44686951s}, {name: ntp-3, delay: 45.92066ms, jitter: 460.568µs, loss: 13.864025713997172%, conduct: slowing, from: 12.551840627s, for: 16.817186126s}, {name: ntp-2, delay: 7.654081ms, jitter: 1.090361ms}, {name: ntp-4, delay: 47.501695ms, jitter: 6.530316ms}, {name: ntp-5, delay: 2.910543ms, jitter: 489.73µs, loss: 0.1038638016147153%}]}
workload: {clients: 4, sessions: 2, every: 605.246004ms, batch: 1, spaces: [default, store-42], roam: 5.191225925181622%, same: 90%, keyed: 63.3663335898595%, reuse: 21.634271853739034%, core: 50%, after: 100%, mix: {open: 36, append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, move: 6, read: 12}, ttl: 12.09497433s, nodes: [edge-2, edge-1]}
calls:
  - {at: 15.779224433s, client: kiosk, node: edge-1, open: kiosk, space: default}
  - {at: 16.041900322s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 7748}
  - {at: 16.059866735s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 7709}
  - {at: 16.458463835s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 5234}
  - {at: 16.668159409s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 1161}
  - {at: 16.943235078s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 3698}
  - {at: 17.229281795s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 6585}
  - {at: 17.57065083s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 470}
faults:
  - {at: 1.04250363s, for: 29.473441607s, partition: {nodes: [edge-1, edge-3]}}
  - {at: 17.011142913s, for: 419.424038ms, slow_disk: {nodes: [edge-3], by: 1.445098273s}}
  - {at: 21.597063819s, for: 37.585961503s, partition: {nodes: [core-3]}}
  - {at: 22.302002473s, for: 7.436766722s, stream_loss: {nodes: [core-2], count: 23}}
  - {at: 24.915028447s, for: 18.731158445s, clone: {nodes: [edge-4], ago: 2.417124624s}}
  - {at: 30.336146508s, leave: {nodes: [edge-1]}}
  - {at: 30.515945237s, for: 27.686987105s, degrade: {nodes: [edge-3], delay: 400.808097ms, jitter: 0s, bandwidth: 28438B/s}}
  - {at: 30.515945237s, retire: {nodes: [edge-3]}}
  - {at: 30.936790443s, for: 3.730587809s, revoke: {nodes: [edge-5], from: [core-2]}}
  - {at: 42.363393904s, for: 298.807156ms, partition: {nodes: [core-2, edge-1, edge-3, edge-5], direction: from}}
  - {at: 45.991908401s, for: 28.714040629s, clone: {nodes: [edge-2], ago: 1.603643346s, silent: true}}
  - {at: 45.991908401s, for: 48.714040629s, slow_disk: {nodes: [edge-2], by: 2.223933532s}}
  - {at: 54.426246059s, for: 6.737902013s, flap: {nodes: [core-2, edge-1], direction: from, up: 7.945920634s, down: 2.413288229s}}
  - {at: 56.550855116s, for: 18.681955656s, clone: {nodes: [edge-2], ago: 2.077809555s, silent: true}}
  - {at: 56.550855116s, for: 38.681955656s, slow_disk: {nodes: [edge-2], by: 2.499018917s}}
expect: {converge: true}
