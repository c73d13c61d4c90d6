# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m38.442824186s
settle: 4m
required: 0
messages: true
window: 2
whole_spaces: true
history: 1.407618316s
timing: {}
nodes:
  - {core: core-1, drift: 0.5ppm}
  - {core: core-2, drift: -27.75ppm}
  - {core: core-3, drift: 8.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 49.75ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: -5.5ppm, ntp: true, join: 28.923203907s}
  - {edge: edge-3, spaces: ["*"], drift: 35.75ppm, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: 3.5ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: 34.75ppm, clock: -9444h41m36.049924764s, ntp: true}
links:
  default: {delay: 14.900793ms, jitter: 9.452783ms, burst: {enter: 0.035904664695813216%, leave: 9.911390694932615%, bad: 94.09556016417606%, good: 0%}}
time: {poll: 2.847796922s, servers: [{name: ntp-5, delay: 10.35888ms, jitter: 9.205288ms, conduct: lying, by: 13.376771ms, from: 23.934677728s, for: 22.96395789s}, {name: ntp-1, delay: 30.046871ms, jitter: 560.49µs, conduct: lying, by: 49.591918ms, from: 46.173776176s, for: 17.943108141s}, {name: ntp-4, delay: 134.636425ms, jitter: 1.218243ms}, {name: ntp-3, delay: 21.775986ms, jitter: 21.775986ms, loss: 16.361275245024434%}, {name: ntp-2, delay: 46.85805ms, jitter: 46.85805ms, loss: 4.228639477882627%}]}
workload: {clients: 3, sessions: 1, every: 575.097724ms, batch: 4, spaces: [default, store-42], roam: 12.60031911187645%, same: 8.305401767688747%, keyed: 78.83315518034207%, core: 19.694650112480833%, mix: {open: 6, append: 50, edit: 5, patch: 15, add: 6, insert: 12, remove: 12, move: 40, erase: 0, read: 12, changes: 1}}
calls:
  - {at: 719.302429ms, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 2.038507725s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 11.70057962s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 17.410283989s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 18.187459332s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 19.289178286s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 20.091314161s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 21.02622623s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 24.917620065s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 28.239390779s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 28.497630734s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 32.452589929s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 32.931429147s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 33.835156687s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 33.958830062s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 34.019612663s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 34.476609012s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 42.062381771s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 45.53073535s, client: typist0, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 1.184s}, {after: 6.221s, always: true}]}
  - {at: 56.494847722s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 58.082542407s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 58.378730504s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m2.519665262s, client: typist1, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 1m2.7717604s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m3.976231537s, client: typist1, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 1m4.543305302s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m5.380990361s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.88s}]}
  - {at: 1m5.805601207s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m7.279452691s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m8.726604416s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m9.347376945s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 1m15.37423016s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m16.417082935s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m18.905662373s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m20.849383642s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true, retries: [{after: 9.055s}, {after: 10.614s, node: edge-5}]}
  - {at: 1m26.204787684s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 1m26.357656907s, client: typist1, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m28.522546178s, client: typist1, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 1m33.166759638s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m36.376666245s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
faults:
  - {at: 24.446053545s, for: 34.340254065s, partition: {nodes: [core-2, core-3, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 28.560194962s, for: 4.078486784s, partition: {nodes: [core-1, core-2, edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 1m4.381345811s, for: 28.500349801s, stop: {nodes: [edge-3]}}
  - {at: 1m4.675891271s, for: 46.66367574s, fsync_error: {nodes: [edge-1]}}
expect: {converge: true}
