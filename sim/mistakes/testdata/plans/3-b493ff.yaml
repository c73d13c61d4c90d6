# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 7.598279921s
settle: 4m
required: 0
messages: true
frame_ops: 2
ahead_ops: 1
mixed: 40
files: 11
labels: 15
tool_calls: 20
timing: {}
nodes:
  - {core: core-1, drift: 43.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -47.75ppm, join: 6.174554304s, compress: true, site: shop}
  - {edge: edge-2, drift: 32ppm, ntp: true, site: shop}
links:
  default: {delay: 36.853777ms, jitter: 16.898991ms, loss: 7.607072774651813%, burst: {enter: 0.1859905073325756%, leave: 5.419015750771438%, bad: 88.68780929153646%, good: 0%}, duplicate: 8.789832467232586%}
time: {poll: 1.465333833s, servers: [{name: ntp-5, delay: 26.265251ms, jitter: 17.058554ms, conduct: lying, by: -166.7598ms, from: 179.7082ms, for: 1.925617243s}, {name: ntp-3, delay: 51.335706ms, jitter: 47.062369ms, conduct: lying, by: -42m40.535596241s, from: 1.420096864s, for: 1.175356693s}, {name: ntp-4, delay: 47.782631ms, jitter: 40.233825ms}, {name: ntp-2, delay: 55.563184ms, jitter: 33.579454ms}, {name: ntp-1, delay: 1.4322ms, jitter: 1.136758ms}]}
workload: {clients: 6, sessions: 1, every: 528.343858ms, batch: 2, roam: 14.798653959759447%, same: 90%, keyed: 91.59738408681601%, core: 50%, large: 26.688595447310043%, after: 50%, mix: {append: 50, edit: 5, patch: 15, add: 72, insert: 4, remove: 2, move: 3, erase: 1, read: 12, changes: 1}, at_cores: true, nodes: [edge-2, edge-1]}
faults:
  - {at: 375.416825ms, permanent: true, revoke: {nodes: [edge-2], from: [core-1]}}
  - {at: 468.871283ms, for: 1.293292801s, crash: {nodes: [core-1]}}
  - {at: 1.466269323s, retire: {nodes: [edge-1]}}
  - {at: 1.753666387s, trespass: {nodes: [edge-1]}}
  - {at: 2.862737843s, for: 2.120692864s, bit_flip: {nodes: [edge-1], class: session}}
  - {at: 3.104550611s, for: 1.00611464s, bit_flip: {nodes: [edge-2], class: any}}
  - {at: 3.278091924s, for: 1.787966019s, partition: {nodes: [edge-2]}}
  - {at: 3.431836333s, for: 1.502644936s, stop: {nodes: [edge-2]}}
  - {at: 3.753752902s, for: 3.524630527s, clone: {nodes: [edge-2], ago: 3s, silent: true, memory: true}}
  - {at: 3.824596696s, for: 1.21922848s, crash: {nodes: [core-1]}}
  - {at: 3.975834814s, for: 117.919406ms, stop: {nodes: [core-1]}}
  - {at: 4.177063329s, for: 6.494362126s, partition: {nodes: [edge-1], from: [core-1]}}
  - {at: 4.674370306s, for: 730.994944ms, stop: {nodes: [core-1]}}
  - {at: 4.798337366s, for: 5.708293358s, partition: {nodes: [edge-2], from: [core-1]}}
  - {at: 5.814257508s, for: 3.460195944s, flap: {nodes: [core-1], direction: to, up: 209.97591ms, down: 2.262967706s}}
  - {at: 7.333978049s, for: 2.80613434s, stop: {nodes: [edge-2]}}
expect: {converge: true}
