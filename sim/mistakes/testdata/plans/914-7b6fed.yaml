# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 34.190484215s
settle: 4m
required: 0
messages: true
commit_ops: 6
whole_spaces: true
timing: {}
nodes:
  - {core: core-1, drift: -26ppm}
  - {core: core-2, drift: 4ppm}
  - {core: core-3, drift: -5.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -38.5ppm, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 27.5ppm, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 41.75ppm}
  - {edge: edge-4, spaces: ["*"], drift: -39.25ppm}
  - {edge: edge-5, drift: -48.5ppm, compress: true}
links:
  default: {delay: 95.10475ms, jitter: 21.375753ms, duplicate: 6.778029336470408%}
workload: {clients: 5, sessions: 5, every: 367.85041ms, batch: 4, spaces: [default, store-42], roam: 14.258196540939536%, same: 27.339685647803647%, keyed: 14.494857708158104%, core: 26.25887274830795%, mix: {append: 50, edit: 5, redact: 1, add: 0, remove: 2, move: 3, read: 12, changes: 1}, nodes: [edge-4]}
faults:
  - {at: 8.222971148s, for: 114.432692ms, restore: {nodes: [edge-4], ago: 4.462994861s, silent: true, memory: true, no_rtc: true}}
  - {at: 8.222971148s, for: 9.730957996s, partition: {nodes: [edge-4]}}
  - {at: 10.222971148s, for: 1s, stream_away: {}}
  - {at: 11.222971148s, for: 1s, crash: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
