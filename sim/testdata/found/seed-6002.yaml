# Written by the simulator.
drawn: true
name: ""
shows: "Damage took the message of a compaction, and left its other ops. The check of removals still demanded that message."
length: 36.12419698s
settle: 4m
required: 0
messages: false
spread_leaders: true
ahead_ops: 1
retention: 2.686885649s
mixed: 116
timing: {}
nodes:
  - {core: core-1, drift: 20.5ppm}
  - {core: core-2, drift: 25.5ppm}
  - {core: core-3, drift: 7ppm}
  - {edge: edge-1, guests: 5.314630349s, drift: -3ppm, clock: 47.630111492s}
  - {edge: edge-2, guests: 7.006740769s, drift: 17.25ppm}
  - {edge: edge-3, drift: -4ppm, join: 12.707965634s, compress: true}
  - {edge: edge-4, guests: 20.438692993s, drift: 45.25ppm}
  - {edge: edge-5, guests: 4.861623272s, drift: 29.25ppm, join: 24.783776806s}
links:
  default: {delay: 24.680144ms, jitter: 21.499078ms, reorder: 4.361549882471405%, reorder_gap: 3}
faults:
  - {at: 2.462230941s, for: 3.551534225s, pause: {nodes: [core-3], suspend: true}}
  - {at: 12.948633919s, for: 9.03104924s, partition: {nodes: [edge-4], from: [core-1, core-2, core-3]}}
  - {at: 17.464158539s, bit_flip: {nodes: [edge-4], class: unsent}}
expect: {converge: true}
