# Found: the oracle did not know that a compaction removes the branches that its messages have replaced.
drawn: true
name: ""
shows: ""
length: 1m42.634728466s
settle: 4m
required: 0
messages: false
ahead_ops: 1
wide: 2
mixed: 112
files: 6
rollouts: 4
timing: {}
nodes:
  - {core: core-1, drift: 12.75ppm}
  - {core: core-2, drift: 6.25ppm}
  - {core: core-3, drift: -36.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -10ppm}
  - {edge: edge-2, spaces: ["*"], drift: 13.25ppm}
  - {edge: edge-3, spaces: ["*"], drift: 41.25ppm, compress: true}
  - {edge: edge-4, drift: -15.25ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: 39.75ppm}
links:
  default: {delay: 10.709369ms, jitter: 6.780276ms}
time: {poll: 3.608255501s, servers: [{name: ntp-3, delay: 17.763086ms, jitter: 12.133785ms, loss: 5.880277117519686%, conduct: mute, from: 45.789957984s, for: 1m28.933562296s}, {name: ntp-2, delay: 6.170351ms, jitter: 4.456739ms, loss: 3.0221195677540145%}, {name: ntp-1, delay: 72.413176ms, jitter: 36.324735ms}, {name: ntp-4, delay: 99.777908ms, jitter: 21.986183ms, loss: 20.406572834778716%}]}
workload: {clients: 3, sessions: 6, every: 1.669757994s, batch: 2, roam: 20.767542908700493%, same: 70.89956341395001%, keyed: 69.93678967049313%, core: 39.48041079341609%, reply: 10.599910216765443%, after: 100%, mix: {append: 50, edit: 5, redact: 1, add: 6, move: 0, read: 12, changes: 1}, at_cores: true}
faults:
  - {at: 71.260389ms, for: 688.334968ms, crash: {nodes: [edge-3]}}
  - {at: 5.978236486s, for: 405.406931ms, stop: {nodes: [edge-2]}}
  - {at: 10.185507728s, for: 12.243021146s, move_link: {nodes: [edge-5], to: [core-1]}}
  - {at: 11.179248824s, for: 14.366603112s, partition: {nodes: [edge-2]}}
  - {at: 11.728195094s, for: 784.844342ms, stop: {nodes: [edge-2]}}
  - {at: 16.535735977s, for: 17.358194651s, revoke: {nodes: [edge-2]}}
  - {at: 16.983498575s, for: 12.597220146s, move_link: {nodes: [edge-2], to: [core-3]}}
  - {at: 26.813494569s, for: 3.228037121s, clog: {nodes: [core-1, core-2, edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 34.148416025s, for: 44.740409582s, degrade: {nodes: [core-1, edge-5], to: [edge-2], delay: 142.337849ms, jitter: 199.196573ms, loss: {chance: 3.5737917936229935%, correlation: 47.75195048773588%, keep_mean: true}}}
  - {at: 40.066707749s, for: 686.318091ms, stop: {nodes: [edge-3]}}
  - {at: 44.186163003s, for: 329.33673ms, stop: {nodes: [edge-1]}}
  - {at: 51.332103923s, for: 40.989204657s, clone: {nodes: [edge-1], ago: 35.889472ms, silent: true, memory: true, no_rtc: true}}
  - {at: 53.958541173s, for: 1s, restore: {nodes: [core-3], ago: 38.675395686s}}
  - {at: 1m6.06463431s, for: 488.583657ms, crash: {nodes: [edge-2]}}
  - {at: 1m25.802905254s, for: 726.354999ms, crash: {nodes: [edge-1]}}
  - {at: 1m26.333838132s, for: 11.664058847s, partition: {nodes: [core-1, core-3, edge-1, edge-2, edge-3]}}
  - {at: 1m31.865266887s, leave: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
expect: {converge: true}
