# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 34.098002738s
settle: 4m
required: 0
messages: false
window: 3
whole_spaces: true
timing: {}
nodes:
  - {core: core-1, drift: 7.75ppm}
  - {core: core-2, drift: -8.75ppm}
  - {core: core-3, drift: -19.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -39ppm}
  - {edge: edge-2, drift: -31.5ppm, clock: 897.337122ms, compress: true}
  - {edge: edge-3, drift: -47.75ppm, ntp: true}
  - {edge: edge-4, drift: 34.25ppm, join: 20.09615251s}
  - {edge: edge-5, spaces: ["*"], drift: -47.5ppm}
links:
  default: {delay: 144.845148ms, jitter: 61.804628ms}
  between:
    - {nodes: [edge-3], delay: 493.954786ms, jitter: 189.631004ms, loss: 1.8532392866232816%, bandwidth: 184603B/s}
    - {nodes: [edge-3], delay: 548.333902ms, jitter: 55.359214ms, loss: 4.6459678746591064%}
time: {poll: 1.626531842s, servers: [{name: ntp-1, delay: 19.12665ms, jitter: 19.12665ms}, {name: ntp-2, delay: 131.774575ms, jitter: 8.521008ms, conduct: mute, from: 502.305096ms, for: 31.42188335s}, {name: ntp-3, delay: 10.769092ms, jitter: 22.657924ms, conduct: lying, by: 6.024367ms}, {name: ntp-4, delay: 18.919751ms, jitter: 2.207919ms}, {name: ntp-5, delay: 40.062447ms, jitter: 40.062447ms, conduct: mute, from: 16.595492648s, for: 10.417456496s}]}
workload: {clients: 2, sessions: 3, every: 1.790039984s, batch: 3, roam: 17.411230992688664%, same: 29.479189695349595%, keyed: 21.558733193908186%, core: 43.752845633568155%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12}, at_cores: true}
faults:
  - {at: 2.4815322s, for: 5.649522807s, wipe_streams: {nodes: [core-1], ago: 59.665235929s}}
  - {at: 7.144549488s, for: 1.506170025s, degrade: {nodes: [edge-3], delay: 31.707173ms, jitter: 358.081992ms, loss: {chance: 9.139979602322856%, correlation: 22.200042050381924%, keep_mean: true}}}
  - {at: 9.158298579s, for: 9.473893886s, partition: {nodes: [core-1, core-2, edge-1, edge-3, edge-5]}}
  - {at: 10.587397549s, for: 4.798202362s, degrade: {nodes: [core-3, edge-1], to: [edge-3], delay: 1.107514465s, jitter: 853.320355ms, loss: {chance: 4.62165521064099%, correlation: 12.850769961085756%, keep_mean: true}}}
  - {at: 15.038353616s, for: 1.797253926s, partition: {nodes: [core-3, edge-1, edge-2, edge-5], direction: from}}
expect: {converge: true}
