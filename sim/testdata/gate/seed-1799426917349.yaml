# Found: an edge got an edit without its text, and went on showing the text that the edit had replaced.
drawn: true
name: ""
shows: ""
length: 1m22.802225596s
settle: 4m
required: 0
messages: false
frame_ops: 4
open_batches: 1
whole_spaces: true
mixed: 62
files: 2
tool_calls: 4
timing: {}
nodes:
  - {core: core-1, drift: 27ppm}
  - {core: core-2, drift: -17.75ppm}
  - {core: core-3, drift: -3.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 14.25ppm, clock: 266.952402ms, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: -20.25ppm, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 5.5ppm, ntp: true, join: 14.099662524s, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: -10ppm}
  - {edge: edge-5, drift: 47.5ppm, compress: true}
links:
  default: {delay: 57.990273ms, jitter: 56.715227ms, burst: {enter: 1.3724962363106712%, leave: 10.340005069660203%, bad: 37.33187659761484%, good: 0%}}
time: {poll: 2.438710504s, servers: [{name: ntp-1, delay: 3.838534ms, jitter: 1.016331ms}, {name: ntp-2, delay: 36.392302ms, jitter: 3.926886ms, loss: 26.503750427192574%}, {name: ntp-3, delay: 20.86508ms, jitter: 92.324µs, loss: 3.1264403021328886%}, {name: ntp-4, delay: 12.810596ms, jitter: 1.632473ms}]}
workload: {clients: 6, sessions: 6, every: 531.470377ms, batch: 3, roam: 6.825053420155094%, same: 90%, keyed: 7.414979636801433%, reuse: 24.23306527073391%, if_match: 11.997908653127068%, core: 50%, large: 2.0788841971779264%, reply: 33.841545320993277%, after: 100%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, move: 3, read: 12, changes: 1}, at_cores: true, nodes: [edge-3, edge-1]}
faults:
  - {at: 13.406857155s, for: 41.401112798s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 20.994147796s, for: 15.530333055s, move_link: {nodes: [edge-5], to: [core-1]}}
  - {at: 40.878778874s, for: 36.146127329s, clone: {nodes: [edge-3], ago: 1.836297121s, silent: true, memory: true, no_rtc: true}}
  - {at: 40.878778874s, for: 56.146127329s, slow_disk: {nodes: [edge-3], by: 2.995402537s}}
  - {at: 44.86953367s, for: 14.546347257s, clog: {nodes: [core-2, edge-1], from: [edge-5]}}
  - {at: 54.807969953s, for: 20.700556399s, degrade: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], bandwidth: 11148B/s}}
  - {at: 1m0.691996703s, for: 37.117425054s, clone: {nodes: [edge-3], ago: 1.190442501s}}
  - {at: 1m0.691996703s, for: 57.117425054s, slow_disk: {nodes: [edge-3], by: 2.419811971s}}
  - {at: 1m14.965080271s, for: 4.438675588s, clog: {nodes: [core-1, edge-1], direction: to}}
  - {at: 1m17.309558767s, for: 32.765657115s, move_link: {nodes: [edge-4], to: [core-1]}}
  - {at: 1m21.894992572s, for: 40.929729891s, disk_full: {nodes: [edge-5]}}
expect: {converge: true}
