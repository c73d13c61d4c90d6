# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m24.967852876s
settle: 4m
required: 0
messages: false
whole_spaces: true
timing: {}
nodes:
  - {core: core-1, drift: 36.75ppm}
  - {core: core-2, drift: -47ppm}
  - {core: core-3, drift: -19ppm}
  - {edge: edge-1, spaces: ["*"], drift: 43ppm, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 44ppm, ntp: true, join: 55.792508859s}
  - {edge: edge-3, spaces: ["*"], drift: -15.25ppm, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: -31.75ppm}
  - {edge: edge-5, spaces: ["*"], drift: 34ppm, compress: true}
links:
  default: {delay: 2.895507ms, jitter: 1.776164ms}
time: {poll: 5.796980355s, servers: [{name: ntp-1, delay: 29.306893ms, jitter: 16.570899ms}, {name: ntp-2, delay: 55.750693ms, jitter: 42.531712ms}, {name: ntp-3, delay: 3.414815ms, jitter: 1.337954ms}, {name: ntp-4, delay: 25.311681ms, jitter: 10.256397ms}]}
workload: {clients: 6, sessions: 3, every: 750.262167ms, batch: 2, spaces: [default, store-42], roam: 8.590020704722967%, same: 27.28014286684364%, keyed: 88.79054932759004%, core: 3.4352551508470164%, mix: {append: 50, edit: 5, redact: 1, add: 6, remove: 2, move: 3, read: 12, changes: 1}, nodes: [edge-5, edge-3]}
faults:
  - {at: 20.599180205s, for: 41.126931543s, clone: {nodes: [edge-3], ago: 3.741888332s, silent: true}}
  - {at: 27.360152068s, for: 34.958614583s, crash: {nodes: [edge-2]}}
  - {at: 27.87008058s, for: 942.318318ms, wipe: {nodes: [core-3], ago: 1.96084527s}}
  - {at: 36.169921822s, for: 24.275238496s, clone: {nodes: [edge-5], ago: 1.253081434s, silent: true}}
  - {at: 36.169921822s, for: 44.275238496s, slow_disk: {nodes: [edge-5], by: 3.825696565s}}
  - {at: 41.486428476s, for: 31.128119148s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 43.182343479s, for: 3.945058004s, degrade: {nodes: [edge-1], delay: 1.863874319s, jitter: 825.121346ms, loss: {chance: 1.1477861674896006%, correlation: 40.7359171898856%, keep_mean: true}}}
  - {at: 47.916404844s, for: 1.409620779s, stop: {nodes: [edge-3]}}
  - {at: 49.153985797s, for: 20.467965259s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 52.219452557s, for: 279.797309ms, clock_step: {nodes: [core-3], by: -5h25m57.994618948s}}
  - {at: 59.962807045s, for: 12.268926283s, stop: {nodes: [edge-4]}}
  - {at: 1m0.561101012s, clock_step: {nodes: [core-3], by: 5h25m57.994618948s}}
  - {at: 1m4.927251805s, for: 443.772959ms, restore: {nodes: [edge-1], ago: 1.588667557s}}
  - {at: 1m9.238577316s, for: 1.559892844s, clog: {nodes: [edge-2, edge-4], from: [edge-3]}}
  - {at: 1m11.936838667s, for: 18.198026817s, bit_flip: {nodes: [edge-1], class: op}}
  - {at: 1m17.206509943s, for: 3.091116163s, disk_full: {nodes: [edge-3]}}
expect: {converge: true}
