# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m46.848662071s
settle: 4m
required: 0
messages: true
whole_spaces: true
retention: 29.438598326s
tool_calls: 13
timing: {}
nodes:
  - {core: core-1, drift: -49.5ppm}
  - {core: core-2, drift: 17.5ppm}
  - {core: core-3, drift: 11.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -14.5ppm, compress: true, site: shop}
  - {edge: edge-2, drift: -23.5ppm, ntp: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -25.75ppm, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -23.75ppm, clock: 6671h59m27.633213781s, ntp: true, join: 1m3.193659146s, compress: true, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 5.25ppm, site: shop}
links:
  default: {delay: 1.01677ms, jitter: 355.466µs, corrupt: 1.1001737833385091%}
time: {poll: 2.522737624s, servers: [{name: ntp-3, delay: 7.192735ms, jitter: 359.166µs, conduct: lying, by: 142.042592ms, from: 16.531391282s, for: 6.768333895s}, {name: ntp-2, delay: 93.94275ms, jitter: 87.959477ms}, {name: ntp-1, delay: 20.123361ms, jitter: 542.849µs}]}
workload: {clients: 5, sessions: 3, every: 1.346808663s, batch: 1, roam: 23.286704673015535%, same: 95.87484210111591%, keyed: 31.264896704246214%, if_match: 10.346338827058227%, core: 40.528331813516955%, mix: {open: 6, append: 50, edit: 0, redact: 1, add: 6, insert: 4, remove: 2, move: 6, erase: 3, read: 12}, ttl: 33.571122523s}
faults:
  - {at: 5.078841888s, for: 3.780594463s, wipe: {nodes: [core-3], ago: 1.888278216s}}
  - {at: 8.906305788s, for: 39.739412091s, clog: {nodes: [edge-1], from: [edge-4]}}
  - {at: 9.338279192s, for: 7.564100439s, clog: {nodes: [edge-1, edge-3], direction: from}}
  - {at: 9.489000417s, for: 49.017790457s, crash: {nodes: [edge-4]}}
  - {at: 13.903199473s, for: 26.292206201s, crash: {nodes: [core-3]}}
  - {at: 15.284175754s, for: 24.751597511s, flap: {nodes: [core-3, edge-3], from: [edge-5], up: 9.204736135s, down: 2.594352695s}}
  - {at: 17.600721962s, for: 8.258659747s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 23.47860361s, for: 22.009176549s, bit_flip: {nodes: [edge-2], class: op}}
  - {at: 25.748847096s, for: 37.096211267s, clone: {nodes: [edge-3], ago: 10.447523759s}}
  - {at: 35.171006622s, for: 5.767493339s, bit_flip: {nodes: [edge-5], class: any}}
  - {at: 36.976422621s, for: 1.512156529s, stop: {nodes: [edge-1]}}
  - {at: 40.351254685s, for: 3.624955343s, bit_flip: {nodes: [edge-1], class: op}}
  - {at: 40.475171051s, for: 15.815157212s, slow_disk: {nodes: [edge-4], by: 720.106856ms}}
  - {at: 45.260720117s, for: 1.363755189s, stop: {nodes: [edge-1]}}
  - {at: 45.327606469s, for: 3.000809823s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 51.630877471s, for: 17.168185108s, bit_flip: {nodes: [edge-5], class: session}}
  - {at: 56.161232214s, for: 10.472807129s, bit_flip: {nodes: [edge-1], class: op}}
  - {at: 1m0.544458204s, for: 8.160258297s, crash: {nodes: [core-1]}}
  - {at: 1m9.098459387s, for: 22.482069815s, bit_flip: {nodes: [edge-3], class: session}}
  - {at: 1m17.630183274s, for: 25.495512806s, revoke: {nodes: [edge-1]}}
  - {at: 1m24.613710369s, for: 3.499314197s, bit_flip: {nodes: [edge-2], class: op}}
  - {at: 1m27.014436429s, for: 1.849713433s, bit_flip: {nodes: [edge-4], class: op}}
  - {at: 1m28.322849183s, for: 16.399456838s, bit_flip: {nodes: [edge-1], class: op}}
  - {at: 1m29.691633923s, for: 450.312328ms, partition: {nodes: [core-1, edge-2, edge-5], from: [core-3]}}
  - {at: 1m40.362607521s, for: 166.208978ms, crash: {nodes: [core-3]}}
  - {at: 1m46.477770261s, for: 3.777959833s, crash: {nodes: [edge-2]}}
expect: {converge: true}
