# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m57.660279914s
settle: 4m
required: 0
messages: true
window: 2
pack_frames: true
whole_spaces: true
erase_within: 11.437137893s
tool_calls: 10
timing: {}
nodes:
  - {core: core-1, drift: 48.75ppm}
  - {core: core-2, drift: 1.25ppm}
  - {core: core-3, drift: -23.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 7.25ppm}
  - {edge: edge-2, spaces: ["*"], drift: 14ppm, clock: -31.201809955s, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -35.5ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: -34.75ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: 29.25ppm, ntp: true}
links:
  default: {delay: 14.28414ms, jitter: 13.035384ms, loss: 15.245739986029905%, burst: {enter: 1.2012555958254907%, leave: 20.48126198645781%, bad: 95.69636491198747%, good: 0%}, duplicate: 10.252626163576006%, reorder: 1.7613967868367508%}
time: {poll: 10.717662267s, servers: [{name: ntp-1, delay: 69.265202ms, jitter: 47.821559ms}, {name: ntp-2, delay: 1.387358ms, jitter: 180.114µs, loss: 19.893308333778575%}]}
workload: {clients: 5, sessions: 5, every: 6.083972476s, batch: 3, roam: 20.62291870242618%, same: 45.69134026580528%, keyed: 84.62398236540893%, if_match: 20.664827736327104%, core: 2.1987774928533266%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 0, read: 12}, at_cores: true}
faults:
  - {at: 3.013410084s, for: 1.519216718s, clock_drift: {nodes: [edge-3], ppm: -687ppm}}
  - {at: 3.179180854s, for: 34.880566061s, partition: {nodes: [core-1], direction: from}}
  - {at: 27.302091076s, for: 30.786150576s, crash: {nodes: [core-3]}}
  - {at: 44.539145986s, for: 36.447212669s, slow_disk: {nodes: [edge-4], by: 1.108115459s}}
  - {at: 1m14.323435152s, for: 12.982315589s, partition: {nodes: [core-1], from: [edge-4], direction: from}}
  - {at: 1m22.078521827s, for: 10.659486951s, fsync_error: {nodes: [core-2]}}
  - {at: 1m44.770859156s, for: 1.989528455s, partition: {nodes: [core-1, core-2, core-3], direction: to}}
expect: {converge: true}
