# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m57.035150534s
settle: 4m
required: 0
messages: true
pack_frames: true
whole_spaces: true
retention: 31.977240823s
timing: {}
nodes:
  - {core: core-1, drift: -4.75ppm}
  - {core: core-2, drift: 25ppm}
  - {core: core-3, drift: -9.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -14ppm, clock: -48.182501888s}
  - {edge: edge-2, spaces: ["*"], drift: 46.25ppm, join: 1m13.895626835s, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 0.25ppm}
  - {edge: edge-4, spaces: ["*"], drift: -27ppm}
  - {edge: edge-5, spaces: ["*"], drift: -30.75ppm, join: 1m39.474579759s}
links:
  default: {delay: 5.910959ms, jitter: 2.443322ms, loss: 7.915476132184845%, corrupt: 0.9200164069610819%}
workload: {clients: 7, sessions: 3, every: 751.235313ms, batch: 4, spaces: [default, store-42], roam: 10.245772060600924%, same: 90%, keyed: 70.27526671759186%, core: 50%, mix: {open: 6, append: 50, edit: 60, redact: 1, insert: 4, remove: 2, move: 6, read: 12, changes: 1}, at_cores: true, nodes: [edge-1, edge-2]}
faults:
  - {at: 9.959903163s, for: 2.895336193s, partition: {nodes: [edge-1]}}
  - {at: 10.069986538s, for: 45.623292378s, clone: {nodes: [edge-1], ago: 1.875833387s, silent: true, memory: true, no_rtc: true}}
  - {at: 22.317261931s, for: 11.482089198s, pause: {nodes: [edge-4], suspend: true}}
  - {at: 28.480268087s, for: 5.760169101s, crash: {nodes: [edge-3]}}
  - {at: 41.354041401s, for: 26.287926469s, crash: {nodes: [edge-1]}}
  - {at: 56.931722044s, for: 1m18.128043375s, partition: {nodes: [edge-2]}}
  - {at: 1m5.723771248s, for: 32.042572372s, flap: {nodes: [core-1, core-2, core-3, edge-2, edge-3, edge-4, edge-5], up: 3.24733814s, down: 9.745101951s}}
  - {at: 1m7.933674992s, for: 2.043241048s, partition: {nodes: [edge-1]}}
  - {at: 1m8.140249805s, for: 46.129284827s, clone: {nodes: [edge-1], ago: 2.637548672s, silent: true, memory: true, no_rtc: true}}
  - {at: 1m13.293116597s, for: 1.901953305s, crash: {nodes: [edge-1]}}
  - {at: 1m37.865927826s, for: 12.71749885s, crash: {nodes: [core-3]}}
  - {at: 1m49.205142138s, for: 3.213046422s, crash: {nodes: [edge-2]}}
expect: {converge: true}
