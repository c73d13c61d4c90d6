# A clone gets an op that follows more of its feed than it wrote. It takes a new origin before it writes.
drawn: true
name: ""
shows: ""
length: 11.681176355s
settle: 4m
required: 0
messages: false
whole_spaces: true
history: 6.331986435s
timing: {}
nodes:
  - {core: core-3, drift: 45.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -34ppm, ntp: true, site: yard}
  - {edge: edge-2, spaces: ["*"], drift: 11ppm, site: yard}
links:
  default: {delay: 4ms, jitter: 0s}
time: {poll: 12.698635282s, servers: [{name: ntp-3, delay: 19.728768ms, jitter: 19.533293ms, loss: 6.1596177494811166%, conduct: lying, by: 152.304473ms, from: 20.752154899s, for: 1.118256898s}, {name: ntp-2, delay: 63.750964ms, jitter: 8.413226ms, loss: 1.8649112281022718%, conduct: mute, from: 3.372912478s, for: 31.460361285s}, {name: ntp-1, delay: 3.611606ms, jitter: 3.348808ms}, {name: ntp-4, delay: 61.098959ms, jitter: 12.30232ms}, {name: ntp-5, delay: 70.700995ms, jitter: 60.065836ms, loss: 6.861850426001283%}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 18.808633044s}
  - {at: 2.993686218s, client: c1, node: edge-2, patch: s0, space: default, target: 7, keyed: true, if_match: true}
  - {at: 10.532470333s, client: c0, node: edge-1, append: s0, space: default, target: 3}
  - {at: 10.917340758s, client: c1, node: edge-2, append: s0, space: default, target: 1, keyed: true}
  - {at: 11.043245324s, client: c2, node: edge-2, patch: s1, space: default, target: 2, keyed: true}
  - {at: 11.107259517s, client: c1, node: edge-2, add: s0, space: default, target: 4}
faults:
  - {at: 5.819737368s, for: 47.435357705s, partition: {nodes: [edge-1, edge-2], from: [core-3]}}
  - {at: 7.197494821s, for: 18.199822186s, clone: {nodes: [edge-2], ago: 4.677283302s, silent: true, memory: true, no_rtc: true}}
expect: {converge: true}
