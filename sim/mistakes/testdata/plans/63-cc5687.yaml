# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m6.073293162s
settle: 4m
required: 0
messages: false
erase_within: 21.620162553s
timing: {}
nodes:
  - {core: core-1, drift: 22.25ppm, clock: 990.431407ms}
  - {core: core-2, drift: 30.25ppm}
  - {core: core-3, drift: -44ppm, clock: -13m24.442004147s}
  - {edge: edge-1, spaces: ["*"], drift: -48ppm, ntp: true, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 17ppm, clock: 21276h26m13.082933043s, ntp: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: 29.25ppm, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: 31.75ppm, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 45.75ppm, clock: 2360h28m57.144193785s, ntp: true, site: yard}
links:
  default: {delay: 2.374272ms, jitter: 0s}
time: {poll: 1.952814504s, servers: [{name: ntp-3, delay: 23.47587ms, jitter: 23.47587ms, conduct: lying, by: 42.837784ms, from: 4.472687441s, for: 12.267191833s}, {name: ntp-2, delay: 37.672534ms, jitter: 52.440092ms, conduct: lying, by: 17.82637ms}, {name: ntp-4, delay: 103.243983ms, jitter: 103.243983ms, conduct: mute, from: 7.139794827s, for: 19.187182063s}, {name: ntp-1, delay: 11.568309ms, jitter: 73.66505ms, loss: 28.906757547679623%}, {name: ntp-5, delay: 119.692988ms, jitter: 38.959348ms, conduct: mute, from: 31.012728944s, for: 11.196955987s}]}
workload: {clients: 7, sessions: 4, every: 1.163997783s, batch: 3, roam: 17.63452608959566%, same: 42.30221803909815%, keyed: 46.73142180611255%, core: 48.59895766102078%, mix: {open: 10, append: 50, redact: 1, insert: 4, remove: 2, move: 3, read: 12}, ttl: 36.103678345s}
faults:
  - {at: 726.710411ms, for: 18.623398114s, clock_step: {nodes: [core-2], by: 40.714835269s}}
  - {at: 2.817227261s, for: 6.55531732s, clock_drift: {nodes: [edge-5], ppm: -768ppm}}
  - {at: 2.823796967s, for: 1.861729789s, crash: {nodes: [edge-3]}}
  - {at: 9.369686534s, for: 2.042535715s, stop: {nodes: [edge-2]}}
  - {at: 11.030507052s, for: 4.209246316s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 11.050460404s, for: 1.442581858s, stop: {nodes: [edge-2]}}
  - {at: 11.5926341s, for: 26.095062458s, crash: {nodes: [edge-2]}}
  - {at: 18.635868932s, for: 2.389209548s, stop: {nodes: [edge-2]}}
  - {at: 20.278450233s, for: 3.467726318s, partition: {nodes: [core-2, edge-1, edge-3], direction: to}}
  - {at: 24.15085336s, for: 20.561219574s, partition: {nodes: [core-1, core-2, edge-4]}}
  - {at: 25.610131974s, trespass: {nodes: [edge-3]}}
  - {at: 26.141947116s, for: 2.87027615s, stop: {nodes: [edge-2]}}
  - {at: 26.975709663s, for: 13.767267535s, crash: {nodes: [core-3]}}
  - {at: 29.946866475s, for: 8.752785711s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-4, edge-5], direction: to}}
  - {at: 35.774839585s, for: 25.804378565s, clock_step: {nodes: [core-2], by: -19m28.143088902s}}
  - {at: 37.216725831s, for: 29.951346797s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 39.39745174s, clock_step: {nodes: [core-2], by: -40.714835269s}}
  - {at: 45.284803123s, for: 2.146946565s, stop: {nodes: [edge-2]}}
  - {at: 45.507995842s, clock_step: {nodes: [core-2], by: 19m28.143088902s}}
  - {at: 45.628651794s, for: 9.004046957s, clock_step: {nodes: [edge-1], by: 18h45m0.264367875s}}
  - {at: 48.96372789s, for: 17.747692403s, crash: {nodes: [core-1]}}
  - {at: 49.769804718s, for: 349.889368ms, clock_drift: {nodes: [edge-1], ppm: -227ppm}}
  - {at: 59.487239868s, for: 27.704899029s, degrade: {nodes: [edge-2, edge-3], delay: 1.833308982s, jitter: 392.883329ms, loss: {chance: 26.405681702065237%, correlation: 41.93467148291102%, keep_mean: true}}}
  - {at: 1m0.76237029s, for: 1.005100194s, lose_synced: {nodes: [core-1], ago: 11.945506113s}}
  - {at: 1m1.033352726s, for: 315.259202ms, clock_step: {nodes: [core-1], by: 1312h25m41.355656298s}}
  - {at: 1m1.182103831s, clock_step: {nodes: [core-1], by: -1312h25m41.355656298s}}
  - {at: 1m1.456905882s, for: 28.49435601s, crash: {nodes: [core-2]}}
  - {at: 1m4.09029266s, for: 4.510210508s, clock_step: {nodes: [core-1], by: 23m30.502865869s}}
  - {at: 1m4.092099793s, for: 26.475179012s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 1m4.980011805s, for: 8.780578905s, clock_step: {nodes: [edge-3], by: 54.872706482s}}
  - {at: 1m5.268651569s, clock_step: {nodes: [core-1], by: -23m30.502865869s}}
  - {at: 1m5.72552371s, for: 9.288682366s, stream_loss: {count: 35, cut: true}}
expect: {converge: true}
