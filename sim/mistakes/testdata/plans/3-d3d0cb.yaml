# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 45.589679527s
settle: 4m
required: 0
messages: true
whole_spaces: true
tool_calls: 20
timing: {}
nodes:
  - {core: core-1, drift: 43.75ppm}
  - {core: core-2, drift: -47.75ppm}
  - {core: core-3, drift: -33.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 29.75ppm, compress: true, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 28.25ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: 27.5ppm, ntp: true, site: shop}
  - {edge: edge-4, drift: -14.5ppm, ntp: true, join: 374.615497ms, site: shop}
  - {edge: edge-5, drift: -35.5ppm, site: shop}
links:
  default: {delay: 1.074256ms, jitter: 683.024µs, burst: {enter: 0.1859905073325756%, leave: 5.419015750771438%, bad: 88.68780929153646%, good: 0%}}
time: {poll: 1.465333833s, servers: [{name: ntp-3, delay: 51.335706ms, jitter: 47.062369ms, conduct: lying, by: -47.302337ms, from: 9.59308956s, for: 4.300632129s}, {name: ntp-4, delay: 47.782631ms, jitter: 40.233825ms, conduct: lying, by: -47.302337ms, from: 19.922675668s, for: 4.555062322s}, {name: ntp-2, delay: 55.563184ms, jitter: 33.579454ms}, {name: ntp-5, delay: 26.265251ms, jitter: 17.058554ms}, {name: ntp-1, delay: 1.4322ms, jitter: 1.136758ms}]}
workload: {clients: 7, sessions: 5, every: 528.343858ms, batch: 2, roam: 14.798653959759447%, same: 90%, keyed: 14.765765122740593%, core: 50%, mix: {append: 50, edit: 5, redact: 1, add: 0, insert: 4, remove: 2, move: 3, read: 12}, ttl: 6.511655824s, nodes: [edge-5, edge-5]}
faults:
  - {at: 2.252500955s, permanent: true, revoke: {nodes: [edge-3], from: [core-1]}}
  - {at: 5.962840057s, for: 1.437071092s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-4], direction: from}}
  - {at: 7.924410126s, for: 4.28873917s, pause: {nodes: [edge-5]}}
  - {at: 9.053519287s, for: 8.650537398s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-4, edge-5], direction: from}}
  - {at: 9.251735651s, for: 1.823481153s, move_link: {nodes: [edge-5], to: [core-3]}}
  - {at: 9.554227948s, for: 938.994572ms, pause: {nodes: [edge-4]}}
  - {at: 10.521998324s, trespass: {nodes: [edge-2]}}
  - {at: 20.329963402s, for: 19.019192058s, move_link: {nodes: [edge-1], to: [core-3]}}
  - {at: 21.364193358s, for: 449.223462ms, degrade: {nodes: [edge-2], to: [edge-1], direction: from, delay: 1.669714849s, jitter: 117.052635ms, loss: {chance: 39.50033152003134%, correlation: 28.51271903941676%, keep_mean: true}}}
  - {at: 22.046856433s, for: 1.787966019s, partition: {nodes: [edge-5]}}
  - {at: 22.522517411s, for: 21.147783164s, clone: {nodes: [edge-5], ago: 3s, silent: true, memory: true}}
  - {at: 25.062379971s, for: 35.365094263s, partition: {nodes: [edge-2, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 25.596957072s, for: 3.147508651s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 31.73939213s, for: 4.75386404s, partition: {nodes: [core-2, core-3, edge-3, edge-4, edge-5], direction: from}}
  - {at: 38.142974763s, for: 103.760335ms, wipe: {nodes: [core-3], ago: 12.599906532s}}
  - {at: 44.514695821s, for: 117.28942ms, partition: {nodes: [core-2, core-3, edge-1, edge-2, edge-3, edge-4, edge-5], direction: from}}
expect: {converge: true}
