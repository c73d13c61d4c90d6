# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 11.937523156s
settle: 4m
required: 0
messages: true
budget: 2
ahead_ops: 1
files: 6
labels: 23
corrections: 4
timing: {}
nodes:
  - {core: core-1, drift: -40.25ppm}
  - {core: core-2, drift: -42ppm}
  - {core: core-3, drift: -42.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -42.5ppm, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -37ppm, clock: 13159h29m33.077657478s, ntp: true}
links:
  default: {delay: 22.578013ms, jitter: 16.489322ms, loss: 2.043227593673196%, burst: {enter: 1.1611620850914384%, leave: 12.030292337136093%, bad: 95.3518544546867%, good: 0%}, duplicate: 4.3172068452718704%, reorder: 12.57271721261851%}
time: {poll: 2.562785512s, servers: [{name: ntp-1, delay: 17.255705ms, jitter: 17.255705ms, conduct: lying, by: 2h35m4.547361187s, for: 1.49741795s}, {name: ntp-4, delay: 10.01091ms, jitter: 704.443µs, conduct: lying, by: 2h35m4.547361187s, for: 1.49741795s}, {name: ntp-2, delay: 15.617368ms, jitter: 15.617368ms, conduct: lying, by: 2h35m4.547361187s, for: 1.49741795s}, {name: ntp-3, delay: 36.196167ms, jitter: 36.196167ms, conduct: lying, by: 2h35m4.547361187s, for: 1.49741795s}]}
workload: {clients: 3, sessions: 4, every: 2.563934475s, batch: 1, roam: 8.158734928370458%, same: 79.44308190830478%, keyed: 48.742798961709444%, core: 26.24195859386053%, large: 30.14158864247873%, after: 50%, mix: {append: 50, edit: 5, redact: 1, add: 6, insert: 4, move: 3, read: 12, changes: 1}}
faults:
  - {at: 0s, for: 1.492190394s, partition: {nodes: [edge-1]}}
  - {at: 1.492190394s, for: 10.445332762s, degrade: {nodes: [edge-1], delay: 276.407073ms, jitter: 0s, bandwidth: 6448B/s}}
  - {at: 1.492190394s, for: 10.445332762s, flap: {nodes: [edge-1], up: 9.401979109s, down: 28.673695487s}}
  - {at: 1.49741795s, for: 10.440105206s, partition: {nodes: [edge-1]}}
  - {at: 2.943108351s, for: 4.367274615s, wipe: {nodes: [core-1], ago: 55.691616915s}}
  - {at: 5.838573089s, for: 235.972193ms, bit_flip: {nodes: [edge-1], class: op}}
  - {at: 6.577995236s, for: 253.424541ms, bit_flip: {nodes: [edge-1], class: any}}
  - {at: 7.938902807s, for: 2.580218869s, bit_flip: {nodes: [edge-1], class: session}}
  - {at: 10.135670081s, for: 5.269986856s, permanent: true, leave: {nodes: [edge-2]}}
expect: {converge: true}
