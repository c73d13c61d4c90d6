# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 23.617644677s
settle: 4m
required: 0
messages: false
frame_ops: 2
open_batches: 1
whole_spaces: true
files: 17
corrections: 4
tool_calls: 20
timing: {}
nodes:
  - {core: core-1, drift: 27.25ppm}
  - {core: core-2, drift: -23ppm}
  - {core: core-3, drift: -26.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 24.5ppm, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: -40.25ppm, ntp: true, join: 8.587461188s, compress: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: 32.25ppm, ntp: true, site: shop}
links:
  default: {delay: 22.355773ms, jitter: 3.287074ms}
  between:
    - {nodes: [edge-3], delay: 257.211067ms, jitter: 195.134513ms, loss: 8.571023072058752%}
    - {nodes: [edge-1], delay: 84.096116ms, jitter: 70.618203ms, loss: 1.7189605013564046%}
time: {poll: 2.210997506s, servers: [{name: ntp-1, delay: 5.842259ms, jitter: 3.125959ms, conduct: lying, by: -35.638499417s, from: 4.122574017s, for: 19.002644477s}, {name: ntp-2, delay: 68.500738ms, jitter: 46.249874ms}, {name: ntp-3, delay: 6.303233ms, jitter: 5.985202ms}]}
workload: {clients: 3, sessions: 9, every: 1.63319222s, batch: 4, roam: 14.254030416804286%, same: 27.843210634407156%, keyed: 50.16442722014407%, core: 48.066301551859686%, reply: 34.4337531246921%, after: 100%, mix: {append: 50, edit: 8, redact: 8, patch: 15, add: 6, insert: 4, remove: 2, move: 3, erase: 5, read: 12, changes: 1}}
faults:
  - {at: 0s, for: 2.952205584s, partition: {nodes: [edge-3]}}
  - {at: 2.952205584s, for: 20.665439093s, degrade: {nodes: [edge-3], delay: 190.288653ms, jitter: 0s, bandwidth: 7934B/s}}
  - {at: 2.952205584s, for: 20.665439093s, flap: {nodes: [edge-3], up: 5.361309858s, down: 32.053561272s}}
  - {at: 3.732883146s, for: 10.973697349s, partition: {nodes: [edge-1, edge-2, edge-3], from: [core-1, core-2, core-3]}}
  - {at: 4.282329514s, for: 1.142122426s, slow_disk: {nodes: [edge-1], by: 2.489766887s}}
  - {at: 4.742333565s, for: 10.865017159s, degrade: {nodes: [core-3], delay: 1.847523002s, jitter: 72.742737ms, loss: {chance: 9.683759372483985%, correlation: 36.803697391558293%, keep_mean: true}}}
  - {at: 4.903074947s, for: 767.682223ms, partition: {nodes: [core-1, core-3, edge-2, edge-3], direction: to}}
  - {at: 5.68342231s, for: 11.808822338s, partition: {nodes: [edge-1, edge-2, edge-3]}}
  - {at: 6.732596064s, for: 11.517210906s, partition: {nodes: [edge-1, edge-2, edge-3], from: [core-1, core-2, core-3]}}
  - {at: 9.799439403s, for: 487.266721ms, partition: {nodes: [core-2, core-3, edge-1, edge-3]}}
  - {at: 11.158113907s, for: 7.591231684s, upgrade: {nodes: [core-1]}}
  - {at: 11.372355201s, for: 9.391681678s, partition: {nodes: [core-2, edge-1], from: [core-1], direction: from}}
  - {at: 11.66279647s, for: 2.459418198s, crash: {nodes: [core-2]}}
  - {at: 11.944952436s, for: 10.219110911s, crash: {nodes: [core-3]}}
  - {at: 12.575777546s, for: 3.633907609s, partition: {nodes: [core-2, core-3, edge-1, edge-2, edge-3], direction: from}}
  - {at: 14.990744301s, for: 1.570989389s, partition: {nodes: [core-1, edge-2], direction: from}}
  - {at: 17.492244648s, for: 5.904411169s, degrade: {nodes: [edge-1, edge-2, edge-3], bandwidth: 10016B/s}}
  - {at: 17.819442531s, for: 1.35784495s, lose_synced: {nodes: [edge-1], ago: 5.537834647s}}
  - {at: 19.659858292s, for: 6.307696396s, slow_disk: {nodes: [edge-1], by: 708.315886ms}}
  - {at: 20.93710174s, for: 3.976278908s, partition: {nodes: [edge-1, edge-2], from: [core-1], direction: to}}
expect: {converge: true}
