# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m3.217234529s
settle: 4m
required: 0
messages: false
budget: 2
pack_frames: true
whole_spaces: true
history: 1.675007491s
retention: 6.764488739s
tool_calls: 13
timing: {}
nodes:
  - {core: core-1, drift: -15.5ppm}
  - {core: core-2, drift: 7ppm}
  - {core: core-3, drift: 37.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -49.25ppm, clock: -59.242640253s, site: shop}
  - {edge: edge-2, drift: -23.75ppm, site: yard}
  - {edge: edge-3, drift: -47.75ppm, site: yard}
  - {edge: edge-4, drift: 7.5ppm, join: 20.312700213s, site: shop}
  - {edge: edge-5, drift: -18.75ppm, site: yard}
links:
  default: {delay: 27.953196ms, jitter: 591.752µs}
workload: {clients: 6, sessions: 3, every: 5.479735026s, batch: 1, roam: 17.333896865926499%, same: 65.68572229635166%, keyed: 79.86133840599683%, reuse: 22.99706442766125%, if_match: 8.509015293251147%, core: 18.663584269193811%, mix: {open: 6, append: 50, edit: 5, redact: 1, add: 6, insert: 4, move: 6, erase: 0, read: 12, changes: 1}}
faults:
  - {at: 726.04904ms, for: 48.978450087s, partition: {nodes: [core-1]}}
  - {at: 4.571517735s, for: 3.259519591s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4], from: [core-1, core-2, core-3]}}
  - {at: 8.978997582s, for: 4.589878105s, revoke: {nodes: [edge-4], from: [core-2]}}
  - {at: 40.466152134s, for: 8.35798598s, partition: {nodes: [core-3], direction: to}}
  - {at: 42.604950463s, for: 3.44439964s, move_link: {nodes: [edge-3], to: [core-2]}}
  - {at: 51.347007394s, for: 14.789033941s, partition: {nodes: [edge-1]}}
  - {at: 56.807581893s, for: 292.025726ms, clog: {nodes: [core-1, core-2, core-3, edge-2, edge-3, edge-4]}}
  - {at: 56.937960102s, for: 40.627876042s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
expect: {converge: true}
