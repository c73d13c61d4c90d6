# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 28.877349919s
settle: 4m
required: 0
messages: false
whole_spaces: true
timing: {}
nodes:
  - {core: core-1, drift: -12.25ppm}
  - {core: core-2, drift: 28.25ppm}
  - {core: core-3, drift: 38ppm}
  - {edge: edge-1, spaces: ["*"], drift: 3.5ppm, clock: 16439h32m28.297435645s}
  - {edge: edge-2, spaces: ["*"], drift: -45ppm, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 35.5ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 39ppm}
  - {edge: edge-5, spaces: ["*"], drift: 32ppm}
links:
  default: {delay: 109.602262ms, jitter: 80.765695ms, corrupt: 1.4637186836612193%}
  between:
    - {nodes: [edge-5], delay: 277.538026ms, jitter: 101.38461ms, loss: 4.2712302009954455%}
time: {poll: 1.034425229s, servers: [{name: ntp-1, delay: 24.59319ms, jitter: 8.535734ms, conduct: lying, by: -95.050934ms, from: 4.746464536s, for: 18.12035603s}, {name: ntp-5, delay: 8.851504ms, jitter: 2.467348ms, conduct: denying, from: 26.653735024s, for: 27.306253312s}, {name: ntp-2, delay: 1.10683ms, jitter: 300.252µs, loss: 1.7076050541463637%}, {name: ntp-4, delay: 1.45212ms, jitter: 294.251µs}, {name: ntp-3, delay: 42.814865ms, jitter: 26.160979ms}]}
workload: {clients: 6, sessions: 4, every: 641.046801ms, batch: 2, roam: 7.308533120959364%, same: 1.051574956292245%, keyed: 21.652590366719282%, if_match: 4.576217924926277%, core: 48.59264034962988%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 72, remove: 2, erase: 1, read: 12, changes: 1}, ttl: 10.194113926s, nodes: [edge-4]}
faults:
  - {at: 7.328834679s, for: 28.877349919s, clone: {nodes: [edge-4], ago: 4.841678354s, silent: true, memory: true, no_rtc: true}}
  - {at: 7.328834679s, for: 9.051632733s, partition: {nodes: [edge-4]}}
  - {at: 9.328834679s, for: 1s, stream_away: {}}
  - {at: 10.328834679s, for: 1s, crash: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
