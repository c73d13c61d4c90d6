# Found: a message put twice inside a turn was never applied.
drawn: true
name: ""
shows: ""
length: 1m9.09327544s
settle: 4m
required: 0
messages: true
commit_ops: 2
ahead_ops: 1
erase_within: 14.643027986s
timing: {}
nodes:
  - {core: core-1, drift: 47ppm}
  - {core: core-2, drift: 5.75ppm}
  - {core: core-3, drift: -38.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 4ppm, clock: -9050h37m34.608663001s}
  - {edge: edge-2, spaces: ["*"], drift: 24.75ppm}
  - {edge: edge-3, spaces: ["*"], drift: -18.25ppm, clock: 35m26.320176709s, ntp: true}
  - {edge: edge-4, drift: 39.5ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: -29ppm, ntp: true}
links:
  default: {delay: 6.743609ms, jitter: 5.53784ms, duplicate: 2.610553859576218%, corrupt: 1.1883379045838817%}
time: {poll: 1.828043577s, servers: [{name: ntp-1, delay: 32.592901ms, jitter: 5.043893ms, conduct: lying, by: -43.276874ms, from: 14.99839159s, for: 14.216639362s}, {name: ntp-2, delay: 84.539092ms, jitter: 10.022134ms}, {name: ntp-3, delay: 84.1965ms, jitter: 7.341297ms}]}
workload: {clients: 2, sessions: 3, every: 2.471551526s, batch: 4, spaces: [default, store-42], roam: 6.447799660464884%, same: 97.03784796604292%, keyed: 41.232112611853766%, core: 25.161304750870034%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, read: 12, changes: 1}, at_cores: true}
faults:
  - {at: 19.50286183s, for: 8.227064105s, partition: {nodes: [core-2, edge-1, edge-2, edge-4, edge-5], from: [core-3], direction: from}}
  - {at: 30.54037625s, for: 2.960619774s, partition: {nodes: [core-2, edge-1, edge-2, edge-3, edge-5], from: [core-1]}}
  - {at: 37.667539193s, for: 112.535216ms, partition: {nodes: [core-2, core-3, edge-1, edge-2, edge-3, edge-4]}}
  - {at: 55.007437265s, for: 31.279642031s, clock_step: {nodes: [edge-2], by: -12h54m12.457456936s}}
  - {at: 57.910039983s, clock_step: {nodes: [edge-2], by: 12h54m12.457456936s}}
  - {at: 59.538137355s, for: 218.836929ms, partition: {nodes: [core-1], direction: to}}
  - {at: 59.852070795s, for: 5.759540262s, clock_drift: {nodes: [edge-5], ppm: -940ppm}}
expect: {converge: true}
