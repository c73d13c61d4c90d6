# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m17.046415508s
settle: 4m
required: 0
messages: true
window: 2
timing: {}
nodes:
  - {core: core-1, drift: -38.25ppm}
  - {core: core-2, drift: 10.5ppm}
  - {core: core-3, drift: -40.75ppm}
  - {edge: edge-1, drift: -21.5ppm, clock: 33m1.156154637s, ntp: true, site: yard}
  - {edge: edge-2, drift: 43ppm, clock: -44.323206815s, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -41ppm, ntp: true, site: shop}
  - {edge: edge-4, drift: -17.25ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-5, drift: 0.25ppm, join: 9.068750197s, site: shop}
links:
  default: {delay: 29.981968ms, jitter: 17.312196ms}
time: {poll: 1.178996668s, servers: [{name: ntp-1, delay: 131.388702ms, jitter: 131.388702ms, loss: 27.60933748494765%, conduct: mute, from: 201.692025ms, for: 1m15.695241314s}, {name: ntp-2, delay: 120.528842ms, jitter: 22.120202ms, conduct: lying, by: -140.187671ms}, {name: ntp-3, delay: 140.103122ms, jitter: 140.103122ms}]}
workload: {clients: 5, sessions: 5, every: 1.083870868s, batch: 3, spaces: [default, store-42], roam: 3.383324373209053%, same: 40.348757575485805%, keyed: 27.86540625699082%, if_match: 18.07922721244856%, core: 39.731030563173364%, mix: {open: 3, append: 50, insert: 4, move: 3, read: 12}, at_cores: true}
faults:
  - {at: 15.929715592s, for: 2.805594172s, stop: {nodes: [edge-3]}}
  - {at: 26.543346161s, for: 2.657038051s, stop: {nodes: [edge-3]}}
  - {at: 29.789835935s, trespass: {nodes: [edge-2]}}
  - {at: 43.975626538s, for: 3.130392149s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 47.21062217s, for: 6.786219637s, permanent: true, leave: {nodes: [edge-2]}}
  - {at: 50.520674899s, for: 10.266674534s, crash: {nodes: [edge-2]}}
  - {at: 52.93802524s, for: 1s, stream_away: {}}
  - {at: 52.93802524s, for: 1.808418331s, wipe: {nodes: [core-1, core-2, core-3]}}
  - {at: 1m2.488240792s, for: 2.665171322s, stop: {nodes: [edge-3]}}
  - {at: 1m3.740627523s, for: 732.521398ms, stop: {nodes: [core-1]}}
  - {at: 1m5.448694095s, for: 32.174096196s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 1m10.228157199s, for: 11.708332204s, partition: {nodes: [core-1, edge-5], direction: from}}
  - {at: 1m11.596066817s, for: 27.384638697s, partition: {nodes: [core-2, core-3, edge-1, edge-2, edge-3, edge-4, edge-5], from: [edge-2], direction: to}}
  - {at: 1m12.364764632s, for: 35.542458624s, clone: {nodes: [edge-3], ago: 8.543938179s, silent: true, memory: true}}
  - {at: 1m14.475423416s, for: 109.469544ms, crash: {nodes: [edge-1]}}
expect: {converge: true}
