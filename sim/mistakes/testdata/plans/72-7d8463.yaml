# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m13.310005769s
settle: 4m
required: 0
messages: true
window: 3
whole_spaces: true
tool_calls: 15
timing: {}
nodes:
  - {core: core-1, drift: -30.25ppm}
  - {core: core-2, drift: 11.75ppm}
  - {core: core-3, drift: -15.5ppm}
  - {edge: edge-1, drift: -27.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: 32.75ppm, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: -16.25ppm, clock: -49m48.627501642s, ntp: true, join: 52.737381634s}
  - {edge: edge-4, spaces: ["*"], drift: 36.75ppm}
  - {edge: edge-5, drift: 42.5ppm, clock: 22h59m40.187828327s, compress: true}
links:
  default: {delay: 58.035983ms, jitter: 10.209027ms, duplicate: 3.061509946698704%}
time: {poll: 13.761713627s, servers: [{name: ntp-1, delay: 1.510859ms, jitter: 552.031µs, conduct: slowing, from: 17.218928331s, for: 1m9.171622364s}, {name: ntp-3, delay: 96.4821ms, jitter: 44.310755ms}, {name: ntp-2, delay: 1.112866ms, jitter: 960.308µs}]}
workload: {clients: 3, sessions: 6, every: 5.680801864s, batch: 2, roam: 18.436807766100968%, same: 66.19924717653479%, keyed: 24.976130829244259%, core: 8.599453127757406%, mix: {append: 50, edit: 5, redact: 1, add: 72, insert: 4, remove: 2, move: 3, read: 12, changes: 1}}
faults:
  - {at: 6.823110413s, for: 2.496113048s, lose_synced: {nodes: [core-1], ago: 7.6736148s}}
  - {at: 8.863207779s, for: 1.474070709s, disk_reserve: {nodes: [edge-4]}}
  - {at: 9.538165567s, for: 7.145941953s, slow_disk: {nodes: [edge-4], by: 18.436997ms}}
  - {at: 22.19677175s, for: 14.994474417s, pause: {nodes: [edge-2]}}
  - {at: 30.243622538s, for: 1.573150285s, disk_full: {nodes: [edge-2]}}
  - {at: 31.483549663s, for: 3.922134643s, disk_reserve: {nodes: [core-1]}}
  - {at: 33.200901274s, for: 32.399027552s, lose_synced: {nodes: [edge-1], ago: 3.114681556s}}
  - {at: 34.931159863s, for: 18.992753991s, flap: {nodes: [edge-4], from: [core-2], direction: from, up: 2.843621735s, down: 2.387398385s}}
  - {at: 37.219940496s, for: 231.549225ms, crash: {nodes: [edge-4]}}
  - {at: 38.222671936s, for: 10.494821708s, slow_disk: {nodes: [edge-3], by: 2.222483443s}}
  - {at: 39.321212528s, for: 3.545010075s, fsync_error: {nodes: [core-3]}}
  - {at: 39.397043291s, for: 1.369698122s, crash: {nodes: [edge-4]}}
  - {at: 45.319129357s, for: 996.12645ms, crash: {nodes: [core-1]}}
  - {at: 49.262486246s, for: 10.113104933s, wipe: {nodes: [edge-2], ago: 6.24849472s, silent: true}}
  - {at: 53.407145529s, for: 15.737917018s, crash: {nodes: [edge-5]}}
  - {at: 56.706111766s, for: 2.589556134s, fsync_error: {nodes: [core-1]}}
  - {at: 1m4.448600359s, for: 3.932887256s, disk_full: {nodes: [edge-2]}}
  - {at: 1m9.560085895s, for: 458.717573ms, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 1m10.72966634s, for: 840.287876ms, crash: {nodes: [edge-3]}}
expect: {converge: true}
