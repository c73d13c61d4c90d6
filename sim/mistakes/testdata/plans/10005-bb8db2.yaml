# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 33.560487524s
settle: 4m
required: 0
messages: false
spread_leaders: true
whole_spaces: true
history: 4.633218539s
retention: 7.281076877s
mixed: 113
labels: 26
timing: {}
nodes:
  - {core: core-1, drift: -10ppm}
  - {core: core-2, drift: 7ppm}
  - {core: core-3, drift: 7.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 26.25ppm, ntp: true}
  - {edge: edge-2, drift: -17.25ppm}
  - {edge: edge-3, drift: -0.75ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: -41.75ppm}
  - {edge: edge-5, spaces: ["*"], drift: -32.5ppm, compress: true}
links:
  default: {delay: 40.215861ms, jitter: 36.026997ms}
time: {poll: 1.66021077s, servers: [{name: ntp-3, delay: 98.343805ms, jitter: 2.802563ms, conduct: lying, by: 34.295931ms, from: 1.817928265s, for: 4.249584451s}, {name: ntp-4, delay: 45.751403ms, jitter: 45.751403ms, conduct: lying, by: 79.943582ms, from: 11.77850401s, for: 6.817826115s}, {name: ntp-1, delay: 22.59914ms, jitter: 22.59914ms}, {name: ntp-5, delay: 12.447456ms, jitter: 2.848081ms, conduct: mute, from: 5.126819698s, for: 13.672488353s}, {name: ntp-2, delay: 100.88451ms, jitter: 10.373337ms}]}
workload: {clients: 7, sessions: 4, every: 1.416456357s, batch: 3, roam: 17.111359232656015%, same: 81.66690505062404%, keyed: 54.73737011930412%, core: 17.146675586408727%, large: 13.944835725445823%, mix: {open: 6, append: 50, patch: 15, add: 6, insert: 48, move: 6, read: 12, changes: 1}}
faults:
  - {at: 693.514095ms, for: 4.110509154s, crash: {nodes: [edge-4]}}
  - {at: 5.29653088s, for: 1.783164161s, crash: {nodes: [core-1]}}
  - {at: 9.270161539s, for: 13.291397876s, crash: {nodes: [edge-3]}}
  - {at: 11.460711797s, for: 1.813865767s, clock_drift: {nodes: [edge-3], ppm: -467ppm}}
  - {at: 11.895823605s, for: 3.966060772s, slow_disk: {nodes: [edge-3], by: 458.431033ms}}
  - {at: 12.038930132s, for: 3.91211458s, slow_disk: {nodes: [core-1], by: 738.417557ms}}
  - {at: 12.448844662s, for: 141.870999ms, crash: {nodes: [edge-3]}}
  - {at: 12.981349679s, for: 5.035088217s, slow_disk: {nodes: [edge-3], by: 4.840552215s}}
  - {at: 14.844530376s, for: 2.186260774s, disk_reserve: {nodes: [core-1]}}
  - {at: 17.724977166s, for: 14.974014061s, partition: {nodes: [edge-2]}}
  - {at: 21.33022084s, for: 4.32293533s, degrade: {nodes: [core-1, core-2, core-3, edge-2, edge-5], direction: from, delay: 568.672914ms, jitter: 45.991725ms, loss: {chance: 48.36097187529327%, correlation: 32.54069911383727%, keep_mean: true}}}
  - {at: 21.67065617s, for: 3.239460204s, degrade: {nodes: [core-2, edge-1, edge-2, edge-3, edge-5], direction: to, delay: 872.468103ms, jitter: 669.453362ms, loss: {chance: 26.25364676569668%, correlation: 44.51116522133968%, keep_mean: true}}}
  - {at: 25.123558425s, for: 12.563355736s, disk_reserve: {nodes: [core-2]}}
  - {at: 25.382775007s, for: 702.325188ms, disk_full: {nodes: [core-1]}}
  - {at: 25.569221602s, leave: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 25.626800479s, for: 13.771471232s, lose_synced: {nodes: [edge-2], ago: 9.838422285s, silent: true}}
  - {at: 29.048088888s, for: 3.09647064s, partition: {nodes: [core-1, core-3, edge-5], from: [edge-2]}}
  - {at: 29.829785102s, for: 15.445905498s, fsync_error: {nodes: [edge-4]}}
  - {at: 32.280840551s, for: 12.071360538s, disk_reserve: {nodes: [edge-4]}}
expect: {converge: true}
