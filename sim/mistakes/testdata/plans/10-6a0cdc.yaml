# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m39.230609092s
settle: 4m
required: 0
messages: false
commit_ops: 7
spread_leaders: true
whole_spaces: true
retention: 2.594374756s
tool_calls: 10
timing: {}
nodes:
  - {core: core-1, drift: -33.25ppm}
  - {core: core-2, drift: -49.25ppm}
  - {core: core-3, drift: 37ppm}
  - {edge: edge-1, spaces: ["*"], drift: 2.25ppm, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -28.25ppm, clock: 30m15.628519138s, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -12.25ppm, clock: -1.121674854s}
  - {edge: edge-4, drift: -31ppm}
  - {edge: edge-5, spaces: ["*"], drift: 47.5ppm, ntp: true}
links:
  default: {delay: 104.994347ms, jitter: 91.947316ms}
  between:
    - {nodes: [edge-2], direction: to, delay: 176.030053ms, jitter: 127.164338ms, loss: 8.202148528876%}
time: {poll: 1.698737274s, servers: [{name: ntp-5, delay: 14.170199ms, jitter: 7.556979ms, conduct: lying, by: 22.574998ms, from: 9.291848931s, for: 17.659741733s}, {name: ntp-1, delay: 101.024325ms, jitter: 6.49785ms, loss: 23.213231731420156%, conduct: lying, by: 102.299333ms}, {name: ntp-3, delay: 133.219462ms, jitter: 1.280809ms}, {name: ntp-2, delay: 25.492935ms, jitter: 25.492935ms, conduct: mute, from: 23.704176464s, for: 10.614808353s}, {name: ntp-4, delay: 11.621979ms, jitter: 11.621979ms, loss: 12.550788714858563%}]}
workload: {clients: 3, sessions: 4, every: 1.0658797s, batch: 2, roam: 5.529028697609079%, same: 15.916907714791362%, keyed: 81.34335802911843%, core: 48.955859404203794%, mix: {open: 6, append: 50, patch: 15, insert: 4, remove: 2, move: 6, read: 12, changes: 1}}
faults:
  - {at: 7.020691116s, for: 7.17325034s, crash: {nodes: [core-1]}}
  - {at: 13.478604747s, for: 8.947211664s, stream_loss: {count: 72}}
  - {at: 16.839462811s, for: 339.536913ms, move_link: {nodes: [edge-3], to: [core-1]}}
  - {at: 26.275676904s, for: 15.66374005s, crash: {nodes: [edge-4]}}
  - {at: 41.271513055s, for: 16.29386455s, partition: {nodes: [core-1, core-3, edge-1, edge-3, edge-4], from: [core-2]}}
  - {at: 1m7.300901018s, for: 200.333839ms, move_link: {nodes: [edge-1], to: [core-2]}}
  - {at: 1m18.744268673s, for: 21.097811734s, degrade: {nodes: [core-1, core-2, edge-1, edge-2, edge-3, edge-4, edge-5], delay: 521.240284ms, jitter: 460.745077ms, loss: {chance: 43.54898199595811%, correlation: 27.518440146564477%, keep_mean: true}}}
  - {at: 1m29.945130225s, for: 12.292494331s, wipe: {nodes: [core-1], ago: 39.945700064s}}
expect: {converge: true}
