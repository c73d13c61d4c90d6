# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 31.312618994s
settle: 4m
required: 0
messages: false
budget: 2
ahead_ops: 1
history: 3.891208933s
erase_within: 15.28823176s
tool_calls: 19
timing: {}
nodes:
  - {core: core-1, drift: -0.75ppm}
  - {core: core-2, drift: -15ppm}
  - {core: core-3, drift: 31.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -45.25ppm, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 4.5ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -20ppm, clock: 9.741038893s}
  - {edge: edge-4, drift: 49.75ppm, join: 14.132804559s}
  - {edge: edge-5, spaces: ["*"], drift: -49.25ppm, join: 29.071624421s}
links:
  default: {delay: 54.508459ms, jitter: 43.896048ms}
time: {poll: 2.110839965s, servers: [{name: ntp-1, delay: 3.777654ms, jitter: 1.993684ms}, {name: ntp-2, delay: 4.139863ms, jitter: 1.811612ms}, {name: ntp-3, delay: 2.207622ms, jitter: 1.993522ms}]}
workload: {clients: 3, sessions: 1, every: 3.561708168s, batch: 4, roam: 29.492788172244283%, same: 97.03012894858267%, keyed: 8.560517500973053%, core: 32.063782209659925%, mix: {append: 50, edit: 5, redact: 1, add: 6, insert: 48, remove: 2, read: 12, changes: 1}, ttl: 50.877782701s}
faults:
  - {at: 6.304041924s, for: 4.765076891s, clock_drift: {nodes: [edge-3], ppm: -673ppm}}
  - {at: 10.296309183s, for: 11.385620924s, clone: {nodes: [edge-2], ago: 1.11017399s, silent: true, memory: true, no_rtc: true}}
  - {at: 14.135557577s, for: 562.484736ms, bit_flip: {nodes: [edge-5], class: op}}
  - {at: 14.633225186s, for: 436.123388ms, pause: {nodes: [edge-3]}}
  - {at: 17.022428708s, for: 135.091461ms, pause: {nodes: [edge-5]}}
  - {at: 24.497526374s, for: 15.435194999s, bit_flip: {nodes: [core-3], class: session}}
expect: {converge: true}
