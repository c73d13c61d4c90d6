# An edge resumes unnoticed from a memory snapshot, and hears of its later ops before it writes again.
drawn: true
name: ""
shows: ""
length: 1m51.638439778s
settle: 4m
required: 0
messages: true
spread_leaders: true
ahead_ops: 1
timing: {}
nodes:
  - {core: core-1, drift: -14ppm}
  - {core: core-2, drift: 40.25ppm}
  - {core: core-3, drift: -21.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -4.75ppm}
  - {edge: edge-2, spaces: ["*"], drift: -42.5ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: 8.75ppm}
  - {edge: edge-4, drift: 34.5ppm, compress: true}
  - {edge: edge-5, drift: -24.75ppm, ntp: true}
links:
  default: {delay: 41.69814ms, jitter: 22.152619ms, loss: 5.5427888696984944%, reorder: 8.938279646947521%, reorder_gap: 4, corrupt: 0.15448512239690593%}
time: {poll: 2.838039287s, servers: [{name: ntp-2, delay: 139.884565ms, jitter: 8.138455ms, conduct: lying, by: -252.418375ms, from: 24.233123957s, for: 37.512828239s}, {name: ntp-1, delay: 14.702516ms, jitter: 592.355µs, conduct: mute, from: 2.483433076s, for: 19.699488155s}, {name: ntp-3, delay: 116.194498ms, jitter: 116.194498ms, conduct: mute, from: 33.328097015s, for: 56.575909613s}]}
workload: {clients: 4, sessions: 4, every: 2.472521514s, batch: 1, roam: 15.466760776681876%, same: 22.85725322355715%, keyed: 2.719098988546831%, core: 46.52651395609743%, mix: {append: 50, edit: 5, insert: 4, remove: 2, move: 3, erase: 1, read: 12, changes: 1}, at_cores: true}
faults:
  - {at: 12.973459928s, for: 50.993565356s, clone: {nodes: [edge-4], ago: 4.977343076s, silent: true, memory: true, no_rtc: true}}
  - {at: 40.711050059s, permanent: true, leave: {nodes: [core-3]}}
  - {at: 1m41.479803437s, for: 11.334665996s, partition: {nodes: [core-3, edge-4], direction: from}}
expect: {converge: true}
