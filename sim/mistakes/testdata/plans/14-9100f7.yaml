# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m30.328358393s
settle: 4m
required: 0
messages: true
ahead_ops: 1
timing: {}
nodes:
  - {core: core-1, drift: -12.75ppm}
  - {core: core-2, drift: 18.75ppm}
  - {core: core-3, drift: -19ppm}
  - {edge: edge-1, spaces: ["*"], drift: 13.75ppm, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 48ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -48.25ppm, clock: 45.306396145s, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: -5.75ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: -3.75ppm, ntp: true, compress: true}
links:
  default: {delay: 4.771771ms, jitter: 67.183µs, loss: 2.8071783751635083%, burst: {enter: 1.0091914033142184%, leave: 25.572776114591117%, bad: 48.43761042540379%, good: 0%}, duplicate: 0.3397684098519549%}
time: {poll: 8.996135194s, servers: [{name: ntp-1, delay: 7.641315ms, jitter: 936.2µs}]}
workload: {clients: 6, sessions: 1, every: 1.776825939s, batch: 2, spaces: [default, store-42], roam: 9.419924043990771%, same: 1.140084552669629%, keyed: 13.519167822067646%, core: 26.90118299264631%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, remove: 24, move: 3, read: 12, changes: 1}, at_cores: true, nodes: [edge-3, edge-1]}
faults:
  - {at: 303.555613ms, for: 1.502803069s, clock_step: {nodes: [core-3], by: 34m5.565693902s}}
  - {at: 5.698927685s, for: 34.534624931s, clone: {nodes: [edge-3], ago: 1.841443499s}}
  - {at: 6.497635125s, for: 4.969774349s, lose_synced: {nodes: [edge-5], ago: 31.650586732s}}
  - {at: 22.551554301s, for: 45.163265006s, partition: {nodes: [core-1, edge-1], direction: from}}
  - {at: 35.882994407s, for: 4.310416245s, bit_flip: {nodes: [edge-5], class: session}}
  - {at: 49.059177121s, for: 10.044675744s, crash: {nodes: [core-3]}}
  - {at: 58.761844217s, for: 751.829787ms, stream_loss: {nodes: [core-1, core-2, core-3], count: 49}}
  - {at: 1m0.894865987s, for: 12.703628344s, partition: {nodes: [edge-3], direction: to}}
  - {at: 1m5.065087923s, for: 24.117237177s, stream_loss: {nodes: [core-2], count: 29}}
  - {at: 1m11.521446856s, clock_step: {nodes: [core-3], by: -34m5.565693902s}}
  - {at: 1m11.521683789s, for: 506.582389ms, clock_step: {nodes: [edge-5], by: 675.337572ms}}
  - {at: 1m12.283377638s, for: 30.869071114s, partition: {nodes: [core-3, edge-5]}}
  - {at: 1m14.838971777s, for: 41.484065642s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-3, edge-4, edge-5], from: [edge-5], direction: to}}
  - {at: 1m16.053920892s, clock_step: {nodes: [edge-5], by: -675.337572ms}}
  - {at: 1m20.183893515s, for: 5.13409457s, degrade: {nodes: [core-1, core-2, edge-4, edge-5], to: [edge-3], delay: 1.355607772s, jitter: 558.038073ms, loss: {chance: 28.389907534560915%, correlation: 42.928043021600687%, keep_mean: true}, bandwidth: 86733B/s}}
  - {at: 1m26.495870565s, for: 3.791131479s, bit_flip: {nodes: [core-2], class: session}}
expect: {converge: true}
