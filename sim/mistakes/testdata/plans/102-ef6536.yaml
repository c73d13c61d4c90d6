# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m46.329421559s
settle: 4m
required: 0
messages: false
whole_spaces: true
erase_within: 10.987410949s
timing: {}
nodes:
  - {core: core-1, drift: -2.25ppm}
  - {core: core-2, drift: -19.25ppm}
  - {core: core-3, drift: -35.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 0.5ppm}
  - {edge: edge-2, guests: 21.573326544s, drift: -1.75ppm, compress: true}
  - {edge: edge-3, guests: 10.451014238s, drift: -12.75ppm, clock: 32m55.411156655s}
  - {edge: edge-4, guests: 30.686605392s, drift: 15.25ppm}
  - {edge: edge-5, guests: 2.025891807s, drift: -14ppm, join: 1m28.59865574s}
links:
  default: {delay: 11.471366ms, jitter: 10.05746ms, loss: 7.483230416828517%, burst: {enter: 1.6723518522502742%, leave: 11.282809540716417%, bad: 49.10660416038227%, good: 0%}, duplicate: 8.178215694470581%, reorder: 16.537922246996167%, corrupt: 0.2389985770257519%}
  between:
    - {nodes: [edge-3], delay: 420.909793ms, jitter: 128.425771ms, loss: 12.86560394757852%, bandwidth: 113220B/s}
time: {poll: 1.025997389s, servers: [{name: ntp-2, delay: 134.45389ms, jitter: 134.45389ms, loss: 3.657266952943537%, conduct: lying, by: 17.064945ms}, {name: ntp-3, delay: 28.533277ms, jitter: 366.855µs, loss: 8.376676052982952%, conduct: mute, from: 13.430948098s, for: 10.326412667s}, {name: ntp-1, delay: 143.914418ms, jitter: 4.674243ms}]}
workload: {clients: 5, sessions: 2, every: 405.242006ms, batch: 3, spaces: [default, store-42], roam: 7.065872761553851%, same: 90%, keyed: 0.3909157479013214%, core: 50%, mix: {open: 3, append: 50, redact: 12, add: 6, read: 12}, nodes: [edge-1, edge-2]}
faults:
  - {at: 11.865724539s, for: 4.086263846s, flap: {nodes: [edge-1, edge-2, edge-4], from: [core-1], up: 283.059325ms, down: 217.828095ms}}
  - {at: 29.223155336s, for: 45.910731919s, clone: {nodes: [edge-4], ago: 15.300885405s}}
  - {at: 44.65166422s, for: 7.193552189s, crash: {nodes: [core-1]}}
  - {at: 51.148442683s, for: 45.757010564s, stream_loss: {nodes: [core-1, core-2, core-3], count: 77}}
  - {at: 1m3.326167545s, for: 4.941744098s, lose_synced: {nodes: [edge-4], ago: 3.209959382s}}
  - {at: 1m4.215033722s, for: 37.998446083s, disk_full: {nodes: [core-2]}}
  - {at: 1m5.91197878s, for: 3.268892609s, wipe: {nodes: [edge-3], ago: 5.118410579s, silent: true}}
  - {at: 1m19.20419067s, for: 1.982459115s, degrade: {nodes: [edge-1], delay: 1.397306219s, jitter: 839.541404ms, loss: {chance: 27.17453495664056%, correlation: 28.934765766463705%, keep_mean: true}, bandwidth: 90945B/s}}
  - {at: 1m41.003276264s, for: 4.861346751s, partition: {nodes: [edge-1]}}
  - {at: 1m42.38041187s, for: 1.099566344s, restore: {nodes: [edge-1], ago: 2.634401723s, silent: true, memory: true, no_rtc: true}}
expect: {converge: true}
